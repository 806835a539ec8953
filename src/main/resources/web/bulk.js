// Runs a table's bulk actions, and shows their progress and their failures.
import { h } from "./dom.js";
import { toast } from "./frame.js";
import { decimal, t } from "./words.js";

const MAX_NAMES = 10;

/**
 * @param {string[]} texts
 * @param {string} separator
 */
function abridge(texts, separator) {
  const shown = texts.slice(0, MAX_NAMES).join(separator);
  return texts.length > MAX_NAMES ? t("bulk.and-more", { names: shown, count: decimal(texts.length - MAX_NAMES) }) : shown;
}

/**
 * Names the rows in a confirmation, because some of them may be on other pages.
 * @param {string[]} names
 */
export function nameList(names) {
  return h("p.soft", {}, abridge(names, ", "));
}

/**
 * @template Row
 * @param {Row[]} rows
 * @param {(row: Row) => string} name
 * @param {import("./batch.js").RowAction<Row> & { doneStatus?: number }} action a row that fails with `doneStatus` counts as done
 * @param {(work: () => Promise<unknown>) => Promise<unknown>} [authorize] re-authenticates, and repeats the work if that expires
 * @return {Promise<boolean>} whether all rows are done
 */
export async function forEachRow(rows, name, action, authorize = (work) => work()) {
  const { sendBatch } = await import("./batch.js");
  const pending = new Set(rows);
  /** @type {string[]} */
  const failures = [];
  let done = 0;
  const summary = () => t("bulk.done", { done: decimal(done), total: decimal(rows.length) });
  const text = h("span", {}, summary());
  const bar = h("progress", { max: rows.length, value: 0 });
  const progress = h("label.toast", {}, text, bar);
  const send = async () => {
    /** @type {unknown} */
    let expired;
    document.getElementById("toasts")?.append(progress);
    await sendBatch(action, [...pending], async (row, response) => {
      const error = await response.then(
        () => undefined,
        (/** @type {import("./api.js").Trouble} */ failure) => failure,
      );
      if (error?.word === "confirm") {
        expired = error;
        return;
      }
      if (!error || error.status === action.doneStatus) done++;
      else failures.push(t("bulk.failed", { name: name(row), reason: error.message }));
      pending.delete(row);
      text.textContent = summary();
      bar.value = rows.length - pending.size;
    });
    if (expired) throw expired;
  };
  await authorize(send).catch((error) => failures.unshift(error.message));
  progress.remove();
  if (failures.length > 0) toast(`${summary()} ${abridge(failures, " · ")}`, "bad");
  else if (done > 0) toast(summary());
  return done === rows.length;
}
