// When and how a session failed, for the managers of its app.
import { said } from "./said.js";
import { t } from "./words.js";

/** @typedef {Record<string, any>} Session a REST resource */

/**
 * @param {Session} session that has failed
 * @return {{ time: string, what: Node | string, log?: string }}
 */
export function failureOf({ pageError, endedAt, since, reason, reasonMessage, log }) {
  if (pageError && !log) return { time: pageError.at, what: t("app.page-error"), log: pageError.message };
  return { time: endedAt ?? since, what: said(reasonMessage ?? reason), log: log?.join("\n") };
}
