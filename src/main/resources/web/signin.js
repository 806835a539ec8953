// The sign-in page: an ordinary form, so that password managers and keyboards work as everywhere.
import { facts } from "./api.js";
import { desk } from "./desk.js";
import { h } from "./dom.js";
import { frame, logo, nameTab } from "./frame.js";
import { tell, when } from "./signed.js";
import { at, duration, has, t } from "./words.js";

const { next = "/", user: typed = "", problem, message = "", retryAfterSeconds, providers = [], provider, theirs, ours } = facts();
// Browsers do not send the section that a link names, so the page passes it on.
const section = location.hash.length < 200 && !next.includes("#") ? location.hash : "";
const main = frame();
main.classList.add("signin");
nameTab(t("signin.title"));

// a word that the bundle knows, else the server's own sentence
const said = has(`signin.problem.${problem}`) ? t(`signin.problem.${problem}`, { provider, theirs: theirs && at(theirs), ours: ours && at(ours) }) : message;
const alert = h("p", { class: problem === "signed-out" ? "alert good" : "alert", role: "alert", id: "alert", hidden: !said && !retryAfterSeconds }, said);
const button = h("button.primary.whole", { type: "submit" }, t("signin.submit"));
const waiting = h("p.signin-or", { role: "status", hidden: true });
const password = field("password", "current-password", { type: "password" });
const user = field("user", "username", { autocapitalize: "none", spellcheck: "false", value: typed });

main.append(
  h("div.signin-art", {}, logo("signin-logo") || desk(), h("p.motto", {}, t("signin.motto"))),
  h(
    "form.sheet.signin-form",
    { method: "post", action: "/sign-in", onsubmit: once },
    h("h1", {}, t("signin.heading", { house: facts().title })),
    alert,
    providers.map(({ title, url }) => h("a.button.plain.whole", { href: url + encodeURIComponent(section) }, title)),
    providers.length > 0 && h("p.signin-or", {}, t("signin.or")),
    user,
    password,
    h("input", { type: "hidden", name: "next", value: next + section }),
    button,
    waiting,
    h("a.signin-link", { href: "/forgot-password" }, t("signin.forgot")),
  ),
);
password.querySelector(".field-box").append(reveal());
// most sign in at the provider, and a keyboard of a phone would hide its button
if (!providers.length || typed) (typed ? password : user).querySelector("input").focus();
if (problem === "signed-out") tell(false); // also by another page than ours
when(true, goOn);
if (retryAfterSeconds) hold(Date.now() + retryAfterSeconds * 1000);

/** Somebody signed in in another tab. */
function goOn() {
  const to = new URL(next + section, location.href);
  if (to.origin === location.origin) location.assign(to);
}

function field(name, autocomplete, attributes) {
  const described = said ? "alert" : false;
  return h(
    "div.field",
    {},
    h("label", { for: name }, t(name === "user" ? "signin.user-or-address" : "signin.password")),
    h(
      "div.field-box",
      {},
      h("input", { id: name, name, autocomplete, required: true, maxlength: "200", "aria-describedby": described, ...attributes }),
    ),
  );
}

function reveal() {
  const show = h("button.quiet", { type: "button", "aria-pressed": "false", "aria-controls": "password" }, t("signin.show"));
  show.onclick = () => {
    const input = document.getElementById("password");
    const shown = input.type === "password";
    input.type = shown ? "text" : "password";
    show.setAttribute("aria-pressed", String(shown));
    show.textContent = t(shown ? "signin.hide" : "signin.show");
    input.focus();
  };
  return show;
}

/** A second click would give up the place of the first in the queue. */
function once(event) {
  if (button.getAttribute("aria-disabled") === "true") return event.preventDefault();
  button.setAttribute("aria-disabled", "true");
  const timer = setTimeout(() => {
    waiting.hidden = false;
    waiting.textContent = t("signin.queued");
  }, 2000);
  addEventListener("pageshow", () => {
    clearTimeout(timer);
    waiting.hidden = true;
    button.removeAttribute("aria-disabled");
  });
}

function hold(until) {
  alert.hidden = false;
  button.setAttribute("aria-disabled", "true");
  const tick = () => {
    const left = until - Date.now();
    if (left <= 0) {
      clearInterval(timer);
      button.removeAttribute("aria-disabled");
      alert.textContent = t("signin.again");
      return;
    }
    alert.textContent = `${said} ${t("signin.wait", { time: duration(Math.ceil(left / 1000) * 1000) })}`;
  };
  const timer = setInterval(tick, 1000);
  tick();
}
