// The portal: my sessions, and the catalogue to start from.
import { facts, list, me as askMe, stillIn } from "./api.js";
import { sign } from "./art.js";
import { fill, h } from "./dom.js";
import { connection, frame, nameTab, say, toast } from "./frame.js";
import { isLive, isSilent, isTrial, stateOf, stateWord, tile, titleOf } from "./session.js";
import { sessionRow } from "./sessionrow.js";
import { follow } from "./stream.js";
import { duration, n, t } from "./words.js";

const EDITORS = ["jupyter", "rstudio", "vscode"];
const ENDED_SHOWN = 3;
const LOOK_EVERY_MS = 30000;
const PATIENCE_MS = 700;
const me = facts().me ?? (await askMe());
const main = frame({ me });
const online = connection(main);
nameTab(t("home.title"));

export const mine = h("section", { "aria-labelledby": "mine", class: "mine", "aria-busy": "true" });
const search = h("input", {
  type: "search",
  id: "search",
  autocomplete: "off",
  spellcheck: "false",
  placeholder: t("home.search"),
  "aria-label": t("home.search"),
  "aria-describedby": "search-hint",
  oninput: () => {
    groups?.all();
    library?.search(search.value);
    showApps();
  },
});
const cards = h("div.catalogue");
const none = h("p.empty", { hidden: true });
const rest = h("div.rest");
const offers = h(
  "section",
  { "aria-labelledby": "apps-heading", hidden: true },
  h(
    "div.section-head",
    {},
    h("h2", { id: "apps-heading" }, t("home.apps")),
    h("div.search", {}, sign("search"), search, h("kbd", { id: "search-hint", title: t("home.search-hint") }, "/")),
  ),
  cards,
  none,
);
main.append(mine, offers, rest);

let apps = new Map();
/** The apps that are not in the library. */
let tiles = [];
/** library.js, once the user has published content to open. */
let library;
let sessions = new Map();
/** apps of which I have a rented machine */
let machines = new Set();
/** by category, where apps have one */
let groups;
let loaded = false;
/** sessions that ended in the last month, the newest end first */
let past = [];
/** said.js; null while it is fetched */
let reasons;

const shortcuts = import("./searchkeys.js").then(({ addShortcuts }) => addShortcuts(search), () => {});

follow("/api/v1/events", {
  open: () => {
    online(true);
    load();
  },
  lost: () => online(false),
  refused: stillIn,
  gone: ({ id }) => {
    sessions.delete(id);
    show();
  },
  session: (session) => {
    if (session.owner !== me.user) return;
    announce(sessions.get(session.id), session);
    sessions.set(session.id, session);
    show();
  },
}, me.user);
load();
setInterval(() => document.hidden || load(), LOOK_EVERY_MS); // apps come and go without a word
document.addEventListener("visibilitychange", () => document.hidden || load());

async function load() {
  try {
    const [offered, present] = await Promise.all([list("/apps"), list("/sessions"), soon(loadPast()), shortcuts]);
    if (!groups && offered.some((app) => app.category)) {
      const { categories } = await import("./categories.js");
      groups ??= categories(cards, appCard, clearSearch);
    }
    const published = offered.filter((app) => app.content);
    if (published.length > 0) library ??= await import("./library.js");
    library?.show(published, offers);
    tiles = editorsFirst(offered.filter((app) => !app.content));
    loaded = true;
    apps = new Map(offered.map((app) => [app.id, app]));
    sessions = new Map(present.filter(({ owner }) => owner === me.user).map((each) => [each.id, each]));
    show();
    showRest();
  } catch (trouble) {
    if (trouble.status !== 401) toast(trouble.message, "bad");
  }
}

/** An editor without a category would otherwise come last. */
function editorsFirst(all) {
  const leads = (app) => EDITORS.includes(app.kind) && !app.category;
  return [...all.filter(leads).map((app) => ({ ...app, category: t("home.editors") })), ...all.filter((app) => !leads(app))];
}

/** All machines are asked: one that hangs holds up nobody's sessions and apps. */
async function loadPast() {
  past = await list("/history").catch(() => past);
  if (loaded) showMine();
}

/** Fetched when the first reason is to be told. */
function sentences() {
  if (reasons !== undefined) return reasons;
  import("./said.js").then((module) => (reasons = module)).then(show, () => {});
  return (reasons = null);
}

function said(sentence) {
  return sentences()?.said(sentence);
}

function soon(work) {
  return Promise.race([work, new Promise((go) => setTimeout(go, PATIENCE_MS))]);
}

/** Loads the slow, optional parts last. */
async function showRest() {
  const { showOwn, machinesOf } = await import("./own.js");
  showOwn(rest, me.user, apps);
  if (![...apps.values()].some(isMachine)) return;
  machines = await machinesOf(machines);
  showApps();
}

async function giveBack(app) {
  if (!(await (await import("./own.js")).giveBack(app))) return;
  machines.delete(app.id);
  showApps();
}

function isMachine(app) {
  return app.kind === "machine";
}

/** Shows both parts at once, to avoid a layout shift. */
function show() {
  if (!loaded) return;
  showMine();
  showApps();
  offers.hidden = tiles.length === 0 && apps.size > 0;
}

function showMine() {
  const newestFirst = (a, b) => b.since.localeCompare(a.since);
  const live = [...sessions.values()].filter(isLive).sort(newestFirst);
  const open = live.filter((session) => !isSilent(session)).length;
  const ended = earlier(live).slice(0, ENDED_SHOWN);
  mine.removeAttribute("aria-busy");
  fill(
    mine,
    h(
      "div.section-head",
      {},
      h("h1", { id: "mine" }, t("home.mine")),
      open > 0 && h("p.soft", {}, n("home.running", open)),
    ),
    live.length === 0 && ended.length === 0 && h("p.empty", { key: "empty" }, t("home.none")),
    live.length > 0 && h("ul.sheet.sessions", { key: "live" }, ...live.map((session) => sessionRow(session, apps, said))),
    ended.length > 0 &&
      h(
        "details.earlier",
        { key: "earlier", open: live.length === 0 },
        h("summary", {}, t("home.ended")),
        h("ul.sheet.sessions", {}, ...ended.map((session) => sessionRow(session, apps, said))),
      ),
  );
}

/** The last one of each app and name that isn't open now. */
function earlier(live) {
  const keyOf = ({ app, name }) => `${app} ${name}`;
  const seen = new Set(live.map(keyOf));
  const endOf = ({ endedAt }) => endedAt ?? "";
  const lately = [...sessions.values()].filter((session) => !isLive(session)).sort((a, b) => endOf(b).localeCompare(endOf(a)));
  return [...lately, ...past].filter((session) => !isTrial(session) && !session.job && !seen.has(keyOf(session)) && seen.add(keyOf(session)));
}

function announce(before, session) {
  if (!before || stateOf(before) === stateOf(session)) return;
  say(t("session.changed", { title: titleOf(session, apps), state: stateWord(stateOf(session)) }));
}

/** Whose title has the words comes before whose description has them. */
function matching() {
  const wanted = search.value.trim().toLocaleLowerCase().split(/\s+/);
  const order = tiles.map((app) => app.category);
  const inTitle = (app) => wanted.every((word) => app.title.toLocaleLowerCase().includes(word));
  return tiles
    .filter((app) => {
      const words = `${app.title} ${app.description} ${app.category ?? ""} ${app.kind} ${app.id}`.toLocaleLowerCase();
      return wanted.every((word) => words.includes(word));
    })
    .sort((a, b) => inTitle(b) - inTitle(a) || order.indexOf(a.category) - order.indexOf(b.category) || a.title.localeCompare(b.title, undefined, { numeric: true }));
}

function showApps() {
  const found = matching();
  const text = search.value.trim();
  if (groups) groups.show(tiles, found);
  else fill(cards, h("ul.cards", {}, ...found.map((app) => appCard(app, "h3"))));
  none.hidden = found.length > 0 || !!library?.hasMatch();
  none.textContent = text ? t("home.no-match", { text }) : t("home.no-apps");
  if (text && (found.length > 0 || !none.hidden)) say(n("home.found", found.length));
}

function clearSearch() {
  search.value = "";
  library?.search("");
  showApps();
}

/** @param title the element for its title, below those of categories */
function appCard(app, title) {
  const running =
    machines.has(app.id) ||
    [...sessions.values()].some((each) => isLive(each) && !isSilent(each) && each.app === app.id && each.name === "default");
  const verb = t(running ? "home.return" : "home.start");
  const heading = `app-${app.id}`;
  return h(
    app.available ? "li.sheet.app" : "li.sheet.app.shut",
    { key: app.id, "aria-labelledby": heading },
    h("div.app-top", {}, tile(app.title, app.logoUrl), h("div", {}, h(title, { id: heading }, app.title), usual(app))),
    h("p.app-text", {}, app.description, app.adminsEnter && ` ${t("home.admins")}`),
    !app.available && h("p.obstacle", {}, h("strong", {}, t("home.obstacle")), " ", ...(sentences()?.obstacle(app.obstacleMessage ?? app.obstacle, app.title) ?? [])),
    app.available &&
      h(
        "div.row.app-acts",
        {},
        h(running ? "a.button.plain" : "a.button.primary", { href: app.startUrl, onclick: !running && app.choices && ((event) => form(event, "first", app)), "aria-label": `${verb}: ${app.title}` }, verb),
        running &&
          (isMachine(app) ? quiet("home.give-back", app, () => giveBack(app)) : quiet("home.another", app, (event) => form(event, "another", app))),
        app.managed && !me.admin && h("a.button.quiet", { href: `/apps/${app.id}` }, t("home.managed")),
      ),
  );
}

function quiet(word, app, onclick) {
  return h("button.quiet", { type: "button", onclick, "aria-label": `${t(word)}: ${app.title}` }, t(word));
}

/** Its form is fetched when the first is to open. */
async function form(event, which, app) {
  event.preventDefault();
  try {
    (await import("./another.js"))[which](app);
  } catch (trouble) {
    toast(trouble.message, "bad");
  }
}

function usual({ available, usualStartMs }) {
  return available && usualStartMs != null && h("p.kind", {}, t("home.usual", { time: duration(usualStartMs) }));
}
