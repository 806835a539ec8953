// Days are the server's, and times of day the browser's: whoever is elsewhere must know.
import { facts } from "./api.js";
import { h } from "./dom.js";
import { t } from "./words.js";

export function zoneHint() {
  const { zone } = facts();
  const nameOf = (/** @type {string | undefined} */ timeZone) => new Intl.DateTimeFormat("en", { timeZone }).resolvedOptions().timeZone;
  return h("p.soft", { hidden: nameOf(zone) === nameOf(undefined) }, t("history.zone", { zone }));
}
