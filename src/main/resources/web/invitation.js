// The page of an invitation link. New users choose a password, and also a user name if the link is for a group.
import { facts } from "./api.js";
import { desk } from "./desk.js";
import { h } from "./dom.js";
import { frame, nameTab } from "./frame.js";
import { said } from "./said.js";
import { secretField } from "./passwordfield.js";
import { t } from "./words.js";

const { code, user, typed = "", message = "" } = facts();
const main = frame();
main.classList.add("signin");
nameTab(t("invitation.title"));

const name = h("input", {
  id: "user",
  name: "user",
  autocomplete: "username",
  autocapitalize: "none",
  spellcheck: "false",
  required: true,
  maxlength: "64",
  readonly: !!user,
  value: user ?? typed,
});
main.append(
  h("div.signin-art", {}, desk(), h("p.motto", {}, t("signin.motto"))),
  h(
    "form.sheet.signin-form",
    { method: "post", action: "/invitation" },
    h("h1", {}, t("invitation.title")),
    h("p.alert", { role: "alert", hidden: !message }, said(message)),
    h("p", {}, t(user ? "invitation.one" : "invitation.many")),
    h("div.field", {}, h("label", { for: "user" }, t("signin.user")), name),
    secretField("password", t("account.new"), "new-password"),
    h("p.hint", {}, t("account.hint")),
    h("input", { type: "hidden", name: "code", value: code }),
    h("button.primary.whole", { type: "submit" }, t("signin.submit")),
  ),
);
/** @type {HTMLElement} */ (main.querySelector(user ? "#password" : "#user")).focus();
