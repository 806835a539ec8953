// Shows server messages in the user's language, if a translation exists.
import { facts } from "./api.js";
import { h } from "./dom.js";
import { loadTemplates, translate } from "./translate.js";
import * as messages from "./words.js";

/** @typedef {import("./translate.js").Message | string} Sentence a string has no key, and is shown as it is */

const { me, reader = me?.user, hasEngines } = facts();
const templates = await loadTemplates(document.documentElement.lang || "en", hasEngines ? ["said", "engine"] : ["said"]);
// A page that stayed open during an upgrade from 0.7 has an older words.js.
for (const [key, template] of Object.entries(messages.pageSentences?.() ?? {})) templates[key.slice(key.indexOf(".") + 1)] = template;

const toMessage = (/** @type {Sentence} */ sentence = "") => (typeof sentence === "string" ? { text: sentence } : sentence);

/**
 * @param {Sentence} [sentence]
 * @param {string} [title] of the app that it is about
 * @return undefined if there is no translation
 */
export function translated(sentence, title) {
  return translate(templates, toMessage(sentence), title, reader);
}

/**
 * @param {Sentence} sentence
 * @param {string} [title] of the app that it is about
 */
export function said(sentence, title) {
  const words = translated(sentence, title);
  return h("span", { lang: words ? false : "en" }, words ?? toMessage(sentence).text);
}

/**
 * Explains why an app cannot start. A message without a key is a setup problem, or any reason from an older node.
 * @param {Sentence} sentence
 * @param {string} [title]
 */
export function obstacle(sentence, title) {
  return toMessage(sentence).key ? [said(sentence, title)] : [messages.t("notice.not-set-up"), " ", said(sentence)];
}
