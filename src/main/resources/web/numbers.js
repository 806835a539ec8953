// Number formats that only a few pages need. The common ones are in words.js.
import { decimal } from "./words.js";

const language = document.documentElement.lang || "en";

/** Without a currency symbol, because the settings name no currency. */
export const money = new Intl.NumberFormat(language, { minimumFractionDigits: 2, maximumFractionDigits: 2 }).format;

/**
 * An estimate: "1 min", "25 min", "2 h".
 * @param {number} seconds
 */
export function about(seconds) {
  const minutes = Math.max(1, Math.round(seconds / 60));
  return minutes < 90 ? `${minutes} min` : `${decimal(Math.round(minutes / 60))} h`;
}
