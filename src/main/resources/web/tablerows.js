// The markup of every table: headings, cells, and each row's menu. table.js adds sorting, filtering, selection and paging.
import { h } from "./dom.js";
import { toast } from "./frame.js";
import { menu } from "./menu.js";
import { isMissing } from "./tablemodel.js";
import { t } from "./words.js";

/**
 * @typedef {object} Column
 * @property {string} id its cells have the class `c-ID`
 * @property {string} label
 * @property {(row: any) => import("./tablemodel.js").Value} [value] makes the column sortable; the filter searches strings
 * @property {(row: any) => any} [cell] the content, if it differs from the value
 * @property {boolean} [header] names the row, and is the title of its card on a small screen
 * @property {boolean} [numeric] aligned to the right
 * @property {boolean} [descending] sorted from the largest value at first
 * @property {boolean} [wide] takes the whole width of a card
 * @property {() => boolean} [hidden]
 */

/** @typedef {{ label: string, run?: () => unknown, href?: string, target?: string, download?: string | boolean, danger?: boolean }} Action */

/**
 * @typedef {object} Layout
 * @property {string} label the table's name for screen readers
 * @property {(row: any) => string} key unique and stable
 * @property {(row: any) => string} [name] the row's name for screen readers, if it differs from the key
 * @property {Column[]} columns
 * @property {(row: any) => (Action | false | "" | 0 | null | undefined)[]} [actions] the items of the row's menu
 */

/**
 * Renders a short list in the given order. The result has no state, so it can be passed to `fill`.
 * @param {Layout} layout
 * @param {any[]} rows
 * @return {HTMLElement}
 */
export function staticTable(layout, rows) {
  const head = h("thead", {}, h("tr", {}, headings(layout)));
  const body = h("tbody", {}, rows.map((row) => tableRow(layout, row)));
  return h("div.data-table", { key: layout.label }, h("div.table-box", {}, h("table", { "aria-label": layout.label }, head, body)));
}

/**
 * @param {Layout} layout
 * @param {(column: Column) => any} [content]
 * @param {(column: Column) => string | false} [order] the value of `aria-sort`
 */
export function headings(layout, content = ({ label }) => label, order = () => false) {
  return [
    ...visibleColumns(layout).map((column) => h("th", { key: column.id, scope: "col", class: classOf(column), "aria-sort": order(column) }, content(column))),
    layout.actions && h("th.c-menu", { scope: "col" }, t("table.actions")),
  ];
}

/**
 * @param {Layout} layout
 * @param {any} row
 * @param {Element | false} [firstCell]
 * @return {HTMLElement}
 */
export function tableRow(layout, row, firstCell) {
  const cells = visibleColumns(layout).map((column) =>
    h(column.header ? "th" : "td", { class: classOf(column), scope: column.header && "row", "data-label": !column.header && column.label }, contentOf(column, row)),
  );
  const name = nameOf(layout, row);
  const actions = layout.actions?.(row).filter((action) => !!action);
  return h("tr", { key: layout.key(row), "data-name": name }, firstCell, cells, actions && h("td.c-menu", {}, actions.length > 0 && rowMenu(name, actions)));
}

/**
 * @param {Layout} layout
 * @param {any} row
 */
export function nameOf({ key, name = key }, row) {
  return name(row);
}

/** @param {Layout} layout */
export function visibleColumns({ columns }) {
  return columns.filter(({ hidden }) => !hidden?.());
}

/**
 * Shows the error if an action fails.
 * @param {() => unknown} run
 * @return {Promise<boolean>} false if the action failed or returned false
 */
export async function attempt(run) {
  try {
    return (await run()) !== false;
  } catch (error) {
    toast(error instanceof Error ? error.message : String(error), "bad");
    return false;
  }
}

/** @param {Column} column */
function classOf({ id, numeric, wide }) {
  return `c-${id}${numeric ? " numeric" : ""}${wide ? " spanning" : ""}`;
}

/**
 * @param {Column} column
 * @param {any} row
 */
function contentOf(column, row) {
  if (column.cell) return column.cell(row);
  const value = column.value?.(row);
  return isMissing(value) ? "–" : value;
}

/**
 * Items have keys, so that an update never turns the focused item into a different action.
 * @param {string} name
 * @param {Action[]} actions
 */
function rowMenu(name, actions) {
  const item = (/** @type {Action} */ { label, run, href, target, download, danger }) => {
    const common = { key: label, class: `button quiet${danger ? " destructive" : ""}`, "aria-label": `${label}: ${name}` };
    return run ? h("button", { ...common, type: "button", onclick: () => attempt(run) }, label) : h("a", { ...common, href, target, download }, label);
  };
  const safe = actions.filter(({ danger }) => !danger).map(item);
  const destructive = actions.filter(({ danger }) => danger).map(item);
  return menu(t("table.menu", { name }), safe, safe.length > 0 && destructive.length > 0 && h("hr"), destructive);
}
