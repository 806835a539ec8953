// The actions of My files, and their dialogs. Each action returns whether it may have changed a file.
import { get, post, Trouble } from "./api.js";
import { confirm, dialog } from "./dialogs.js";
import { h } from "./dom.js";
import { runBatch } from "./filebatch.js";
import { downloadUrl, EXPECTED, isValidName, join, MAX_NAME, messageOf, printable, url } from "./filepaths.js";
import { savedTime } from "./filetable.js";
import { pickFolder } from "./folderpicker.js";
import { toast } from "./frame.js";
import { bytes, n, t } from "./words.js";

/** @typedef {import("./filelisting.js").Row} Row */
/** @typedef {import("./filepaths.js").Place} Place */
/** @typedef {import("./filetable.js").GroupFolder} GroupFolder */

const MAX_DOWNLOAD_NAMES = 500;
/** Reverse proxies commonly refuse a request line of more than 8 KiB. */
const MAX_URL_LENGTH = 8000;

const parentOf = (/** @type {Place} */ { path, folder }) => ({ path: join(...path.split("/").slice(0, -1)), folder });
const placeOf = (/** @type {Place} */ { path, folder }) => ({ path, folder });
const nameOf = (/** @type {string} */ path) => path.slice(path.lastIndexOf("/") + 1);
const labelOf = (/** @type {Place} */ { path, folder = "" }) => printable(join(folder, path)) || t("picker.home");
const subjectOf = (/** @type {Row[]} */ rows) => ({ name: rows.length === 1 ? printable(rows[0].name) : n("files.count", rows.length) });
const renameTo = (/** @type {Place} */ { path, folder }, /** @type {string} */ to) => post(url("/files/rename", { path, folder, to }));

/**
 * @param {string} method
 * @param {string} route
 * @param {(row: Row) => Parameters<typeof url>[1]} parameters
 */
function onEach(method, route, parameters) {
  return { method, path: `${route}?{}`, value: (/** @type {Row} */ row) => url("", parameters(row)).slice(1) };
}

/** @param {Place} parent */
export function createFolder({ path, folder }) {
  return askForName(t("files.new-folder"), t("files.create"), "", (name) => post(url("/files/folders", { path: join(path, name), folder })));
}

/** @param {Row} row */
export function rename(row) {
  return askForName(t("files.rename"), t("files.rename"), row.name, async (name) => name === row.name || renameTo(row, join(parentOf(row).path, name)));
}

/**
 * @param {Row[]} rows
 * @param {import("./filelisting.js").View} view
 */
export function download(rows, view) {
  const href = rows.length === 1 ? downloadUrl(rows[0]) : downloadUrl(view, rows.map(({ name }) => name));
  if (rows.length > MAX_DOWNLOAD_NAMES || href.length > MAX_URL_LENGTH) toast(t("files.download-many"), "bad");
  else h("a", { href, download: true }).click();
  return false;
}

/**
 * @param {Row[]} rows
 * @param {GroupFolder[]} groupFolders
 */
export async function move(rows, groupFolders) {
  const title = t("files.move-title", subjectOf(rows));
  const start = parentOf(rows[0]);
  const note = groupFolders.some(({ writable }) => writable) ? t("files.move-text") : "";
  const to = await pickFolder({ title, verb: t("files.move-here"), start, note, refusal: ({ path }) => path === start.path && t("files.move-same") });
  if (!to) return false;
  const action = onEach("POST", "/files/rename", ({ name, path, folder }) => ({ path, folder, to: join(to.path, name) }));
  return runBatch(title, rows, action, (count) => n("files.moved", count, { folder: labelOf(to) }));
}

/**
 * @param {Row[]} rows
 * @param {GroupFolder[]} groupFolders
 */
export async function copy(rows, groupFolders) {
  const title = t("files.copy-title", subjectOf(rows));
  const to = await pickDestination(title, t("files.copy-here"), rows[0], groupFolders);
  if (!to) return false;
  const readCopy = async (/** @type {Promise<Response>} */ response, /** @type {Row} */ row, /** @type {(text: string) => void} */ note) => {
    const name = nameOf((await readCreated(response, row, note)).path);
    if (name !== row.name) note(t("files.copy-renamed", { name: printable(row.name), copy: printable(name) }));
  };
  return runBatch(title, rows, creation("/files/copy", to), (count) => n("files.copied", count, { folder: labelOf(to) }), readCopy);
}

/**
 * @param {Row} archive
 * @param {boolean} isWritable whether the archive's own folder can receive the files
 * @param {GroupFolder[]} groupFolders
 */
export async function unpack(archive, isWritable, groupFolders) {
  const title = t("files.unpack-title", subjectOf([archive]));
  const to = isWritable ? parentOf(archive) : await pickDestination(title, t("files.unpack"), archive, groupFolders);
  if (!to) return false;
  let created = { path: "", files: 0 };
  const readFolder = async (/** @type {Promise<Response>} */ response, /** @type {Row} */ row, /** @type {(text: string) => void} */ note) => {
    created = await readCreated(response, row, note);
  };
  return runBatch(title, [archive], creation("/files/unpack", to), () => n("files.unpacked", created.files, { folder: labelOf({ ...to, path: created.path }) }), readFolder);
}

/**
 * @param {string} title
 * @param {string} verb
 * @param {Place} source
 * @param {GroupFolder[]} all
 */
function pickDestination(title, verb, source, all) {
  const groupFolders = all.filter(({ writable }) => writable).map(({ name }) => name);
  return pickFolder({ title, verb, groupFolders, start: !source.folder || groupFolders.includes(source.folder) ? parentOf(source) : { path: "" } });
}

/**
 * @param {string} route
 * @param {Place} to
 */
function creation(route, to) {
  return onEach("POST", route, ({ path, folder }) => ({ path, folder, to: to.path, "to-folder": to.folder }));
}

/**
 * @param {Promise<Response>} response
 * @param {Row} source
 * @param {(text: string) => void} note
 */
async function readCreated(response, { name }, note) {
  const created = await (await response).json();
  if (created.skippedCount > 0) note(n("files.left-out", created.skippedCount, { name: printable(name) }));
  noteSkipped(created.skipped, "", note);
  return created;
}

/**
 * @param {{ name: string, reason: string }[]} skipped
 * @param {string} prefix
 * @param {(text: string) => void} note
 */
function noteSkipped(skipped, prefix, note) {
  for (const entry of skipped) note(t("files.note", { name: printable(prefix + entry.name), text: t(`files.skipped.${entry.reason}`) }));
}

/** @param {Row} row an item of a writable group folder */
export async function share(row) {
  const subject = subjectOf([row]);
  if (!(await confirm(t("files.share-title", subject), t("files.share-text"), t("files.share")))) return false;
  return runBatch(t("files.share"), [row], onEach("POST", "/files/share", placeOf), () => t("files.shared", subject));
}

/** @param {Row[]} rows */
export async function deleteAll(rows) {
  const warnings = [rows.some(({ type }) => type === "folder") && t("files.delete-folder"), t(rows[0].folder ? "files.delete-shared" : "files.delete-text")];
  if (!(await confirm(t("files.delete-title", subjectOf(rows)), warnings.filter(Boolean).join(" "), t("files.delete")))) return false;
  return runBatch(t("files.delete"), rows, onEach("DELETE", "/files", placeOf), (count) => n("files.removed", count));
}

/** @param {Row[]} rows */
export function restore(rows) {
  // A folder that was restored only in part does not count as restored. The files that were added to it count instead.
  const partial = { folders: 0, added: 0, skipped: 0 };
  const readRestored = async (/** @type {Promise<Response>} */ first, /** @type {Row} */ row, /** @type {(text: string) => void} */ note) => {
    const response = await first.catch((error) => restoreEqualVersion(row, error));
    if (response.status === 200) {
      const result = await response.json();
      partial.folders++;
      partial.added += result.files;
      partial.skipped += result.skippedCount;
      noteSkipped(result.skipped, `${row.name}/`, note);
    }
    if (response.headers.has("X-Carrel-Incomplete")) note(t("files.version-incomplete", { name: printable(row.name) }));
    const kept = response.headers.get("X-Carrel-Kept");
    if (kept) note(t("files.kept", { name: printable(row.name), kept: printable(decodeURIComponent(kept)) }));
  };
  const hint = rows.some(({ type }) => type === "folder") ? ` ${t("files.restored-folder")}` : "";
  const summary = (/** @type {number} */ done) => {
    const restored = done - partial.folders + partial.added;
    return [partial.skipped > 0 && n("files.not-restored", partial.skipped), restored > 0 && n("files.restored", restored) + hint].filter(Boolean).join(" ");
  };
  const action = onEach("POST", "/files/restore", ({ path, version }) => ({ path, version, overwrite: true }));
  return runBatch(t("files.restore"), rows, action, summary, readRestored);
}

/**
 * A version's ID can expire while the page is open. Another version may still have the same entry.
 * @param {Row} row
 * @param {unknown} error the failure of the first attempt
 */
async function restoreEqualVersion({ path, type, size, modified }, error) {
  if (!(error instanceof Trouble) || error.status !== 404) throw error;
  const { items } = await get(url("/files/versions", { path }), ...EXPECTED);
  const equal = items.find((/** @type {Row} */ it) => it.type === type && it.size === size && it.modified === modified);
  if (!equal) throw error;
  return post(url("/files/restore", { path, version: equal.version, overwrite: true }));
}

/** @param {string} path of a file or a folder */
export async function showVersions(path) {
  const { items, silent = [], versionsPaused } = await get(url("/files/versions", { path }), ...EXPECTED);
  const item = (/** @type {{ version: string, savedAt: string, modified: string, type: string, size: number }} */ { version, savedAt, modified, type, size }, /** @type {number} */ index) => {
    // An older snapshot has the time at which the next one replaced it, so the first two times are equal.
    const text = type === "folder" ? t(index === 0 ? "files.version-latest" : "files.version-before", { time: savedTime(savedAt) }) : `${savedTime(modified)} · ${bytes(size)}`;
    const label = (/** @type {string} */ key) => t("files.action", { action: t(key), name: text });
    const actions =
      type === "folder"
        ? h("a.button.plain", { href: url("/files", { path, version }), "aria-label": label("files.open") }, t("files.open"))
        : [
            h("a.button.quiet", { href: downloadUrl({ path, version }), download: true, "aria-label": label("files.download") }, t("files.download")),
            h("button.plain", { type: "button", "aria-label": label("files.restore"), onclick: () => box.close(String(index)) }, t("files.restore")),
          ];
    return h("li.row.between", {}, text, h("div.row", {}, actions));
  };
  const box = dialog(
    t("files.versions-title", { name: labelOf({ path }) }),
    items[0]?.type === "file" && h("p.soft", {}, t("files.restore-text")),
    versionsPaused && h("p", {}, t("files.versions-paused")),
    silent.length > 0 && h("p", {}, t("files.versions-silent", { nodes: silent.join(", ") })),
    items.length > 0 ? h("ul.versions", {}, items.map(item)) : silent.length === 0 && h("p", {}, t("files.versions-none")),
    h("div.row.end", {}, h("button.plain", { type: "button", onclick: () => box.close() }, t("frame.close"))),
  );
  const chosen = await resultOf(box);
  return chosen !== "" && restore([{ ...items[Number(chosen)], name: nameOf(path), path }]);
}

/**
 * @param {string} path of a file that exists
 * @param {boolean} hasMore whether other files are waiting
 * @return `choice` is `replace`, `skip`, or empty if the user canceled the upload
 */
export async function askToReplace(path, hasMore) {
  const all = h("input", { type: "checkbox" });
  const box = dialog(
    t("files.replace-title", { name: printable(path) }),
    h("p", {}, t("files.replace-text")),
    hasMore && h("label.check", {}, all, t("files.replace-all")),
    h(
      "div.row.end",
      {},
      h("button.quiet", { type: "button", onclick: () => box.close() }, t("frame.cancel")),
      h("button.plain", { type: "button", autofocus: true, onclick: () => box.close("skip") }, t("files.skip")),
      h("button.danger", { type: "button", onclick: () => box.close("replace") }, t("files.replace")),
    ),
  );
  return { choice: await resultOf(box), forAll: all.checked };
}

/**
 * @param {string} title
 * @param {string} verb
 * @param {string} value the initial name
 * @param {(name: string) => Promise<unknown>} save its errors are shown in the dialog
 */
async function askForName(title, verb, value, save) {
  const input = h("input", { id: "file-name", required: true, maxlength: MAX_NAME, autocomplete: "off", spellcheck: "false", value });
  const problem = h("p.bad", { role: "alert" });
  const submit = h("button.primary", { type: "submit" }, verb);
  const cancel = h("button.plain", { type: "button", onclick: () => box.close() }, t("frame.cancel"));
  const form = h("form", {}, h("div.field", {}, h("label", { for: input.id }, t("files.name")), input, problem), h("div.row.end", {}, cancel, submit));
  const box = dialog(title, form);
  input.select();
  form.onsubmit = async (/** @type {Event} */ event) => {
    event.preventDefault();
    if (submit.ariaDisabled) return;
    submit.ariaDisabled = "true";
    try {
      if (!isValidName(input.value)) throw new Error(t("files.invalid-name"));
      await save(input.value);
      box.close("saved");
    } catch (error) {
      problem.textContent = messageOf(error);
    }
    submit.ariaDisabled = null;
  };
  return (await resultOf(box)) === "saved";
}

/**
 * @param {HTMLDialogElement} box
 * @return {Promise<string>}
 */
function resultOf(box) {
  return new Promise((resolve) => box.addEventListener("close", () => resolve(box.returnValue)));
}
