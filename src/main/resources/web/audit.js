// The audit log of all machines, for administrators.
import { facts, list } from "./api.js";
import { h } from "./dom.js";
import { frame } from "./frame.js";
import { asked, dayField, recordsPage, userField } from "./records.js";
import { said } from "./said.js";
import { whose } from "./whose.js";
import { at, has, t } from "./words.js";

/** @typedef {{ time: string, node: string, what: string, who?: string, outcome: string, reasonMessage?: import("./translate.js").Message, more: Record<string, string> }} Entry */

/** The event types, grouped as in the filter. */
const KINDS = {
  access: ["sign-in", "sign-out", "hand-over", "token-made", "token-revoked", "secret", "password-changed"],
  users: ["user-added", "user-changed", "user-removed", "user-invited", "quota-grant", "home-import", "home-move", "home-restore"],
  sessions: ["session-asked", "session-started", "session-stop", "session-ended", "file-changed", "service-launch", "connection-end"],
  sharing: ["share-made", "share-joined", "share-ended", "join-asked", "join-answered", "log-read"],
  machines: ["node-drain", "node-invited", "node-join", "node-forget", "node-shut-out", "node-let-in", "node-metadata", "pool-change", "machine-wanted", "machine-end"],
  published: ["published-changed", "published-deployed", "published-deleted", "published-downloaded", "subscription"],
  house: ["course", "environment", "folder", "notice", "certificate", "certificate-requested", "branch-deployed", "branch-requested", "settings-apply", "settings-read", "backup"],
};
/** These outcomes add nothing to the event's name. */
const PLAIN = ["ok", "granted", "on"];
/** These outcomes reverse an event's meaning. */
const UNDONE = ["off", "ended"];
/** The owners of sessions that Carrel starts automatically. */
const ITSELF = /^_(warm|shared|service|app)\./;
/** The components that stop sessions. In other events, these are user names. */
const ENDERS = /^(culler$|carrel$|this node:|the end of )/;

/** @type {import("./records.js").Words} */
const word = (name, values) => t(`audit.${name}`, values);
const main = frame({ me: facts().me });
main.classList.add("audit");
/** @type {Map<string, string>} */
const titles = new Map((await list("/apps").catch(() => [])).map((/** @type {any} */ app) => [app.id, app.title]));
const option = (/** @type {string} */ value, /** @type {string} */ words) => h("option", { value, selected: value === asked.get("what") }, words);
const kind = h(
  "select",
  { name: "what", "aria-label": t("audit.what") },
  option("", t("audit.everything")),
  ...Object.entries(KINDS).map(([name, events]) =>
    h("optgroup", { label: t(`audit.kind.${name}`) }, option(events.join(), t("audit.all-of", { kind: t(`audit.kind.${name}`) })), ...events.map((what) => option(what, t(`audit.event.${what}`)))),
  ),
);
const user = userField();
const days = ["from", "to"].map(dayField);
// A link to one day selects that day as the range.
for (const day of days) day.value = asked.get("day") ?? day.value;
const download = h("a.button.plain", { hidden: true, download: "" }, word("export"));
recordsPage(main, "/audit", {
  word,
  fields: [user, kind, ...days],
  controls: [user, kind, ...days.map((day) => h("label", {}, t(`history.${day.name}`), day)), download],
  loaded({ items }) {
    download.href = `/api/v1/audit/export${location.search}`;
    download.hidden = items.length === 0;
  },
  table: {
    columns: [
      { id: "when", label: word("when"), value: ({ time }) => Date.parse(time), descending: true, cell: ({ time }) => h("time", { datetime: time }, at(time)) },
      { id: "who", label: word("who"), value: ({ who }) => who, cell: whoDid },
      { id: "what", label: word("what"), header: true, value: eventOf, cell: (entry) => [eventOf(entry), outcomeOf(entry)] },
      { id: "subject", label: word("subject"), cell: subjectOf },
      { id: "where", label: word("where"), value: ({ node }) => node, cell: ({ node, more }) => [node, more.from && h("span.soft", {}, " ", t("audit.from", { address: more.from }))] },
      { id: "details", label: word("details"), cell: detailsOf },
    ],
  },
});

/** @param {Entry} entry */
function detailsOf(entry) {
  const { time, what, who, outcome, more } = entry;
  const written = Object.entries({ time, what, who, outcome, ...more }).filter(([, value]) => value);
  const summary = h("summary", { "aria-label": `${t("audit.details")}: ${eventOf(entry)}, ${at(time)}` }, t("audit.details"));
  return h("details", {}, summary, h("pre", { lang: "en" }, written.map((pair) => pair.join(": ").replaceAll("\n", "\\n")).join("\n")));
}

/**
 * Some event types record several actions. An unknown type from a newer node is shown untranslated.
 * @param {Entry} entry
 */
function eventOf({ what, outcome, more }) {
  const isUndone = UNDONE.includes(outcome) || more.text === "" || more.plan === "";
  const action = (more.action ?? more.change ?? "").replaceAll(" ", "-");
  return [`audit.action.${what}.${action}`, isUndone && `audit.undone.${what}`, `audit.event.${what}`].map((key) => key && has(key) && t(key)).find(Boolean) ?? what;
}

/** @param {Entry} entry */
function whoDid({ what, who, more }) {
  const isItself = who ? ITSELF.test(who) || (what === "session-ended" && ENDERS.test(who)) : what === "settings-read";
  if (isItself || (what === "course" && who === "collector" && !more.request)) return h("span.soft", {}, t("audit.itself"));
  return who ? person(who) : "–";
}

/** @param {string} owner */
function person(owner) {
  return /^_(service|app)\./.test(owner) ? h("span.soft", { title: owner }, t("audit.service")) : whose({ owner });
}

/** @param {Entry} entry */
function outcomeOf({ what, outcome, reasonMessage }) {
  if (PLAIN.includes(outcome) || (has(`audit.undone.${what}`) && UNDONE.includes(outcome))) return false;
  // The format is "outcome: reason", as in "full: memory".
  const [, first = "", why] = /^([^:]*)(?:: (.*))?$/s.exec(outcome) ?? [];
  const key = `audit.outcome.${first.replaceAll(" ", "-")}`;
  return h("p.outcome", {}, has(key) ? [t(key), why && [" ", said(reasonMessage ?? why)]] : said(reasonMessage ?? outcome));
}

/**
 * Summarizes the readable fields. IDs appear only in the details.
 * @param {Entry} entry
 */
function subjectOf({ who, more }) {
  return Object.entries(more)
    .filter(([name]) => name !== "plan" || !more["course-title"])
    .filter(([name, value]) => has(`audit.field.${name}`) && !["", "[]", "{}"].includes(value) && !(name === "owner" && value === who && !ITSELF.test(who)))
    .map(([name, value]) => h("p", {}, h("span.soft", {}, t(`audit.field.${name}`)), " ", valueOf(name, value)));
}

/**
 * @param {string} name
 * @param {string} value
 */
function valueOf(name, value) {
  if (["app", "service"].includes(name)) return titles.get(value) ?? value;
  if (["owner", "user", "to"].includes(name)) return person(value);
  if (["expires", "until"].includes(name) && Date.parse(value)) return at(value);
  if (name === "state" && has(`people.state.${value}`)) return t(`people.state.${value}`);
  // A long plan is truncated, and is then not valid JSON.
  if (name === "plan") return /"title":"((?:[^"\\]|\\.)*)"/.exec(value)?.[1].replace(/\\(.)/g, "$1") ?? value;
  return value;
}
