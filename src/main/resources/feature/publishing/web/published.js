// Lists the published apps that the user manages, and explains how to publish another.
import { facts, list } from "./api.js";
import { fill, h } from "./dom.js";
import { frame, nameTab, toast } from "./frame.js";
import { audienceOf } from "./publishedlabels.js";
import { ago, t } from "./words.js";

/** @typedef {Record<string, any>} Summary a REST resource */

const COLUMNS = ["app", "live", "audience", "owners", "changed"];
const { me, mayPublish } = facts();
const main = frame({ me });
nameTab(t("published.title"));

const shown = h("section", { "aria-labelledby": "title" });
main.append(h("div.row.between", {}, h("h1", { id: "title" }, t("published.title")), mayPublish && h("button.primary", { type: "button", onclick: () => upload().catch(say) }, t("upload.app"))), shown);
await load().catch(say);
main.append(mayPublish ? clients() : h("p.soft", {}, t("published.may-not")));
// The user may have published from another program meanwhile.
document.addEventListener("visibilitychange", () => document.hidden || load().catch(say));

async function load() {
  /** @type {Summary[]} */
  const apps = await list("/published");
  apps.sort((a, b) => Date.parse(b.changed) - Date.parse(a.changed));
  const head = h("tr", {}, COLUMNS.map((column) => h("th", { scope: "col" }, t(`published.column.${column}`))));
  fill(shown, apps.length > 0 ? h("div.table-box", {}, h("table", { "aria-labelledby": "title" }, h("thead", {}, head), h("tbody", {}, apps.map(row)))) : h("p.empty", {}, t("published.none")));
}

/** @param {Summary} app */
function row({ guid, title, live, building, permissions, heldBack, changed, runFailedAt }) {
  const cell = (/** @type {string} */ column, /** @type {any[]} */ ...matter) => h("td", { "data-label": t(`published.column.${column}`) }, matter);
  return h(
    "tr",
    { key: guid },
    h("th.c-owner", { scope: "row" }, h("a", { href: `/published/${guid}` }, title)),
    cell("live", live ? t("version.number", { number: live }) : "–", building && [" ", h("span.chip.starting", {}, t("version.state.building"))], runFailedAt && [" ", h("span.chip.lost", {}, t("home.run-failed"))]),
    cell("audience", audienceOf(permissions), heldBack && h("p.warning", {}, t("trust.waits"))),
    cell("owners", permissions.owners.join(", ")),
    cell("changed", ago(changed)),
  );
}

function clients() {
  const server = location.origin;
  const client = (/** @type {string} */ name, /** @type {string[]} */ ...lines) => [h("h3", {}, t(`client.${name}`)), h("p.soft", {}, t(`client.${name}-how`, { server })), h("pre.log", {}, lines.join("\n"))];
  return h(
    "section.clients",
    { "aria-labelledby": "clients" },
    h("h2", { id: "clients" }, t("client.title")),
    h("p", {}, t("client.key"), " ", h("a", { href: "/account#tokens-title" }, t("client.make-key"))),
    client("r", `rsconnect::addServer("${server}/__api__", name = "carrel")`, 'rsconnect::connectUser(server = "carrel")', 'rsconnect::deployApp(server = "carrel")'),
    client("python", `rsconnect add --server ${server} --name carrel --api-key KEY`, "rsconnect deploy fastapi --name carrel DIRECTORY"),
    client("carrel", `carrel token --url ${server} --user ${me.user} --save --scope use,publish`, `carrel publish --url ${server} DIRECTORY`),
  );
}

async function upload() {
  const guid = await (await import("./upload.js")).uploadForm();
  if (guid) location.assign(`/published/${guid}`);
  else await load();
}

/** @param {Error} trouble */
function say(trouble) {
  toast(trouble.message, "bad");
}
