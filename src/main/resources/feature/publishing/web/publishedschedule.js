// The schedule and the recent runs of a published document or script.
import { get, list, post, remove } from "./api.js";
import { fill, h } from "./dom.js";
import { confirm } from "./frame.js";
import { customRunForm, parameterLines } from "./runparameters.js";
import { said } from "./said.js";
import { describe, scheduleForm } from "./scheduleform.js";
import { staticTable } from "./tablerows.js";
import { at, duration, n, t } from "./words.js";

/** @typedef {Record<string, any>} Info a REST resource */
/** @typedef {import("./publishedsections.js").Page} Page */

/** @type {Record<string, string>} */
const CHIP_CLASSES = { running: "starting", succeeded: "ready", failed: "lost" };
const RUNS_SHOWN = 5;
const POLL_MS = 2000;

let showsAll = false;

/**
 * @param {Info} app
 * @param {Page} page
 */
export async function render(app, page) {
  const [info, runs] = await Promise.all([get(`${page.path}/schedule`, 404), list(`${page.path}/runs`)]);
  const { schedule, next, problem } = info;
  const isRunning = runs.some((/** @type {Info} */ run) => run.state === "running");
  const actions = [
    !problem && page.button("button.plain", schedule ? "schedule.change" : "schedule.add", () => scheduleForm(page.path, info, page.isOwner)),
    schedule && page.button("button.quiet.bad", "schedule.remove", () => removeSchedule(page)),
    !problem && !isRunning && page.button("button.plain", "schedule.run", () => page.asSelf(() => post(`${page.path}/runs`))),
    !problem && !isRunning && page.isOwner && page.button("button.plain", "parameters.run", () => customRunForm(page.path, schedule?.parameters)),
  ];
  const toggle = () => {
    showsAll = !showsAll;
    page.refresh();
  };
  return [
    page.heading("schedule.title", h("div.row", {}, actions)),
    h("p", {}, schedule ? describe(schedule) : t("schedule.none"), " ", next && h("span.soft", {}, t("schedule.next", { time: at(next) }))),
    parameterList(schedule?.parameters),
    problem && h("p.warning", { key: "problem" }, said(info.problemMessage ?? problem)),
    runs.length > 0 && runTable(app, showsAll ? runs : runs.slice(0, RUNS_SHOWN), page),
    h(
      "div.row.between",
      { key: "more" },
      app.live && h("a", { href: `/reports/${app.guid}` }, t("schedule.outputs")),
      runs.length > RUNS_SHOWN && h("button.quiet", { type: "button", onclick: toggle }, showsAll ? t("schedule.fewer") : n("schedule.all", runs.length)),
    ),
  ];
}

/** @param {Record<string, unknown>} [values] */
function parameterList(values) {
  return values && h("p.soft", { key: "parameters" }, t("parameters.list", { values: parameterLines(values).join(", ") }));
}

/** @param {Page} page */
async function removeSchedule(page) {
  if (await confirm(t("schedule.remove-title"), t("schedule.remove-what"), t("schedule.remove"))) await page.asSelf(() => remove(`${page.path}/schedule`));
}

/**
 * @param {Info} app
 * @param {Info[]} runs
 * @param {Page} page
 */
function runTable(app, runs, page) {
  const name = (/** @type {Info} */ run) => at(run.started);
  /** @type {import("./tablerows.js").Column[]} */
  const columns = [
    { id: "started", label: t("schedule.column.started"), header: true, cell: name },
    { id: "state", label: t("schedule.column.state"), cell: chip },
    { id: "by", label: t("schedule.column.by"), cell: (run) => [run.by ?? t("schedule.title"), parameterList(run.parameters)] },
    { id: "duration", label: t("schedule.column.duration"), cell: (run) => run.finished && duration(Date.parse(run.finished) - Date.parse(run.started)) },
  ];
  return staticTable({ label: t("schedule.runs"), key: ({ id }) => id, name, columns, actions: (run) => actionsOf(app, run, page) }, runs);
}

/**
 * @param {Info} app
 * @param {Info} run
 * @param {Page} page
 */
function actionsOf(app, run, page) {
  const path = `${page.path}/runs/${run.id}`;
  return [
    run.hasOutput && run.version && { label: t("schedule.output"), href: `${app.url}/output-${run.id}`, target: "_blank" },
    { label: t("session.log"), run: () => showLog(path, at(run.started)) },
    run.hasOutput && page.destructive("schedule.delete-output", () => deleteOutput(path, page)),
    run.state === "running" && page.destructive("session.stop", () => page.asSelf(() => post(`${path}/stop`))),
  ];
}

/**
 * @param {string} path of the run in the REST API
 * @param {Page} page
 */
async function deleteOutput(path, page) {
  if (await confirm(t("schedule.delete-output-title"), t("schedule.delete-output-what"), t("schedule.delete-output"))) await page.asSelf(() => remove(`${path}/output`));
}

/** @param {Info} run */
function chip({ state }) {
  return h(`span.chip.${CHIP_CLASSES[state]}`, {}, t(`build.${state}`));
}

/**
 * Shows a run's log in a dialog, and follows it until the run ends.
 * @param {string} path of the run in the REST API
 * @param {string} time
 */
async function showLog(path, time) {
  const { dialog } = await import("./dialogs.js");
  const status = h("p", { role: "status" });
  const log = h("pre.log", { tabindex: "0", role: "group", "aria-label": t("session.log"), lang: "en" });
  const close = h("button.plain", { type: "button", onclick: () => box.close() }, t("frame.close"));
  const box = dialog(t("schedule.log", { time }), h("div.build", {}, status, log, h("div.row.end", {}, close)));
  box.classList.add("wide");
  while (box.open) {
    try {
      const { run, lines } = await get(path, 404);
      fill(status, chip(run), run.interruptions > 0 && h("span.cause", {}, t("schedule.interrupted")), run.error && h("span.cause", {}, said(run.errorMessage ?? run.error)));
      fill(log, lines.join("\n"));
      if (run.state !== "running") return;
    } catch (error) {
      fill(status, /** @type {Error} */ (error).message);
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}
