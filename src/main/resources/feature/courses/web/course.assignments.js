// The assignments on a course's page. The staff hands out and collects, and students see what was collected from them.
import { list, post, remove } from "./api.js";
import { course, sections } from "./course.js";
import { fill, h, keep } from "./dom.js";
import { confirm, toast } from "./frame.js";
import { at, bytes, duration, n, t, userName } from "./words.js";

/** @typedef {Record<string, any>} Info a REST resource */

const REFRESH_MS = course.teaches ? 3000 : 15000;
const PATH = `/courses/${course.id}/assignments`;
const shown = h("div");
const forms = () => import("./assignmentform.js");
/** @type {Map<string, import("./assignmentstudents.js").StudentTable>} the open tables, by assignment */
const tables = new Map();
let requests = 0;

const add = course.teaches && h("button.primary", { type: "button", onclick: () => act(async () => (await forms()).handOut(PATH)) }, t("work.add"));
sections.append(h("section.sheet.course", { id: "assignments" }, h("div.row.between", {}, h("h2", {}, t("work.title")), add), shown));
// Home links to new feedback.
act(async () => {}).then(() => location.hash.startsWith("#feedback-") && document.getElementById(location.hash.slice(1))?.click());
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
  await Promise.all(assignments.map((/** @type {Info} */ it) => tables.get(it.id)?.load()));
}

/** @param {Info} assignment */
function card(assignment) {
  const { id, name, deadline, deleted, extended } = assignment;
  const due = deleted ? t("work.deleted") : deadline ? t(extended ? "work.due-extended" : "work.due", { time: at(deadline) }) : t("work.no-deadline");
  return h("article.assignment", { key: id }, h("h3", {}, name), h("p.soft", {}, due), course.teaches ? staffView(assignment) : studentView(assignment));
}

/** @param {Info} assignment */
function staffView(assignment) {
  const { id, folder, start, postponedTo, handedOut, waiting, leftOut, returned, collections } = assignment;
  const table = tables.get(id);
  const pending = waiting.map((/** @type {Info} */ it) => studentItem(it, h("span", { lang: "en" }, it.problem)));
  return [
    h("p", {}, start ? t("work.scheduled", { time: at(start) }) : t("work.handed-out", { count: handedOut, total: handedOut + waiting.length, folder })),
    postponedTo && h("p", { key: "early", role: "status" }, h("strong", {}, t("work.started-early", { time: at(postponedTo) }))),
    h("div", { key: "notes" }, leftOutNote(leftOut), corrections(assignment), returned > 0 && h("p", {}, n("work.returned", returned)), !start && disclosure(t("work.waiting", { count: waiting.length }), pending)),
    staffActions(assignment),
    table && keep(table.element),
    collections.map((/** @type {Info} */ it) => collection(assignment, it)),
  ];
}

/** @param {Info} assignment */
function staffActions(assignment) {
  const { id, name, start } = assignment;
  const path = `${PATH}/${id}`;
  const action = (/** @type {string} */ key, /** @type {() => Promise<unknown>} */ work, more = {}) => h("button.plain", { key, type: "button", "aria-label": `${t(key)}: ${name}`, onclick: () => act(work), ...more }, t(key));
  return h(
    "div.row",
    { key: "actions" },
    action(tables.has(id) ? "work.hide-students" : "work.show-students", () => toggleTable(assignment), { key: "students" }),
    !start && [action("work.collect", () => post(`${path}/collections`)), action("work.return-all", async () => (await forms()).returnFeedback(path))],
    start && action("work.change-start", async () => (await forms()).changeTime(path, assignment, "start")),
    action("work.change-deadline", async () => (await forms()).changeTime(path, assignment, "deadline")),
    action("work.correct", async () => (await forms()).correct(path)),
    action("courses.delete", () => drop(assignment), { class: "plain destructive" }),
  );
}

/** @param {Info} assignment */
async function toggleTable({ id, name }) {
  const { StudentTable } = await import("./assignmentstudents.js");
  if (!tables.delete(id)) tables.set(id, new StudentTable(`${PATH}/${id}`, name));
}

/** @param {Info} assignment */
function corrections(assignment) {
  return assignment.corrections?.map((/** @type {Info} */ { time, names }) => h("p", {}, t("work.corrected", { time: at(time), names: names.join(", ") })));
}

/** @param {string[]} names absent in the response of a gateway of version 0.10.0, like all newer fields */
function leftOutNote(names = []) {
  return names.length > 0 && h("p.hint", {}, t("work.left-out", { names: names.join(", ") }));
}

/**
 * @param {Info} assignment
 * @param {Info} collection
 */
function collection(assignment, { id, finished, problem, storageProblem, copyProblem, collected, receipts, statuses = {} }) {
  const counts = ["changed", "late", "untouched", "unknown"].filter((it) => statuses[it]).map((it) => t("work.count", { status: t(`work.status.${it}`), count: statuses[it] }));
  const status = finished ? [h("strong", {}, counts.join(" ")), " ", n("work.collected", collected, { time: at(finished) })] : problem ? [t("work.retrying"), " ", h("span", { lang: "en" }, problem)] : t("work.collecting");
  const href = `/api/v1${PATH}/${assignment.id}/collections/${id}`;
  const download = finished && h("a.button.plain", { href, "aria-label": `${t("work.download")}: ${assignment.name}, ${at(finished)}` }, t("work.download"));
  const items = receipts.map((/** @type {Info} */ it) => studentItem(it, remarks(it.receipt)));
  const cause = storageProblem ?? copyProblem;
  const warning = cause && h("p.hint", { key: "warning" }, t(storageProblem ? "work.not-stored" : "work.not-copied"), " ", h("span", { lang: "en" }, cause));
  return h("div", { key: id }, h("div.row.between", {}, h("p", { role: "status" }, status), download), warning, disclosure(t("work.remarks", { count: items.length }), items));
}

/** @param {Info} assignment */
function studentView(assignment) {
  const { id, name, folder, url, appTitle, handedOut, deleted, collections, feedback = [] } = assignment;
  const read = () => act(async () => (await import("./assignmentreader.js")).readFeedback(assignment));
  const actions = [
    feedback.length > 0 && h("button.primary", { key: "read", id: `feedback-${id}`, type: "button", "aria-label": `${t("work.read-feedback")}: ${name}`, onclick: read }, t("work.read-feedback")),
    handedOut > 0 && appTitle && h("a.button.plain", { key: "open", href: url }, t("work.open", { title: appTitle })),
  ];
  return [
    handedOut ? h("p", {}, h("a", { href: `/files?path=${encodeURIComponent(folder)}` }, folder)) : !deleted && h("p", {}, t("work.not-yet")),
    !deleted && h("p.hint", {}, t("work.notice")),
    h("div.row", { key: "actions" }, actions),
    assignment.corrections?.length > 0 && h("div", { key: "corrections" }, corrections(assignment), h("p.hint", {}, t("work.corrected-what"))),
    collections.map((/** @type {Info} */ { id, receipts: [{ receipt, leftOut }] }) => {
      const { files, names, time } = receipt;
      const items = [...names, ...(files > names.length ? [t("work.more", { count: files - names.length })] : [])].map((name) => h("li", {}, name));
      return h("div", { key: id }, h("p", {}, n("work.receipt", files, { time: at(time), size: bytes(receipt.bytes) }), " ", remarks(receipt)), leftOutNote(leftOut), disclosure(t("work.files"), items));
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

/** @param {Info} assignment */
async function drop({ id, name }) {
  if (await confirm(t("courses.delete-title", { title: name }), t("work.delete-what"), t("courses.delete"))) await remove(`${PATH}/${id}`);
}
