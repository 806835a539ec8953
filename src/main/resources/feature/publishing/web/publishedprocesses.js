// The processes of a published API: their number, their states and their logs.
import { get, post } from "./api.js";
import { h } from "./dom.js";
import { showLog } from "./frame.js";
import { said } from "./said.js";
import { staticTable } from "./tablerows.js";
import { ago, t } from "./words.js";

/** @typedef {{ id: string, node: string, state: string, version?: number, since: string }} Process */
/** @typedef {{ min: number, max: number, limit: number, problem?: string, problemMessage?: import("./translate.js").Message, processes: Process[] }} Scaling */

/** @type {import("./tablerows.js").Layout} */
const LAYOUT = {
  label: t("processes.title"),
  key: ({ id }) => id,
  name: ({ node, since }) => `${node}, ${ago(since)}`,
  columns: [
    { id: "state", label: t("processes.column.state"), header: true, cell: ({ state }) => t(`processes.state.${state}`) },
    { id: "version", label: t("processes.column.version"), value: ({ version }) => version },
    { id: "node", label: t("processes.column.node"), value: ({ node }) => node },
    { id: "since", label: t("processes.column.since"), cell: ({ since }) => ago(since) },
  ],
  actions: ({ id, node, state }) => [state !== "unreachable" && { label: t("session.log"), run: () => showLog(id, node) }],
};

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
    processes.length > 0 ? staticTable(LAYOUT, processes) : h("p.empty", { key: "none" }, t("processes.none")),
  ];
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
