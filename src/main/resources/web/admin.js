// Everything on this cluster, for administrators.
import { facts, list, me as askMe, stillIn } from "./api.js";
import { fill, h } from "./dom.js";
import { connection, frame, nameTab, showLog, stop, toast } from "./frame.js";
import { machinesHint, machinesTable, showMachines } from "./machines.js";
import { isSilentMachine, silenceOf } from "./node.js";
import { isLive, isPersons, isSilent, isWarm, titleOf, willStop } from "./session.js";
import { follow } from "./stream.js";
import { ownersWords, stateChip, whose } from "./whose.js";
import { ago, at, bytes, n, percent, t } from "./words.js";

let describeQueue;
let alerts;
const me = facts().me ?? (await askMe());
const main = frame({ me });
const online = connection(main);
nameTab(t("admin.title"));

const troubleRows = h("ul.troubles");
const troubleBox = h("section.sheet.attention", { "aria-labelledby": "troubles", hidden: true }, h("h2", { id: "troubles" }, t("admin.troubles")), troubleRows);
/** whether all is well, in one sentence */
const summary = h("p.summary", { role: "status" });
const rows = h("tbody");
/** what no person has open: services, ready sessions */
const otherRows = h("tbody");
const otherCount = h("summary", { id: "others-heading" });
const others = h("details.others", { hidden: true }, otherCount, sessionTable("others-heading", otherRows));
const none = h("p.empty", { hidden: true });
const count = h("p.soft");
const filter = h("input", {
  type: "search",
  "aria-label": t("admin.filter"),
  placeholder: t("admin.filter"),
  autocomplete: "off",
  oninput: showSessions,
});
main.append(
  h("div.row.between", {}, h("h1", {}, t("admin.title")), h("div.row", { id: "actions" })),
  summary,
  troubleBox,
  h("section", { "aria-labelledby": "nodes" }, h("h2", { id: "nodes" }, t("admin.nodes")), machinesTable, machinesHint),
  h(
    "section",
    { "aria-labelledby": "sessions" },
    h(
      "div.section-head",
      {},
      h("h2", { id: "sessions" }, t("admin.sessions")),
      count,
      h("div.row.filters", {}, h("div.search", {}, filter)),
    ),
    sessionTable("sessions", rows),
    none,
    others,
  ),
);

/** @param heading id of what it is called by */
function sessionTable(heading, body) {
  const columns = ["owner", "app", "node", "state", "since", "cpu", "memory", "used", "stops", "acts"];
  const head = h("tr", {}, ...columns.map((column) => h("th", { scope: "col", class: `c-${column}` }, t(`admin.column.${column}`))));
  return h("div.table-box", {}, h("table", { "aria-labelledby": heading }, h("thead", {}, head), body));
}

let apps = new Map();
let troubles = [];
let checked = false;
let sessions = new Map();
let nodes = new Map();

follow("/api/v1/events?all=true", {
  open: () => {
    online(true);
    load();
  },
  lost: () => online(false),
  refused: stillIn,
  gone: ({ id }) => {
    sessions.delete(id);
    showSessions();
  },
  session: (session) => {
    sessions.set(session.id, session);
    showSessions();
  },
  node: (node) => {
    nodes.set(node.name, node);
    showNodes();
  },
}, me.user);
load();
setInterval(() => {
  showSessions();
  showNodes();
  loadTroubles();
  loadRest();
}, 20000);
document.addEventListener("visibilitychange", () => document.hidden || load());

async function load() {
  try {
    const [catalogue, present, machines] = await Promise.all([list("/apps"), list("/sessions?all=true"), list("/nodes")]);
    apps = new Map(catalogue.map((app) => [app.id, app]));
    sessions = new Map(present.map((session) => [session.id, session]));
    nodes = new Map(machines.map((node) => [node.name, node]));
    showNodes();
    showSessions();
    await Promise.all([loadTroubles(), loadRest()]);
  } catch (trouble) {
    if (trouble.status !== 401) toast(trouble.message, "bad");
  }
}

/** What many installations have nothing of comes when the rest is there. */
async function loadRest() {
  const [limits, guests, connections] = await Promise.all([import("./limited.js"), import("./guests.js"), import("./connections.js")]);
  if (!limits.limitedBox.isConnected) main.append(limits.limitedBox, guests.guestsBox, connections.connectionsBox);
  await Promise.all([limits.loadLimited(), guests.loadGuests(), connections.loadConnections()]);
}

/** What lasts stays shown: bad settings, lines of the users file that don't count, workloads nobody owns. */
async function loadTroubles() {
  const found = await list("/troubles").catch(() => undefined);
  if (found?.length) alerts ??= await import("./alerts.js").catch(() => undefined);
  checked = !!found;
  troubles = found ?? troubles;
  showTroubles();
}

function showTroubles() {
  const silent = [...nodes.values()].filter(isSilentMachine);
  const live = [...sessions.values()].filter(isLive);
  const count = silent.length + troubles.length;
  const people = new Set(live.filter(isPersons).map(({ owner }) => owner));
  const values = { machines: n("admin.machines", nodes.size), people: n("admin.people", people.size), sessions: n("admin.count", live.filter(isPersons).length) };
  summary.textContent = count ? n("admin.wrong", count, values) : t(checked ? "admin.well" : "admin.checking", values);
  troubleBox.hidden = count === 0;
  fill(
    troubleRows,
    ...silent.map((machine) => {
      const affected = live.filter((session) => session.node === machine.name && !isWarm(session)).length;
      return h("li", { key: `silent ${machine.name}` }, h("strong", {}, silenceOf(machine)), ` ${n("admin.affected", affected)}`, h("p.hint", {}, t("admin.silent-next")));
    }),
    ...troubles.map((alert) => alerts?.alertRow(alert) ?? h("li", { lang: "en" }, alert.what)),
  );
}

function showNodes() {
  showMachines([...nodes.values()], load);
  showTroubles();
}

async function loadQueues() {
  describeQueue = null;
  const [{ queueOutlook }, { said }] = await Promise.all([import("./queue.js"), import("./said.js")]);
  describeQueue = (queue) => [said(queue.reasonMessage ?? queue.reason), " ", queueOutlook(queue).join(" ")];
  showSessions();
}

function showSessions() {
  const wanted = filter.value.trim().toLocaleLowerCase().split(/\s+/);
  const found = [...sessions.values()]
    .filter(isLive)
    .filter((session) => {
      const words = `${session.owner} ${ownersWords(session)} ${session.ownerName ?? ""} ${titleOf(session, apps)} ${session.app} ${session.node} ${session.state} ${session.id}`;
      return wanted.every((word) => words.toLocaleLowerCase().includes(word));
    })
    .sort((a, b) => a.owner.localeCompare(b.owner) || a.since.localeCompare(b.since));
  const theirs = found.filter(isPersons);
  const rest = found.filter((session) => !isPersons(session));
  fill(rows, ...theirs.map(row));
  fill(count, n("admin.count", theirs.length));
  fill(otherRows, ...rest.map(row));
  others.hidden = rest.length === 0;
  otherCount.textContent = n("admin.others", rest.length);
  none.hidden = theirs.length > 0;
  none.textContent = t(filter.value.trim() ? "admin.no-match" : "admin.none");
  showTroubles();
}

function row(session) {
  const title = titleOf(session, apps);
  const who = whose(session);
  const named = (verb) => `${t(verb)}: ${title}, ${session.owner}`;
  if (session.queue && describeQueue === undefined) loadQueues();
  const cell = (name, ...matter) => h("td", { class: `c-${name}`, "data-label": t(`admin.column.${name}`) }, ...matter);
  return h(
    "tr",
    { key: session.id },
    h("th", { scope: "row", class: "c-owner" }, who),
    cell("app", h("span", { title: session.pid == null ? session.id : `${session.id}, pid ${session.pid}` }, title), session.project && h("span.soft", {}, ` ${session.project}`)),
    cell("node", session.node),
    cell("state", stateChip(session), session.queue && h("p.soft.queue", {}, describeQueue?.(session.queue))),
    cell("since", h("time", { datetime: session.since, title: at(session.since) }, ago(session.since))),
    cell("cpu", session.cpuPercent == null ? "–" : percent(session.cpuPercent)),
    cell("memory", session.memoryBytes == null ? "–" : bytes(session.memoryBytes)),
    cell("used", session.lastInput ? ago(session.lastInput) : "–"),
    cell("stops", willStop(session) ? at(session.stopsAt) : "–"),
    isSilent(session) ? cell("acts") : cell(
      "acts",
      h("button.quiet", { type: "button", onclick: () => showLog(session.id, title), "aria-label": named("session.log") }, t("session.log")),
      session.state === "ready" && !ownersWords(session) && h("a.button.quiet", { href: `/join?session=${session.id}`, "aria-label": named("admin.join") }, t("admin.join")),
      session.state !== "draining" &&
        h("button.quiet.bad", { type: "button", onclick: () => stop(session, `${title} (${session.owner})`), "aria-label": named("session.stop") }, t("session.stop")),
    ),
  );
}
