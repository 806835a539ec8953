// Formats a time range in the user's locale.

const language = document.documentElement.lang;
const locale = navigator.languages.find((tag) => tag.startsWith(language)) ?? language;
const format = new Intl.DateTimeFormat(locale, { weekday: "long", day: "numeric", month: "long", hour: "numeric", minute: "2-digit" });

/**
 * @param {string | number} from
 * @param {string | number} until
 */
export function timeSpan(from, until) {
  return format.formatRange(new Date(from), new Date(until));
}
