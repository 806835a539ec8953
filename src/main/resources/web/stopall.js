// Stops the selected sessions, after one confirmation.
import { forEachRow, nameList } from "./bulk.js";
import { confirm, stopReason } from "./dialogs.js";
import { n, t } from "./words.js";

/** @typedef {Record<string, any>} Session a REST resource */

/**
 * @param {Session[]} sessions
 * @param {(session: Session) => string} describe
 */
export async function stopAll(sessions, describe) {
  const reason = stopReason();
  const title = t("stop.title", { title: n("admin.count", sessions.length) });
  if (!(await confirm(title, t("admin.stop-several"), t("session.stop"), nameList(sessions.map(describe)), reason.field))) return false;
  // A session may have ended while the dialog was open.
  return forEachRow(sessions, describe, { method: "DELETE", path: `/sessions/{}${reason.query()}`, value: ({ id }) => id, doneStatus: 404 });
}
