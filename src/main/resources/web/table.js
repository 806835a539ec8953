// A table with sorting, filtering, selection and paging. It draws one page, and rebuilds only the rows that changed (ADR 118).
import { fill, h, morph } from "./dom.js";
import { say } from "./frame.js";
import { TableModel } from "./tablemodel.js";
import { attempt, headings, nameOf, tableRow, visibleColumns } from "./tablerows.js";
import { decimal, n, t } from "./words.js";

/**
 * @typedef {object} BulkAction
 * @property {string} label
 * @property {(rows: any[]) => unknown} run the selection is cleared afterwards, unless this fails or returns false
 * @property {(row: any) => boolean} [applies]
 * @property {boolean} [danger]
 */

/**
 * @typedef {object} Behavior
 * @property {string} [sort] the ID of the first sort column, after a minus sign for descending order
 * @property {(row: any) => number} [group] takes precedence over the sort column
 * @property {string} [filter] the label of the search field
 * @property {(row: any) => string} [keywords] searched in addition to the columns
 * @property {any[]} [controls] more filter fields, which `where` reads
 * @property {(row: any) => boolean} [where]
 * @property {(total: number) => string} [count] describes the number of matching rows
 * @property {string} [empty] shown if there are no rows
 * @property {number} [pageSize]
 * @property {BulkAction[]} [bulkActions]
 * @property {() => Promise<unknown>} [more] fetches further rows from the server, and passes all rows to `set`
 */

/** @typedef {import("./tablerows.js").Layout & Behavior} Options */
/** @typedef {import("./tablerows.js").Column} Column */

const DEFAULT_PAGE_SIZE = 50;
const MAX_QUERY_LENGTH = 200;
const MAX_FETCHES = 25;
const BATCH_MS = 250;

/** @param {Options} options */
export const dataTable = (options) => new DataTable(options);

class DataTable {
  #options;
  #model;
  #pageSize;
  #search;
  #box;
  #summary = h("div.row.table-summary");
  #head = h("tr");
  #body = h("tbody");
  #notice = h("p.empty", { tabindex: "-1" }, t("frame.loading"));
  #pager = h("div.row.end.pager");
  #page = 0;
  #isLoaded = false;
  #hasMore = false;
  #isBusy = false;
  /** @type {any[]} the rows that match the filter */
  #found = [];
  /** @type {Map<string, { element: HTMLElement, source: string }>} the rows on the page, and the data that they show */
  #drawn = new Map();
  #drawSoon = batched(() => this.#draw());

  /** @param {Options} options */
  constructor(options) {
    const { label, filter, controls, count, bulkActions } = options;
    const restart = () => this.#turnTo(0);
    this.#options = options;
    this.#model = new TableModel(options);
    this.#pageSize = options.pageSize ?? DEFAULT_PAGE_SIZE;
    this.#search = h("input", { type: "search", "aria-label": filter, placeholder: filter, autocomplete: "off", maxlength: MAX_QUERY_LENGTH, oninput: restart });
    this.#box = h("div.table-box", { hidden: true }, h("table", { "aria-label": label }, h("thead", {}, this.#head), this.#body));
    // An open menu holds the rows in place, so they must catch up when it closes.
    this.#body.addEventListener("toggle", this.#drawSoon, true);
    const tools = h("div.row.table-tools", {}, this.#summary, controls && h("div.row.table-controls", { onchange: restart }, controls), filter && h("div.search", {}, this.#search));
    /** @type {HTMLElement} */
    this.element = h("div.data-table", {}, (filter || controls || count || bulkActions) && tools, this.#box, this.#notice, this.#pager);
  }

  /**
   * Replaces all rows, and redraws immediately.
   * @param {any[]} rows plain data, which is compared as JSON
   */
  set(rows, { hasMore = false } = {}) {
    this.#model.set(rows);
    this.#isLoaded = true;
    this.#hasMore = hasMore;
    this.#draw();
    this.#completeOrder();
  }

  /**
   * Adds or replaces a row. A burst of calls causes one redraw.
   * @param {any} row
   */
  put(row) {
    this.#model.put(row);
    this.#drawSoon();
  }

  /** Rebuilds the visible rows, for cells that depend on more than their row, such as the current time. */
  refresh() {
    for (const row of this.#drawn.values()) row.source = "";
    this.#model.invalidate();
    this.#draw();
  }

  /** Clears the search and the selection, and returns to the first page. */
  reset() {
    this.#search.value = "";
    this.#model.selection.clear();
    this.#page = 0;
    this.#openMenu()?.removeAttribute("open");
    this.refresh();
  }

  /**
   * Turns to a row's page, and focuses the row.
   * @param {string} key
   */
  reveal(key) {
    const index = this.#model.find(this.#search.value).indexOf(this.#model.rows.get(key));
    if (index < 0) return;
    this.#turnTo(Math.floor(index / this.#pageSize));
    focusRow(this.#body.children[index % this.#pageSize]);
  }

  /**
   * Shows an error in place of the rows, until the next `set`.
   * @param {string} message
   */
  fail(message) {
    this.set([]);
    this.#isLoaded = false;
    fill(this.#summary);
    fill(this.#notice, h("span", { role: "alert" }, message));
  }

  /** Leaves out rows that the filter hides, so that no action reaches them unnoticed. */
  selected() {
    return this.#found.filter((row) => this.#model.selection.has(this.#options.key(row)));
  }

  /** @param {number} page */
  #turnTo(page) {
    this.#page = page;
    this.#openMenu()?.removeAttribute("open");
    this.#draw();
    say(this.#found.length ? this.#range() : this.#notice.textContent);
  }

  #draw() {
    if (!this.#isLoaded) return;
    const focused = this.element.contains(document.activeElement) && /** @type {HTMLElement} */ (document.activeElement);
    const position = focused ? [...this.#body.children].findIndex((row) => row.contains(focused)) : -1;
    this.#found = this.#model.find(this.#search.value);
    this.#page = Math.min(this.#page, this.#lastPage());
    const rows = this.#visibleRows();
    this.#drawHead(rows);
    this.#drawBody(rows);
    this.#drawSummary();
    this.#drawPager();
    this.#box.hidden = rows.length === 0;
    this.#notice.hidden = rows.length > 0;
    fill(this.#notice, this.#model.rows.size ? t("table.no-match") : (this.#options.empty ?? t("table.empty")));
    if (!focused || focused === document.activeElement) return;
    // Browsers drop the focus when its element is moved or removed.
    if (focused.isConnected) focused.focus({ preventScroll: true });
    else focusRow(this.#body.children[Math.max(position, 0)] ?? this.#body.lastElementChild ?? this.#notice, { preventScroll: true });
  }

  /** While a menu is open, rows keep their order, so that the menu stays under the pointer. */
  #visibleRows() {
    const { rows } = this.#model;
    if (rows.has(this.#openMenu()?.closest("tr").dataset.key)) return [...this.#drawn.keys()].map((key) => rows.get(key)).filter(Boolean);
    return this.#found.slice(this.#page * this.#pageSize, (this.#page + 1) * this.#pageSize);
  }

  #openMenu() {
    return this.#body.querySelector(".menu[open]");
  }

  /** @param {any[]} rows */
  #drawHead(rows) {
    const model = this.#model;
    const sort = (/** @type {Column} */ column) => {
      model.sortBy(column);
      this.#turnTo(0);
      this.#completeOrder();
    };
    const cells = headings(
      this.#options,
      (column) => (column.value ? h("button.sort", { type: "button", onclick: () => sort(column) }, column.label) : column.label),
      (column) => column === model.sortColumn && (model.isDescending ? "descending" : "ascending"),
    );
    fill(this.#head, this.#checkbox(t("table.select-page"), rows), cells);
    this.#check(this.#head, rows);
  }

  /** In another order than the server's, any of the remaining rows may belong on the first page. */
  #completeOrder() {
    if (!this.#hasMore || this.#isBusy || this.#model.hasInitialOrder()) return;
    this.#whileBusy(async () => {
      for (let fetches = 0; this.#hasMore && fetches < MAX_FETCHES; fetches++) await this.#options.more?.();
    });
  }

  /** @param {any[]} rows */
  #drawBody(rows) {
    const options = this.#options;
    const columns = visibleColumns(options).map(({ id }) => id);
    const before = this.#drawn;
    this.#drawn = new Map();
    for (const row of rows) {
      const source = JSON.stringify([columns, row]);
      const known = before.get(options.key(row));
      const build = () => tableRow(options, row, this.#checkbox(t("table.select", { name: nameOf(options, row) }), [row]));
      const element = known?.element ?? build();
      if (known && known.source !== source) morph(element, Object.assign(build(), element.hasAttribute("tabindex") && { tabIndex: -1 }));
      this.#check(element, [row]);
      this.#drawn.set(options.key(row), { element, source });
    }
    for (const [key, { element }] of before) if (!this.#drawn.has(key)) element.remove();
    let next = this.#body.firstChild;
    for (const { element } of this.#drawn.values()) {
      if (element === next) next = next.nextSibling;
      else this.#body.insertBefore(element, next);
    }
  }

  /**
   * @param {string} label
   * @param {any[]} rows the rows that the checkbox selects
   */
  #checkbox(label, rows) {
    const onchange = (/** @type {{ target: HTMLInputElement }} */ { target }) => this.#select(rows, target.checked);
    return !!this.#options.bulkActions && h("td.c-select", {}, h("label", {}, h("input", { type: "checkbox", "aria-label": label, onchange })));
  }

  /**
   * @param {Element} line
   * @param {any[]} rows
   */
  #check(line, rows) {
    const checkbox = line.querySelector(".c-select input");
    const count = rows.filter((row) => this.#model.selection.has(this.#options.key(row))).length;
    if (checkbox) Object.assign(checkbox, { checked: count === rows.length, indeterminate: count > 0 && count < rows.length });
  }

  /**
   * @param {any[]} rows
   * @param {boolean} isSelected
   */
  #select(rows, isSelected) {
    for (const row of rows) this.#model.selection[isSelected ? "add" : "delete"](this.#options.key(row));
    this.#draw();
    say(n("table.selected", this.selected().length));
  }

  #drawSummary() {
    const { count, bulkActions = [] } = this.#options;
    const selected = this.selected();
    const total = this.#found.length;
    if (selected.length === 0) return fill(this.#summary, count && h("p.soft", {}, count(total)));
    fill(
      this.#summary,
      h("strong", {}, n("table.selected", selected.length)),
      bulkActions.map((action) => this.#bulkButton(action, selected)),
      selected.length < total && button("quiet", t("table.select-all", { count: decimal(total) }), true, () => this.#select(this.#found, true)),
      button("quiet", t("table.select-none"), true, () => this.#select([...this.#model.rows.values()], false)),
    );
  }

  /**
   * @param {BulkAction} action
   * @param {any[]} selected
   */
  #bulkButton({ label, run, applies = () => true, danger }, selected) {
    const rows = selected.filter(applies);
    const act = async () => (await run(rows)) !== false && this.#model.selection.clear();
    return button(danger ? "plain.destructive" : "plain", label, rows.length > 0 && !this.#isBusy, () => this.#whileBusy(act));
  }

  /**
   * Disables the buttons that would start the work a second time.
   * @param {() => unknown} work
   */
  async #whileBusy(work) {
    this.#isBusy = true;
    this.#draw();
    await attempt(work);
    this.#isBusy = false;
    this.#draw();
  }

  #drawPager() {
    const last = this.#lastPage();
    if (last === 0 && !this.#hasMore) return fill(this.#pager);
    fill(
      this.#pager,
      h("p.soft", {}, this.#range()),
      button("plain", t("table.previous"), this.#page > 0, () => this.#leafTo(this.#page - 1)),
      button("plain", t("table.next"), !this.#isBusy && (this.#page < last || this.#hasMore), () => this.#next()),
    );
  }

  /** Shows the first row that the user has not seen. After a fetch, that row may be on the current page. */
  async #next() {
    const { more } = this.#options;
    const page = this.#page;
    const seen = Math.min((this.#page + 1) * this.#pageSize, this.#found.length);
    if (more && this.#hasMore && this.#found.length < seen + this.#pageSize) await this.#whileBusy(more);
    if (page !== this.#page) return; // The user has moved on.
    if (seen % this.#pageSize === 0) this.#leafTo(seen / this.#pageSize);
    else if (seen < this.#found.length) this.reveal(this.#options.key(this.#found[seen]));
  }

  /** @param {number} page */
  #leafTo(page) {
    this.#turnTo(page);
    if (this.#box.getBoundingClientRect().top >= 0) return;
    this.element.scrollIntoView();
    focusRow(this.#body.firstElementChild ?? this.#notice);
  }

  #lastPage() {
    return Math.max(0, Math.ceil(this.#found.length / this.#pageSize) - 1);
  }

  #range() {
    const start = this.#page * this.#pageSize;
    const total = this.#found.length;
    const values = { first: decimal(Math.min(start + 1, total)), last: decimal(Math.min(start + this.#pageSize, total)), total: decimal(total) };
    return t(this.#hasMore ? "table.range-so-far" : "table.range", values);
  }
}

/**
 * Returns a function that schedules `draw`. All calls within a short time share one run.
 * @param {() => void} draw
 */
export function batched(draw) {
  let timer = 0;
  return () => {
    timer ||= setTimeout(() => {
      timer = 0;
      draw();
    }, BATCH_MS);
  };
}

/**
 * Uses `aria-disabled`, because a button with `disabled` loses the focus.
 * @param {string} classes
 * @param {string} label
 * @param {boolean} isEnabled
 * @param {() => unknown} onclick
 */
function button(classes, label, isEnabled, onclick) {
  return h(`button.${classes}`, { key: label, type: "button", "aria-disabled": !isEnabled && "true", onclick: isEnabled && onclick }, label);
}

/**
 * @param {HTMLElement} row
 * @param {FocusOptions} [options]
 */
function focusRow(row, options) {
  row.tabIndex = -1;
  row.focus(options);
}
