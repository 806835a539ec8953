// My files. The page shows one folder: as it is now, sorted by size, or as it was in an earlier version.
import { facts, get } from "./api.js";
import { fill, h } from "./dom.js";
import { downloadUrl, EXPECTED, extraActions, join, messageOf, printable, url } from "./filepaths.js";
import { uploader } from "./fileupload.js";
import { frame, nameTab, toast } from "./frame.js";
import { at, bytes, t } from "./words.js";

/** @typedef {import("./filepaths.js").Entry} Entry */

const main = frame({ me: facts().me });
const title = h("h1", { id: "title", tabindex: "-1" }, t("files.title"));
const usage = h("div.usage");
const trail = h("nav.row.trail", { "aria-label": t("files.path") });
const tools = h("div.row.tools");
const listing = h("section", { "aria-labelledby": "title" });
const showHidden = h("input", { type: "checkbox", onchange: drawListing });
const options = h("div.row.between", {}, h("label.row", {}, showHidden, t("files.hidden")), h("p.soft.drop-hint", {}, t("files.drop")));
let view = viewOfAddress();
/** @type {{ items: Entry[], next?: string }} */
let shown = { items: [] };
let loads = 0;
const uploads = uploader(() => (view.version ? undefined : { path: view.path, names: new Set(shown.items.map(({ name }) => name)) }), refresh);

nameTab(t("files.title"));
main.classList.add("files");
main.append(h("div.row.between", {}, title, usage), tools, uploads.element, trail, options, listing);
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
await open();
await loadUsage();

function viewOfAddress() {
  const query = new URLSearchParams(location.search);
  const version = query.get("version") ?? "";
  return { path: query.get("path") ?? "", version, largest: !version && query.has("largest") };
}

function open() {
  view = viewOfAddress();
  shown = { items: [] };
  drawTools();
  fill(listing, h("p.empty", {}, t("files.loading")));
  return load();
}

async function refresh() {
  await load();
  if (document.activeElement === document.body) title.focus({ preventScroll: true });
  await loadUsage();
}

/** @param {string} [after] continues the list that is shown */
async function load(after) {
  const current = ++loads;
  const { path, version, largest } = view;
  try {
    const found = await get(largest ? url("/files/largest", { path }) : url("/files", { path, version, after }), ...EXPECTED);
    if (current !== loads) return;
    shown = { items: [...(after ? shown.items : []), ...found.items], next: found.next };
    drawListing();
  } catch (error) {
    if (current === loads) fill(listing, h("p.sheet.attention", { role: "alert" }, messageOf(error)));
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

function drawTools() {
  const { path, version, largest } = view;
  const parts = ["", ...path.split("/").filter(Boolean)];
  const step = (/** @type {string} */ name, /** @type {number} */ index) => [
    index > 0 && h("span.soft", { "aria-hidden": "true" }, "/"),
    h("a", { href: url("/files", { ...view, path: join(...parts.slice(0, index + 1)) }), "aria-current": index === parts.length - 1 && "page" }, printable(name) || t("files.home")),
  ];
  fill(trail, parts.map(step));
  options.hidden = largest || !!version;
  if (options.hidden) {
    fill(tools, h("p.sheet.attention", {}, t(version ? "files.version-text" : "files.largest-text"), " ", h("a", { href: url("/files", { path }) }, t("files.back"))));
    return;
  }
  fill(
    tools,
    h("button.primary", { type: "button", onclick: uploads.chooseFiles }, t("files.upload")),
    h("button.plain", { type: "button", onclick: uploads.chooseFolder }, t("files.upload-folder")),
    h("button.plain", { type: "button", onclick: () => act((actions) => actions.createFolder(path)) }, t("files.new-folder")),
    h("a.button.quiet", { href: downloadUrl(path), download: true }, t("files.download-folder")),
    h("a.button.quiet", { href: url("/files", { path, largest: true }) }, t("files.largest")),
    h("button.quiet", { type: "button", onclick: () => act((actions) => actions.showVersions(path)) }, t("files.versions-folder")),
  );
}

function drawListing() {
  const entries = shown.items.filter(({ name }) => options.hidden || showHidden.checked || !name.startsWith("."));
  const head = h("tr", {}, ["files.name", "files.size", "files.modified", "files.actions"].map((key) => h("th", { scope: "col" }, t(key))));
  fill(
    listing,
    entries.length > 0 ? h("div.table-box", {}, h("table", { "aria-labelledby": "title" }, h("thead", {}, head), h("tbody", {}, entries.map(row)))) : h("p.empty", {}, t("files.empty")),
    !!shown.next && h("p", {}, h("button.plain", { type: "button", onclick: () => load(shown.next) }, t("files.more"))),
  );
}

/** @param {Entry} entry */
function row({ name, type, size, modified }) {
  const { version, largest } = view;
  const path = join(view.path, name);
  const isFolder = type === "folder";
  const hasContent = isFolder || type === "file";
  const label = (/** @type {string} */ key) => t("files.action", { action: t(key), name: printable(name) });
  const button = (/** @type {string} */ key, /** @type {Parameters<typeof act>[0]} */ action) => h("button.quiet", { type: "button", "aria-label": label(key), onclick: () => act(action) }, t(key));
  return h(
    "tr",
    { key: name },
    h("th.c-owner", { scope: "row" }, isFolder ? h("a", { href: url("/files", { ...view, path }) }, `${printable(name)}/`) : printable(name)),
    h("td", {}, largest || type === "file" ? bytes(size) : t(`files.type.${type}`)),
    h("td", {}, modified && at(modified)),
    h(
      "td.c-acts",
      {},
      hasContent && h("a.button.quiet", { href: downloadUrl(path, version), download: true, "aria-label": label("files.download") }, t("files.download")),
      hasContent && (version ? button("files.restore", (actions) => actions.restore(path, version, isFolder)) : button("files.versions", (actions) => actions.showVersions(path))),
      !version && extraActions.flatMap((offer) => offer({ name, type, size }, path) || []).map((it) => h("button.quiet", { type: "button", onclick: it.run }, it.label)),
      !version && [button("files.rename", (actions) => actions.rename(view.path, name)), button("files.delete", (actions) => actions.deleteEntry(path, isFolder))],
    ),
  );
}

/** @param {(actions: typeof import("./fileactions.js")) => Promise<boolean>} action returns whether it changed a file */
async function act(action) {
  try {
    if (!(await action(await import("./fileactions.js")))) return;
  } catch (error) {
    toast(messageOf(error), "bad");
  }
  await refresh();
}
