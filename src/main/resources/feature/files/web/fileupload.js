// Uploads chosen or dropped files, one after another.
import { post } from "./api.js";
import { h } from "./dom.js";
import { isConflict, join, messageOf, printable, url } from "./filepaths.js";
import { toast } from "./frame.js";
import { sendFile } from "./sendfile.js";
import { bytes, n, t } from "./words.js";

/** @typedef {{ path: string, file?: File }} Item a file, or an empty folder */
/** @typedef {{ path: string, folder?: string, names: Set<string> }} Folder the destination, with the names that are known to exist in it */

const MAX_FILES = 10000;
const bar = h("progress", { id: "upload-progress", max: 1 });
const label = h("label", { for: bar.id });
const cancel = h("button.plain", { type: "button" }, t("files.upload-cancel"));
const panel = h("div.sheet.upload", { hidden: true }, label, bar, cancel);

/**
 * @param {() => Folder | undefined} destination undefined if the folder that is shown cannot be changed
 * @param {() => unknown} onFinished
 */
export function uploader(destination, onFinished) {
  /** @param {() => Promise<Item[]>} collect */
  async function start(collect) {
    const folder = destination();
    if (!folder) return;
    if (!panel.hidden) {
      toast(t("files.upload-busy"), "bad");
      return;
    }
    const controller = new AbortController();
    cancel.onclick = () => controller.abort();
    label.textContent = t("files.loading");
    panel.hidden = false;
    try {
      toast(n("files.uploaded", await uploadAll(await collect(), folder, controller)));
    } catch (error) {
      if (controller.signal.aborted) toast(t("files.upload-canceled"));
      else toast(messageOf(error), "bad");
    }
    panel.hidden = true;
    onFinished();
  }

  const files = h("input", { id: "upload-files", type: "file", multiple: true, hidden: true });
  const folders = h("input", { id: "upload-folder", type: "file", webkitdirectory: true, hidden: true });
  for (const input of [files, folders])
    input.onchange = () => {
      start(async () => [...input.files].map((file) => ({ path: file.webkitRelativePath || file.name, file })));
      input.value = "";
    };
  addEventListener("dragover", (event) => event.dataTransfer?.types.includes("Files") && event.preventDefault());
  addEventListener("drop", (event) => {
    if (!event.dataTransfer?.types.includes("Files")) return;
    event.preventDefault();
    const entries = [...event.dataTransfer.items].flatMap((item) => item.webkitGetAsEntry() ?? []);
    start(() => walk(entries, []));
  });
  addEventListener("beforeunload", (event) => panel.hidden || event.preventDefault());
  document.body.append(files, folders);
  return { element: panel, chooseFiles: () => files.click(), chooseFolder: () => folders.click() };
}

/**
 * @param {any[]} entries of the File and Directory Entries API
 * @param {Item[]} items the items found so far
 */
async function walk(entries, items) {
  for (const entry of entries) {
    if (items.length > MAX_FILES) break;
    const path = entry.fullPath.slice(1);
    if (entry.isFile) {
      items.push({ path, file: await new Promise((resolve, reject) => entry.file(resolve, reject)) });
      continue;
    }
    // A reader returns a folder's entries in batches.
    const reader = entry.createReader();
    const read = () => new Promise((resolve, reject) => reader.readEntries(resolve, reject));
    const before = items.length;
    for (let batch = await read(); batch.length > 0; batch = await read()) await walk(batch, items);
    if (items.length === before) items.push({ path });
  }
  return items;
}

/**
 * @param {Item[]} items
 * @param {Folder} folder
 * @param {AbortController} controller
 * @return the number of files that were uploaded
 */
async function uploadAll(items, folder, controller) {
  if (items.length > MAX_FILES) throw new Error(t("files.upload-many", { count: MAX_FILES }));
  const total = items.reduce((sum, { file }) => sum + (file?.size ?? 0), 0);
  let finishedBytes = 0;
  let uploaded = 0;
  let decision = { choice: "", forAll: false };
  for (const [index, { path: name, file }] of items.entries()) {
    const place = { path: join(folder.path, name), folder: folder.folder };
    const showProgress = (/** @type {number} */ part) => {
      const sent = finishedBytes + (part || 0) * (file?.size ?? 0);
      bar.value = total ? sent / total : 0;
      label.textContent = t("files.uploading", { name: printable(name), number: index + 1, count: items.length, sent: bytes(sent), total: bytes(total) });
    };
    /** @return false if the name exists */
    const send = async (/** @type {boolean} */ overwrite) => {
      try {
        await (file ? sendFile(url("/api/v1/files/content", { ...place, overwrite }), file, "application/octet-stream", showProgress, controller.signal) : post(url("/files/folders", place)));
        if (file) uploaded++;
        return true;
      } catch (error) {
        if (!overwrite && isConflict(error)) return false;
        throw new Error(`${t("files.upload-failed", { name: printable(name) })} ${messageOf(error)}`, { cause: error });
      }
    };
    showProgress(0);
    // A browser sends the whole file before it reads a refusal, so ask first if the name is known to exist.
    const isDone = !folder.names.has(name) && (await send(!!file && decision.forAll && decision.choice === "replace"));
    if (!isDone && file) {
      if (!decision.forAll) decision = await (await import("./fileactions.js")).askToReplace(name, index < items.length - 1);
      if (decision.choice === "replace") await send(true);
      else if (!decision.choice) controller.abort();
    }
    controller.signal.throwIfAborted();
    finishedBytes += file?.size ?? 0;
  }
  return uploaded;
}
