// The live list of a course's members, with the actions that the user's role allows.
import { facts, list, post, remove } from "./api.js";
import { proven } from "./confirm.js";
import { fill, h } from "./dom.js";
import { ask, field, links } from "./formdialogs.js";
import { confirm, connection, toast } from "./frame.js";
import { said } from "./said.js";
import { dataTable } from "./table.js";
import { personName } from "./whose.js";
import { ago, at, t } from "./words.js";

/** @typedef {{ id: string, app: string, state: string, lastActivity: string, error?: string, errorMessage?: import("./translate.js").Message }} Session */
/** @typedef {{ user: string, name: string, role: string, status: string, sessions: Session[] }} Member */

const REFRESH_MS = 5000;
const ROLES = ["student", "assistant", "lecturer"];
const { me, course, mail } = facts();
const path = `/courses/${course.id}`;
const manages = course.role === "lecturer";
const summary = h("p", { role: "status" });
const table = dataTable({
  label: t("class.title"),
  key: ({ user }) => user,
  name: nameOf,
  columns: [
    { id: "owner", label: t("class.column.name"), header: true, cell: (member) => [nameOf(member), member.role !== "student" && h("p.hint", {}, t(`class.role.${member.role}`))] },
    { id: "activity", label: t("class.column.activity"), wide: true, cell: activityOf },
  ],
  filter: t("table.filter"),
  keywords: nameOf,
  actions: manages ? actionsOf : undefined,
});
let latestRequest = 0;

/** @param {HTMLElement} main */
export function showClass(main) {
  const online = connection(main);
  main.append(
    h(
      "section.sheet.course",
      { id: "class", "aria-labelledby": "class-title" },
      h(
        "div.row.between",
        {},
        h("h2", { id: "class-title" }, t("class.title")),
        manages && h("div.row", {}, h("button.primary", { type: "button", onclick: importList }, t("class.import")), h("button.plain", { type: "button", onclick: invite }, t("class.invite"))),
      ),
      summary,
      table.element,
      manages && h("p.hint", {}, t("class.group", course)),
    ),
  );
  const refresh = () => load().then(() => online(true), () => online(false));
  refresh();
  setInterval(() => document.hidden || refresh(), REFRESH_MS);
}

async function load() {
  const request = ++latestRequest;
  /** @type {Member[]} */
  const members = await list(`${path}/members`);
  if (request !== latestRequest) return;
  const hasError = (/** @type {Member} */ member) => member.sessions.some(({ error }) => error !== undefined);
  const students = members.filter(({ role, status }) => role === "student" && status !== "invited");
  const active = students.filter(({ sessions }) => sessions.some(({ state }) => state === "ready"));
  members.sort((a, b) => Number(hasError(b)) - Number(hasError(a)) || ROLES.indexOf(a.role) - ROLES.indexOf(b.role) || nameOf(a).localeCompare(nameOf(b)));
  fill(summary, t("class.summary", { students: students.length, active: active.length, errors: students.filter(hasError).length }));
  table.set(members);
  table.refresh();
}

/** @param {Member} member */
function nameOf({ user, name }) {
  return personName(user, name);
}

/** @param {Member} member */
function activityOf(member) {
  if (member.sessions.length > 0) return member.sessions.map((session) => sessionLine(member, session));
  return (member.role === "student" || member.status !== "joined") && h("span.soft", {}, t(`class.status.${member.status}`));
}

/** @param {Member} member */
function actionsOf(member) {
  return [
    member.role === "student" && member.status !== "invited" && { label: t("class.password-link"), run: () => passwordLink(member) },
    member.user !== me.user && { label: t("class.remove"), danger: true, run: () => removeMember(member) },
  ];
}

/**
 * @param {Member} member
 * @param {Session} session
 */
function sessionLine(member, { id, app, state, lastActivity, error, errorMessage }) {
  const shownState = state === "unreachable" ? "silent" : state;
  return h(
    "div",
    { key: id },
    h(
      "div.row",
      {},
      h("span", {}, course.apps[app] ?? app),
      h("span", { class: `chip ${shownState}` }, t(`state.${shownState}`)),
      h("time", { class: "soft", datetime: lastActivity, title: at(lastActivity) }, ago(lastActivity)),
      state === "ready" && h("a.button.quiet", { href: `/join?session=${id}`, "aria-label": `${t("class.join")}: ${nameOf(member)}` }, t("class.join")),
      state !== "unreachable" && button("class.restart", member, () => restart(member, id)),
    ),
    error !== undefined && h("p.remark", {}, state === "ended" ? said(errorMessage ?? error) : error),
  );
}

/**
 * @param {string} key
 * @param {Member} member
 * @param {() => unknown} onclick
 */
function button(key, member, onclick) {
  return h("button.quiet", { key, type: "button", onclick, "aria-label": `${t(key)}: ${nameOf(member)}` }, t(key));
}

/**
 * Sends a request and refreshes the list.
 * @param {() => Promise<Response | undefined>} request
 * @return {Promise<any>} the response's body, if the request succeeded and has one
 */
async function send(request) {
  try {
    const response = await request();
    await load();
    return response?.status === 200 ? response.json() : undefined;
  } catch (error) {
    toast(/** @type {Error} */ (error).message, "bad");
    return undefined;
  }
}

/** @param {() => Promise<Response>} request */
function sendWithPassword(request) {
  return send(() => proven(me.user, request));
}

async function importList() {
  (await import("./roster.js")).choose({ path: `${path}/roster`, introduction: t("class.import-what"), mail, change: sendWithPassword });
}

function invite() {
  const role = h("div.field", {}, h("label", { for: "role" }, t("class.field.role")), h("select", { id: "role", name: "role" }, ROLES.map((value) => h("option", { value }, t(`class.role.${value}`)))));
  const fields = [h("p", {}, t("class.invite-what")), field("user", t("signin.user"), { required: true, maxlength: "64" }), role];
  ask(t("class.invite"), t("class.send-invitation"), fields, (typed) => sendWithPassword(() => post(`${path}/members`, { user: String(typed.get("user")).trim().toLowerCase(), role: typed.get("role") })));
}

/** @param {Member} member */
async function passwordLink(member) {
  const result = await sendWithPassword(() => post(`${path}/members/${member.user}/password-link`));
  if (result?.link) links(t("people.link.title", { user: nameOf(member) }), [result.link], t("class.link-hint"));
  else if (result) toast(t("class.link-sent", { name: nameOf(member) }));
}

/** @param {Member} member */
async function removeMember(member) {
  if (await confirm(t("class.remove-title", { name: nameOf(member) }), t("class.remove-what"), t("class.remove"))) await send(() => remove(`${path}/members/${member.user}`));
}

/**
 * @param {Member} member
 * @param {string} session
 */
async function restart(member, session) {
  if (await confirm(t("class.restart-title", { name: nameOf(member) }), t("class.restart-what"), t("class.restart"))) await send(() => post(`${path}/sessions/${session}/restart`));
}
