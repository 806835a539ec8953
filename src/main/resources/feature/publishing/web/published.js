// Lists the published apps that the user manages, and explains how to publish another.
import { facts, list } from "./api.js";
import { contentTable } from "./contenttable.js";
import { h } from "./dom.js";
import { frame, nameTab, toast } from "./frame.js";
import { audienceOf } from "./publishedlabels.js";
import { stateChip, stateName } from "./publishedstate.js";
import { t } from "./words.js";

/** @typedef {Record<string, any>} Summary a REST resource */

const { me, mayPublish } = facts();
const main = frame({ me });
nameTab(t("published.title"));

const table = contentTable({
  label: t("published.title"),
  dateLabel: t("published.column.changed"),
  titleCell: ({ guid, title }) => h("a", { href: `/published/${guid}` }, title),
  columns: [
    { id: "state", label: t("published.column.state"), wide: true, value: stateName, cell: (app) => [stateChip(app), " ", app.live && h("span.soft", {}, t("version.number", { number: app.live }))] },
    { id: "audience", label: t("published.column.audience"), value: (app) => audienceOf(app.permissions), cell: (app) => [audienceOf(app.permissions), app.heldBack && h("p.warning", {}, t("trust.waits"))] },
  ],
  actions: (app) => [app.live && { label: t("session.open"), href: app.url }],
  empty: t("published.none"),
});
const shown = h("section", { "aria-labelledby": "title" }, table.element);
main.append(h("div.row.between", {}, h("h1", { id: "title" }, t("published.title")), mayPublish && h("button.primary", { type: "button", onclick: () => upload().catch(say) }, t("upload.app"))), shown);
await load().catch((error) => table.fail(error.message));
main.append(mayPublish ? clients() : h("p.soft", {}, t("published.may-not")));
// The user may have published from another program meanwhile.
document.addEventListener("visibilitychange", () => document.hidden || load().catch(say));

async function load() {
  /** @type {Summary[]} */
  const apps = await list("/published");
  table.set(apps.map((app) => ({ ...app, id: app.guid, owners: app.permissions.owners, updated: app.changed })));
  table.refresh();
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
