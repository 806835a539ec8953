// Shows the number of homes on each card of the Cluster page, and a table of running and recent moves.
import { poll } from "./api.js";
import { loadStyles } from "./dialogs.js";
import { fill, h } from "./dom.js";
import { said } from "./said.js";
import { dataTable } from "./table.js";
import { at, bytes, has, n, percent, t, userName } from "./words.js";

/** @typedef {Record<string, any>} Resource a record of the REST API */

const POLL_MS = 5000;
const POLL_WHILE_MOVING_MS = 1500;

const table = dataTable({
  label: t("moves.title"),
  key: ({ user, to, state }) => `${user} ${to} ${state}`,
  name: ({ user }) => userName(user),
  columns: [
    { id: "owner", label: t("moves.user"), header: true, cell: ({ user }) => userName(user) },
    { id: "source", label: t("moves.from"), cell: ({ from }) => from ?? "–" },
    { id: "destination", label: t("moves.to"), cell: ({ to }) => to },
    { id: "sent", label: t("moves.sent"), numeric: true, cell: (move) => bytes(move.bytes) },
    { id: "time", label: t("moves.time"), cell: (move) => h("time", { datetime: move.at }, at(move.at)) },
    { id: "outcome", label: t("moves.outcome"), wide: true, cell: outcome },
  ],
  pageSize: 10,
  empty: t("moves.none"),
});
const hint = h("p.hint", { hidden: true });
const section = h(
  "section.home-moves",
  { "aria-labelledby": "home-moves", hidden: true },
  h("h2", { id: "home-moves" }, t("moves.title")),
  hint,
  table.element,
);
const cards = /** @type {HTMLElement} */ (document.querySelector(".nodes"));
/** @type {Resource} */
let report = { nodes: [], moves: [] };
/** @type {Promise<unknown> | undefined} */
let styles;

new MutationObserver(draw).observe(cards, { childList: true });
follow();

async function follow() {
  // The page reports a lost connection, so a failed request only leaves the last report in place.
  const latest = document.hidden ? undefined : await poll("/home-moves").catch(() => undefined);
  if (latest && !latest.local) return;
  if (latest) {
    await (styles ??= Promise.all(["table.css", "homemoves.css"].map(loadStyles)));
    if (!section.isConnected) cards.parentElement?.after(section);
    // A home without a source node was only created.
    const moves = latest.moves.filter((/** @type {Resource} */ move) => move.from || move.state === "failed");
    report = { ...latest, moves };
    table.set(report.moves);
    draw();
  }
  const isMoving = report.moves.some((/** @type {Resource} */ move) => move.state === "copying");
  setTimeout(follow, isMoving ? POLL_WHILE_MOVING_MS : POLL_MS);
}

function draw() {
  const { nodes, moves, automaticMovesOff, automaticMovesOffMessage } = report;
  for (const card of cards.children) {
    const count = nodes.find((/** @type {Resource} */ { node }) => node === card.getAttribute("data-node"));
    const line = card.querySelector(".node-homes");
    if (!count) line?.remove();
    else fill(line ?? card.appendChild(h("p.hint.node-homes")), describeCount(count));
  }
  // Homes cannot move on a single server, or if all sessions run on an engine.
  const isOff = !!automaticMovesOff && cards.children.length > 1 && nodes.length > 0;
  hint.hidden = !isOff;
  fill(hint, isOff && [t("moves.off"), " ", said(automaticMovesOffMessage ?? automaticMovesOff), "."]);
  section.hidden = !isOff && moves.length === 0;
}

/** @param {Resource} count */
function describeCount({ homes, replicas }) {
  return n("moves.homes", homes) + (replicas === undefined ? "" : ` · ${n("moves.replicas", replicas)}`);
}

/** @param {Resource} move */
function outcome(move) {
  if (move.state === "failed") return [t("moves.failed"), " ", h("span", { lang: "en" }, move.problem)];
  if (move.state === "copying") {
    const label = t("moves.progress", { user: userName(move.user) });
    // A move that has not been measured yet gets an indeterminate bar.
    const bar = h("progress", { max: "100", value: move.percent > 0 && move.percent, "aria-label": label });
    return [bar, move.percent > 0 ? percent(move.percent) : t("moves.running")];
  }
  const key = `moves.reason.${move.reason}`;
  return has(key) ? t(key, { node: move.from ?? "–" }) : t("moves.done");
}
