// Renders the content of one node's card on the cluster page.
import { h, svg } from "./dom.js";
import { gauge, levelsOf } from "./gauges.js";
import { drainButton, isSilentMachine, silenceOf, stateChip } from "./node.js";
import { bytes, decimal, n, percent, t } from "./words.js";

/** @typedef {import("./gauges.js").Machine} Machine */
/**
 * @typedef {object} Shown
 * @property {number} [threshold] the threshold of phi, which a single node does not have
 * @property {boolean} compact moves the reserved resources and the names into the details
 * @property {number} before the number of sessions before a recent change
 * @property {Element} [dots] the sessions as dots
 * @property {Element | false} [names] the list of named sessions
 * @property {unknown} details the content of the details, if they are open
 * @property {false | (() => void)} drained called after a drain; false hides the button
 */

/** The threshold's position on the scale of phi, in percent. */
const THRESHOLD_AT = 85;

/**
 * @param {Machine} node
 * @param {Shown} shown
 */
export function nodeCard(node, { threshold, compact, before, dots, names, details, drained }) {
  // An unreachable node's last values would look current.
  const responds = !isSilentMachine(node);
  const { sessions, memory, cpu } = levelsOf(node);
  const change = node.sessions !== before && h("b.change", {}, node.sessions > before ? "↑" : "↓", Math.abs(node.sessions - before));
  const facts = [node.engine, node.starting > 0 && t("admin.starting", { count: node.starting }), node.queued > 0 && t("admin.queued", { count: node.queued })];
  const reserved = responds && !node.engine && [line(t("admin.gauge.promised-cpu"), cpu), line(t("admin.gauge.promised-memory"), memory)];
  const drain = drained && ["up", "draining"].includes(node.state) && drainButton(node, drained);
  return [
    h("div.row.between", {}, h("h2", { id: `node-${node.name}` }, node.name), stateChip(node)),
    threshold && phiScale(node.phi ?? node.reportedPhi, threshold),
    responds ? h("dl.gauges", {}, usage(node), !compact && reserved) : h("p", {}, silenceOf({ name: node.name, heard: node.heard })),
    h(
      "div.node-sessions",
      {},
      responds ? h("dl", {}, line(t("admin.gauge.sessions"), sessions, undefined, [facts.map((fact) => fact && ` · ${fact}`), change])) : node.sessions > 0 && h("p.hint", {}, n("admin.affected", node.sessions)),
      dots,
      !compact && names,
    ),
    h(
      "div.node-foot",
      { key: "foot" },
      h("details", {}, h("summary", { "aria-label": `${t("node.details")}: ${node.name}` }, t("node.details")), compact && details && [reserved && h("dl.gauges", {}, reserved), names, drain], details),
      !compact && drain,
    ),
  ];
}

/**
 * Shows the failure detector's suspicion level as a mark on a line that ends a little after the threshold.
 * @param {number | undefined} phi
 * @param {number} threshold
 */
function phiScale(phi, threshold) {
  const share = (phi ?? 0) / threshold;
  const x = `${Math.min(share * THRESHOLD_AT, 100).toFixed(1)}%`;
  const limit = `${THRESHOLD_AT}%`;
  return h(
    `div.phi.${share > 1 ? "over" : share > 0.5 ? "near" : "low"}`,
    {},
    h("span", {}, "phi ", h("b", {}, phi === undefined ? "–" : decimal(phi))),
    h("span.soft", {}, t("cluster.threshold", { threshold: decimal(threshold) })),
    svg("svg", { "aria-hidden": "true" }, svg("line.track", { x2: "100%" }), svg("line.value", { x2: x }), svg("line.limit", { x1: limit, x2: limit, y1: -6, y2: 6 }), phi !== undefined && svg("circle", { cx: x, r: 4.5 })),
  );
}

/** @param {Machine} node */
function usage(node) {
  return [
    line(t("admin.gauge.cpu"), { value: node.cpuPercent, most: 100, written: percent }, `${percent(node.cpuPercent)} · ${t("admin.load", { load: decimal(node.load1) })}`),
    line(t("admin.gauge.memory"), { value: node.memoryUsedBytes, most: node.memoryTotalBytes, written: bytes }),
  ];
}

/** @param {string} name @param {import("./gauges.js").Level} level @param {string} [words] @param {unknown} [note] */
function line(name, level, words, note) {
  return h("div.gauge", {}, h("dt", {}, name, note), h("dd", {}, gauge(name, level, words)));
}
