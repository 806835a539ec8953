// The steps of "Forgot your password?": users request a link by email, and then choose a new password.
import { facts } from "./api.js";
import { desk } from "./desk.js";
import { h } from "./dom.js";
import { frame, nameTab } from "./frame.js";
import { secretField } from "./passwordfield.js";
import { said } from "./said.js";
import { t } from "./words.js";

const MAX_ADDRESS_LENGTH = 254;
const { step = "request", code, user, message } = facts();
const title = t(`reset.${step}.title`);
const main = frame();
main.classList.add("signin");
nameTab(title);

main.append(
  h("div.signin-art", {}, desk(), h("p.motto", {}, t("signin.motto"))),
  h(
    "form.sheet.signin-form",
    { method: "post", action: code ? "/reset-password" : "/forgot-password", onsubmit: submitOnce },
    h("h1", {}, title),
    message && h("p.alert", { role: "alert" }, said(message)),
    h("p", {}, t(`reset.${step}.text`)),
    step === "request" && [userField(t("signin.user-or-address")), submitButton(t("reset.send"))],
    step === "choose" && passwordFields(),
    step === "sent" && h("p.hint", {}, t("reset.no-link")),
    h("a.signin-link", { href: "/sign-in" }, t("reset.back")),
  ),
);
document.getElementById(code ? "password" : "user")?.focus();

/** @param {string} label */
function userField(label) {
  const input = h("input", { id: "user", name: "user", autocomplete: "username", autocapitalize: "none", spellcheck: "false", required: true, maxlength: MAX_ADDRESS_LENGTH, readonly: !!user, value: user ?? "" });
  return h("div.field", {}, h("label", { for: "user" }, label), input);
}

function passwordFields() {
  return [userField(t("signin.user")), secretField("password", t("account.new"), "new-password"), h("p.hint", {}, t("account.hint")), h("input", { type: "hidden", name: "code", value: code }), submitButton(t("account.change"))];
}

/** @param {string} label */
function submitButton(label) {
  return h("button.primary.whole", { id: "send", type: "submit" }, label);
}

/**
 * A double click would use the link twice, and the browser would show the second result.
 * @param {Event} event
 */
function submitOnce(event) {
  const button = /** @type {HTMLElement} */ (document.getElementById("send"));
  if (button.ariaDisabled) event.preventDefault();
  button.ariaDisabled = "true";
  addEventListener("pageshow", () => (button.ariaDisabled = null));
}
