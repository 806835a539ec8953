// The details of a node's card, which the cluster page loads when somebody first opens them.
import { loadStyles } from "./dialogs.js";
import { h } from "./dom.js";
import { isSilentMachine } from "./node.js";
import { sparkline } from "./spark.js";
import { ago, decimal, duration, percent, t } from "./words.js";

/** @typedef {import("./gauges.js").Machine} Machine */
/** @typedef {{ cpu: number[], load: number[], phi: number[] }} History samples to draw, newest last */

await loadStyles("nodedetails.css");

/**
 * @param {Machine} node
 * @param {History} [history]
 * @param {number} [threshold] the threshold of phi
 */
export function nodeDetails(node, history, threshold) {
  // The card says since when a node has not responded. "Last report just now" would contradict that.
  const responds = !isSilentMachine(node);
  // A node that has not reported yet has no version and no start time.
  const hasReported = node.version !== "";
  const facts = [
    node.address,
    hasReported && t("admin.version", { version: node.version }),
    node.revision && t("admin.revision", { number: node.revision }),
    responds && hasReported && t("admin.node-since", { ago: ago(node.since) }),
    responds && node.heard && t("node.heard", { ago: ago(node.heard) }),
    node.lastHeartbeatMs !== undefined && t("node.silent", { time: duration(node.lastHeartbeatMs) }),
  ];
  return [
    h(
      "p.facts",
      {},
      facts.filter(Boolean).map((fact) => h("span", {}, fact)),
    ),
    responds && history && trends(node, history, threshold),
    node.reportedPhi !== undefined && h("p.hint", {}, t("cluster.phi-reported")),
    tags(node),
    node.isolation && h("p.hint", { lang: "en" }, node.isolation),
  ];
}

/** @type {(node: Machine, history: History, threshold?: number) => Element} */
function trends(node, history, threshold) {
  const phi = node.phi ?? node.reportedPhi;
  return h(
    "dl.trends",
    {},
    trend(t("node.trend.cpu"), percent(node.cpuPercent), history.cpu, 50),
    trend(t("node.trend.load"), decimal(node.load1), history.load, 1),
    threshold && phi !== undefined && trend("phi", decimal(phi), history.phi, threshold),
  );
}

/** @param {string} name @param {string} value @param {number[]} history @param {number} minTop the minimum top of the scale */
function trend(name, value, history, minTop) {
  return h("div.trend", {}, h("dt", {}, name), h("dd", {}, value), h("dd.curve", {}, sparkline(history, minTop)));
}

/** @param {Machine} node */
function tags(node) {
  const pairs = { ...node.labels, ...node.metadata };
  const words = [
    ...(node.roles ?? []),
    ...Object.entries(pairs).map(([key, value]) => (value ? `${key}: ${value}` : key)),
  ];
  return words.length > 0 && h("ul.tags", { "aria-label": t("node.tags") }, ...words.map((word) => h("li", {}, word)));
}
