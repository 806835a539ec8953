// Names the people to contact, for a user who may not read a published app's log.
import { h } from "./dom.js";
import { t } from "./words.js";

/** @param {string[]} owners of the app */
export function whomToTell(owners) {
  return h("p.soft", {}, owners.length > 0 ? t("log.tell", { owners: owners.join(", ") }) : t("log.tell-admin"));
}
