// The table with one row for each student of an assignment.
import { poll } from "./api.js";
import { extend, returnFeedback } from "./assignmentform.js";
import { readWork } from "./assignmentreader.js";
import { sendBatch } from "./batch.js";
import { h } from "./dom.js";
import { dataTable } from "./table.js";
import { at, t, userName } from "./words.js";

/** @typedef {Record<string, any>} Info a REST resource */

/** @type {import("./table.js").Column[]} */
const COLUMNS = [
  { id: "student", label: t("class.role.student"), header: true, value: (row) => row.label, cell: (row) => [row.label, row.pending && h("p.hint", {}, t("work.pending"), " ", h("span", { lang: "en" }, row.problem))] },
  statusColumn("now", (row) => row.now ?? { status: "checking" }),
  statusColumn("collected", (row) => row.collections[0]),
  { id: "deadline", label: t("work.column.deadline"), value: (row) => row.deadline && Date.parse(row.deadline), cell: (row) => [row.deadline ? at(row.deadline) : "–", row.extended && h("p.hint", {}, t("work.extended"))] },
  { id: "feedback", label: t("work.column.feedback"), wide: true, value: (row) => row.feedbackAt && Date.parse(row.feedbackAt), cell: (row) => (row.feedbackAt ? at(row.feedbackAt) : "–") },
];

/**
 * @param {string} id
 * @param {(row: Info) => { status: string, time?: string } | undefined} find
 * @return {import("./table.js").Column}
 */
function statusColumn(id, find) {
  const value = (/** @type {Info} */ row) => find(row) && t(`work.status.${find(row)?.status}`);
  const cell = (/** @type {Info} */ row) => {
    const found = find(row);
    return found ? [h("span", { "data-status": found.status }, value(row)), found.time && h("p.hint", {}, at(found.time))] : "–";
  };
  return { id, label: t(`work.column.${id}`), value, cell };
}

export class StudentTable {
  #path;
  #table;
  /** @type {Map<string, Info>} */
  #rows = new Map();
  #isChecking = false;

  /**
   * @param {string} path the REST path of the assignment
   * @param {string} name
   */
  constructor(path, name) {
    this.#path = path;
    this.#table = dataTable({
      label: `${t("work.students")}: ${name}`,
      key: (row) => row.user,
      name: (row) => row.label,
      columns: COLUMNS,
      sort: "student",
      filter: t("work.filter"),
      keywords: (row) => (row.extended ? t("work.extended") : ""),
      controls: [h("button.plain", { type: "button", onclick: () => this.#checkAgain() }, t("work.check"))],
      empty: t("work.no-students"),
      actions: (row) => [
        { label: t("work.read"), run: () => readWork(this.#pathOf(row), row) },
        row.deadline && { label: t("work.extend"), run: () => extend(this.#pathOf(row), row).then(() => this.load()) },
        { label: t("work.return"), run: () => returnFeedback(path, row) },
      ],
    });
    this.element = this.#table.element;
  }

  /** A student's folder is checked again when anything else in the row has changed, such as the deadline. */
  async load() {
    const { items } = await poll(`${this.#path}/students`);
    const earlier = this.#rows;
    this.#rows = new Map();
    for (const student of items) {
      const { user, name } = student;
      const source = JSON.stringify(student);
      const label = name ? `${name} (${userName(user)})` : userName(user);
      this.#rows.set(user, earlier.get(user)?.source === source ? earlier.get(user) : { ...student, label, source });
    }
    this.#table.set([...this.#rows.values()]);
    this.#check();
  }

  #checkAgain() {
    for (const row of this.#rows.values()) this.#table.put(Object.assign(row, { now: undefined }));
    this.#check();
  }

  /** The folders of students who are working are checked first. */
  async #check() {
    if (this.#isChecking) return;
    this.#isChecking = true;
    const unchecked = () => [...this.#rows.values()].filter((row) => !row.now).sort((a, b) => Number(!a.active) - Number(!b.active));
    for (let rows = unchecked(); rows.length > 0 && this.element.isConnected; rows = unchecked()) await this.#checkRows(rows);
    this.#isChecking = false;
  }

  /** @param {Info[]} rows */
  async #checkRows(rows) {
    const closed = new AbortController();
    const pending = new Set(rows);
    const show = (/** @type {Info} */ row, /** @type {Info | undefined} */ found) => {
      pending.delete(row);
      row.now = { status: found?.status ?? "unknown", time: found?.lastChange };
      if (this.#rows.get(row.user) === row) this.#table.put(row);
      if (!this.element.isConnected) closed.abort();
    };
    const receive = async (/** @type {Info} */ row, /** @type {Promise<Response>} */ response) => show(row, await response.then((it) => it.json()).catch(() => undefined));
    await sendBatch({ method: "GET", path: `${this.#path}/students/{}/status`, value: (row) => row.user }, rows, receive, closed.signal).catch(() => undefined);
    if (!closed.signal.aborted) for (const row of pending) show(row, undefined);
  }

  /** @param {Info} student */
  #pathOf({ user }) {
    return `${this.#path}/students/${encodeURIComponent(user)}`;
  }
}
