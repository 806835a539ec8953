// Shows alerts in the reader's language. The server sends the English text, so English needs no message file.
import { h } from "./dom.js";
import { loadTemplates, translate } from "./translate.js";
import { t } from "./words.js";

/** @typedef {{ node: string, about: string, what: string, next: string, key?: string, values?: Record<string, string>, severity?: string }} Alert */

const language = document.documentElement.lang || "en";
/** @type {Record<string, string>} */
const templates = language === "en" ? {} : await loadTemplates(language, ["alerts"]);

/** @param {Alert} alert */
export function alertRow({ node, about, what, next, key = "", values = {}, severity }) {
  return h(
    "li",
    { key: `${about} ${what}` },
    severity === "error" && [h("span.chip.lost", {}, t("admin.alert-error")), " "],
    h("strong", {}, t(`admin.trouble.${about}`)),
    h("span.soft", {}, ["starts", "overload"].includes(about) ? " " : ` ${node} `),
    sentence(key, values, what),
    h("p.hint", {}, sentence(`${key}.next`, values, next)),
  );
}

/**
 * An alert from another version of Carrel may have an unknown key or other values. It is then shown in English.
 * @param {string} key
 * @param {Record<string, string>} values
 * @param {string} english
 */
function sentence(key, values, english) {
  const words = translate(templates, { key, values, text: english });
  return h("span", { lang: words ? false : "en" }, words ?? english);
}
