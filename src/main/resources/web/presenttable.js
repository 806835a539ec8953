// The table of an app's running sessions, for its managers.
import { facts } from "./api.js";
import { h } from "./dom.js";
import { showLog } from "./frame.js";
import { isSilent, previewOf } from "./session.js";
import { NODE, OWNER, SINCE, STATE, USED } from "./sessioncolumns.js";
import { dataTable } from "./table.js";
import { whose } from "./whose.js";
import { t } from "./words.js";

/** @typedef {Record<string, any>} Session a REST resource */

/** @param {import("./appactivity.js").Action} [action] only published apps have one, and only their logs can be read here */
export function presentTable(action) {
  const { me } = facts();
  const hasLog = (/** @type {Session} */ session) => !isSilent(session) && (me.admin || session.appOwners?.includes(me.user));
  return dataTable({
    label: t("app.present"),
    key: ({ id }) => id,
    name: ({ owner }) => owner,
    columns: [{ ...OWNER, cell: ownerCell }, STATE, SINCE, USED, NODE],
    sort: "owner",
    empty: t("app.nobody"),
    actions: action && ((session) => (hasLog(session) ? [{ label: t("session.log"), run: () => showLog(session.id, session.owner) }, action(session)] : [])),
  });
}

/** @param {Session} session */
function ownerCell(session) {
  const version = previewOf(session) || (session.version && t("app.version", { number: session.version }));
  return [whose(session), version && h("span.soft", {}, ` · ${version}`)];
}
