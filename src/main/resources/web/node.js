// A node's state, and the button that drains it.
import { post } from "./api.js";
import { h } from "./dom.js";
import { confirm, toast } from "./frame.js";
import { at, has, t } from "./words.js";

/** What a state looks like; an unknown one looks like trouble. */
const CHIPS = { up: "ready", draining: "draining", joining: "starting", leaving: "draining", suspect: "silent", unreachable: "lost" };

export function stateOf(node) {
  return has(`node.${node.state}`) ? t(`node.${node.state}`) : node.state;
}

/**
 * What it said last is no longer the truth.
 * @param {Record<string, any>} node
 */
export function isSilentMachine({ state }) {
  return state === "suspect" || state === "unreachable";
}

export function silenceOf({ name, heard }) {
  return heard ? t("admin.silent-since", { node: name, time: at(heard) }) : t("admin.silent", { node: name });
}

export function stateChip(node) {
  return h("span.chip", { class: `chip ${CHIPS[node.state] ?? "ended"}` }, stateOf(node));
}

export function drainAction(node, drained) {
  const draining = node.state === "draining";
  return { label: t(draining ? "admin.undrain" : "admin.drain"), run: () => drain(node, draining, drained) };
}

export function drainButton(node, drained) {
  const { label, run } = drainAction(node, drained);
  return h("button.plain", { type: "button", onclick: run, "aria-label": `${label}: ${node.name}` }, label);
}

async function drain(node, draining, drained) {
  const verb = draining ? "undrain" : "drain";
  if (!draining && !(await confirm(t("drain.title", { node: node.name }), t("drain.sentence"), t("admin.drain")))) return;
  try {
    await post(`/nodes/${encodeURIComponent(node.name)}/${verb}`);
    await drained?.();
  } catch (trouble) {
    toast(trouble.message, "bad");
  }
}
