// The table of published items, for the library on Home and for the list of a publisher's apps.
import { h } from "./dom.js";
import { dataTable } from "./table.js";
import { ago, at, n, t, userName } from "./words.js";

/** @typedef {Record<string, any>} Item has `id`, `title`, `description`, `type`, `owners` and `updated` */

const TYPES = ["app", "report", "page", "api", "script", "pin"];
const PAGE_SIZE = 25;

/** @param {string} [type] */
const typeName = (type) => type && t(`library.type.${type}`);

/**
 * @param {object} options
 * @param {string} options.label
 * @param {(item: Item) => any} options.titleCell
 * @param {string} options.dateLabel
 * @param {import("./tablerows.js").Column[]} [options.columns] shown before the date
 * @param {(item: Item) => any[]} options.actions
 * @param {string} [options.empty]
 */
export function contentTable({ titleCell, dateLabel, columns = [], ...options }) {
  const types = h("select", { "aria-label": t("library.column.type") }, h("option", { value: "" }, t("library.all-types")), TYPES.map((value) => h("option", { value }, typeName(value))));
  return dataTable({
    ...options,
    key: ({ id }) => id,
    name: ({ title }) => title,
    columns: [
      { id: "title", label: t("library.column.title"), header: true, value: ({ title }) => title, cell: titleCell },
      { id: "type", label: t("library.column.type"), value: ({ type }) => typeName(type) },
      { id: "owner", label: t("library.column.owner"), value: ({ owners }) => owners.map(userName).join(", ") },
      ...columns,
      { id: "updated", label: dateLabel, descending: true, value: ({ updated }) => Date.parse(updated), cell: ({ updated }) => h("time", { datetime: updated, title: at(updated) }, ago(updated)) },
    ],
    sort: "-updated",
    filter: t("library.search"),
    keywords: ({ id, app = id, description = "" }) => `${app} ${description}`,
    controls: [types],
    where: ({ type }) => !types.value || type === types.value,
    count: (total) => n("library.count", total),
    pageSize: PAGE_SIZE,
  });
}
