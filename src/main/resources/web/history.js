// Lists ended sessions and why they ended. Administrators and app managers also see other users' sessions.
import { facts, list } from "./api.js";
import { h } from "./dom.js";
import { frame, showLog } from "./frame.js";
import { asked, dayField, recordsPage, userField } from "./records.js";
import { said } from "./said.js";
import { titleOf } from "./session.js";
import { ownerLabel, whose } from "./whose.js";
import { at, duration, t } from "./words.js";

/** @typedef {Record<string, any>} Session a REST resource */

const MAX = 200;
const { me } = facts();
const main = frame({ me });
/** @type {import("./records.js").Words} */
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
/** whether other users' sessions are shown too */
let isOthers = me.admin;
const more = h("p.soft", { hidden: true }, t("history.more", { count: MAX }));
recordsPage(main, "/history", {
  word,
  fields: [...(me.admin ? [userField()] : []), app, failed, dayField()],
  always: { all: "true", most: String(MAX) }, // limited to what this user may see
  loaded({ items }) {
    isOthers = me.admin || items.some(({ owner }) => owner !== me.user);
    more.hidden = items.length < MAX;
  },
  table: {
    name: (session) => `${titleOf(session, apps)}, ${at(session.endedAt)}`,
    columns: [
      { id: "owner", label: word("user"), value: ownerLabel, cell: whose, hidden: () => !isOthers },
      { id: "app", label: word("app"), header: true, value: (session) => titleOf(session, apps) },
      { id: "from", label: word("from"), descending: true, value: ({ since }) => Date.parse(since), cell: ({ since }) => at(since) },
      { id: "until", label: word("until"), descending: true, value: ({ endedAt }) => Date.parse(endedAt), cell: endOf },
      { id: "why", label: word("why"), wide: true, cell: reasonOf },
    ],
    sort: "-until",
    actions: (session) => [(me.admin || (session.appOwners ?? [session.owner]).includes(me.user)) && { label: t("session.log"), run: () => showLog(session.id, titleOf(session, apps)) }],
  },
});
main.append(more);

/** @param {Session} session */
function endOf({ since, endedAt }) {
  return [at(endedAt), h("span.soft", {}, ` (${duration(Date.parse(endedAt) - Date.parse(since))})`)];
}

/** @param {Session} session */
function reasonOf({ reason, reasonMessage, pageError, log }) {
  return [
    said(reasonMessage ?? reason),
    pageError && h("p", {}, h("strong", {}, t("app.page-error")), " ", pageError.message),
    log && h("details", {}, h("summary", {}, t("log.last")), h("pre.log", { tabindex: "0" }, log.join("\n"))),
  ];
}
