// A table of running sessions on the administration page.
import { h } from "./dom.js";
import { showLog, stop } from "./frame.js";
import { isSilent, willStop } from "./session.js";
import { column, CPU, MEMORY, NODE, OWNER, SINCE, STATE, USED } from "./sessioncolumns.js";
import { dataTable } from "./table.js";
import { ownersWords, stateChip } from "./whose.js";
import { at, n, t } from "./words.js";

/** @typedef {Record<string, any>} Session a REST resource */

/**
 * @param {string} label
 * @param {(session: Session) => string} titleOf
 */
export function sessionTable(label, titleOf) {
  const describe = (/** @type {Session} */ session) => `${titleOf(session)} (${session.owner})`;
  /** @type {((queue: any) => any) | undefined} */
  let describeQueue;

  /** Only sessions on an engine have a queue, so its scripts are loaded on first use. */
  async function loadQueueTexts() {
    describeQueue = () => "";
    const [{ queueOutlook }, { said }] = await Promise.all([import("./queue.js"), import("./said.js")]);
    describeQueue = (queue) => [said(queue.reasonMessage ?? queue.reason), " ", queueOutlook(queue).join(" ")];
    table.refresh();
  }

  /** @param {Session} session */
  function stateCell(session) {
    if (session.queue && !describeQueue) loadQueueTexts();
    return [stateChip(session), session.queue && h("p.soft.queue", {}, describeQueue?.(session.queue))];
  }

  /** @param {Session} session */
  function appCell(session) {
    const { id, pid, project } = session;
    return [h("span", { title: pid ? `${id}, pid ${pid}` : id }, titleOf(session)), project && h("span.soft", {}, ` ${project}`)];
  }

  const stops = column("stops", { value: (session) => (willStop(session) ? Date.parse(session.stopsAt) : undefined), cell: (session) => (willStop(session) ? at(session.stopsAt) : "–") });
  const table = dataTable({
    label,
    key: ({ id }) => id,
    name: (session) => `${titleOf(session)}, ${session.owner}`,
    columns: [OWNER, column("app", { value: titleOf, cell: appCell }), NODE, { ...STATE, cell: stateCell }, SINCE, CPU, MEMORY, USED, stops],
    sort: "owner",
    filter: t("admin.filter"),
    keywords: ({ owner, app, state, id, project = "" }) => `${owner} ${app} ${state} ${id} ${project}`,
    count: (total) => n("admin.count", total),
    empty: t("admin.none"),
    actions: (session) => [
      !isSilent(session) && { label: t("session.log"), run: () => showLog(session.id, titleOf(session)) },
      canJoin(session) && { label: t("admin.join"), href: `/join?session=${session.id}` },
      canStop(session) && { label: t("session.stop"), danger: true, run: () => stop(session, describe(session)) },
    ],
    bulkActions: [{ label: t("session.stop"), danger: true, applies: canStop, run: async (sessions) => (await import("./stopall.js")).stopAll(sessions, describe) }],
  });
  return table;
}

/** @param {Session} session */
function canJoin(session) {
  return !isSilent(session) && session.state === "ready" && session.kind !== "job" && !ownersWords(session);
}

/** @param {Session} session */
function canStop(session) {
  return !isSilent(session) && session.state !== "draining";
}
