// The cards of the cluster page. A card is an `li` with the node's name in `data-node`. Only its first child is
// redrawn, so a feature's script can append its own elements to a card.
import { fill, h } from "./dom.js";
import { isSilentMachine } from "./node.js";
import { nodeCard } from "./nodecard.js";
import { n, t } from "./words.js";

/** @typedef {import("./gauges.js").Machine} Machine */
/** @typedef {{ element: HTMLElement, body: HTMLElement, count: number, before: number, changedAt: number }} Card */
/** @typedef {{ user: string, admin: boolean }} Me */

/** A larger cluster gets compact cards. */
const MAX_FULL_CARDS = 12;
/** Every node reports separately, so reports are collected before the cards are drawn. */
const DELAY_PER_CARD_MS = 20;
const MAX_DELAY_MS = 1000;
/** How long an arrival or a departure stays marked. The animations in cluster.css take as long. */
const MARK_MS = 4000;

/**
 * @param {Me} me
 * @param {Map<string, import("./nodedetails.js").History>} histories by node
 * @param {() => void} drained called after a node's state was changed
 */
export function nodeCards(me, histories, drained) {
  const list = h("ul.nodes");
  const summary = h("p.row.totals");
  const legend = h("div.legend.hint");
  // Without a query, the page shares the stream of the home page. The server decides whose sessions it sends.
  const query = me.admin ? "?all=true&newest=true" : "";
  /** @type {Map<string, Card>} */
  const cards = new Map();
  /** @type {Machine[]} */
  let nodes = [];
  /** @type {import("./nodesessions.js").NamedSessions | undefined} */
  let named;
  /** @type {typeof import("./sessiondots.js") | undefined} */
  let dots;
  /** @type {typeof import("./nodedetails.js") | undefined} */
  let details;
  let timer = 0;

  // A card shows its state and figures without waiting for the dots and the names.
  import("./sessiondots.js").then((module) => {
    dots = module;
    draw();
  });
  import("./nodesessions.js").then((module) => (named = module.followSessions(me, query, drawSoon)));
  list.addEventListener(
    "toggle",
    async () => {
      details = await import("./nodedetails.js");
      draw();
    },
    true,
  );

  function drawSoon() {
    timer ||= setTimeout(draw, Math.min(cards.size * DELAY_PER_CARD_MS, MAX_DELAY_MS));
  }

  function draw() {
    clearTimeout(timer);
    timer = 0;
    for (const [name, { element }] of cards) {
      if (nodes.some((node) => node.name === name)) continue;
      element.remove();
      cards.delete(name);
    }
    const shown = nodes.map(cardOf);
    const highest = Math.max(0, ...shown.flatMap(({ count, before }) => [count, before]));
    const threshold = nodes.find((node) => node.phiThreshold)?.phiThreshold;
    const compact = nodes.length > MAX_FULL_CARDS;
    list.classList.toggle("compact", compact);
    nodes.forEach((node, index) => {
      const { element, body, before } = shown[index];
      const names = named?.of(node);
      const picture = dots?.sessionDots(element, node, highest, before, names?.own ?? 0);
      const detailsOf =
        body.querySelector("details[open]") && details?.nodeDetails(node, histories.get(node.name), threshold);
      for (const state of ["suspect", "unreachable"]) element.classList.toggle(`is-${state}`, node.state === state);
      fill(
        body,
        nodeCard(node, {
          threshold,
          compact,
          before,
          dots: picture,
          names: names?.list,
          details: detailsOf,
          drained: me.admin && drained,
        }),
      );
      if (list.children[index] !== element) list.insertBefore(element, list.children[index] ?? null);
    });
    fill(summary, totals(nodes));
    fill(legend, dots?.dotLegend(highest), threshold && h("p", {}, t("cluster.phi-hint")));
  }

  /**
   * Returns the node's card, and notes whether its number of sessions has just changed.
   * @param {Machine} node
   */
  function cardOf({ name, sessions }) {
    const card = cards.get(name) ?? newCard(name, sessions);
    cards.set(name, card);
    if (sessions !== card.count) Object.assign(card, { before: card.count, count: sessions, changedAt: Date.now() });
    if (Date.now() - card.changedAt > MARK_MS) card.before = sessions;
    return card;
  }

  /** @param {Machine[]} all */
  function show(all) {
    nodes = all;
    drawSoon();
  }

  return { list, summary, legend, show, events: `/api/v1/events${query}` };
}

/** @type {(name: string, count: number) => Card} */
function newCard(name, count) {
  const body = h("div.node-body");
  return {
    element: h("li.sheet.node", { id: `card-${name}`, "data-node": name, "aria-labelledby": `node-${name}` }, body),
    body,
    count,
    before: count,
    changedAt: 0,
  };
}

/** @param {Machine[]} nodes */
function totals(nodes) {
  const sessions = nodes.reduce((sum, node) => sum + (isSilentMachine(node) ? 0 : node.sessions), 0);
  return (
    nodes.length > 0 && [
      h("span.soft", {}, `${n("cluster.count", nodes.length)} · ${n("admin.count", sessions)}`),
      nodes
        .filter(isSilentMachine)
        .map(({ name }) => h("a", { href: `#card-${name}` }, t("admin.silent", { node: name }))),
    ]
  );
}
