// Shows an app's managers its current sessions, its activity in the last month, and its link.
import { get, list } from "./api.js";
import { fill, h } from "./dom.js";
import { failureOf } from "./failures.js";
import { toast } from "./frame.js";
import { isLive, isPersons, isTrial } from "./session.js";
import { whose } from "./whose.js";
import { at, n, t } from "./words.js";

/** @typedef {Record<string, any>} Session a REST resource */
/** @typedef {(session: Session) => import("./tablerows.js").Action | false} Action an item for the menu of a running session */

const MAX = 200;
const FAILURES_SHOWN = 5;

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
  const present = h("section", { "aria-labelledby": "present" }, h("h2", { id: "present" }, t("app.present")));
  const table = import("./presenttable.js").then(({ presentTable }) => presentTable(action));
  table.then(({ element }) => present.append(element));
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
    const presentSessions = await table;
    presentSessions.set(live.filter(isUse));
    presentSessions.refresh();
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
    failed.hidden = failures.length === 0;
    fill(failed, h("h2", { id: "failed" }, t("app.failed")), h("ul.troubles", {}, failures.slice(0, FAILURES_SHOWN).map(failure)));
  }

  return { summary, present, historyLink, parts: [present, failed, written, historyLink], load };
}

/** @param {Session} session */
function isUse(session) {
  return isPersons(session) && !isTrial(session);
}

/** @param {{ session: Session } & ReturnType<typeof failureOf>} failure */
function failure({ session, time, what, log }) {
  return h("li", { key: session.id }, h("strong", {}, whose(session), `, ${at(time)}`), " ", what, log && h("pre.log", { tabindex: "0" }, log));
}
