// One published app, for its owners and administrators: versions, audience, secrets, use.
import { facts, get, Trouble } from "./api.js";
import { buildLog } from "./buildlog.js";
import { fill, h } from "./dom.js";
import { connection, frame, nameTab, toast } from "./frame.js";
import { isDocument } from "./publishedlabels.js";
import { renderSections, sectionsAt } from "./publishedsections.js";
import { isSilent, previewOf, tile } from "./session.js";
import { appUse, linkField } from "./appactivity.js";
import { buildsOf, versionTable } from "./versions.js";
import { n, now, t } from "./words.js";

/** @typedef {Record<string, any>} App a REST resource */

const LOOK_EVERY_MS = 10000;
/** The log of an older build that succeeded is shown only on request. */
const RECENT_BUILD_MS = 600000;
const { me, guid, mayPublish } = facts();
const RESOURCE = `/published/${guid}`;
const main = frame({ me });
const online = connection(main);

const head = h("div.stack");
const link = h("div");
const [versions, end] = ["versions", "end"].map((id) => h("section.stack", { "aria-labelledby": id }));
const build = buildLog({ path: ({ id }) => `${RESOURCE}/deployments/${id}`, title: ({ version }) => t("build.title", { number: version }), field: "deployment" }, look);
const use = appUse((session) => destructive("session.stop", async () => (await forms()).stopSessions(guid, [session])));
const used = h("div.use", { hidden: true }, sectionsAt("use"), use.parts);
let looks = 0;
let newestLook = Promise.resolve();
let newestBuild = "";

await look();
main.append(h("div.stack", {}, head, sectionsAt("state"), link), ...sectionsAt("content"), versions, build.section, h("div.pair", {}, sectionsAt("settings")), used, end);
setInterval(() => document.hidden || look(), LOOK_EVERY_MS);
document.addEventListener("visibilitychange", () => document.hidden || look());

/** Resolves when the page is up to date, even if a later request has superseded this one. */
async function look() {
  newestLook = load(++looks);
  for (let awaited; awaited !== newestLook; ) await (awaited = newestLook);
}

/** @param {number} turn */
async function load(turn) {
  try {
    const app = await get(RESOURCE, 404);
    app.sessions = app.offered ? await use.load(app.app) : [];
    app.useSummary = use.summary.textContent;
    app.kind = (app.versions.find((/** @type {App} */ it) => it.live) ?? app.versions[0])?.kind ?? "";
    // A user who can change the app's code or secrets can also read its existing secrets.
    const isOwner = app.permissions.owners.includes(me.user);
    const showSections = await renderSections(app, (id) => ({ path: RESOURCE, isOwner, heading: (key, action) => heading(id, key, action), button, destructive, asSelf, showBuild, refresh: look }));
    if (turn === looks) {
      show(app, isOwner);
      showSections();
    }
    online(true);
  } catch (trouble) {
    // The app was deleted or has other owners now.
    if (trouble instanceof Trouble && trouble.status === 404) location.replace("/published");
    else online(false);
  }
}

/** @param {() => Promise<unknown>} work the page is refreshed after it */
async function act(work) {
  const section = document.activeElement?.closest("section");
  await work().catch((trouble) => toast(trouble.message, "bad"));
  await look();
  // The action has removed the focused button.
  if (document.activeElement === document.body) section?.querySelector("h2")?.focus();
}

/** @param {() => Promise<unknown>} work requires re-authentication */
async function asSelf(work) {
  return (await import("./form.js")).asSelf(work);
}

function forms() {
  return import("./publishedforms.js");
}

/**
 * @param {string} tag
 * @param {string} key the message key
 * @param {() => Promise<unknown>} work
 * @param {string} [subject] distinguishes buttons with the same label
 */
function button(tag, key, work, subject) {
  return mayPublish && h(tag, { type: "button", "aria-label": subject && `${t(key)}: ${subject}`, onclick: () => act(work) }, t(key));
}

/** @type {import("./publishedsections.js").Page["destructive"]} */
function destructive(key, work) {
  return mayPublish && { label: t(key), danger: true, run: () => act(work) };
}

/**
 * @param {string} id
 * @param {string} key the message key
 * @param {any} [action]
 */
function heading(id, key, action) {
  return h("div.row.between", {}, h("h2", { id, tabindex: "-1" }, t(key)), action);
}

/**
 * @param {App} app
 * @param {boolean} isOwner
 */
function show(app, isOwner) {
  nameTab(app.title);
  fill(head, headOf(app));
  fill(versions, versionsOf(app, isOwner));
  fill(link, !!(app.offered && app.live) && h("div", { key: app.url }, linkField(location.origin + app.url)));
  fill(end, heading("end", "published.end"), h("p.soft", {}, t("published.end-what")), h("div.row", {}, button("button.danger", "published.delete", async () => (await forms()).deleteApp(app))));
  end.hidden = !mayPublish;
  used.hidden = !app.offered;
  use.present.hidden = use.historyLink.hidden = isDocument(app) && app.sessions.length === 0;
  const [newest] = buildsOf(app);
  if (!newest || newest.id === newestBuild) return;
  newestBuild = newest.id;
  if (!build.section.hidden || newest.state !== "succeeded" || now() - Date.parse(newest.at) < RECENT_BUILD_MS) build.show(newest);
}

/** @param {App} app */
function headOf(app) {
  const isOpen = app.offered && app.live;
  const rename = button("button.quiet", "published.rename", async () => (await forms()).titleForm(app));
  return [
    h("div.row.between", {}, h("div.row", {}, app.pictureUrl && tile(app.title, app.pictureUrl), h("h1", {}, app.title)), h("div.row", {}, rename, isOpen && h("a.button.plain", { href: app.url, target: "_blank" }, t("session.open")))),
    app.description && h("p.soft", { key: "description" }, app.description),
    app.live && !app.offered && h("p.sheet.attention", { key: "taken" }, t("published.taken", app)),
    !mayPublish && h("p.sheet.attention", { key: "may-not" }, t("published.may-not")),
  ];
}

/** @param {App} deployment */
function showBuild(deployment) {
  build.show(deployment);
  build.focus();
}

/**
 * @param {App} app
 * @param {boolean} isOwner
 */
function versionsOf(app, isOwner) {
  const upload = async () => (await import("./upload.js")).uploadForm({ guid, live: app.live });
  /** @type {import("./versions.js").Acts} */
  const acts = {
    deploy: mayPublish ? (number, preview) => act(async () => (await forms()).deploy(guid, number, preview)) : undefined,
    showBuild,
  };
  const outdated = app.sessions.filter((/** @type {App} */ it) => app.live && it.version && it.version !== app.live && it.state !== "draining" && !previewOf(it) && !isSilent(it));
  const warning = outdated.length > 0 && h("div.row", { key: "outdated" }, h("p.warning", {}, n("version.outdated", outdated.length)), button("button.plain", "version.stop-outdated", async () => (await forms()).stopSessions(guid, outdated)));
  return [heading("versions", "version.title", isOwner && button("button.primary", "upload.version", upload)), versionTable(app, acts), warning, h("p.hint", {}, !isDocument(app) && `${t("version.sessions")} `, t("version.hint"))];
}
