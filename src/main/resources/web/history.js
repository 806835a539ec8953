// Lists ended sessions and why they ended. Administrators and app managers also see other users' sessions.
import { facts, list } from "./api.js";
import { h } from "./dom.js";
import { frame, showLog } from "./frame.js";
import { asked, cellOf, dayField, pastTable, userField } from "./recordtable.js";
import { said } from "./said.js";
import { titleOf } from "./session.js";
import { whose } from "./whose.js";
import { at, duration, t } from "./words.js";

/** @typedef {Record<string, any>} Session a REST resource */

const MAX = 200;
const { me } = facts();
const main = frame({ me });
/** @type {import("./recordtable.js").Words} */
const word = (name, values) => t(`history.${name}`, values);

/** @type {Map<string, Record<string, any>>} */
const apps = new Map((await list("/apps").catch(() => [])).map((/** @type {any} */ app) => [app.id, app]));
const named = asked.get("app");
// The app was removed, or is not available to this user.
if (named && !apps.has(named)) apps.set(named, { id: named, title: named });
const app = h(
  "select",
  { name: "app", "aria-label": t("history.app") },
  h("option", { value: "" }, t("history.every-app")),
  ...[...apps.values()].map(({ id, title }) => h("option", { value: id, selected: id === named }, title)),
);
const failed = h("select", { name: "failed", "aria-label": t("history.outcome") }, h("option", { value: "" }, t("history.any-outcome")), h("option", { value: "true", selected: asked.get("failed") === "true" }, t("history.only-errors")));
const COLUMNS = ["app", "from", "until", "why", "log"];
/** whether other users' sessions are shown too */
let isOthers = me.admin;
const more = h("p.soft", { hidden: true }, t("history.more", { count: MAX }));
pastTable(main, "/history", {
  word,
  fields: [...(me.admin ? [userField()] : []), app, failed, dayField()],
  always: { all: "true", most: String(MAX) }, // limited to what this user may see
  show({ items }) {
    isOthers = me.admin || items.some(({ owner }) => owner !== me.user);
    more.hidden = items.length < MAX;
    return { columns: isOthers ? ["user", ...COLUMNS] : COLUMNS, rows: items.map(row) };
  },
});
main.append(more);

/** @param {Session} session */
function row(session) {
  const title = titleOf(session, apps);
  const cell = cellOf.bind(null, word);
  const took = Date.parse(session.endedAt) - Date.parse(session.since);
  return h(
    "tr",
    { key: session.id },
    isOthers && h("th", { scope: "row", class: "c-owner" }, whose(session)),
    cell("app", title),
    cell("from", at(session.since)),
    cell("until", at(session.endedAt), h("span.soft", {}, ` (${duration(took)})`)),
    cell("why", said(session.reasonMessage ?? session.reason), session.pageError && h("p", {}, h("strong", {}, t("app.page-error")), " ", session.pageError.message), session.log && h("details", {}, h("summary", {}, t("log.last")), h("pre.log", { tabindex: "0" }, session.log.join("\n")))),
    cell("log", (me.admin || (session.appOwners ?? [session.owner]).includes(me.user)) && h("button.quiet", { type: "button", onclick: () => showLog(session.id, title), "aria-label": `${t("session.log")}: ${title}, ${at(session.endedAt)}` }, t("session.log"))),
  );
}
