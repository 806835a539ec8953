// Draws a node's sessions as dots. The dots come from the counts in the node's report, which every user may see, so
// they say nothing about who runs what. All dots of a kind form one path, which keeps a large cluster fast.
import { fill, h, keep, svg } from "./dom.js";
import { n, t } from "./words.js";

/** @typedef {{ columns: number, rows: number, unit: number }} Scale `unit` is the number of sessions in a dot */

const MAX_DOTS = 500;
const CIRCLE = "m.2 .5a.3 .3 0 1 0 .6 0a.3 .3 0 1 0-.6 0";
const SQUARE = "m.17 .17h.66v.66h-.66z";

/** @type {WeakMap<Element, { inputs: string, box: Element }>} by card */
const drawn = new WeakMap();

/**
 * Returns one scale for all cards, so that the nodes can be compared.
 * @param {number} highest the number of sessions on the busiest node
 * @return {Scale}
 */
function dotScale(highest) {
  const unit = Math.max(1, Math.ceil(highest / MAX_DOTS));
  const columns = highest > 180 ? 50 : highest > 60 ? 30 : 20;
  return { columns, unit, rows: Math.max(1, Math.ceil(highest / unit / columns)) };
}

/**
 * Returns the dots of a card. They are drawn again only when they change, because most reports change only the load.
 * @param {Element} card
 * @param {import("./gauges.js").Machine} node
 * @param {number} highest the number of sessions on the busiest node
 * @param {number} before the number of sessions before a recent change
 * @param {number} own how many of the sessions belong to the viewer
 */
export function sessionDots(
  card,
  { sessions, maxSessions, starting, queued, sleepingSessions = 0 },
  highest,
  before,
  own,
) {
  const counts = { sessions, maxSessions, starting, queued, sleepingSessions, before, own };
  const scale = dotScale(highest);
  const inputs = JSON.stringify([counts, scale]);
  const last = drawn.get(card);
  const box = last?.box ?? h("div");
  if (last?.inputs !== inputs) fill(box, picture(counts, scale));
  drawn.set(card, { inputs, box });
  return keep(box);
}

/**
 * @param {Record<string, number>} counts
 * @param {Scale} scale
 */
function picture({ sessions, maxSessions, starting, queued, sleepingSessions, before, own }, { columns, rows, unit }) {
  // The counts can disagree, because `starting` includes warm sessions and the viewer's sessions arrive separately.
  const ownEnd = Math.min(own, sessions);
  const asleepEnd = Math.max(ownEnd, sessions - starting - queued);
  const runningEnd = Math.max(ownEnd, asleepEnd - sleepingSessions);
  /** @type {(kind: string, from: number, to: number, key?: string) => Element} */
  const dots = (kind, from, to, key = kind) => {
    let d = "";
    for (let i = Math.ceil(from / unit); i < Math.min(to / unit, columns * rows); i++)
      d += `M${i % columns} ${Math.floor(i / columns)}${kind === "own" ? SQUARE : CIRCLE}`;
    return svg(`path.${kind}`, { d, key });
  };
  return svg(
    "svg.dots",
    { viewBox: `0 0 ${columns} ${rows}`, "aria-hidden": "true" },
    dots("free", sessions, maxSessions + sleepingSessions),
    dots("own", 0, ownEnd),
    dots("ready", ownEnd, runningEnd),
    dots("asleep", runningEnd, asleepEnd),
    dots("starting", asleepEnd, sessions),
    // A new key replaces the element, which starts its animation.
    before !== sessions &&
      dots(
        before < sessions ? "arrived" : "left",
        Math.min(before, sessions),
        Math.max(before, sessions),
        `${before} ${sessions}`,
      ),
  );
}

/** @param {number} highest the number of sessions on the busiest node */
export function dotLegend(highest) {
  /** @type {(kind: string) => Element} */
  const entry = (kind) =>
    h(
      "span",
      {},
      svg(
        "svg.dots",
        { viewBox: "0 0 1 1", "aria-hidden": "true" },
        svg(`path.${kind}`, { d: `M0 0${kind === "own" ? SQUARE : CIRCLE}` }),
      ),
      t(kind === "own" ? "cluster.own" : `state.${kind}`),
    );
  return h(
    "p.facts",
    {},
    h("span", {}, n("cluster.dot", dotScale(highest).unit)),
    ["ready", "starting", "asleep", "own"].map(entry),
  );
}
