// The card on the demo's Home, which introduces the users and offers things to try.
// Only the demo adds this script to the page (see DemoCard.java).
import { facts, poll, post, remove, signOut } from "./api.js";
import { fill, h } from "./dom.js";
import { say, toast } from "./frame.js";
import { mine } from "./home.js";
import { said } from "./said.js";
import { tell } from "./signed.js";
import { n, t } from "./words.js";

/** @typedef {import("./translate.js").Message} Message */
/** @typedef {{ id: string, title: string }} AppLink */
/** @typedef {{ name: string, state: "up" | "stopping" | "stopped" | "starting", unreachable: boolean, draining: boolean, controllable: boolean, sessions: number, adasHome: boolean, ownSession: boolean }} DemoNode */
/** @typedef {{ editor?: AppLink, classApp: AppLink, students: number, arriving: boolean, classProblem?: Message, nodes: DemoNode[], nodeProblem?: Message }} Demo */

const REFRESH_MS = 1000;
const CHIPS = { up: "ready", stopping: "draining", stopped: "lost", starting: "starting" };
const { user } = facts().me;
const card = h("section.sheet.demo", { id: "demo", "aria-labelledby": "demo-heading" });

/** @type {Demo | undefined} */
let shown;
/** @type {string | undefined} the link that opens the user's assignment in the editor */
let assignmentUrl;
/** Counts the actions, so that a refresh which an action has overtaken can be ignored. */
let actions = 0;

await new Promise((done) =>
  document.head.append(
    h("link", { rel: "stylesheet", href: new URL("demo.css", import.meta.url).href, onload: done, onerror: done }),
  ),
);
refresh();

async function refresh() {
  const before = actions;
  try {
    if (!document.hidden) {
      const [demo] = await Promise.all([poll("/demo"), findAssignment()]);
      if (before === actions) show(demo);
    }
  } catch {
    // Home reports a lost connection, and the next refresh tries again.
  }
  setTimeout(refresh, REFRESH_MS);
}

/** The assignment is handed out shortly after the demo has started. Without it, the card links to the editor. */
async function findAssignment() {
  if (user !== "ada" || assignmentUrl || (shown && !shown.editor)) return;
  const { items } = await poll("/deadlines", 404).catch(() => ({ items: [] }));
  assignmentUrl = items.find((/** @type {{ appTitle?: string }} */ item) => item.appTitle)?.url;
}

/** @param {Demo} demo */
function show(demo) {
  announceChanges(demo);
  shown = demo;
  fill(
    card,
    h("h2", { id: "demo-heading" }, t("demo.title")),
    h("p.soft", {}, t("demo.users")),
    h("ol.demo-steps", {}, workStep(demo), classStep(demo), nodeStep(demo), drainStep(demo), teachStep(demo)),
  );
  if (!card.isConnected) mine.before(card);
}

/** @param {Demo} demo */
function announceChanges(demo) {
  if (shown?.arriving && !demo.arriving) say(classStatus(demo));
  for (const node of demo.nodes)
    if (shown?.nodes.some(({ name, state }) => name === node.name && state !== node.state))
      say(`${node.name}: ${t(`demo.state.${node.state}`)}`);
}

/**
 * @param {string} name
 * @param {string} title
 * @param {any[]} content
 */
function step(name, title, ...content) {
  return h("li", { key: name, id: `demo-${name}` }, h("h3", {}, title), content);
}

/** @param {Demo} demo */
function workStep(demo) {
  const { editor, classApp } = demo;
  const text = editor ? t("demo.work.text") : t("demo.work.no-editor");
  const label =
    editor && assignmentUrl ? t("demo.work.assignment") : t("demo.open", { app: (editor ?? classApp).title });
  return step(
    "work",
    t("demo.work.title"),
    h("p.soft", {}, text),
    h("div.row", {}, h("a.button.primary", { href: workUrl(demo) }, label)),
  );
}

/** @param {Demo} demo */
function workUrl({ editor, classApp }) {
  return assignmentUrl ?? `/app/${(editor ?? classApp).id}`;
}

/** @param {Demo} demo */
function classStep(demo) {
  const isPresent = demo.students > 0 && !demo.arriving;
  const toggle = isPresent
    ? button(t("demo.class.leave"), () => remove("/demo/class"))
    : button(t("demo.class.arrive"), () => post("/demo/class"), demo.arriving);
  return step(
    "class",
    t("demo.class.title"),
    h("p.soft", {}, t(demo.nodes.length > 1 ? "demo.class.text" : "demo.class.one-node", { app: demo.classApp.title })),
    h("div.row", {}, toggle, h("a.button.quiet", { href: "/cluster" }, t("demo.cluster"))),
    (demo.arriving || isPresent) && h("p.hint", {}, classStatus(demo)),
    problem(demo.classProblem),
  );
}

/** @param {Demo} demo */
function classStatus({ arriving, students }) {
  return arriving ? t("demo.class.arriving", { count: students }) : n("demo.class.present", students);
}

/** @param {Demo} demo */
function nodeStep(demo) {
  const { nodes, editor } = demo;
  const title = t("demo.node.title");
  if (nodes.length === 1) return step("node", title, h("p.soft", {}, t("demo.node.single")));
  if (!nodes.some((node) => node.controllable)) return step("node", title, h("p.soft", {}, t("demo.node.upgraded")));
  const allUp = nodes.every((node) => node.state === "up");
  const isWorkLost = nodes.some(
    (node) =>
      node.state === "stopped" && node.unreachable && (editor ? node.adasHome && user === "ada" : node.ownSession),
  );
  return step(
    "node",
    title,
    h("p.soft", {}, t(editor ? "demo.node.text" : "demo.node.no-editor")),
    h(
      "ul.demo-nodes",
      {},
      nodes.map((node) => nodeRow(node, allUp)),
    ),
    nodes.some((node) => node.state === "stopping" && node.adasHome) && h("p.hint", {}, t("demo.node.waiting")),
    nodes.some((node) => node.state === "stopped" && !node.unreachable) && h("p.hint", {}, t("demo.node.noticing")),
    editor && nodes.some((node) => node.adasHome && !node.controllable) && h("p.hint", {}, t("demo.node.home-first")),
    isWorkLost && h("div.row", {}, h("a.button.primary", { href: workUrl(demo) }, t("demo.node.continue"))),
    problem(demo.nodeProblem),
  );
}

/**
 * @param {DemoNode} node
 * @param {boolean} allUp
 */
function nodeRow({ name, state, draining, controllable, sessions, adasHome, ownSession }, allUp) {
  const control =
    state === "stopped" || state === "starting"
      ? button(t("demo.node.start"), () => post(`/demo/nodes/${name}/start`), state === "starting", name)
      : button(t("demo.node.stop"), () => post(`/demo/nodes/${name}/stop`), !allUp, name);
  const mark = adasHome ? t("demo.node.home") : ownSession && t("demo.node.yours");
  return h(
    "li",
    { key: name, "data-node": name },
    h("strong", {}, name),
    h(
      "p.facts",
      {},
      draining && state === "up"
        ? h("span.chip.draining", {}, t("demo.node.draining"))
        : h(`span.chip.${CHIPS[state]}`, {}, t(`demo.state.${state}`)),
      h("span", {}, n("demo.node.sessions", sessions)),
      mark && h("strong", {}, mark),
    ),
    controllable ? control : h("span.hint", {}, t("demo.node.first")),
  );
}

/**
 * The step is left out unless the demo has a home directory and another node for it.
 * @param {Demo} demo
 */
function drainStep(demo) {
  const { nodes, editor } = demo;
  const home = nodes.find((node) => node.adasHome);
  if (!editor || !home || nodes.length === 1) return false;
  const drained = nodes.find((node) => node.draining && node.state === "up");
  const allUp = nodes.every((node) => node.state === "up");
  const toggle = drained
    ? button(t("demo.drain.undo", { node: drained.name }), () => post(`/demo/nodes/${drained.name}/undrain`))
    : button(t("demo.drain.start", { node: home.name }), () => post(`/demo/nodes/${home.name}/drain`), !allUp);
  const canReopen = home.draining && user === "ada" && !nodes.some((node) => node.ownSession);
  return step(
    "drain",
    t("demo.drain.title"),
    h("p.soft", {}, t("demo.drain.text")),
    h("div.row", {}, toggle, canReopen && h("a.button.primary", { href: workUrl(demo) }, t("demo.drain.reopen"))),
    drained && h("p.hint", {}, t(home.draining ? "demo.drain.waiting" : "demo.drain.moved", { node: home.name })),
  );
}

/** @param {Demo} demo */
function teachStep({ editor }) {
  const action =
    user === "ben"
      ? h("a.button.plain", { href: "/courses" }, t("demo.teach.open"))
      : h("button.plain", { type: "button", onclick: switchUser }, t("demo.teach.sign-in"));
  return step(
    "teach",
    t("demo.teach.title"),
    h("p.soft", {}, t(editor ? "demo.teach.text" : "demo.teach.no-editor")),
    h("div.row", {}, action),
  );
}

async function switchUser() {
  try {
    await signOut();
    tell(false);
    location.assign("/sign-in?next=/courses");
  } catch (error) {
    report(error);
  }
}

/**
 * A button that is unavailable keeps the keyboard focus, which `disabled` would take away.
 * @param {string} label
 * @param {() => Promise<Response>} request
 * @param {string} [subject] distinguishes buttons with the same label
 */
function button(label, request, isUnavailable = false, subject) {
  const onclick = (/** @type {MouseEvent} */ event) => isUnavailable || event.detail > 1 || act(request);
  return h(
    "button.plain",
    {
      type: "button",
      onclick,
      "aria-disabled": isUnavailable && "true",
      "aria-label": subject && `${label}: ${subject}`,
    },
    label,
  );
}

/** @param {() => Promise<Response>} request */
async function act(request) {
  try {
    const demo = await (await request()).json();
    actions++;
    show(demo);
  } catch (error) {
    report(error);
  }
}

/** @param {unknown} error */
function report(error) {
  toast(error instanceof Error ? error.message : String(error), "bad");
}

/** @param {Message} [message] */
function problem(message) {
  return message && h("p.obstacle", { role: "alert" }, said(message));
}
