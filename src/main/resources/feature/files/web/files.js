// My files. The address names one folder of the home or of a group folder, and the way to show it.
import { facts, get } from "./api.js";
import { fill, h } from "./dom.js";
import { loadListing } from "./filelisting.js";
import { downloadUrl, EXPECTED, join, messageOf, printable, url } from "./filepaths.js";
import { fileTable, savedTime } from "./filetable.js";
import { uploader } from "./fileupload.js";
import { frame, nameTab, toast } from "./frame.js";
import { bytes, t } from "./words.js";

const main = frame({ me: facts().me });
const title = h("h1", { id: "title", tabindex: "-1" }, t("files.title"));
const usage = h("div.usage");
const roots = h("nav.row.roots", { "aria-label": t("picker.location"), hidden: true });
const trail = h("nav.row.trail", { "aria-label": t("files.path") });
const tools = h("div.row.tools");
const warnings = h("div", { role: "status" });
const listing = h("section", { "aria-labelledby": "title" });
const showHidden = h("input", { type: "checkbox" });
const dropHint = h("p.soft.drop-hint", { hidden: true }, t("files.drop"));
/** @type {import("./filetable.js").GroupFolder[]} */
let groupFolders = [];
let view = viewOfAddress();
/** @type {ReturnType<typeof fileTable>} */
let table;
/** @type {Set<string>} */
let names = new Set();
let loads = 0;
const uploads = uploader(() => (isWritable() ? { path: view.path, folder: view.folder, names } : undefined), refresh);

nameTab(t("files.title"));
main.classList.add("files");
main.append(h("div.row.between", {}, title, usage), roots, tools, uploads.element, trail, warnings, listing, dropHint);
addEventListener("popstate", open);
// Links between folders do not reload the page, because that would cancel an upload.
document.addEventListener("click", (event) => {
  const link = event.target instanceof Element && event.target.closest("a[href^='/files']");
  if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  link.closest("dialog")?.close();
  history.pushState(null, "", link.getAttribute("href"));
  title.focus();
  open();
});
// If the server is not available, the listing says so.
groupFolders = (await get("/files/group-folders", ...EXPECTED).catch(() => undefined))?.items ?? [];
await open();
await loadUsage();

/** @return {import("./filelisting.js").View} */
function viewOfAddress() {
  const query = new URLSearchParams(location.search);
  const [path, folder, version] = ["path", "folder", "version"].map((name) => query.get(name) ?? "");
  if (folder) return { path, folder };
  if (/^\d{1,14}-/.test(version)) return { path, version };
  return query.has("deleted") ? { path, deleted: true } : { path, largest: query.has("largest") };
}

function isWritable() {
  return view.folder ? groupFolders.some(({ name, writable }) => name === view.folder && writable) : !view.version && !view.deleted;
}

function open() {
  view = viewOfAddress();
  names = new Set();
  table = fileTable({ view, groupFolders, isWritable: isWritable(), showHidden, act });
  listing.replaceChildren(table.element);
  fill(warnings);
  usage.hidden = !!view.folder;
  dropHint.hidden = !isWritable();
  drawNavigation();
  drawTools();
  return load();
}

async function refresh() {
  await load();
  if (document.activeElement === document.body) title.focus({ preventScroll: true });
  // Measuring a large home must not delay the next action.
  loadUsage();
}

async function load() {
  const current = ++loads;
  try {
    const { rows, notes } = await loadListing(view, () => current === loads);
    if (current !== loads) return;
    names = new Set(rows.map(({ name }) => name));
    fill(warnings, notes.length > 0 && h("p.sheet.attention", {}, notes.join(" ")));
    table.set(rows);
  } catch (error) {
    if (current === loads) table.fail(messageOf(error));
  }
}

async function loadUsage() {
  // If the files are not available, the listing already says why.
  const found = await get("/files/usage", ...EXPECTED).catch(() => undefined);
  if (!found) return;
  const { usedBytes, limitBytes } = found;
  const hasLimit = typeof limitBytes === "number";
  const text = t(hasLimit ? "files.used-of" : "files.used", { used: bytes(usedBytes), limit: bytes(limitBytes ?? 0) });
  fill(usage, h("p.soft", { id: "used" }, text), hasLimit && h("meter", { "aria-labelledby": "used", max: limitBytes, high: 0.9 * limitBytes, value: usedBytes }));
}

function drawNavigation() {
  const root = (/** @type {string} */ folder) => h("a", { href: url("/files", { folder }), "aria-current": folder === (view.folder ?? "") && "true" }, folder || t("picker.home"));
  roots.hidden = groupFolders.length === 0;
  fill(roots, root(""), h("span.soft", {}, t("files.group-folders")), groupFolders.map(({ name }) => root(name)));
  const parts = ["", ...view.path.split("/").filter(Boolean)];
  const step = (/** @type {string} */ name, /** @type {number} */ index) => [
    index > 0 && h("span.soft", { "aria-hidden": "true" }, "/"),
    h("a", { href: url("/files", { ...view, path: join(...parts.slice(0, index + 1)) }), "aria-current": index === parts.length - 1 && "page" }, printable(name) || view.folder || t("picker.home")),
  ];
  fill(trail, parts.map(step));
}

function drawTools() {
  const { path, folder, version, largest, deleted } = view;
  const explanation = (version && t("files.version-text", { time: savedTime(Number.parseInt(version, 10)) })) || (largest && t("files.largest-text")) || (deleted && t("files.deleted-text"));
  if (explanation) {
    fill(tools, h("p.sheet.attention", {}, explanation, " ", h("a", { href: url("/files", { path }) }, t("files.back"))));
    return;
  }
  const adding = [
    h("button.primary", { type: "button", onclick: uploads.chooseFiles }, t("files.upload")),
    h("button.plain", { type: "button", onclick: uploads.chooseFolder }, t("files.upload-folder")),
    h("button.plain", { type: "button", onclick: () => act((actions) => actions.createFolder({ path, folder })) }, t("files.new-folder")),
  ];
  fill(
    tools,
    isWritable() ? adding : h("p.soft", {}, t("files.read-only-text")),
    h("a.button.quiet", { href: downloadUrl({ path, folder }), download: true }, t("files.download-folder")),
    !folder && [
      h("a.button.quiet", { href: url("/files", { path, largest: true }) }, t("files.largest")),
      h("a.button.quiet", { href: url("/files", { path, deleted: true }) }, t("files.deleted")),
      h("button.quiet", { type: "button", onclick: () => act((actions) => actions.showVersions(path)) }, t("files.versions")),
    ],
  );
}

/** @param {import("./filetable.js").Action} action */
async function act(action) {
  try {
    if (!(await action(await import("./fileactions.js")))) return false;
  } catch (error) {
    toast(messageOf(error), "bad");
  }
  await refresh();
  return true;
}
