// The columns and actions of the table in My files.
import { h } from "./dom.js";
import { runAction } from "./filejobs.js";
import { downloadUrl, printable, url } from "./filepaths.js";
import { dataTable } from "./table.js";
import { at, bytes, locale, n, t } from "./words.js";

/** @typedef {import("./filelisting.js").Row} Row */
/** @typedef {{ name: string, writable: boolean }} GroupFolder */
/** @typedef {(actions: typeof import("./fileactions.js")) => Promise<boolean> | boolean} Action returns whether it may have changed a file */

/**
 * @typedef {object} Context
 * @property {import("./filelisting.js").View} view
 * @property {GroupFolder[]} groupFolders
 * @property {boolean} isWritable
 * @property {HTMLInputElement} showHidden
 * @property {(action: Action) => Promise<boolean>} act
 */

/** Includes the seconds, because several versions can be saved within a minute. */
export const savedTime = (/** @type {string | number} */ time) => new Date(time).toLocaleString(locale, { dateStyle: "medium", timeStyle: "medium" });

const hasContent = (/** @type {Row} */ { type }) => type === "file" || type === "folder";

/** @param {Context} context */
export function fileTable(context) {
  const { view, showHidden, act } = context;
  const { largest, deleted } = view;
  const shared = sharedActions(context);
  const download = { label: t("files.download"), applies: hasContent, run: (/** @type {Row[]} */ rows) => act((it) => it.download(rows, view)) };
  return dataTable({
    label: t(deleted ? "files.deleted" : "files.title"),
    key: (row) => row.name,
    name: (row) => printable(row.name),
    columns: columns(context),
    sort: (largest && "-size") || (deleted && "-savedAt") || "name",
    group: (row) => (largest || deleted || row.type === "folder" ? 0 : 1),
    filter: t("files.filter"),
    controls: largest ? undefined : [h("label.row", {}, showHidden, t("files.hidden"))],
    where: (row) => largest || showHidden.checked || !/(^|\/)\./.test(row.name),
    count: (total) => n("files.count", total),
    empty: t(deleted ? "files.deleted-none" : "files.empty"),
    actions: (row) => [...singleActions(row, context), ...shared.filter(({ applies }) => applies?.(row) ?? true).map((action) => ({ ...action, run: () => action.run([row]) }))],
    bulkActions: deleted ? shared : [download, ...shared],
  });
}

/**
 * @param {Context} context
 * @return {import("./table.js").Column[]}
 */
function columns(context) {
  const { largest, deleted, version } = context.view;
  const hasSize = (/** @type {Row} */ row) => largest || row.type === "file";
  return [
    { id: "name", label: t("files.name"), header: true, value: (row) => row.name, cell: (row) => nameCell(row, context) },
    { id: "change", label: t("files.change"), hidden: () => !version, value: (row) => row.change && t(`files.change.${row.change}`) },
    { id: "size", label: t("files.size"), numeric: true, descending: true, value: (row) => (hasSize(row) ? row.size : undefined), cell: (row) => (hasSize(row) ? bytes(row.size) : t(`files.type.${row.type}`)) },
    timeColumn("modified", t("files.modified")),
    ...(deleted ? [timeColumn("savedAt", t("files.saved"))] : []),
  ];
}

/**
 * @param {string} id
 * @param {string} label
 * @return {import("./table.js").Column}
 */
function timeColumn(id, label) {
  return { id, label, descending: true, value: (row) => Date.parse(row[id]), cell: (row) => at(row[id]) };
}

/**
 * @param {Row} row
 * @param {Context} context
 */
function nameCell({ name, type, path, folder, version }, { view, groupFolders }) {
  // Sessions create these links, and the server follows no link.
  const isGroupLink = type === "link" && !folder && groupFolders.some((it) => path === `group-folders/${it.name}`);
  if (type !== "folder" && !isGroupLink) return printable(name);
  return h("a", { href: url("/files", isGroupLink ? { folder: name } : { path, folder, version, largest: view.largest }) }, `${printable(name)}/`);
}

/**
 * @param {Row} row
 * @param {Context} context
 */
function singleActions(row, { isWritable, groupFolders, act }) {
  const isArchive = !row.version && row.type === "file" && /\.zip$/i.test(row.name);
  return [
    hasContent(row) && { label: t("files.download"), href: downloadUrl(row), download: true },
    isArchive && { label: t("files.unpack"), run: () => act((it) => it.unpack(row, isWritable, groupFolders)) },
    row.type === "file" && !row.folder && !row.version && runAction(row.path),
    hasContent(row) && !row.folder && { label: t("files.versions"), run: () => act((it) => it.showVersions(row.path)) },
    isWritable && { label: t("files.rename"), run: () => act((it) => it.rename(row)) },
    isWritable && !!row.folder && hasContent(row) && { label: t("files.share"), run: () => act((it) => it.share(row)) },
  ];
}

/**
 * Returns the actions that work on one row and on a selection.
 * @param {Context} context
 * @return {import("./table.js").BulkAction[]}
 */
function sharedActions({ view, isWritable, groupFolders, act }) {
  if (view.version || view.deleted) return [{ label: t("files.restore"), applies: (row) => row.type !== "other" && row.change !== "none", run: (rows) => act((it) => it.restore(rows)) }];
  const copy = { label: t("files.copy"), applies: hasContent, run: (/** @type {Row[]} */ rows) => act((it) => it.copy(rows, groupFolders)) };
  if (!isWritable) return [copy];
  return [
    { label: t("files.move"), run: (rows) => act((it) => it.move(rows, groupFolders)) },
    copy,
    { label: t("files.delete"), danger: true, run: (rows) => act((it) => it.deleteAll(rows)) },
  ];
}
