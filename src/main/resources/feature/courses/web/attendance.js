// A live dialog that shows who attended a course meeting, and whose sessions failed.
import { get } from "./api.js";
import { dialog } from "./dialogs.js";
import { fill, h, keep } from "./dom.js";
import { failureOf } from "./failures.js";
import { isLive } from "./session.js";
import { column, OWNER, SINCE, STATE } from "./sessioncolumns.js";
import { dataTable } from "./table.js";
import { timeSpan } from "./timespan.js";
import { personName, whose } from "./whose.js";
import { at, now, t } from "./words.js";

/** @typedef {Record<string, any>} Info a REST resource */

const PAGE_SIZE = 15;
const LOOK_EVERY_MS = 5000;
const REMEMBERED_MS = 30 * 24 * 60 * 60 * 1000;

/**
 * @param {Info} course
 * @param {(app: string) => string} titleOf
 */
export function attendance({ id, plan, begun }, titleOf) {
  const meeting = (/** @type {string} */ from) => h("option", {}, timeSpan(from, Date.parse(from) + plan.minutes * 60000));
  const week = h("select", { "aria-label": t("courses.meeting"), onchange: load }, begun.map(meeting));
  week.selectedIndex = begun.length - 1;
  const columns = [OWNER, column("app", { value: ({ app }) => titleOf(app) }), { ...SINCE, cell: (/** @type {Info} */ { since }) => at(since) }, STATE];
  const table = dataTable({ label: t("courses.came"), key: (session) => session.id, columns, pageSize: PAGE_SIZE });
  const shown = h("div.troubles");
  const box = dialog(`${t("courses.came")}: ${plan.title}`, week, shown, h("div.row.end", {}, h("button.plain", { type: "button", onclick: () => box.close() }, t("frame.close"))));
  box.classList.add("wide");
  const timer = setInterval(load, LOOK_EVERY_MS);
  box.addEventListener("close", () => clearInterval(timer));
  load();

  async function load() {
    const chosen = week.selectedIndex;
    if (now() - Date.parse(begun[chosen]) > REMEMBERED_MS) return fill(shown, h("p", {}, t("courses.forgotten")));
    const render = await get(`/courses/${id}/attendance?week=${chosen + 1}`).then((found) => () => report(found), (trouble) => () => h("p", { role: "alert" }, trouble.message));
    if (chosen === week.selectedIndex) fill(shown, render());
  }

  /** @param {{ sessions: Info[], broken: string[], waiting: string[], absent: string[], silent: string[], names?: Record<string, string> }} told */
  function report({ sessions, broken, waiting, absent, silent, names: realNames = {} }) {
    const people = (/** @type {string[]} */ users) => users.map((user) => personName(user, realNames[user])).sort((a, b) => a.localeCompare(b));
    const heads = (/** @type {Info[]} */ some) => new Set(some.map(({ owner }) => owner)).size;
    const names = (/** @type {string} */ key, /** @type {string[]} */ all) => all.length > 0 && h("p", {}, t(key, { count: all.length, names: all.join(", ") }));
    const failed = sessions.filter((session) => broken.includes(session.id));
    table.set(sessions);
    return [
      h("p", { role: "status" }, h("strong", {}, t("courses.count", { came: heads(sessions), people: plan.people, open: heads(sessions.filter((it) => isLive(it) && !it.silentSince)), failed: heads(failed) }))),
      names("courses.waiting", people(waiting)),
      names("courses.untold", silent),
      failed.map(failure),
      sessions.length > 0 && keep(table.element),
      absent.length > 0 && h("div", { key: "absent" }, h("strong", {}, t("courses.absent", { count: absent.length })), h("ul.absent", {}, people(absent).map((name) => h("li", {}, name)))),
    ];
  }

  /** @param {Info} session */
  function failure(session) {
    const { time, what, log } = failureOf(session);
    const line = h("summary", {}, h("strong", {}, whose(session), `, ${titleOf(session.app)}, ${at(time)}`), " ", what);
    return h("details", { key: session.id }, line, h("pre.log", { tabindex: "0" }, log || t("log.empty")));
  }
}
