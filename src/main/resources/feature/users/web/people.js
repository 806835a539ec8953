// The users page, where administrators add, import, enable and disable users.
import { facts, list, me as askMe, post, remove } from "./api.js";
import { forEachRow, nameList } from "./bulk.js";
import { proven } from "./confirm.js";
import { confirm } from "./dialogs.js";
import { h } from "./dom.js";
import { ask, field, links } from "./formdialogs.js";
import { frame, nameTab, toast } from "./frame.js";
import { groupLabel, groupOf, loadGroupNames, parseGroups } from "./groupnames.js";
import { dataTable } from "./table.js";
import { ago, at, has, n, t, userName } from "./words.js";

/** @typedef {{ user: string, groups: string[], from: string, state: string, seen?: string, name?: string, email?: string }} User */

const { me: told, mail, proxies = [] } = facts();
const me = told ?? (await askMe());
const main = frame({ me });
nameTab(t("people.title"));

/** @type {Record<string, string>} */
const CHIPS = { active: "ready", invited: "reserved", disabled: "ended" };

/** @type {Record<string, (one: User) => boolean>} the users to whom each action applies */
const APPLIES = {
  groups: ({ from }) => from !== "file",
  link: ({ from, state }) => (from === "register" || proxies.includes(from)) && state !== "disabled",
  "sign-out": ({ user, state }) => state === "active" && user !== me.user,
  enable: ({ from, state }) => from !== "file" && state === "disabled",
  disable: ({ from, state }) => from !== "file" && state !== "disabled",
  remove: ({ from }) => from !== "file",
};
const DESTRUCTIVE = ["disable", "remove"];

const nameOf = (/** @type {User} */ { user }) => userName(user);
const stateOf = (/** @type {User} */ { state }) => t(`people.state.${state}`);
const table = dataTable({
  label: t("people.title"),
  key: ({ user }) => user,
  columns: [
    { id: "owner", label: t("people.column.user"), header: true, value: nameOf, cell: (one) => [h("span", { title: one.email }, nameOf(one)), one.name && h("p.hint", {}, one.name)] },
    { id: "state", label: t("people.column.state"), value: stateOf, cell: (one) => h("span", { class: `chip ${CHIPS[one.state] ?? ""}` }, stateOf(one)) },
    { id: "from", label: t("people.column.from"), value: ({ from }) => (has(`people.from.${from}`) ? t(`people.from.${from}`) : from) },
    { id: "groups", label: t("people.column.groups"), value: ({ groups }) => groups.map(groupLabel).join(", ") },
    // Users who were never seen count as the oldest, so that sorting finds unused accounts.
    { id: "seen", label: t("people.column.seen"), descending: true, value: ({ seen }) => (seen ? Date.parse(seen) : 0), cell: lastSeen },
  ],
  sort: "owner",
  filter: t("people.filter"),
  keywords: ({ user, name, email, groups, from, state }) => [user, name, email, ...groups, from, state].join(" "),
  count: (total) => n("people.count", total),
  actions: rowActions,
  bulkActions: ["groups", "sign-out", "enable", "disable", "remove"].map((verb) => ({
    ...describe(verb),
    // "Select all" must not lock the administrator out.
    applies: (one) => APPLIES[verb](one) && one.user !== me.user,
    run: (users) => (verb === "groups" ? regroupAll(users) : applyToAll(verb, users)),
  })),
});
main.append(
  h(
    "div.row.between",
    {},
    h("h1", {}, t("people.title")),
    h(
      "div.row",
      {},
      h("button.primary", { type: "button", onclick: add }, t("people.add")),
      h("button.plain", { type: "button", onclick: importList }, t("people.import")),
      h("button.plain", { type: "button", onclick: inviteMany }, t("people.invite-many")),
      h("button.plain", { type: "button", onclick: inviteAgain }, t("roster.links")),
    ),
  ),
  table.element,
);
await load();

function load() {
  return list("/users").then((users) => loadGroupNames(users).then(() => table.set(users)), (error) => table.fail(error.message));
}

/** @param {User} one */
function lastSeen({ seen, state }) {
  if (seen) return h("time", { datetime: seen, title: at(seen) }, ago(seen));
  return state === "invited" ? "–" : h("span.soft", {}, t("people.not-recorded"));
}

/** @param {string} verb */
function describe(verb) {
  return { label: t(`people.${verb}`), danger: DESTRUCTIVE.includes(verb) };
}

/** @param {User} one */
function rowActions(one) {
  const send = (/** @type {string} */ verb) => () => change(() => post(`/users/${one.user}/${verb}`));
  const handlers = { groups: regroup, link: invite, "sign-out": signOut, enable: send("enable"), disable: send("disable"), remove: dismiss };
  return Object.entries(handlers).map(([verb, run]) => APPLIES[verb](one) && { ...describe(verb), run: () => run(one) });
}

/**
 * @param {string} verb
 * @param {User[]} users
 */
async function applyToAll(verb, users) {
  const { label } = describe(verb);
  const title = t("people.several.title", { verb: label, users: n("people.count", users.length) });
  if (!(await confirm(title, t(`people.several.${verb}`), label, nameList(users.map(nameOf))))) return false;
  return verb === "remove" ? changeAll(users, "DELETE", "") : changeAll(users, "POST", `/${verb}`);
}

/**
 * @param {User[]} users
 * @return false, which keeps the selection for further changes
 */
function regroupAll(users) {
  const fields = [nameList(users.map(nameOf)), field("added", t("people.groups.add")), field("removed", t("people.groups.remove"))];
  ask(t("people.groups.title", { user: n("people.count", users.length) }), t("people.save"), fields, (typed) => {
    changeAll(users, "POST", "/groups", { add: groupsOf(typed, "added"), remove: groupsOf(typed, "removed") });
  });
  return false;
}

/**
 * @param {User[]} users
 * @param {string} method
 * @param {string} suffix follows the path of each user
 * @param {object} [body]
 */
function changeAll(users, method, suffix, body) {
  return forEachRow(users, nameOf, { method, path: `/users/{}${suffix}`, value: ({ user }) => user, body }, (work) => proven(me.user, work)).finally(load);
}

/**
 * Runs an action, after re-authentication if necessary, and shows the result.
 * @param {() => Promise<any>} work
 * @return {Promise<any>} the response, or undefined if there is none
 */
async function change(work) {
  try {
    const answer = await proven(me.user, work);
    if (answer) await load();
    return answer && answer.status !== 204 ? answer.json() : undefined;
  } catch (trouble) {
    say(trouble);
    return undefined;
  }
}

/** @param {User} one */
async function invite(one) {
  const made = await change(() => post(`/users/${one.user}/invitation`));
  if (made) links(t("people.link.title", { user: one.user }), [made.link], t("people.link.hint", { time: at(made.expires) }));
}

/** @param {User} one */
async function signOut(one) {
  try {
    if (await proven(me.user, () => post(`/users/${one.user}/sign-out`))) toast(t("people.signed-out", { user: one.user }));
  } catch (trouble) {
    say(trouble);
  }
}

/** @param {User} one */
async function dismiss(one) {
  if (await confirm(t("people.remove.title", { user: one.user }), t("people.remove.sentence"), t("people.remove"))) await change(() => remove(`/users/${one.user}`));
}

/** @param {FormData} typed */
function groupsOf(typed, name = "groups") {
  return parseGroups(String(typed.get(name)));
}

function add() {
  ask(t("people.add"), t("people.add"), [field("user", t("signin.user"), { required: true, maxlength: "64", pattern: "[a-z0-9_][a-z0-9_.@\\-]*" }), field("groups", t("people.column.groups"))], async (typed) => {
    const user = String(typed.get("user"));
    const made = await change(() => post("/users", { user, groups: groupsOf(typed) }));
    if (made) links(t("people.link.title", { user }), [made.link], t("people.link.hint", { time: at(made.expires) }));
  });
}

/** @param {User} one */
function regroup(one) {
  ask(t("people.groups.title", { user: one.user }), t("people.save"), [field("groups", t("people.column.groups"), { value: one.groups.map(groupLabel).join(", ") }), one.from !== "register" && h("p.hint", {}, t("people.groups.hint"))], (typed) => {
    const now = groupsOf(typed);
    change(() => post(`/users/${one.user}/groups`, { add: now.filter((group) => !one.groups.includes(group)), remove: one.groups.filter((group) => !now.includes(group)) }));
  });
}

function inviteMany() {
  const fields = [
    h("p", {}, t("people.invite-many.what")),
    field("group", t("people.group"), { required: true, maxlength: "200" }),
    field("places", t("people.places"), { type: "number", min: "1", max: "1000", required: true, value: "30" }),
    field("days", t("people.days"), { type: "number", min: "1", max: "60", required: true, value: "7" }),
    h("div.row", {}, h("button.quiet.bad", { type: "button", onclick: endLinks }, t("people.end-links"))),
  ];
  ask(t("people.invite-many"), t("people.make-link"), fields, async (typed) => {
    const wanted = { group: groupOf(String(typed.get("group"))), places: Number(typed.get("places")), expiresIn: Number(typed.get("days")) * 86400 };
    const made = await change(() => post("/open-invitations", wanted));
    if (made) links(t("people.invite-many"), [made.link], t("people.link.hint", { time: at(made.expires) }));
  });
}

function inviteAgain() {
  ask(t("roster.links"), t("people.make-links"), [h("p", {}, t("people.links.what")), field("group", t("people.links.group"), { maxlength: "200" })], async (typed) => {
    const group = groupOf(String(typed.get("group")));
    const made = await change(() => post(`/invitation-links${group && `?${new URLSearchParams({ group })}`}`));
    if (!made) return;
    const invitations = made.items.map((/** @type {{ user: User }} */ item) => ({ ...item, ...item.user }));
    if (invitations.length === 0) toast(t("people.links.none"));
    else (await import("./invitationlinks.js")).showInvitations(invitations, t("roster.hand-out"));
  });
}

/** Revokes the links of the group that is entered in the form. */
async function endLinks(/** @type {{ target: HTMLButtonElement }} */ { target }) {
  const group = /** @type {HTMLInputElement} */ (target.form?.elements.namedItem("group"));
  if (!group.reportValidity()) return;
  target.closest("dialog")?.close();
  try {
    if (await proven(me.user, () => remove(`/open-invitations/${encodeURIComponent(groupOf(group.value))}`))) toast(t("people.links-ended", { group: group.value }));
  } catch (trouble) {
    say(trouble);
  }
}

/** The import script is loaded on first use. */
async function importList() {
  const { choose } = await import("./roster.js");
  choose({ path: "/roster", introduction: t("roster.what"), mail, change, groupsOf });
}

/** @param {unknown} trouble */
function say(trouble) {
  toast(trouble instanceof Error ? trouble.message : String(trouble), "bad");
}
