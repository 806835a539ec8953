// Shows an app's managers its current sessions, its activity in the last month, and its link.
import { facts, get, list } from "./api.js";
import { fill, h } from "./dom.js";
import { failureOf } from "./failures.js";
import { showLog, toast } from "./frame.js";
import { isLive, isPersons, isSilent, isTrial, previewOf } from "./session.js";
import { stateChip, whose } from "./whose.js";
import { ago, at, n, t } from "./words.js";

/** @typedef {Record<string, any>} Session a REST resource */
/** @typedef {(session: Session) => Node | false} Action a button for the row of a running session */

const MAX = 200;
const FAILURES_SHOWN = 5;
const COLUMNS = ["owner", "state", "since", "used", "node"];
const { me } = facts();

/** @param {string} url */
export function linkField(url) {
  const copy = async () => {
    const link = /** @type {HTMLInputElement} */ (document.getElementById("link"));
    link.select();
    await navigator.clipboard?.writeText(url).then(() => toast(t("people.copied")), () => {});
  };
  return h("div.field", {}, h("label", { for: "link" }, t("app.link")), h("div.row.link", {}, h("input", { id: "link", readonly: true, value: url }), h("button.plain", { type: "button", onclick: copy }, t("people.copy"))));
}

/**
 * @param {Action} [action]
 * @return a summary, the sections below it, and a function that refreshes them
 */
export function appUse(action) {
  const summary = h("p.summary", { role: "status" });
  const present = h("section", { "aria-labelledby": "present" });
  const failed = h("section", { "aria-labelledby": "failed", hidden: true });
  const history = h("a", {}, t("app.history"));
  const historyLink = h("p", {}, history);
  const written = h("section", { "aria-labelledby": "written", hidden: true });

  /**
   * @param {string} app
   * @param {(paths?: string[]) => void} [showChanged] receives the files of which sessions have outdated copies
   * @return {Promise<Session[]>} its running sessions
   */
  async function load(app, showChanged) {
    const wanted = `app=${encodeURIComponent(app)}`;
    history.href = `/history?${wanted}`;
    const [sessions, { items }] = await Promise.all([list(`/sessions?${wanted}&all=true`), get(`/history?${wanted}&all=true&most=${MAX}`)]);
    const live = sessions.filter(isLive);
    show(live, items.filter(isUse), items.length === MAX);
    const path = `/apps/${encodeURIComponent(app)}/written-files`;
    const files = await get(path);
    showChanged?.(files.changedOriginals);
    written.hidden = files.items.length + files.unreachable.length === 0;
    if (!written.hidden) await (await import("./writtenfiles.js")).showWrittenFiles(written, path, files);
    return live.filter(isUse);
  }

  /**
   * @param {Session[]} live
   * @param {Session[]} past
   * @param {boolean} isPart whether the list is truncated
   */
  function show(live, past, isPart) {
    const open = live.filter(isUse);
    // This includes R processes that several users share, because a page error is in the log of the process.
    const crashed = live.filter(({ pageError }) => pageError);
    const broken = past.filter((session) => session.failed);
    const failures = [...crashed, ...broken].map((session) => ({ session, ...failureOf(session) })).sort((a, b) => b.time.localeCompare(a.time));
    const atLeast = (/** @type {string} */ key, /** @type {number} */ count) => n(key, count, isPart ? { count: `${count}+` } : {});
    summary.textContent = [n("app.open", new Set(open.map(({ owner }) => owner)).size), ...(crashed.length > 0 ? [n("app.crashed", crashed.length)] : []), atLeast("app.past", past.length), atLeast("app.broken", broken.length)].join(" ");
    fill(present, h("h2", { id: "present" }, t("app.present")), open.length > 0 ? table(open, action) : h("p.empty", {}, t("app.nobody")));
    failed.hidden = failures.length === 0;
    fill(failed, h("h2", { id: "failed" }, t("app.failed")), h("ul.troubles", {}, failures.slice(0, FAILURES_SHOWN).map(failure)));
  }

  return { summary, present, historyLink, parts: [present, failed, written, historyLink], load };
}

/** @param {Session} session */
function isUse(session) {
  return isPersons(session) && !isTrial(session);
}

/**
 * @param {Session[]} open
 * @param {Action} [action]
 */
function table(open, action) {
  const hasLogs = open.some(({ appOwners }) => appOwners && (me.admin || appOwners.includes(me.user)));
  const heads = [...COLUMNS.map((column) => t(`admin.column.${column}`)), ...(hasLogs ? [t("admin.column.acts")] : [])];
  return h(
    "div.table-box",
    {},
    h("table", { "aria-labelledby": "present" }, h("thead", {}, h("tr", {}, heads.map((head) => h("th", { scope: "col" }, head)))), h("tbody", {}, open.map((session) => row(session, hasLogs, action)))),
  );
}

/**
 * @param {Session} session
 * @param {boolean} hasLog
 * @param {Action} [action]
 */
function row(session, hasLog, action) {
  const cell = (/** @type {string} */ name, /** @type {any} */ matter) => h("td", { "data-label": t(`admin.column.${name}`) }, matter);
  const version = previewOf(session) || (session.version && t("app.version", { number: session.version }));
  return h(
    "tr",
    { key: session.id },
    h("th", { scope: "row", class: "c-owner" }, whose(session), version && h("span.soft", {}, ` · ${version}`)),
    cell("state", stateChip(session)),
    cell("since", ago(session.since)),
    cell("used", session.lastInput ? ago(session.lastInput) : "–"),
    cell("node", session.node),
    hasLog && h("td.c-log", {}, !isSilent(session) && [h("button.quiet", { type: "button", onclick: () => showLog(session.id, session.owner), "aria-label": `${t("session.log")}: ${session.owner}` }, t("session.log")), action?.(session)]),
  );
}

/** @param {{ session: Session } & ReturnType<typeof failureOf>} failure */
function failure({ session, time, what, log }) {
  return h("li", { key: session.id }, h("strong", {}, whose(session), `, ${at(time)}`), " ", what, log && h("pre.log", { tabindex: "0" }, log));
}
