// The dialogs of My files. Each action returns whether it changed a file.
import { get, post, remove } from "./api.js";
import { confirm, dialog } from "./dialogs.js";
import { h } from "./dom.js";
import { downloadUrl, EXPECTED, isConflict, join, messageOf, printable, url } from "./filepaths.js";
import { toast } from "./frame.js";
import { at, bytes, t } from "./words.js";

const MAX_NAME = 255;

/** @param {string} parent */
export function createFolder(parent) {
  return askForName(t("files.new-folder"), t("files.create"), "", (name) => post(url("/files/folders", { path: join(parent, name) })));
}

/**
 * @param {string} parent
 * @param {string} oldName
 */
export function rename(parent, oldName) {
  return askForName(t("files.rename"), t("files.rename"), oldName, async (name) => name === oldName || post(url("/files/rename", { path: join(parent, oldName), to: join(parent, name) })));
}

/**
 * @param {string} path
 * @param {boolean} isFolder
 */
export async function deleteEntry(path, isFolder) {
  const name = printable(path);
  if (!(await confirm(t("files.delete-title", { name }), t(isFolder ? "files.delete-folder" : "files.delete-file"), t("files.delete")))) return false;
  await remove(url("/files", { path }));
  toast(t("files.deleted", { name }));
  return true;
}

/**
 * @param {string} path
 * @param {string} version
 * @param {boolean} isFolder
 */
export async function restore(path, version, isFolder) {
  const name = printable(path);
  try {
    await post(url("/files/restore", { path, version }));
  } catch (error) {
    if (isFolder || !isConflict(error)) throw error;
    if (!(await confirm(t("files.replace-title", { name }), t("files.restore-text"), t("files.replace")))) return false;
    await post(url("/files/restore", { path, version, overwrite: true }));
  }
  toast(t(isFolder ? "files.restored-folder" : "files.restored", { name }));
  return true;
}

/** @param {string} path of a file or a folder */
export async function showVersions(path) {
  const { items, silent = [] } = await get(url("/files/versions", { path }), ...EXPECTED);
  const item = (/** @type {{ version: string, savedAt: string, type: string, size: number }} */ { version, savedAt, type, size }) => {
    const label = (/** @type {string} */ key) => t("files.action", { action: t(key), name: at(savedAt) });
    const actions =
      type === "folder"
        ? h("a.button.plain", { href: url("/files", { path, version }), "aria-label": label("files.open") }, t("files.open"))
        : [
            h("a.button.quiet", { href: downloadUrl(path, version), download: true, "aria-label": label("files.download") }, t("files.download")),
            h("button.plain", { type: "button", "aria-label": label("files.restore"), onclick: () => box.close(version) }, t("files.restore")),
          ];
    return h("li.row.between", {}, type === "folder" ? at(savedAt) : `${at(savedAt)} · ${bytes(size)}`, h("div.row", {}, actions));
  };
  const box = dialog(
    t("files.versions-title", { name: printable(path) || t("files.home") }),
    silent.length > 0 && h("p", {}, t("files.versions-silent", { nodes: silent.join(", ") })),
    items.length > 0 ? h("ul.versions", {}, items.map(item)) : silent.length === 0 && h("p", {}, t("files.versions-none")),
    h("div.row.end", {}, h("button.plain", { type: "button", onclick: () => box.close() }, t("frame.close"))),
  );
  const chosen = await resultOf(box);
  return chosen !== "" && restore(path, chosen, false);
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
      if (/\/|^\.\.?$/.test(input.value)) throw new Error(t("files.invalid-name"));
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
