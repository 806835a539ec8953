// A dialog in which users choose one of their folders. The page must load the messages "picker".
import { get, post } from "./api.js";
import { dialog, loadStyles } from "./dialogs.js";
import { fill, h } from "./dom.js";
import { EXPECTED, isValidName, join, MAX_NAME, messageOf, printable, url } from "./filepaths.js";
import { locale, t } from "./words.js";

/** @typedef {import("./filepaths.js").Place} Place */

const MAX_LOADED = 10_000;
const MAX_SHOWN = 200;
const { compare } = new Intl.Collator(locale, { numeric: true });
await loadStyles("folderpicker.css");

/**
 * @param {object} options
 * @param {string} options.title
 * @param {string} options.verb the label of the button that chooses the open folder
 * @param {Place} [options.start]
 * @param {string[]} [options.groupFolders] offered besides the home
 * @param {string} [options.note]
 * @param {(place: Place) => string | false} [options.refusal] says why a folder cannot be chosen
 * @return {Promise<Place | undefined>} undefined if the user canceled
 */
export function pickFolder({ title, verb, start = { path: "" }, groupFolders = [], note, refusal = () => false }) {
  let place = start;
  /** @type {string[] | undefined} */
  let names;
  const choices = ["", ...groupFolders].map((name) => h("option", { value: name, selected: name === start.folder }, name || t("picker.home")));
  const roots = h("select", { id: "picker-root", onchange: () => open({ folder: roots.value, path: "" }) }, choices);
  const trail = h("nav.row", { "aria-label": t("picker.path"), tabindex: "-1" });
  const search = h("input", { id: "picker-search", maxlength: MAX_NAME, autocomplete: "off", spellcheck: "false", oninput: drawNames });
  const list = h("ul", { "aria-label": t("picker.folders") });
  const problem = h("p.bad", { role: "alert" });
  const submit = h("button.primary", { type: "button", onclick: choose }, verb);
  const box = dialog(
    title,
    note && h("p.soft", {}, note),
    groupFolders.length > 0 && h("div.field", {}, h("label", { for: roots.id }, t("picker.location")), roots),
    trail,
    h("div.field", {}, h("label", { for: search.id }, t("picker.search")), search),
    list,
    problem,
    h("div.row.end", {}, h("button.plain", { type: "button", onclick: () => box.close() }, t("frame.cancel")), submit),
  );
  box.classList.add("picker");
  open(start);
  return new Promise((resolve) => box.addEventListener("close", () => resolve(box.returnValue ? place : undefined)));

  /** @param {Place} next */
  async function open(next) {
    place = next;
    names = undefined;
    search.value = "";
    problem.textContent = "";
    drawTrail();
    drawNames();
    try {
      const found = await subfolders(next);
      if (place === next) names = found;
    } catch (error) {
      if (place === next) problem.textContent = messageOf(error);
    }
    drawNames();
  }

  /** @param {string} path */
  function enter(path) {
    open({ ...place, path });
    trail.focus();
  }

  /** @param {string} path */
  async function create(path) {
    try {
      await post(url("/files/folders", { ...place, path }));
      enter(path);
    } catch (error) {
      problem.textContent = messageOf(error);
    }
  }

  function choose() {
    problem.textContent = refusal(place) || "";
    if (!problem.textContent) box.close("chosen");
  }

  function drawTrail() {
    const parts = ["", ...place.path.split("/").filter(Boolean)];
    const label = (/** @type {string} */ name) => printable(name) || place.folder || t("picker.home");
    const parents = parts.slice(0, -1).map((name, index) => [button(label(name), () => enter(join(...parts.slice(0, index + 1)))), h("span.soft", { "aria-hidden": "true" }, "/")]);
    fill(trail, parents, h("strong", { "aria-current": "location" }, label(parts[parts.length - 1])));
  }

  function drawNames() {
    submit.disabled = !names;
    if (!names) {
      fill(list, !problem.textContent && h("li.soft", {}, t("picker.loading")));
      return;
    }
    const typed = search.value.trim();
    const matches = names.filter((name) => name.toLowerCase().includes(typed.toLowerCase()) && (typed.startsWith(".") || !name.startsWith(".")));
    const buttons = matches.slice(0, MAX_SHOWN).map((name) => button(`${printable(name)}/`, () => enter(join(place.path, name))));
    if (isValidName(typed) && !names.includes(typed)) buttons.push(button(t("picker.create", { name: typed }), () => create(join(place.path, typed))));
    const items = buttons.map((it) => h("li", {}, it));
    fill(list, items, items.length === 0 && h("li.soft", {}, t("picker.empty")), matches.length > MAX_SHOWN && h("li.soft", {}, t("picker.more")));
  }
}

/**
 * @param {string} label
 * @param {() => unknown} onclick
 */
function button(label, onclick) {
  return h("button.quiet", { type: "button", onclick }, label);
}

/** @param {Place} place */
async function subfolders(place) {
  const names = [];
  let after;
  do {
    /** @type {{ items: import("./filepaths.js").Entry[], next?: string }} */
    const { items, next } = await get(url("/files", { ...place, after }), ...EXPECTED);
    const folders = items.filter(({ type }) => type === "folder");
    names.push(...folders.map(({ name }) => name));
    // The server lists folders first.
    after = folders.length === items.length && next;
  } while (after && names.length < MAX_LOADED);
  return names.sort(compare);
}
