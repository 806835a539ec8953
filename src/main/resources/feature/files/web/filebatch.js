// Applies an operation to the items in one request, shows the progress, and reports whatever needs the user's attention.
import { sendBatch } from "./batch.js";
import { dialog } from "./dialogs.js";
import { h } from "./dom.js";
import { messageOf, printable } from "./filepaths.js";
import { toast } from "./frame.js";
import { n, t } from "./words.js";

const MAX_NOTES = 200;
/** These failures concern one item. After any other failure, such as a full disk, the next item would fail too. */
const ITEM_FAILURES = [400, 403, 404, 409];

/**
 * @template {{ name: string }} T
 * @param {string} title
 * @param {T[]} items
 * @param {import("./batch.js").RowAction<T>} action
 * @param {(count: number) => string} summary describes the number of items that succeeded
 * @param {(response: Promise<Response>, item: T, note: (text: string) => void) => Promise<unknown>} [read] fails if the item has failed
 */
export async function runBatch(title, items, action, summary, read = (response) => response) {
  const progress = showProgress(title, items.length);
  /** @type {string[]} */
  const failures = [];
  /** @type {string[]} */
  const notes = [];
  let done = 0;
  let index = 0;
  const receive = async (/** @type {T} */ item, /** @type {Promise<Response>} */ response) => {
    try {
      await read(response, item, (text) => notes.push(text));
      done++;
    } catch (error) {
      failures.unshift(t("files.note", { name: printable(item.name), text: messageOf(error) }));
    }
    if (++index < items.length) progress.show(index, printable(items[index].name));
  };
  progress.show(0, printable(items[0].name));
  await sendBatch({ ...action, continueAfter: ITEM_FAILURES }, items, receive, progress.signal).catch((error) => failures.unshift(messageOf(error)));
  if (progress.signal.aborted && index < items.length) notes.unshift(t("files.stopped"));
  progress.close();
  if (done === items.length && notes.length === 0) toast(summary(done));
  else report(title, [done > 0 && summary(done), done < items.length && n("files.not-done", items.length - done)].filter(Boolean).join(" "), [...failures, ...notes]);
  return true;
}

/**
 * @param {string} title
 * @param {number} count
 */
function showProgress(title, count) {
  const bar = h("progress", { id: "batch-progress", max: count });
  const label = h("label", { for: bar.id });
  const box = dialog(title, label, bar, count > 1 && h("div.row.end", {}, h("button.plain", { type: "button", onclick: () => box.close() }, t("files.stop"))));
  const warn = (/** @type {Event} */ event) => event.preventDefault();
  // A stray click beside the dialog must not stop the work.
  box.addEventListener("click", (event) => event.target === box && event.stopImmediatePropagation(), true);
  addEventListener("beforeunload", warn);
  const stopped = new AbortController();
  box.addEventListener("close", () => stopped.abort());
  return {
    signal: stopped.signal,
    show(/** @type {number} */ index, /** @type {string} */ name) {
      label.textContent = count > 1 ? t("files.progress", { name, number: index + 1, count }) : name;
      if (index > 0) bar.value = index;
    },
    close() {
      removeEventListener("beforeunload", warn);
      box.close();
    },
  };
}

/**
 * @param {string} title
 * @param {string} summary
 * @param {string[]} notes
 */
function report(title, summary, notes) {
  const shown = notes.length > MAX_NOTES ? [...notes.slice(0, MAX_NOTES), "…"] : notes;
  const box = dialog(
    title,
    h("p", {}, summary),
    shown.length > 0 && h("ul.file-notes", { tabindex: "0", "aria-label": t("files.details") }, shown.map((text) => h("li", {}, text))),
    h("div.row.end", {}, h("button.plain", { type: "button", autofocus: true, onclick: () => box.close() }, t("frame.close"))),
  );
}
