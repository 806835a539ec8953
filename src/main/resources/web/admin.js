// Everything on this cluster, for administrators.
import { facts, list, me as askMe, stillIn } from "./api.js";
import { fill, h } from "./dom.js";
import { connection, frame, nameTab, toast } from "./frame.js";
import { machinesHint, machinesTable, showMachines } from "./machines.js";
import { isSilentMachine, silenceOf } from "./node.js";
import { isLive, isPersons, isWarm, titleOf } from "./session.js";
import { sessionTable } from "./sessiontable.js";
import { follow } from "./stream.js";
import { batched } from "./table.js";
import { n, t } from "./words.js";

let alerts;
const me = facts().me ?? (await askMe());
const main = frame({ me });
const online = connection(main);
nameTab(t("admin.title"));

const troubleRows = h("ul.troubles");
const troubleBox = h("section.sheet.attention", { "aria-labelledby": "troubles", hidden: true }, h("h2", { id: "troubles" }, t("admin.troubles")), troubleRows);
/** whether all is well, in one sentence */
const summary = h("p.summary", { role: "status" });
const userTable = sessionTable(t("admin.sessions"), (session) => titleOf(session, apps));
/** what no person has open: services, ready sessions */
const otherTable = sessionTable(t("admin.other-sessions"), (session) => titleOf(session, apps));
const otherCount = h("summary");
const others = h("details.others", { hidden: true }, otherCount, otherTable.element);
main.append(
  h("div.row.between", {}, h("h1", {}, t("admin.title")), h("div.row", { id: "actions" })),
  summary,
  troubleBox,
  h("section", { "aria-labelledby": "nodes" }, h("h2", { id: "nodes" }, t("admin.nodes")), machinesTable, machinesHint),
  h("section", { "aria-labelledby": "sessions" }, h("h2", { id: "sessions" }, t("admin.sessions")), userTable.element, others),
);

let apps = new Map();
let troubles = [];
let checked = false;
let sessions = new Map();
let nodes = new Map();
let isLoaded = false;
const showSoon = batched(show);

follow("/api/v1/events?all=true", {
  open: () => {
    online(true);
    load();
  },
  lost: () => online(false),
  refused: stillIn,
  gone: ({ id }) => {
    sessions.delete(id);
    showSoon();
  },
  session: (session) => {
    sessions.set(session.id, session);
    showSoon();
  },
  node: (node) => {
    nodes.set(node.name, node);
    showSoon();
  },
}, me.user);
load();
setInterval(() => {
  userTable.refresh();
  otherTable.refresh();
  loadTroubles();
  loadRest();
}, 20000);
document.addEventListener("visibilitychange", () => document.hidden || load());

async function load() {
  try {
    const [catalogue, present, machines] = await Promise.all([list("/app-titles"), list("/sessions?all=true"), list("/nodes")]);
    apps = new Map(catalogue.map((app) => [app.id, app]));
    sessions = new Map(present.map((session) => [session.id, session]));
    nodes = new Map(machines.map((node) => [node.name, node]));
    isLoaded = true;
    show();
    await Promise.all([loadTroubles(), loadRest()]);
  } catch (trouble) {
    if (!isLoaded) userTable.fail(trouble.message);
    else if (trouble.status !== 401) toast(trouble.message, "bad");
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
  fill(summary, count ? n("admin.wrong", count, values) : t(checked ? "admin.well" : "admin.checking", values));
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

function show() {
  if (!isLoaded) return;
  const live = [...sessions.values()].filter(isLive).sort((a, b) => a.since.localeCompare(b.since));
  const rest = live.filter((session) => !isPersons(session));
  userTable.set(live.filter(isPersons));
  otherTable.set(rest);
  others.hidden = rest.length === 0;
  fill(otherCount, n("admin.others", rest.length));
  showMachines([...nodes.values()], load);
  showTroubles();
}
