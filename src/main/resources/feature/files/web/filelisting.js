// Loads all rows of a view, so that the table sorts and filters the whole folder.
import { get, Trouble } from "./api.js";
import { EXPECTED, join, url } from "./filepaths.js";
import { decimal, t } from "./words.js";

/** @typedef {import("./filepaths.js").Entry} Entry */
/** @typedef {import("./filepaths.js").Place & { version?: string, largest?: boolean, deleted?: boolean }} View */
/** @typedef {Entry & import("./filepaths.js").Place & { version?: string, savedAt?: string, change?: string }} Row */
/** @typedef {{ rows: Row[], notes: string[] }} Listing the notes are warnings about the rows */

const PAGE_ENTRIES = 10_000;
const MAX_ENTRIES = 100_000;

/**
 * @param {View} view
 * @param {() => boolean} isWanted false once the user has opened another folder
 * @return {Promise<Listing>}
 */
export async function loadListing(view, isWanted) {
  const { path, folder, version } = view;
  if (view.deleted) return loadDeleted(path);
  /** @type {{ items: Entry[], next?: string, versionsPaused?: boolean }} */
  const { items, next, versionsPaused } = await (view.largest ? get(url("/files/largest", { path }), ...EXPECTED) : loadFolder(view, isWanted));
  const current = version ? await loadCurrent(path, isWanted) : undefined;
  const rows = items.map((entry) => ({ ...entry, path: join(path, entry.name), folder, version, change: current && changeOf(entry, current.get(entry.name)) }));
  const notes = [versionsPaused && t("files.versions-paused"), next && t("files.truncated", { count: decimal(items.length) })];
  return { rows, notes: notes.filter(Boolean) };
}

/**
 * @param {View} view
 * @param {() => boolean} isWanted
 */
async function loadFolder({ path, folder, version }, isWanted) {
  /** @type {Entry[]} */
  const items = [];
  let next = "";
  let versionsPaused;
  do {
    const page = await get(url("/files", { path, folder, version, after: next, limit: String(PAGE_ENTRIES) }), ...EXPECTED);
    items.push(...page.items);
    next = page.next;
    versionsPaused = page.versionsPaused;
  } while (next && items.length < MAX_ENTRIES && isWanted());
  return { items, next, versionsPaused };
}

/**
 * @param {string} path
 * @param {() => boolean} isWanted
 * @return {Promise<Map<string, Entry> | undefined>} undefined if the current entries are not known
 */
async function loadCurrent(path, isWanted) {
  try {
    const { items, next } = await loadFolder({ path }, isWanted);
    return next ? undefined : new Map(items.map((entry) => [entry.name, entry]));
  } catch (error) {
    return error instanceof Trouble && error.status === 404 ? new Map() : undefined;
  }
}

/**
 * @param {Entry} earlier
 * @param {Entry} [current]
 */
function changeOf(earlier, current) {
  if (current?.type !== earlier.type) return "deleted";
  if (earlier.type !== "file") return undefined;
  return current.size === earlier.size && current.modified === earlier.modified ? "none" : "changed";
}

/** @param {string} path */
async function loadDeleted(path) {
  /** @type {{ items: Row[], complete: boolean, silent: string[], versionsPaused?: boolean }} */
  const { items, complete, silent, versionsPaused } = await get(url("/files/deleted", { path }), ...EXPECTED);
  const notes = [versionsPaused && t("files.versions-paused"), !complete && t("files.deleted-partial"), silent.length > 0 && t("files.versions-silent", { nodes: silent.join(", ") })];
  return { rows: items.map((item) => ({ ...item, name: item.path.slice(path ? path.length + 1 : 0) })), notes: notes.filter(Boolean) };
}
