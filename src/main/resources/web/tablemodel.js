// The rows of a table, with their order, filter and selection. Nothing here touches the page.
import { locale } from "./words.js";

/** @typedef {string | number | null | undefined} Value */

const natural = new Intl.Collator(locale, { numeric: true });

export class TableModel {
  /** @type {Map<string, any>} */
  rows = new Map();
  /** @type {Set<string>} */
  selection = new Set();
  /** @type {any[] | undefined} */
  #sorted;
  /** @type {WeakMap<object, string>} */
  #texts = new WeakMap();

  /** @param {import("./table.js").Options} options */
  constructor(options) {
    this.options = options;
    this.isDescending = options.sort?.startsWith("-") ?? false;
    this.sortColumn = options.columns.find(({ id }) => id === options.sort?.replace(/^-/, ""));
  }

  /** @param {any[]} rows */
  set(rows) {
    this.rows = new Map(rows.map((row) => [this.options.key(row), row]));
    for (const key of this.selection) if (!this.rows.has(key)) this.selection.delete(key);
    this.invalidate();
  }

  /** @param {any} row */
  put(row) {
    this.rows.set(this.options.key(row), row);
    this.#texts.delete(row);
    this.#sorted = undefined;
  }

  invalidate() {
    this.#sorted = undefined;
    this.#texts = new WeakMap();
  }

  /**
   * Choosing the current column again reverses the order.
   * @param {import("./tablerows.js").Column} column
   */
  sortBy(column) {
    this.isDescending = column === this.sortColumn ? !this.isDescending : !!column.descending;
    this.sortColumn = column;
    this.#sorted = undefined;
  }

  hasInitialOrder() {
    return !this.sortColumn || this.options.sort === `${this.isDescending ? "-" : ""}${this.sortColumn.id}`;
  }

  /**
   * Returns the rows that contain every word, in order.
   * @param {string} query
   */
  find(query) {
    const { where = () => true } = this.options;
    const words = fold(query).split(/\s+/).filter(Boolean);
    this.#sorted ??= this.#sort();
    return this.#sorted.filter((row) => where(row) && words.every((word) => this.#textOf(row).includes(word)));
  }

  #sort() {
    return [...this.rows.values()]
      .map((row) => ({ row, group: this.options.group?.(row) ?? 0, value: this.sortColumn?.value?.(row) }))
      .sort((a, b) => a.group - b.group || compare(a.value, b.value, this.isDescending ? -1 : 1))
      .map(({ row }) => row);
  }

  /** @param {any} row */
  #textOf(row) {
    let text = this.#texts.get(row);
    if (text === undefined) {
      const values = [...this.options.columns.map(({ value }) => value?.(row)), this.options.keywords?.(row)];
      text = fold(values.filter((value) => typeof value === "string").join(" "));
      this.#texts.set(row, text);
    }
    return text;
  }
}

/** @param {Value} value */
export function isMissing(value) {
  return (value ?? "") === "" || Number.isNaN(value);
}

/**
 * Missing values come last in both directions.
 * @param {Value} a
 * @param {Value} b
 * @param {number} direction
 */
function compare(a, b, direction) {
  if (isMissing(a) || isMissing(b)) return Number(isMissing(a)) - Number(isMissing(b));
  return direction * (typeof a === "number" && typeof b === "number" ? a - b : natural.compare(String(a), String(b)));
}

/**
 * Removes differences of case and accents.
 * @param {string} text
 */
function fold(text) {
  return text.normalize("NFD").replace(/[\u0300-\u036f]/g, "").toLowerCase();
}
