// Helps a table's bulk actions that need one request for each row.
import { h } from "./dom.js";
import { toast } from "./frame.js";
import { whileLoading } from "./loading.js";
import { decimal, t } from "./words.js";

const MAX_NAMES = 10;

/**
 * Names the rows in a confirmation, because some of them may be on other pages.
 * @param {string[]} names
 */
export function nameList(names) {
  const shown = names.slice(0, MAX_NAMES).join(", ");
  return h("p.soft", {}, names.length > MAX_NAMES ? t("bulk.and-more", { names: shown, count: decimal(names.length - MAX_NAMES) }) : shown);
}

/**
 * Stops at the first failure, because its cause probably affects the remaining rows too.
 * @template Row
 * @param {Row[]} rows
 * @param {(row: Row) => string} name
 * @param {(row: Row) => Promise<unknown>} work returns nothing if the user canceled
 * @return {Promise<boolean>} whether all rows are done
 */
export function forEachRow(rows, name, work) {
  const progress = (/** @type {number} */ done) => t("bulk.done", { done: decimal(done), total: decimal(rows.length) });
  const run = async () => {
    let done = 0;
    try {
      while (done < rows.length && (await work(rows[done]))) done++;
      if (done > 0) toast(progress(done));
    } catch (error) {
      toast(`${progress(done)} ${t("bulk.failed", { name: name(rows[done]), reason: error instanceof Error ? error.message : error })}`, "bad");
    }
    return done === rows.length;
  };
  return whileLoading(run());
}
