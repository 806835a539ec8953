// Shows alerts in the reader's language. The server sends the English text, so English needs no message file.
import { h } from "./dom.js";
import { t } from "./words.js";

/** @typedef {{ node: string, about: string, what: string, next: string, key?: string, values?: Record<string, string>, severity?: string }} Alert */

const PLACEHOLDER = /\{(\w+)\}/g;
const language = document.documentElement.lang || "en";
/** @type {Record<string, string>} */
const templates = language === "en" ? {} : await loadTemplates();

function loadTemplates() {
  return fetch(new URL(`messages/${language}.alerts.json`, import.meta.url))
    .then((answer) => (answer.ok ? answer.json() : {}))
    .catch(() => ({}));
}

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
  const template = templates[key];
  if (!template || [...template.matchAll(PLACEHOLDER)].some(([, name]) => !(name in values))) return h("span", { lang: "en" }, english);
  return h("span", {}, template.replace(PLACEHOLDER, (_, name) => values[name]));
}
