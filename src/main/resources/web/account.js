// The account page, where users change their email address and password, and manage their API tokens.
import { emailSection, showEmail } from "./accountemail.js";
import { facts, list, me as askMe, post, prove, remove } from "./api.js";
import { proven } from "./confirm.js";
import { fill, h } from "./dom.js";
import { frame, nameTab, toast } from "./frame.js";
import { secretField } from "./passwordfield.js";
import { ago, at, now, t } from "./words.js";

const { me: told, password, publishes } = facts();
const me = told ?? (await askMe());
const main = frame({ me });
nameTab(t("account.title"));

// Set when `carrel token --browser` or a publishing client is waiting for the user to approve a token.
const asked = new URLSearchParams(location.search);
const tokens = h("ul.troubles");
const made = h("div", { hidden: true });
// The first section would otherwise grow, and push the others away under the pointer.
await showEmail();
main.append(
  h("h1", {}, t("account.title")),
  h("p.soft", {}, t("frame.signed-in", { user: me.user })),
  ...(asked.has("token") ? [commandQuestion()] : asked.has("client") ? [clientQuestion()] : []),
  emailSection,
  h("section.sheet.account", { "aria-labelledby": "password-title" }, h("h2", { id: "password-title" }, t("account.password")), password === "here" ? passwordForm() : h("p", {}, t(`account.password.${password}`))),
  h(
    "section.sheet.account",
    { "aria-labelledby": "browsers-title" },
    h("h2", { id: "browsers-title" }, t("account.browsers")),
    h("p.soft", {}, t("account.browsers.what")),
    h("div.row", {}, h("button.plain", { type: "button", onclick: signOutElsewhere }, t("account.browsers.end"))),
  ),
  h(
    "section.sheet.account",
    { "aria-labelledby": "tokens-title" },
    h("h2", { id: "tokens-title" }, t("account.tokens")),
    h("p.soft", {}, t("account.tokens.what")),
    made,
    tokens,
    h(
      "div.row",
      {},
      h("button.plain", { type: "button", onclick: () => make({ expiresIn: 30 * 86400 }) }, t("account.tokens.make")),
      h("button.plain", { type: "button", onclick: () => make({ scopes: ["content"], expiresIn: 365 * 86400 }) }, t("account.tokens.content")),
      publishes && h("button.plain", { type: "button", onclick: () => make({ scopes: ["publish"], expiresIn: 365 * 86400 }) }, t("account.tokens.publish")),
    ),
  ),
);
showTokens();
if (asked.has("reset")) {
  history.replaceState(null, "", location.pathname);
  toast(t("account.changed"));
}

function passwordForm() {
  const form = /** @type {HTMLFormElement} */ (
    h(
      "form",
      {},
      // Password managers need the user name.
      h("input", { name: "user", "aria-label": t("signin.user"), autocomplete: "username", value: me.user, readonly: true, hidden: true }),
      secretField("old", t("account.old"), "current-password"),
      secretField("new", t("account.new"), "new-password"),
      h("p.hint", {}, t("account.hint")),
      h("div.row", {}, h("button.primary", { type: "submit" }, t("account.change"))),
    )
  );
  form.onsubmit = async (event) => {
    event.preventDefault();
    const typed = new FormData(form);
    try {
      await prove(me.user, typed.get("old"));
      await post("/me/password", { password: typed.get("new") });
      // The user now has a new sign-in, and so a new CSRF token.
      await askMe();
      form.reset();
      toast(t("account.changed"));
      await showEmail();
    } catch (trouble) {
      say(trouble);
    }
  };
  return form;
}

async function signOutElsewhere() {
  try {
    await post("/me/sign-out-elsewhere");
    toast(t("account.browsers.ended"));
  } catch (trouble) {
    say(trouble);
  }
}

function commandQuestion() {
  const digest = asked.get("token") ?? "";
  const scopes = (asked.get("scopes") ?? "use").split(",");
  const expiresIn = Math.min(Number(asked.get("expires")) || 86400, 365 * 86400);
  const what = t("account.asked.what", { scopes: scopes.join(", "), ends: ago(new Date(now() + expiresIn * 1000).toISOString()) });
  return question(t("account.asked"), [h("p", {}, h("code", {}, digest.slice(0, 8))), h("p", {}, what)], () => post("/tokens", { scopes, expiresIn, digest }), t("account.asked.done"));
}

function clientQuestion() {
  const grant = () => post("/signed-tokens", { digest: asked.get("client"), publicKey: asked.get("key") });
  return question(t("account.client"), [h("p", {}, t("account.client.what", { user: me.user })), h("p", {}, t("account.client.only"))], grant, t("account.client.done"));
}

/**
 * @param {string} title
 * @param {HTMLElement[]} what
 * @param {() => Promise<unknown>} grant
 * @param {string} done
 */
function question(title, what, grant, done) {
  const section = h(
    "section.sheet.account",
    { "aria-labelledby": "asked-title" },
    h("h2", { id: "asked-title" }, title),
    ...what,
    h("div.row", {}, h("button.plain", { type: "button", onclick: over }, t("account.asked.no")), h("button.primary", { type: "button", onclick: yes }, t("account.asked.yes"))),
  );
  return section;

  function over() {
    section.remove();
    history.replaceState(null, "", location.pathname);
  }

  async function yes() {
    try {
      if (!(await proven(me.user, grant))) return;
      over();
      toast(done);
      await showTokens();
    } catch (trouble) {
      say(trouble);
    }
  }
}

async function showTokens() {
  try {
    const all = await list("/tokens");
    fill(tokens, ...all.map(row));
  } catch (trouble) {
    say(trouble);
  }
}

/** @param {{ id: string, scopes: string[], created: string, expires: string }} token */
function row({ id, scopes, created, expires }) {
  const words = t("account.token", { scopes: scopes.join(", "), made: ago(created), until: at(expires) });
  const revoke = () => remove(`/tokens/${id}`).then(showTokens, say);
  return h("li", { key: id }, h("code", {}, id), ` ${words} `, h("button.quiet.bad", { type: "button", onclick: revoke, "aria-label": `${t("account.revoke")}: ${id}` }, t("account.revoke")));
}

/** @param {{ scopes?: string[], expiresIn: number }} wanted */
async function make(wanted) {
  try {
    const answer = await proven(me.user, () => post("/tokens", wanted));
    if (!answer) return;
    const { token } = await answer.json();
    made.hidden = false;
    fill(made, h("label", { for: "token" }, t("account.tokens.once")), h("input", { id: "token", readonly: true, value: token }));
    /** @type {HTMLInputElement} */ (made.querySelector("input")).select();
    await showTokens();
  } catch (trouble) {
    say(trouble);
  }
}

/** @param {unknown} trouble */
function say(trouble) {
  toast(trouble instanceof Error ? trouble.message : String(trouble), "bad");
}
