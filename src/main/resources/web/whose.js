// The owner and the state of a session, in lists of other users' sessions.
import { h } from "./dom.js";
import { chip, isLive, isShared, isSilent, isWarm } from "./session.js";
import { t, userName } from "./words.js";

/** @typedef {Record<string, any>} Session a REST resource */

/**
 * Returns a label for an owner that is not a user, or an empty string.
 * @param {Session} session
 */
export function ownersWords(session) {
  if (session.owner.startsWith("_visitor")) return t("admin.visitor");
  return isWarm(session) ? t("admin.warm") : isShared(session) ? t("admin.shared") : "";
}

/**
 * Returns the text that `whose` shows, for sorting and filtering.
 * @param {Session} session
 */
export function ownerLabel(session) {
  return ownersWords(session) || personName(session.owner, session.ownerName);
}

/** @param {Session} session */
export function whose(session) {
  const words = ownersWords(session);
  return words ? h("span.soft", { title: session.owner }, words) : personName(session.owner, session.ownerName);
}

/**
 * @param {string} user
 * @param {string} [realName]
 */
export function personName(user, realName) {
  return realName ? `${realName} (${userName(user)})` : userName(user);
}

/**
 * A session whose page has crashed is still running, but must not look healthy.
 * @param {Session} session
 */
export function stateChip(session) {
  if (!session.failed || isSilent(session)) return chip(session);
  return h("span.chip.lost", { title: session.pageError?.message }, t(isLive(session) ? "app.had-error" : "app.ended-with-error"));
}
