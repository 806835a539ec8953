// A field for a password, with a button that shows what was typed.
import { h } from "./dom.js";
import { t } from "./words.js";

/**
 * @param {string} name of the field, and its id
 * @param {string} label
 * @param {"current-password" | "new-password"} autocomplete for password managers
 */
export function secretField(name, label, autocomplete) {
  const least = autocomplete === "new-password" ? "8" : false;
  const input = /** @type {HTMLInputElement} */ (h("input", { id: name, name, type: "password", autocomplete, required: true, minlength: least, maxlength: "1024" }));
  const show = h("button.quiet", { type: "button", "aria-pressed": "false", "aria-controls": name }, t("signin.show"));
  show.onclick = () => {
    const shown = input.type === "password";
    input.type = shown ? "text" : "password";
    show.setAttribute("aria-pressed", String(shown));
    show.textContent = t(shown ? "signin.hide" : "signin.show");
    input.focus();
  };
  return h("div.field", {}, h("label", { for: name }, label), h("div.field-box", {}, input, show));
}
