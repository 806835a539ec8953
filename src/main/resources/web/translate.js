// Translates the server's messages by their keys (ADR 109). The toolbar loads this module too, so it has no imports.

/** @typedef {{ key?: string, values?: Record<string, string>, parts?: Record<string, Message>, text: string }} Message */

/** The language of the loaded templates. */
let locale = "en";

/**
 * @param {string} language
 * @param {string[]} files such as "said" for `messages/fr.said.json`
 * @return {Promise<Record<string, string>>} the templates by key
 */
export async function loadTemplates(language, files) {
  locale = language;
  const load = (/** @type {string} */ file) =>
    fetch(new URL(`messages/${language}.${file}.json`, import.meta.url))
      .then((answer) => (answer.ok ? answer.json() : {}))
      .catch(() => ({}));
  return Object.assign(Object.create(null), ...(await Promise.all(files.map(load))));
}

/**
 * @param {Record<string, string>} templates
 * @param {Message} [message]
 * @param {string} [title] stands for the id of an {app}
 * @param {string} [reader] the user to address as "you"
 * @return {string | undefined} undefined if the key is unknown or a value is missing, as from another version of Carrel
 */
export function translate(templates, message, title, reader) {
  const { key = "", values = {}, parts = {} } = message ?? {};
  const template = (reader && values.who === reader && templates[`${key}.you`]) || templates[key];
  let isComplete = true;
  const text = template?.replace(/\{(\w+)\}/g, (_, name) => {
    if (parts[name]) return translate(templates, parts[name], title, reader) ?? parts[name].text;
    isComplete &&= name in values;
    return (name === "app" && title) || localSize(values[name]);
  });
  return isComplete ? text : undefined;
}

/**
 * The server writes sizes in English. In French, "1.5 GiB" is "1,5 Gio".
 * @param {string} value returned unchanged unless it is a size
 */
function localSize(value) {
  const [, number, prefix] = /^(\d+(?:\.\d+)?) ([KMGT]i)B$/.exec(value) ?? [];
  if (!number || locale === "en") return value;
  const byte = (1).toLocaleString(locale, { style: "unit", unit: "megabyte" }).slice(-1);
  return `${Number(number).toLocaleString(locale)} ${prefix}${byte}`;
}
