// The load page: charts for all machines or for one, and a table that compares the machines.
import { facts, get } from "./api.js";
import { timeChart } from "./chart.js";
import { fill, h } from "./dom.js";
import { frame, nameTab, toast } from "./frame.js";
import { loadCharts, sum, waitText } from "./loadcharts.js";
import { staticTable } from "./tablerows.js";
import { bytes, decimal, n, percent, t } from "./words.js";

/** @typedef {import("./loadcharts.js").Machine} Machine */

/** @type {[string, (history: import("./loadcharts.js").History) => string][]} */
const COLUMNS = [
  ["load.peak-cpu", (it) => highest(it.cpuPercent.peak, percent)],
  ["load.peak-memory", (it) => highest(it.memoryPercent.peak, percent)],
  ["load.peak-sessions", (it) => highest(it.sessions.peak, decimal)],
  ["load.longest", (it) => highest(it.waitSeconds.peak, waitText)],
  ["load.failed", (it) => decimal(sum(it.failedStarts))],
  ["load.free-homes", (it) => (it.homesDiskFreeBytes === undefined ? "–" : bytes(it.homesDiskFreeBytes))],
  ["load.free-state", (it) => (it.stateDiskFreeBytes === undefined ? "–" : bytes(it.stateDiskFreeBytes))],
];

const main = frame({ me: facts().me });
nameTab(t("load.title"));

const parameters = new URLSearchParams(location.search);
let selectedNode = parameters.get("node") ?? "";
let latestRequest = 0;

const machine = h("select", { "aria-label": t("load.machine"), hidden: true });
const period = h(
  "select",
  { "aria-label": t("load.period"), onchange: refresh },
  h("option", { value: "day" }, t("load.day")),
  h("option", { value: "week", selected: parameters.get("period") === "week" }, t("load.week")),
);
const hint = h("p.soft");
const missing = h("div.sheet.attention", { role: "status", hidden: true });
const charts = h("div.load-charts");
const machines = h("section.load-machines");
main.append(h("div.section-head", {}, h("h1", {}, t("load.title")), h("div.row.choose", {}, machine, period)), hint, missing, charts, machines);
refresh();

async function refresh() {
  const request = ++latestRequest;
  const report = await get(`/load-history?period=${period.value}`).catch((error) => {
    if (error.status !== 401) toast(error.message, "bad");
  });
  if (report && request === latestRequest) show(report);
}

/** @param {import("./loadcharts.js").Report} report */
function show(report) {
  const all = [...report.items].sort((a, b) => a.node.localeCompare(b.node, "en", { numeric: true }));
  if (!all.some(({ node }) => node === selectedNode)) selectedNode = "";
  const items = all.filter(({ node }) => !selectedNode || node === selectedNode);
  history.replaceState(null, "", address(selectedNode));

  fill(machine, h("option", { value: "" }, t("load.all")), all.map(({ node }) => h("option", { value: node }, node)));
  machine.value = selectedNode;
  machine.hidden = all.length < 2;
  machine.onchange = () => {
    selectedNode = machine.value;
    show(report);
  };

  fill(missing, note(items, "unreachable", "load.unreachable"), note(items, "unsupported", "load.unsupported"));
  missing.hidden = !missing.hasChildNodes();
  hint.textContent = t("load.hint", { minutes: report.stepSeconds / 60 });
  hint.hidden = charts.hidden = !items.some((item) => item.history);
  charts.replaceChildren(...loadCharts({ ...report, items }).map((chart) => h("div.sheet", {}, timeChart(chart))));
  fill(machines, h("h2", {}, t("load.machines")), table(all));
}

/** @param {string} node empty for all machines */
function address(node) {
  return `?${new URLSearchParams({ period: period.value, ...(node && { node }) })}`;
}

/** @type {(items: Machine[], status: string, key: string) => HTMLElement | false} */
function note(items, status, key) {
  const nodes = items.filter((item) => item.status === status).map(({ node }) => node);
  return nodes.length > 0 && h("p", {}, n(key, nodes.length, { nodes: nodes.join(", ") }));
}

/** @param {Machine[]} items */
function table(items) {
  const link = (/** @type {Machine} */ { node, status, history }) => [
    h("a", { href: address(node), "aria-current": node === selectedNode && "true" }, node),
    !history && h("p.hint", {}, t(`load.status.${status}`)),
  ];
  const figures = COLUMNS.map(([key, cell]) => ({ id: key.replace(".", "-"), label: t(key), numeric: true, cell: (/** @type {Machine} */ { history }) => (history ? cell(history) : "–") }));
  return staticTable({ label: t("load.machines"), key: ({ node }) => node, columns: [{ id: "node", label: t("load.machine"), header: true, cell: link }, ...figures] }, items);
}

/** @type {(values: (number | null)[], format: (value: number) => string) => string} */
function highest(values, format) {
  return values.some((value) => value !== null) ? format(Math.max(...values.map(Number))) : "–";
}
