// Dialogs with a form or with links to copy, for the pages that manage users and classes.
import { dialog } from "./dialogs.js";
import { h } from "./dom.js";
import { toast } from "./frame.js";
import { t } from "./words.js";

/**
 * A dialog with a form.
 * @param {string} title
 * @param {string} verb
 * @param {any[]} fields
 * @param {(typed: FormData) => void} then
 */
export function ask(title, verb, fields, then) {
  const form = /** @type {HTMLFormElement} */ (h("form", {}, ...fields, h("div.row.end", {}, h("button.plain", { type: "button", onclick: () => box.close() }, t("frame.cancel")), h("button.primary", { type: "submit" }, verb))));
  const box = dialog(title, form);
  form.onsubmit = async (event) => {
    event.preventDefault();
    // Close first, or the next dialog would return the focus to a field of this one.
    box.close();
    try {
      await then(new FormData(form));
    } catch (error) {
      toast(/** @type {Error} */ (error).message, "bad");
    }
  };
}

/**
 * @param {string} name
 * @param {string} label
 * @param {Record<string, any>} [more]
 */
export function field(name, label, more = {}) {
  return h("div.field", {}, h("label", { for: name }, label), h("input", { id: name, name, autocomplete: "off", autocapitalize: "none", spellcheck: "false", ...more }));
}

/**
 * @param {string} title
 * @param {string[]} lines to be copied
 * @param {string} hint
 * @param {HTMLElement} [action] another button
 */
export function links(title, lines, hint, action) {
  const area = /** @type {HTMLTextAreaElement} */ (h("textarea", { readonly: true, "aria-label": title }));
  area.value = lines.join("\n");
  const copy = h("button.primary", { type: "button", autofocus: true }, t("people.copy"));
  const close = h("button.plain", { type: "button" }, t("frame.close"));
  const box = dialog(title, area, h("p.hint", {}, hint), h("div.row.end", {}, close, action, copy));
  box.classList.add("wide");
  close.onclick = () => box.close();
  copy.onclick = async () => {
    area.select();
    // The clipboard requires HTTPS. The user can still copy the selected text.
    await navigator.clipboard?.writeText(area.value).then(() => toast(t("people.copied")), () => {});
  };
}
