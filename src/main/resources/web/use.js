// The use of one app, for whoever manages it: who is in it now, what it did in the last month, and the link to hand out.
import { facts, get, list } from "./api.js";
import { fill, h } from "./dom.js";
import { showLog, toast } from "./frame.js";
import { said } from "./said.js";
import { chip, isLive, isPersons, isTrial, previewOf } from "./session.js";
import { whose } from "./whose.js";
import { ago, at, n, t } from "./words.js";

/** @typedef {Record<string, any>} Session as the API shows one */

const MOST = 200;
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

/** @return a sentence, the parts below it, and how to bring them up to date */
export function appUse() {
  const summary = h("p.summary", { role: "status" });
  const present = h("section", { "aria-labelledby": "present" });
  const failed = h("section", { "aria-labelledby": "failed", hidden: true });
  const history = h("a", {}, t("app.history"));

  /** @param {string} app */
  async function load(app) {
    const wanted = `app=${encodeURIComponent(app)}`;
    history.href = `/history?${wanted}`;
    const [sessions, { items }] = await Promise.all([list(`/sessions?${wanted}&all=true`), get(`/history?${wanted}&all=true&most=${MOST}`)]);
    show(sessions.filter(isUse).filter(isLive), items.filter(isUse), items.length === MOST);
  }

  /**
   * @param {Session[]} open
   * @param {Session[]} past
   * @param {boolean} isPart whether there were more than are told
   */
  function show(open, past, isPart) {
    // a session that tells its last lines ended by itself, with an error
    const broken = past.filter(({ log }) => log);
    const atLeast = (/** @type {string} */ key, /** @type {number} */ count) => n(key, count, isPart ? { count: `${count}+` } : {});
    summary.textContent = [n("app.open", new Set(open.map(({ owner }) => owner)).size), atLeast("app.past", past.length), atLeast("app.broken", broken.length)].join(" ");
    fill(present, h("h2", { id: "present" }, t("app.present")), open.length > 0 ? table(open) : h("p.empty", {}, t("app.nobody")));
    failed.hidden = broken.length === 0;
    fill(failed, h("h2", { id: "failed" }, t("app.failed")), h("ul.troubles", {}, broken.slice(0, FAILURES_SHOWN).map(failure)));
  }

  return { summary, parts: [present, failed, h("p", {}, history)], load };
}

/** @param {Session} session */
function isUse(session) {
  return isPersons(session) && !isTrial(session);
}

/** @param {Session[]} open */
function table(open) {
  const hasLogs = open.some(({ appOwners }) => appOwners && (me.admin || appOwners.includes(me.user)));
  const heads = [...COLUMNS.map((column) => t(`admin.column.${column}`)), ...(hasLogs ? [t("session.log")] : [])];
  return h(
    "div.table-box",
    {},
    h("table", { "aria-labelledby": "present" }, h("thead", {}, h("tr", {}, heads.map((head) => h("th", { scope: "col" }, head)))), h("tbody", {}, open.map((session) => row(session, hasLogs)))),
  );
}

/**
 * @param {Session} session
 * @param {boolean} hasLog
 */
function row(session, hasLog) {
  const cell = (/** @type {string} */ name, /** @type {any} */ matter) => h("td", { "data-label": t(`admin.column.${name}`) }, matter);
  const preview = previewOf(session);
  return h(
    "tr",
    { key: session.id },
    h("th", { scope: "row", class: "c-owner" }, whose(session), preview && h("span.soft", {}, ` · ${preview}`)),
    cell("state", chip(session)),
    cell("since", ago(session.since)),
    cell("used", session.lastInput ? ago(session.lastInput) : "–"),
    cell("node", session.node),
    hasLog && h("td.c-log", {}, h("button.quiet", { type: "button", onclick: () => showLog(session.id, session.owner), "aria-label": `${t("session.log")}: ${session.owner}` }, t("session.log"))),
  );
}

/** @param {Session} session */
function failure(session) {
  return h("li", { key: session.id }, h("strong", {}, whose(session), `, ${at(session.endedAt)}`), " ", said(session.reason), h("pre.log", { tabindex: "0" }, session.log.join("\n")));
}
