// The columns that the tables of running sessions share.
import { h } from "./dom.js";
import { stateOf, stateWord } from "./session.js";
import { ownerLabel, stateChip, whose } from "./whose.js";
import { ago, at, bytes, percent, t } from "./words.js";

/** @typedef {import("./tablerows.js").Column} Column */

/** @type {(id: string, options: Partial<Column>) => Column} */
export const column = (id, options) => ({ id, label: t(`admin.column.${id}`), ...options });

/** @type {(id: string, field: string) => Column} */
const pastTime = (id, field) =>
  column(id, { descending: true, value: (row) => Date.parse(row[field]), cell: ({ [field]: time }) => (time ? h("time", { datetime: time, title: at(time) }, ago(time)) : "–") });

/** @type {(id: string, field: string, format: (value: number) => string) => Column} */
const amount = (id, field, format) => column(id, { numeric: true, descending: true, value: (row) => row[field], cell: (row) => (typeof row[field] === "number" ? format(row[field]) : "–") });

export const OWNER = column("owner", { header: true, value: ownerLabel, cell: whose });
export const NODE = column("node", { value: ({ node }) => node });
export const STATE = column("state", { value: (session) => stateWord(stateOf(session)), cell: stateChip });
export const SINCE = pastTime("since", "since");
export const USED = pastTime("used", "lastInput");
export const CPU = amount("cpu", "cpuPercent", percent);
export const MEMORY = amount("memory", "memoryBytes", bytes);
