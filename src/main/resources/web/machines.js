// A table of the cluster's machines and their capacity, fullest first.
import { fill, h } from "./dom.js";
import { gauge, levelsOf, share, warmHint } from "./gauges.js";
import { drainAction, isSilentMachine, stateChip, stateOf } from "./node.js";
import { dataTable } from "./table.js";
import { percent, t } from "./words.js";

/** @typedef {Record<string, any>} Machine a node from the API */

let onDrained = () => {};
const table = dataTable({
  label: t("admin.nodes"),
  key: ({ name }) => name,
  columns: [
    { id: "node", label: t("machines.node"), header: true, value: ({ name }) => name, cell: ({ name }) => h("a", { href: "/cluster" }, name) },
    { id: "state", label: t("machines.state"), value: stateOf, cell: stateChip },
    levelColumn("sessions"),
    levelColumn("memory"),
    levelColumn("cpu"),
    measuredColumn("busy", ({ cpuPercent }) => cpuPercent, ({ cpuPercent }) => percent(cpuPercent)),
  ],
  actions: (node) => [["up", "draining"].includes(node.state) && drainAction(node, onDrained)],
});

export const machinesHint = h("p.hint");
export const machinesTable = table.element;

/**
 * Returns the used share of the scarcest resource.
 * @param {Machine} node
 */
function fullness(node) {
  return Math.max(...Object.values(levelsOf(node)).map(share));
}

/**
 * @param {Machine[]} nodes
 * @param {() => void} drained called after a node's state was changed
 */
export function showMachines(nodes, drained) {
  const rank = (/** @type {Machine} */ node) => (isSilentMachine(node) ? 2 : fullness(node));
  onDrained = drained;
  table.set([...nodes].sort((a, b) => rank(b) - rank(a) || a.name.localeCompare(b.name)));
  fill(machinesHint, warmHint(nodes));
}

/** @param {"sessions" | "memory" | "cpu"} id */
function levelColumn(id) {
  return measuredColumn(id, (node) => share(levelsOf(node)[id]), (node) => (id === "sessions" || !node.engine ? gauge(t(`machines.${id}`), levelsOf(node)[id]) : "–"));
}

/**
 * Hides an unreachable node's last values, which would look current.
 * @param {string} id
 * @param {(node: Machine) => number} value
 * @param {(node: Machine) => any} cell
 * @return {import("./tablerows.js").Column}
 */
function measuredColumn(id, value, cell) {
  return { id, label: t(`machines.${id}`), numeric: id !== "sessions", descending: true, value: (node) => (isSilentMachine(node) ? undefined : value(node)), cell: (node) => (isSilentMachine(node) ? "–" : cell(node)) };
}
