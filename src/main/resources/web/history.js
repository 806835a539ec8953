// Lists ended sessions and why they ended. Administrators and app managers also see other users' sessions.
import { facts, list } from "./api.js";
import { fill, h } from "./dom.js";
import { frame, showLog } from "./frame.js";
import { asked, dayField, recordsPage, userField } from "./records.js";
import { said } from "./said.js";
import { titleOf } from "./session.js";
import { ownerLabel, whose } from "./whose.js";
import { at, duration, locale, t } from "./words.js";

/** @typedef {Record<string, any>} Session a REST resource */

const PER_REQUEST = 200;
const { me } = facts();
const main = frame({ me });
/** @type {import("./records.js").Words} */
const word = (name, values) => t(`history.${name}`, values);

/** @type {Map<string, Record<string, any>>} */
const apps = new Map();
const named = asked.get("app");
const app = h("select", { name: "app", "aria-label": t("history.app") });
// The app of a link may have been removed.
offer([...(named ? [{ id: named, title: named }] : []), ...(await list("/app-titles").catch(() => []))], named ?? "");
// Finding removed apps needs a search on every node, so the table does not wait for it.
list("/app-titles?history=true").then(offer, () => {});
const failed = h("select", { name: "failed", "aria-label": t("history.outcome") }, h("option", { value: "" }, t("history.any-outcome")), h("option", { value: "true", selected: asked.get("failed") === "true" }, t("history.only-errors")));
/** whether other users' sessions are shown too */
let isOthers = me.admin;
recordsPage(main, "/history", {
  word,
  fields: [...(me.admin ? [userField()] : []), app, failed, dayField()],
  always: { all: "true", most: String(PER_REQUEST), "skip-checks": "true" }, // limited to what this user may see
  loaded({ items }) {
    isOthers = me.admin || items.some(({ owner }) => owner !== me.user);
  },
  table: {
    name: (session) => `${titleOf(session, apps)}, ${at(session.endedAt)}`,
    columns: [
      { id: "owner", label: word("user"), value: ownerLabel, cell: whose, hidden: () => !isOthers },
      { id: "app", label: word("app"), header: true, value: (session) => titleOf(session, apps) },
      { id: "from", label: t("admin.column.since"), descending: true, value: ({ since }) => Date.parse(since), cell: ({ since }) => at(since) },
      { id: "until", label: word("until"), descending: true, value: ({ endedAt }) => Date.parse(endedAt), cell: endOf },
      { id: "why", label: word("why"), wide: true, cell: reasonOf },
    ],
    sort: "-until",
    actions: (session) => [(me.admin || (session.appOwners ?? [session.owner]).includes(me.user)) && { label: t("session.log"), run: () => showLog(session.id, titleOf(session, apps)) }],
  },
});

/** @param {{ id: string, title: string }[]} found more apps for the filter */
function offer(found, chosen = app.value) {
  for (const each of found) apps.set(each.id, each);
  const { compare } = new Intl.Collator(locale, { numeric: true });
  const sorted = [...apps.values()].sort((a, b) => compare(a.title, b.title));
  fill(app, h("option", { value: "" }, t("history.every-app")), sorted.map(({ id, title }) => h("option", { key: id, value: id }, title)));
  app.value = chosen;
}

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
