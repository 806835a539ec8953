// Gauges show how much of a machine is taken by users, and how much by warm sessions.
import { h } from "./dom.js";
import { bytes, decimal, t } from "./words.js";

/** @typedef {Record<string, any>} Machine a node from the API */
/** @typedef {{ value: number, most: number, warm?: number, asleep?: number, written: (amount: number) => string }} Level */

/**
 * @param {Machine} node
 * @return {Record<"sessions" | "memory" | "cpu", Level>}
 */
export function levelsOf(node) {
  const asleep = node.sleepingSessions ?? 0;
  return {
    sessions: { value: node.sessions - asleep, most: node.maxSessions, asleep, warm: node.warmSessions, written: String },
    memory: { value: node.committedMemoryBytes, most: node.capacityMemoryBytes, warm: node.warmMemoryBytes, written: bytes },
    cpu: { value: node.committedCpuMillis, most: node.capacityCpuMillis, warm: node.warmCpuMillis, written: (millis) => decimal(millis / 1000) },
  };
}

/** @param {{ value: number, most: number }} level */
export function share({ value, most }) {
  return most > 0 ? value / most : 0;
}

/**
 * Renders a labeled bar.
 * @param {string} name
 * @param {Level} level
 * @param {string} [words] replaces the default label
 */
export function gauge(name, { value, most, warm = 0, asleep = 0, written }, words) {
  const amounts = words ?? `${written(value)} / ${written(most)}`;
  const ready = warm > 0 && t("admin.gauge.warm", { amount: written(warm) });
  const upTo = (/** @type {number} */ amount) => ({ min: "0", max: "1", value: share({ value: amount, most }).toFixed(3) });
  return [
    h("span", {}, ready ? [written(value), h("span.soft", { title: ready }, ` + ${written(warm)}`), ` / ${written(most)}`] : amounts, asleep > 0 && h("span.soft", {}, ` · ${t("admin.gauge.asleep", { amount: asleep })}`)),
    h(
      "span.level",
      {},
      ready && h("meter.warm", { ...upTo(value + warm), "aria-hidden": "true", "aria-label": ready }),
      h("meter", { ...upTo(value), high: "0.9", "aria-label": `${name}: ${[amounts, ready].filter(Boolean).join(", ")}` }),
    ),
  ];
}

/** @param {Machine[]} nodes @return the legend for the stripes, if any */
export function warmHint(nodes) {
  return nodes.some(({ warmSessions }) => warmSessions > 0) ? t("admin.gauge.warm-hint") : "";
}
