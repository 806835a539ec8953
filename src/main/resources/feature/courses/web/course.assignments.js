// The assignments on a course's page. The staff hands out and collects, and students see what was collected from them.
import { list, post, remove } from "./api.js";
import { course, sections } from "./course.js";
import { fill, h } from "./dom.js";
import { confirm, toast } from "./frame.js";
import { at, bytes, duration, n, t, userName } from "./words.js";

/** @typedef {Record<string, any>} Info a REST resource */

const REFRESH_MS = course.teaches ? 3000 : 15000;
const PATH = `/courses/${course.id}/assignments`;
const shown = h("div");
let requests = 0;

const add = course.teaches && h("button.primary", { type: "button", onclick: () => edit() }, t("work.add"));
sections.append(h("section.sheet.course", { id: "assignments" }, h("div.row.between", {}, h("h2", {}, t("work.title")), add), shown));
act(async () => {});
// A failed refresh is repeated, so it needs no message.
setInterval(() => document.hidden || load().catch(() => {}), REFRESH_MS);

/** @param {() => Promise<unknown>} work the list is refreshed after it */
async function act(work) {
  try {
    await work();
    await load();
  } catch (error) {
    toast(/** @type {Error} */ (error).message, "bad");
  }
}

async function load() {
  const request = ++requests;
  const assignments = await list(PATH);
  if (request === requests) fill(shown, assignments.map(card), assignments.length === 0 && h("p.soft", {}, t("work.none")));
}

/** @param {Info} assignment */
function card(assignment) {
  const { id, name, deadline, deleted } = assignment;
  const due = deleted ? t("work.deleted") : deadline ? t("work.due", { time: at(deadline) }) : t("work.no-deadline");
  return h("article.assignment", { key: id }, h("h3", {}, name), h("p.soft", {}, due), course.teaches ? staffView(assignment) : studentView(assignment));
}

/** @param {Info} assignment */
function staffView(assignment) {
  const { id, name, folder, handedOut, waiting, collections } = assignment;
  const action = (/** @type {string} */ key, /** @type {() => unknown} */ onclick) => h("button.plain", { key, type: "button", "aria-label": `${t(key)}: ${name}`, onclick }, t(key));
  const pending = waiting.map((/** @type {Info} */ it) => studentItem(it, h("span", { lang: "en" }, it.problem)));
  return [
    h("p", {}, t("work.handed-out", { count: handedOut, total: handedOut + waiting.length, folder })),
    disclosure(t("work.waiting", { count: waiting.length }), pending),
    h("div.row", { key: "actions" }, action("work.collect", () => act(() => post(`${PATH}/${id}/collections`))), action("work.change-deadline", () => edit(assignment)), action("courses.delete", () => drop(assignment))),
    collections.map((/** @type {Info} */ it) => collection(assignment, it)),
  ];
}

/**
 * @param {Info} assignment
 * @param {Info} collection
 */
function collection(assignment, { id, finished, problem, storageProblem, copyProblem, collected, receipts }) {
  const status = finished ? n("work.collected", collected, { time: at(finished) }) : problem ? [t("work.retrying"), " ", h("span", { lang: "en" }, problem)] : t("work.collecting");
  const href = `/api/v1${PATH}/${assignment.id}/collections/${id}`;
  const download = finished && h("a.button.plain", { href, "aria-label": `${t("work.download")}: ${assignment.name}, ${at(finished)}` }, t("work.download"));
  const items = receipts.map((/** @type {Info} */ it) => studentItem(it, remarks(it.receipt)));
  const cause = storageProblem ?? copyProblem;
  const warning = cause && h("p.hint", { key: "warning" }, t(storageProblem ? "work.not-stored" : "work.not-copied"), " ", h("span", { lang: "en" }, cause));
  return h("div", { key: id }, h("div.row.between", {}, h("p", { role: "status" }, status), download), warning, disclosure(t("work.remarks", { count: items.length }), items));
}

/** @param {Info} assignment */
function studentView({ folder, handedOut, deleted, collections }) {
  return [
    handedOut ? h("p", {}, h("a", { href: `/files?path=${encodeURIComponent(folder)}` }, folder)) : !deleted && h("p", {}, t("work.not-yet")),
    !deleted && h("p.hint", {}, t("work.notice")),
    collections.map((/** @type {Info} */ { id, receipts: [{ receipt }] }) => {
      const { files, names, time } = receipt;
      const items = [...names, ...(files > names.length ? [t("work.more", { count: files - names.length })] : [])].map((name) => h("li", {}, name));
      return h("div", { key: id }, h("p", {}, n("work.receipt", files, { time: at(time), size: bytes(receipt.bytes) }), " ", remarks(receipt)), disclosure(t("work.files"), items));
    }),
  ];
}

/** @param {Info} receipt */
function remarks({ outcome, time, replicaTime, afterFailover }) {
  const replica = replicaTime && t("work.replica", { age: duration(Math.max(0, Date.parse(time) - Date.parse(replicaTime))) });
  return [afterFailover ? t("work.failover") : outcome !== "complete" && t(`work.outcome.${outcome}`), replica].filter(Boolean).join(" ");
}

/**
 * @param {Info} student
 * @param {string | Node} remark
 */
function studentItem({ user, name }, remark) {
  return h("li", {}, h("strong", {}, name ? `${name} (${userName(user)})` : userName(user)), " ", remark);
}

/**
 * @param {string} summary
 * @param {Node[]} items
 */
function disclosure(summary, items) {
  return items.length > 0 && h("details", { key: "details" }, h("summary", {}, summary), h("ul", {}, items));
}

/** @param {Info} [assignment] */
function edit(assignment) {
  return act(async () => (await import("./assignmentform.js")).assignmentForm(PATH, assignment));
}

/** @param {Info} assignment */
async function drop({ id, name }) {
  if (await confirm(t("courses.delete-title", { title: name }), t("work.delete-what"), t("courses.delete"))) await act(() => remove(`${PATH}/${id}`));
}
