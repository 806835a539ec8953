// The user's courses. Managers and lecturers also see whether the next meeting fits on the machines, and what to do if not.
import { facts, get, list, post, remove, stillIn } from "./api.js";
import { fill, h } from "./dom.js";
import { confirm, connection, frame, nameTab, toast } from "./frame.js";
import { courseLink, membershipCard } from "./membership.js";
import { follow } from "./stream.js";
import { timeSpan } from "./timespan.js";
import { bytes, n, now, t } from "./words.js";

/** @typedef {Record<string, any>} Info a REST resource */

const LOOK_EVERY_MS = 10000;
const LEAD_MS = 10 * 60 * 1000;
const { me } = facts();
const main = frame({ me });
const online = connection(main);
nameTab(t("course.title"));

/** @type {{ apps: Info[], groups: Info[] }} */
let options = { apps: [], groups: [] };
let asked = 0;
const add = h("button.primary", { type: "button", hidden: true, onclick: () => edit() }, t("courses.add"));
const shown = h("div");
main.append(h("div.row.between", {}, h("h1", {}, t("course.title")), add), shown);

follow("/api/v1/events", { open: () => online(true), lost: () => online(false), refused: stillIn }, me.user);
await act(async () => (options = await get("/course-options")));
setInterval(() => document.hidden || load().catch(() => online(false)), LOOK_EVERY_MS);

/** @param {() => Promise<unknown>} work the page is refreshed after it */
async function act(work) {
  try {
    await work();
    await load();
  } catch (trouble) {
    toast(/** @type {Error} */ (trouble).message, "bad");
  }
}

async function load() {
  const turn = ++asked;
  const [courses, memberships] = await Promise.all([list("/courses"), list("/course-memberships")]);
  if (turn !== asked) return;
  online(true);
  add.hidden = options.apps.length === 0;
  const includes = (/** @type {Info[]} */ all, /** @type {Info} */ { id }) => all.some((it) => it.id === id);
  const cards = [
    ...memberships.filter((/** @type {Info} */ it) => it.role !== "lecturer" || !it.accepted || !includes(courses, it)).map((/** @type {Info} */ it) => membershipCard(it, act)),
    ...courses.map((/** @type {Info} */ it) => card(it, includes(memberships, it))),
  ];
  fill(shown, cards, cards.length === 0 && h("p.empty.course", {}, t(add.hidden ? "courses.no-apps" : "courses.none")));
}

/**
 * @param {Info} course
 * @param {boolean} isMember
 */
function card(course, isMember) {
  const { id, plan, next, begun, ofSettings } = course;
  const action = (/** @type {string} */ key, /** @type {() => unknown} */ onclick) => h("button.quiet", { key, type: "button", "aria-label": `${t(key)}: ${plan.title}`, onclick }, t(key));
  const about = [next ? timeSpan(next.from, next.until) : t("courses.over"), plan.apps.map(titleOf).join(", "), plan.groups.join(", "), plan.weeks > 1 && t("courses.weekly", plan)];
  return h(
    `article.sheet.course${next?.places < plan.people || next?.findings.some((/** @type {Info} */ { kind }) => kind === "failing") ? ".short" : ""}`,
    { key: id },
    h("h2", {}, plan.title),
    h("p.soft", {}, about.filter(Boolean).join(" · ")),
    next && forecast(course),
    h(
      "div.row",
      { key: "acts" },
      (isMember || (me.admin && !ofSettings)) && courseLink(id, plan.title),
      begun.length > 0 && managesApps(plan) && action("courses.came", () => act(async () => (await import("./attendance.js")).attendance(course, titleOf))),
      ofSettings ? h("p.hint", {}, t("courses.of-settings")) : [action("courses.change", () => edit(course)), action("courses.delete", () => drop(course))],
    ),
  );
}

/** @param {Info} course */
function forecast(course) {
  const { plan, next } = course;
  const missing = plan.people - next.places;
  const sums = { people: plan.people, places: next.places };
  const isNear = Date.parse(next.from) - now() < LEAD_MS;
  return [
    h("p.summary", { key: "summary", role: "status" }, missing ? n("courses.missing", missing, sums) : t("courses.enough", sums)),
    h("meter", { max: plan.people, low: plan.people, optimum: plan.people, value: next.places, "aria-hidden": "true" }),
    h(
      "ul.troubles",
      { hidden: !missing && next.findings.length === 0 },
      next.enough && managesApps(plan) && h("li.row.between", {}, t("courses.less", { percent: next.enough }), h("button.primary", { type: "button", onclick: () => reserveLess(course) }, t("courses.reserve-less"))),
      next.findings.map(finding),
      next.lackingBytes > 0 && h("li", {}, n("courses.machine", Math.ceil(next.lackingMillis / 1000), { memory: bytes(next.lackingBytes) })),
    ),
    plan.reserve < 100 && h("p.soft", {}, t("courses.reserved", { percent: plan.reserve })),
    h("p.soft", {}, !appsOf(plan).some((app) => (plan.warm && app.warms) || (plan.editors && app.editor)) ? t("courses.cold") : isNear ? n("courses.ready", next.ready) : t("courses.warms")),
  ];
}

/** @param {Info} found */
function finding(found) {
  const undrain = () => act(() => post(`/nodes/${found.name}/undrain`));
  return h("li.row.between", {}, t(`courses.finding.${found.kind}`, found), me.admin && found.kind === "drained" && h("button.plain", { type: "button", onclick: undrain }, t("courses.undrain", found)));
}

/** @param {Info} plan */
function appsOf(plan) {
  return options.apps.filter(({ id }) => plan.apps.includes(id));
}

/** @param {Info} plan */
function managesApps(plan) {
  return appsOf(plan).every((app) => app.managed);
}

/** @param {string} app */
function titleOf(app) {
  return options.apps.find(({ id }) => id === app)?.title ?? app;
}

/** @param {Info} course */
async function reserveLess({ id, plan, next }) {
  const sizes = appsOf(plan).flatMap(({ title, memoryBytes, usedBytes }) => [
    t("courses.size", { title, less: bytes((memoryBytes * next.enough) / 100), memory: bytes(memoryBytes) }),
    usedBytes ? t("courses.used", { used: bytes(usedBytes) }) : t("courses.unused"),
  ]);
  if (await confirm(t("courses.less-title"), [...sizes, t("courses.risk")].join(" "), t("courses.reserve-less"))) await act(() => post(`/courses/${id}`, { ...plan, reserve: next.enough }));
}

/** @param {Info} [course] */
function edit(course) {
  return act(async () => (await import("./courseform.js")).courseForm(options, course));
}

/** @param {Info} course */
async function drop({ id, plan }) {
  if (await confirm(t("courses.delete-title", plan), t("courses.delete-what"), t("courses.delete"))) await act(() => remove(`/courses/${id}`));
}
