// The options of a published item. The server says which options apply, and of which type they are.
import { get, post } from "./api.js";
import { h } from "./dom.js";
import { t } from "./words.js";

/** @typedef {{ name: string, type: "flag" | "number" | "list", applies: boolean, relevant: boolean, value: string, members: string[], min?: number, max?: number }} Option */
/** @typedef {{ element: Node, change: () => object | false }} Editor `change` returns the request's fields if the user has edited the option */
/** @typedef {typeof import("./form.js").field} Field */

/**
 * @param {import("./publishedsections.js").App} _app
 * @param {import("./publishedsections.js").Page} page
 */
export async function render(_app, { path, heading, button }) {
  /** @type {Option[]} */
  const options = (await get(`${path}/options`, 404)).options.filter((/** @type {Option} */ it) => it.relevant);
  if (options.length === 0) return undefined;
  return [
    heading("option.title", button("button.plain", "audience.change", () => edit(path, options), t("option.title"))),
    h("dl", {}, options.flatMap((option) => [h("dt.soft", {}, t(`option.${option.name}`)), h("dd", {}, summary(option), !option.applies && h("p.warning", {}, t("option.no-effect")))])),
  ];
}

/** @param {Option} option */
function summary({ name, type, value, members }) {
  if (type === "list") return members.join(", ") || t("option.none");
  if (type === "flag") return t(value === "on" ? "option.on" : "option.off");
  return value === "default" ? t(`option.${name}.default`) : value;
}

/**
 * Sends only what the user has edited, so that the form cannot undo another owner's change.
 * @param {string} path
 * @param {Option[]} options
 */
async function edit(path, options) {
  const { field, formDialog } = await import("./form.js");
  const editors = options.map((option) => ({ flag: flagEditor, number: numberEditor, list: listEditor })[option.type](option, field));
  return formDialog(t("option.title"), t("published.save"), editors.map(({ element }) => element), async () => {
    for (const [index, editor] of editors.entries()) {
      const change = editor.change();
      if (change) await post(`${path}/options`, { name: options[index].name, ...change });
    }
  });
}

/** @type {(option: Option, field: Field) => Editor} */
function flagEditor({ name, value }) {
  const hint = h("p.hint", { id: `option-${name}-hint` }, t(`option.${name}.hint`));
  const input = h("input", { type: "checkbox", checked: value === "on", "aria-describedby": hint.id });
  return {
    element: h("div.field", {}, h("label.check", {}, input, t(`option.${name}`)), hint),
    change: () => input.checked !== (value === "on") && { value: input.checked ? "on" : "off" },
  };
}

/** @type {(option: Option, field: Field) => Editor} */
function numberEditor({ name, value, min, max }, field) {
  const input = h("input", { type: "number", min, max, value: value !== "default" && value });
  const typed = () => (input.value ? String(input.valueAsNumber) : "default");
  return {
    element: field(`option-${name}`, t(`option.${name}`), input, t(`option.${name}.hint`)),
    change: () => typed() !== value && { value: typed() },
  };
}

/** @type {(option: Option, field: Field) => Editor} */
function listEditor({ name, members }, field) {
  const input = h("textarea", { rows: 3, spellcheck: "false", autocapitalize: "none" }, members.join("\n"));
  return {
    element: field(`option-${name}`, t(`option.${name}`), input, t(`option.${name}.hint`)),
    change() {
      /** @type {string[]} */
      const typed = input.value.split(/[\s,]+/).filter(Boolean);
      const add = typed.filter((it) => !members.includes(it));
      const remove = members.filter((it) => !typed.includes(it));
      return add.length + remove.length > 0 && { add, remove };
    },
  };
}
