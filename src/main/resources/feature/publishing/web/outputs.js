// The scheduled reports that the user can open, with their outputs and the user's subscriptions.
import { facts, get, list, post, remove } from "./api.js";
import { fill, h, keep } from "./dom.js";
import { frame, nameTab, toast } from "./frame.js";
import { dataTable } from "./table.js";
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
const table = guid ? outputTable() : reportTable();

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
  table.set(reports);
  return [h("h1", {}, t("tab.reports")), keep(table.element)];
}

/** @param {Info} report */
function oneReport(report) {
  nameTab(report.title);
  table.set(report.outputs);
  const open = h("a.button.plain", { href: report.url, target: "_blank", "aria-label": `${t("session.open")}: ${report.title}` }, t("session.open"));
  return [
    h("div.row.between", {}, h("h1", {}, report.title), h("div.row", {}, subscribeButton(report), open)),
    report.runFailedAt && h("p.sheet.attention", { key: "failed" }, t("outputs.failed", { time: times.format(new Date(report.runFailedAt)) })),
    h("h2", {}, t("outputs.title")),
    keep(table.element),
  ];
}

function reportTable() {
  const updated = (/** @type {Info} */ { outputs: [newest], runFailedAt }) => [newest ? timeOf(newest) : "–", runFailedAt && [" ", h("span.chip.lost", {}, t("home.run-failed"))]];
  return dataTable({
    label: t("tab.reports"),
    key: (report) => report.guid,
    name: ({ title }) => title,
    columns: [
      { id: "report", label: t("outputs.column.report"), header: true, value: ({ title }) => title, cell: (report) => h("a", { href: `/reports/${report.guid}` }, report.title) },
      { id: "updated", label: t("outputs.column.updated"), wide: true, descending: true, value: ({ outputs }) => Date.parse(outputs[0]?.at), cell: updated },
    ],
    filter: t("table.filter"),
    empty: t("outputs.no-reports"),
    actions: (report) => [{ label: t("session.open"), href: report.url, target: "_blank" }, mail.canSend && { label: toggleLabel(report), run: () => toggle(report) }],
  });
}

function outputTable() {
  const link = (/** @type {Info} */ output) => h("a", { href: output.url, target: "_blank", "aria-label": `${t("session.open")}: ${timeOf(output)}` }, timeOf(output));
  return dataTable({
    label: t("outputs.title"),
    key: ({ run }) => run,
    name: timeOf,
    columns: [
      { id: "created", label: t("outputs.column.created"), header: true, descending: true, value: ({ at }) => Date.parse(at), cell: link },
      { id: "version", label: t("outputs.column.version"), value: ({ version }) => version },
    ],
    sort: "-created",
    empty: t("outputs.none"),
    actions: ({ downloadUrl }) => [{ label: t("outputs.download"), href: downloadUrl }],
  });
}

/** @param {Info} output */
function timeOf({ at }) {
  return times.format(new Date(at));
}

/** @param {Info} report */
function toggleLabel({ subscribed }) {
  return t(subscribed ? "outputs.unsubscribe" : "outputs.subscribe");
}

/** @param {Info} report */
function subscribeButton(report) {
  const label = toggleLabel(report);
  return mail.canSend && h("button.plain", { type: "button", "aria-label": `${label}: ${report.title}`, onclick: () => toggle(report).catch(showError) }, label);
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
