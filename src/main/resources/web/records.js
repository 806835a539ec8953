// A page of records from all machines, with filter fields. The history page and the audit log both use it.
import { get } from "./api.js";
import { h } from "./dom.js";
import { nameTab, say } from "./frame.js";
import { dataTable } from "./table.js";
import { n, t } from "./words.js";
import { zoneHint } from "./zone.js";

/** @typedef {{ items: any[], silent: string[], older?: string }} Found a REST response */
/** @typedef {(name: string, values?: Record<string, any>) => string} Words a page's texts: `title`, `about`, `none`, `silent` */

const USER = /^[a-z0-9_][a-z0-9_.@-]{0,63}$/;
/** @type {Found} */
const NOTHING = { items: [], silent: [] };
export const asked = new URLSearchParams(location.search);

export const userField = () => field("user", { autocomplete: "off", autocapitalize: "none", spellcheck: "false" });
export const dayField = (name = "day") => field(name, { type: "date" });

/**
 * @param {string} name
 * @param {Record<string, any>} attributes
 */
function field(name, attributes) {
  return h("input", { name, value: asked.get(name) ?? "", placeholder: t(`history.${name}`), "aria-label": t(`history.${name}`), ...attributes });
}

/**
 * Loads the records now and whenever a filter changes. The filters are kept in the URL, so that it can be shared.
 * @param {HTMLElement} main
 * @param {string} path of the resource
 * @param {object} parts
 * @param {Words} parts.word
 * @param {HTMLInputElement[]} parts.fields named after the query parameters
 * @param {HTMLElement[]} [parts.controls] the fields with labels or buttons around them
 * @param {Record<string, string>} [parts.always] fixed parameters
 * @param {Omit<import("./table.js").Options, "label" | "key">} parts.table
 * @param {(found: Found) => void} [parts.loaded] called before the records are shown
 */
export function recordsPage(main, path, { word, fields, controls = fields, always = {}, table: options, loaded }) {
  const missing = h("p.sheet.attention", { hidden: true });
  const table = dataTable({ ...options, label: word("title"), key: (record) => record.rowKey, empty: word("none"), more: async () => shown.older && load(shown) });
  let wanted = new URLSearchParams();
  let shown = NOTHING;
  let searches = 0;

  /** @param {Found} kept the records to keep above the new ones */
  async function load(kept) {
    const mine = searches;
    const query = new URLSearchParams({ ...Object.fromEntries(wanted), ...always, ...(kept.older && { before: kept.older }) });
    /** @type {Found} */
    const found = USER.test(wanted.get("user") ?? "all") ? await get(`${path}?${query}`) : NOTHING;
    if (mine !== searches) return; // The filters changed during the request.
    shown = { ...found, items: [...kept.items, ...found.items], silent: [...new Set([...kept.silent, ...found.silent])] };
    loaded?.(shown);
    missing.hidden = shown.silent.length === 0;
    missing.textContent = word("silent", { nodes: shown.silent.join(", ") });
    if (kept === NOTHING) table.reset();
    // Two audit entries can be equal, so a record without an ID is identified by its position.
    table.set(shown.items.map((record, index) => ({ ...record, rowKey: record.id ?? `${mine} ${index}` })), { hasMore: !!shown.older });
    say(n("history.count", shown.items.length));
  }

  function search() {
    const mine = ++searches;
    wanted = new URLSearchParams(fields.map(({ name, value }) => [name, value.trim().toLowerCase()]).filter(([, value]) => value));
    history.replaceState(null, "", `?${wanted}`);
    shown = NOTHING;
    load(NOTHING).catch((error) => mine === searches && table.fail(error.message));
  }

  nameTab(word("title"));
  main.append(
    h("div.section-head", {}, h("h1", {}, word("title")), h("div.row.choose", { onchange: search }, ...controls)),
    h("p.soft", {}, word("about")),
    zoneHint(),
    missing,
    table.element,
  );
  search();
}
