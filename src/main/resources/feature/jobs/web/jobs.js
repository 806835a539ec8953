// Lists the user's jobs. The address `/jobs?job=ID` also opens that job's log.

import { facts, get, list, remove } from "./api.js";
import { fill, h } from "./dom.js";
import { confirm, connection, frame, nameTab, showLog, toast } from "./frame.js";
import { said } from "./said.js";
import { follow } from "./stream.js";
import { dataTable } from "./table.js";
import { at, duration, t } from "./words.js";

/** @typedef {Record<string, any>} Job a session resource that has the field `job` */

const MAX_TITLE = 80;
/** @type {Record<string, string>} */
const CHIPS = { succeeded: "ready", failed: "lost", stopped: "ended", ready: "starting" };

const { me } = facts();
const main = frame({ me });
const showConnection = connection(main);
const mailHint = h("span");
const incomplete = h("p.sheet.attention", { role: "status", hidden: true });
/** @type {Map<string, string>} */
const appTitles = new Map();
/** @type {Map<string, Job>} the events that are newer than the list that is being loaded */
const updates = new Map();
const table = dataTable({
  label: t("tab.jobs"),
  key: (/** @type {Job} */ job) => job.id,
  name: titleOf,
  columns: [
    { id: "command", label: t("jobs.command"), header: true, value: commandOf, cell: commandCell },
    { id: "app", label: t("jobs.app"), value: (job) => appTitles.get(job.app) ?? job.app },
    { id: "state", label: t("jobs.state"), wide: true, value: stateLabel, cell: stateCell },
    { id: "exit", label: t("jobs.exit"), numeric: true, value: (job) => job.job.exitStatus },
    { id: "submitted", label: t("jobs.submitted"), descending: true, value: (job) => Date.parse(job.since), cell: (job) => at(job.since) },
    { id: "duration", label: t("jobs.duration"), numeric: true, descending: true, value: lengthOf, cell: (job) => (job.endedAt ? duration(lengthOf(job)) : "–") },
  ],
  sort: "-submitted",
  filter: t("jobs.filter"),
  keywords: (job) => `${job.id} ${job.job.directory ?? ""}`,
  empty: t("jobs.empty"),
  actions: (job) => [{ label: t("jobs.log"), run: () => showLog(job.id, titleOf(job)) }, job.state !== "ended" && { label: t("jobs.stop"), danger: true, run: () => stop(job) }],
});
let linked = new URLSearchParams(location.search).get("job");

nameTab(t("tab.jobs"));
main.classList.add("jobs");
main.append(h("h1", {}, t("tab.jobs")), h("p.soft", {}, t("jobs.intro"), " ", mailHint), incomplete, table.element);
get("/me/email", 404).then(showMailHint, () => {});
for (const { id, title } of await list("/apps").catch(() => [])) appTitles.set(id, title);
await load();
follow("/api/v1/events", { open: load, lost: () => showConnection(false), session: update }, me.user);

async function load() {
  updates.clear();
  try {
    /** @type {{ items: Job[], silent?: string[] }} */
    const { items, silent = [] } = await get("/jobs");
    table.set(items);
    for (const job of updates.values()) table.put(job);
    showConnection(true);
    incomplete.hidden = silent.length === 0;
    incomplete.textContent = t("jobs.incomplete", { nodes: silent.join(", ") });
    if (linked) openLinked(linked);
  } catch (error) {
    table.fail(/** @type {Error} */ (error).message);
  }
}

/** @param {Job} session */
function update(session) {
  if (!session.job || session.owner !== me.user) return;
  updates.set(session.id, session);
  table.put(session);
}

/** @param {string} id */
function openLinked(id) {
  linked = null;
  history.replaceState(null, "", location.pathname);
  get(`/jobs/${encodeURIComponent(id)}`, 400, 404).then(
    (job) => showLog(job.id, titleOf(job)),
    () => toast(t("jobs.not-found"), "bad"),
  );
}

/** @param {{ address?: string, canSend: boolean }} email */
function showMailHint({ address, canSend }) {
  if (canSend) fill(mailHint, address ? t("jobs.mail", { address }) : h("a", { href: "/account#email" }, t("jobs.no-address")));
}

/** @param {Job} job */
async function stop(job) {
  if (await confirm(t("stop.title", { title: titleOf(job) }), t("jobs.stop-text"), t("jobs.stop"))) await remove(`/sessions/${job.id}`);
}

/**
 * @param {Job} job
 * @return {string} the command, quoted for a shell
 */
function commandOf({ job, name }) {
  const quote = (/** @type {string} */ word) => (/^[\p{L}\d_./=:,@%+-]+$/u.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
  return job.command?.map(quote).join(" ") ?? name;
}

/** @param {Job} job */
function titleOf(job) {
  const command = commandOf(job);
  return command.length > MAX_TITLE ? `${command.slice(0, MAX_TITLE)}…` : command;
}

/** @param {Job} job */
function commandCell(job) {
  const { directory } = job.job;
  return [h("code", {}, commandOf(job)), directory && h("span.detail.soft", {}, t("jobs.directory", { directory }))];
}

/** @param {Job} job */
function lengthOf({ since, endedAt }) {
  return endedAt && Date.parse(endedAt) - Date.parse(since);
}

/** @param {Job} job */
function stateOf({ state, silentSince, queue, failed, job }) {
  if (state !== "ended") return silentSince ? "silent" : queue ? "reserved" : state;
  return job.exitStatus === 0 ? "succeeded" : failed || job.exitStatus ? "failed" : "stopped";
}

/** @param {Job} job */
function stateLabel(job) {
  return job.state === "ended" ? t(`jobs.result.${stateOf(job)}`) : t(`state.${stateOf(job)}`);
}

/** @param {Job} job */
function stateCell(job) {
  const state = stateOf(job);
  const detail = detailOf(job);
  const duplicates = job.job.duplicates && h("span.detail", {}, t("jobs.duplicates", { ids: job.job.duplicates.join(", ") }));
  return [h(`span.chip.${CHIPS[state] ?? state}`, {}, stateLabel(job)), detail && h("span.detail.soft", {}, detail), duplicates];
}

/** @param {Job} job */
function detailOf({ state, queue, stopsAt, reason, reasonMessage }) {
  if (queue) return said(queue.reasonMessage ?? queue.reason);
  if (state === "ready") return stopsAt && t("jobs.limit", { time: at(stopsAt) });
  // A plain exit status has its own column.
  return state === "ended" && !reasonMessage?.key?.startsWith("end.exited") && said(reasonMessage ?? reason);
}
