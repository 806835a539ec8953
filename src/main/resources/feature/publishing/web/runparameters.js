// Shows and edits the parameters of a report as lines of NAME=VALUE.
import { post } from "./api.js";
import { h } from "./dom.js";
import { t } from "./words.js";

/** @typedef {Record<string, unknown>} Values */

/**
 * `ParameterOptions.java` has the same rules. A code such as 007 or 1.10, or one with too many digits, stays text.
 * @param {string} text
 */
function parseValue(text) {
  try {
    return /^(true|false|(?!-0$|.*[.].*0$)-?[0-9.]{1,15}|\[.*]|".*")$/s.test(text) ? JSON.parse(text) : text;
  } catch {
    return text;
  }
}

/** @param {Values} values */
export function parameterLines(values) {
  const isPlain = (/** @type {unknown} */ value) => typeof value === "string" && !/[\r\n]/.test(value) && parseValue(value.trim()) === value;
  return Object.entries(values).map(([name, value]) => `${name}=${isPlain(value) ? value : JSON.stringify(value)}`);
}

/**
 * @param {Values} initial
 * @return {Promise<{ element: HTMLElement, read: () => Values }>} `read` throws if a line is invalid
 */
export async function parameterField(initial = {}) {
  const { field } = await import("./form.js");
  const shown = parameterLines(initial);
  const input = h("textarea", { rows: 3, spellcheck: "false", autocapitalize: "off" }, shown.join("\n"));
  const parseLine = (/** @type {string} */ line) => {
    const [, name, text] = /^([^=]+?)\s*=\s*(.*)$/s.exec(line.trim()) ?? [];
    if (!name) throw new Error(t("parameters.invalid", { line }));
    // An unchanged line keeps its type, even if it is a number such as 1e-7.
    return [name, shown.includes(line) ? initial[name] : parseValue(text)];
  };
  return {
    element: field("parameters", t("parameters.title"), input, t("parameters.hint")),
    read: () => Object.fromEntries((input.value.match(/\S[^\n]*/g) ?? []).map(parseLine)),
  };
}

/**
 * @param {string} path of the app in the REST API
 * @param {Values} [initial]
 */
export async function customRunForm(path, initial) {
  const { formDialog } = await import("./form.js");
  const { element, read } = await parameterField(initial);
  return formDialog(t("parameters.run"), t("schedule.run"), [element, h("p", {}, t("parameters.run-what"))], async () => post(`${path}/custom-runs`, { parameters: read() }));
}
