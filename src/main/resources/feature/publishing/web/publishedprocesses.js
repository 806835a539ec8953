// The processes of a published API: their number, their states and their logs.
import { get, post } from "./api.js";
import { h } from "./dom.js";
import { showLog } from "./frame.js";
import { said } from "./said.js";
import { ago, t } from "./words.js";

/** @typedef {{ id: string, node: string, state: string, version?: number, since: string }} Process */
/** @typedef {{ min: number, max: number, limit: number, problem?: string, problemMessage?: import("./translate.js").Message, processes: Process[] }} Scaling */

const COLUMNS = ["state", "version", "node", "since", "log"];

/**
 * @param {import("./publishedsections.js").App} _app
 * @param {import("./publishedsections.js").Page} page
 */
export async function render(_app, page) {
  const path = `${page.path}/processes`;
  /** @type {Scaling} */
  const scaling = await get(path);
  const { min, max, problem, processes } = scaling;
  return [
    page.heading("processes.title", page.button("button.plain", "processes.change", () => rangeForm(path, scaling), t("processes.title"))),
    h("p.soft", {}, t("processes.range", { min, max })),
    problem && h("p.warning", { key: "problem" }, t("processes.problem"), " ", said(scaling.problemMessage ?? problem)),
    processes.length > 0 ? table(processes) : h("p.empty", { key: "none" }, t("processes.none")),
  ];
}

/** @param {Process[]} processes */
function table(processes) {
  const heads = COLUMNS.map((column) => h("th", { scope: "col", class: column === "log" && "c-acts" }, t(`processes.column.${column}`)));
  return h("div.table-box", {}, h("table", { "aria-labelledby": "processes" }, h("thead", {}, h("tr", {}, heads)), h("tbody", {}, processes.map(row))));
}

/** @param {Process} process */
function row({ id, node, state, version, since }) {
  const cell = (/** @type {string} */ column, /** @type {string} */ text) => h("td", { "data-label": t(`processes.column.${column}`) }, text);
  const log = h("button.quiet", { type: "button", onclick: () => showLog(id, node), "aria-label": `${t("session.log")}: ${node}, ${ago(since)}` }, t("session.log"));
  return h(
    "tr",
    { key: id },
    h("th", { scope: "row", class: "c-owner" }, t(`processes.state.${state}`)),
    cell("version", String(version ?? "–")),
    cell("node", node),
    cell("since", ago(since)),
    h("td.c-acts", {}, state !== "unreachable" && log),
  );
}

/**
 * @param {string} path
 * @param {Scaling} scaling
 */
async function rangeForm(path, { min, max, limit }) {
  const { field, formDialog } = await import("./form.js");
  const minimum = h("input", { type: "number", required: true, min: "0", max: limit, value: String(min) });
  const maximum = h("input", { type: "number", required: true, min: "1", max: limit, value: String(max) });
  const fields = [field("processes-min", t("processes.min"), minimum, t("processes.min-hint")), field("processes-max", t("processes.max"), maximum, t("processes.max-hint", { limit }))];
  return formDialog(t("processes.title"), t("published.save"), fields, async () => {
    if (minimum.valueAsNumber > maximum.valueAsNumber) throw new Error(t("processes.min-above-max"));
    await post(path, { min: minimum.valueAsNumber, max: maximum.valueAsNumber });
  });
}
