// Days use the server's time zone and times use the browser's, so users in another zone need a hint.
import { facts } from "./api.js";
import { h } from "./dom.js";
import { t } from "./words.js";

export function zoneHint() {
  const { zone } = facts();
  const nameOf = (/** @type {string | undefined} */ timeZone) => new Intl.DateTimeFormat("en", { timeZone }).resolvedOptions().timeZone;
  return h("p.soft", { hidden: nameOf(zone) === nameOf(undefined) }, t("history.zone", { zone }));
}
