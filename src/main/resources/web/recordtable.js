// A table of records from all machines, with filter fields. The history page and the audit log both use it.
import { get } from "./api.js";
import { fill, h } from "./dom.js";
import { nameTab, toast } from "./frame.js";
import { t } from "./words.js";
import { zoneHint } from "./zone.js";

/** @typedef {{ items: any[], silent: string[], older?: string }} Found a REST response */
/** @typedef {(name: string, values?: Record<string, any>) => string} Words a page's texts: its columns, `title`, `about`, `none`, `silent` */

const USER = /^[a-z0-9_][a-z0-9_.@-]{0,63}$/;
export const asked = new URLSearchParams(location.search);

export const userField = () => field("user", { autocomplete: "off", autocapitalize: "none", spellcheck: "false" });
export const dayField = () => field("day", { type: "date" });

/**
 * @param {string} name
 * @param {Record<string, any>} attributes
 */
function field(name, attributes) {
  return h("input", { name, value: asked.get(name) ?? "", placeholder: t(`history.${name}`), "aria-label": t(`history.${name}`), ...attributes });
}

/**
 * @param {Words} word
 * @param {string} column
 * @param {any[]} matter
 */
export function cellOf(word, column, ...matter) {
  return h("td", { class: `c-${column}`, "data-label": word(column) }, ...matter);
}

/**
 * Loads the records now and whenever a filter changes. The filters are kept in the URL, so that it can be shared.
 * @param {HTMLElement} main
 * @param {string} path of the resource
 * @param {{ word: Words, fields: HTMLInputElement[], always?: Record<string, string>, show: (found: Found) => { columns: string[], rows: HTMLElement[] } }} parts
 *   `fields` are named after the query parameters; `always` has fixed parameters
 * @return the table's body, and a function that loads more rows
 */
export function pastTable(main, path, { word, fields, always = {}, show }) {
  const missing = h("p.sheet.attention", { hidden: true });
  const none = h("p.empty", { hidden: true }, word("none"));
  const head = h("tr");
  const body = h("tbody");
  const table = h("div.table-box", { hidden: true }, h("table", { "aria-label": word("title") }, h("thead", {}, head), body));
  let looks = 0;
  /** @type {Found} */
  let shown = { items: [], silent: [] };

  /** @param {Found} [kept] the rows to keep above the new ones */
  async function look(kept) {
    const mine = ++looks;
    const wanted = new URLSearchParams();
    for (const { name, value } of fields) if (value.trim()) wanted.set(name, value.trim().toLowerCase());
    history.replaceState(null, "", `?${wanted}`);
    const isNobody = !USER.test(wanted.get("user") ?? "all");
    if (kept?.older) wanted.set("before", kept.older);
    try {
      /** @type {Found} */
      const found = isNobody ? { items: [], silent: [] } : await get(`${path}?${new URLSearchParams({ ...Object.fromEntries(wanted), ...always })}`);
      if (mine !== looks) return; // The filters changed during the request.
      shown = { ...found, items: [...(kept?.items ?? []), ...found.items], silent: [...new Set([...(kept?.silent ?? []), ...found.silent])] };
      draw();
    } catch (trouble) {
      toast(trouble instanceof Error ? trouble.message : String(trouble), "bad");
    }
  }

  function draw() {
    const { columns, rows } = show(shown);
    missing.hidden = shown.silent.length === 0;
    missing.textContent = word("silent", { nodes: shown.silent.join(", ") });
    none.hidden = rows.length > 0;
    table.hidden = rows.length === 0;
    fill(head, ...columns.map((column) => h("th", { key: column, scope: "col", class: `c-${column}` }, word(column))));
    fill(body, ...rows);
  }

  function anew() {
    // The previous position does not apply to the new filters.
    shown = { ...shown, older: undefined };
    look();
  }

  nameTab(word("title"));
  main.append(
    h("div.section-head", {}, h("h1", {}, word("title")), h("div.row.choose", { onchange: anew }, ...fields)),
    h("p.soft", {}, word("about")),
    zoneHint(),
    missing,
    none,
    table,
  );
  look();
  return { body, more: async () => shown.older && look(shown) };
}
