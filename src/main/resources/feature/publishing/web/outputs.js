// The scheduled reports that the user can open, with their outputs and the user's subscriptions.
import { facts, get, list, post, remove } from "./api.js";
import { fill, h } from "./dom.js";
import { frame, nameTab, toast } from "./frame.js";
import { locale, t } from "./words.js";

/** @typedef {Record<string, any>} Info a REST resource */

const times = new Intl.DateTimeFormat(locale, { dateStyle: "medium", timeStyle: "medium" });
const guid = location.pathname.split("/")[2];
const code = new URLSearchParams(location.search).get("confirm");
const main = frame({ me: facts().me });
const content = h("div.stack");
const email = h("section.stack", { "aria-labelledby": "email", hidden: true });
const current = h("p");
const accountLink = h("a", { href: "/account#email" }, t("outputs.set-address"));
/** @type {Info} */
let mail = {};

email.append(h("h2", { id: "email" }, t("outputs.email")), current, h("p", {}, accountLink));
main.append(content, email);
nameTab(t("tab.reports"));
// The confirmation links of 0.10.0 lead here.
if (code) location.replace(`/account${location.search}`);
await load().catch((error) => fill(content, h("h1", {}, t("tab.reports")), h("p.empty", {}, error.message)));
document.addEventListener("visibilitychange", () => document.hidden || load().catch(showError));

async function load() {
  mail = await get("/report-address");
  fill(content, guid ? oneReport(await get(`/reports/${guid}`, 404)) : allReports(await list("/reports")));
  email.hidden = !mail.canSend;
  current.textContent = mail.address ? t("outputs.address", mail) : t("outputs.no-address");
}

/** @param {Info[]} reports */
function allReports(reports) {
  const rows = reports.map((report) => {
    const [newest] = report.outputs;
    const actions = [openLink("a.button.quiet", report.url, report.title), subscribeButton("button.quiet", report)];
    return row(report.guid, h("a", { href: `/reports/${report.guid}` }, report.title), "updated", [newest ? times.format(new Date(newest.at)) : "–", report.runFailedAt && [" ", h("span.chip.lost", {}, t("home.run-failed"))]], actions);
  });
  return [h("h1", { id: "listed" }, t("tab.reports")), table(["report", "updated"], rows, t("outputs.no-reports"))];
}

/** @param {Info} report */
function oneReport(report) {
  nameTab(report.title);
  const rows = report.outputs.map((/** @type {Info} */ { run, at, version, url, downloadUrl }) => {
    const time = times.format(new Date(at));
    const download = h("a.button.quiet", { href: downloadUrl, "aria-label": `${t("outputs.download")}: ${time}` }, t("outputs.download"));
    return row(run, time, "version", String(version), [openLink("a.button.quiet", url, time), download]);
  });
  return [
    h("div.row.between", {}, h("h1", {}, report.title), h("div.row", {}, subscribeButton("button.plain", report), openLink("a.button.plain", report.url, report.title))),
    report.runFailedAt && h("p.sheet.attention", { key: "failed" }, t("outputs.failed", { time: times.format(new Date(report.runFailedAt)) })),
    h("h2", { id: "listed" }, t("outputs.title")),
    table(["created", "version"], rows, t("outputs.none")),
  ];
}

/**
 * @param {string[]} columns
 * @param {HTMLElement[]} rows
 * @param {string} ifEmpty
 */
function table(columns, rows, ifEmpty) {
  if (rows.length === 0) return h("p.empty", {}, ifEmpty);
  const head = h("tr", {}, [...columns, "acts"].map((column) => h("th", { scope: "col", class: `c-${column}` }, t(`outputs.column.${column}`))));
  return h("div.table-box", {}, h("table", { "aria-labelledby": "listed" }, h("thead", {}, head), h("tbody", {}, rows)));
}

/**
 * @param {string} key
 * @param {any} name
 * @param {string} column
 * @param {any} value
 * @param {any[]} actions
 */
function row(key, name, column, value, actions) {
  return h("tr", { key }, h("th.c-owner", { scope: "row" }, name), h("td", { "data-label": t(`outputs.column.${column}`) }, value), h("td.c-acts", {}, actions));
}

/**
 * @param {string} tag
 * @param {string} href
 * @param {string} subject
 */
function openLink(tag, href, subject) {
  return h(tag, { href, target: "_blank", "aria-label": `${t("session.open")}: ${subject}` }, t("session.open"));
}

/**
 * @param {string} tag
 * @param {Info} report
 */
function subscribeButton(tag, report) {
  const label = t(report.subscribed ? "outputs.unsubscribe" : "outputs.subscribe");
  return mail.canSend && h(tag, { type: "button", "aria-label": `${label}: ${report.title}`, onclick: () => toggle(report).catch(showError) }, label);
}

/** @param {Info} report */
async function toggle(report) {
  if (!report.subscribed && !mail.address) accountLink.focus();
  await (report.subscribed ? remove : post)(`/reports/${report.guid}/subscription`);
  toast(t(report.subscribed ? "outputs.unsubscribed" : "outputs.subscribed"));
  await load();
}

/** @param {Error} error */
function showError(error) {
  toast(error.message, "bad");
}
