// Shows that the page is waiting for the server. api.js reports every read here, so pages need not.
import { h } from "./dom.js";
import { t } from "./words.js";

/** The indicator would only flicker during a shorter wait. */
const DELAY_MS = 400;
let pending = 0;
let timer = 0;

export const loadingIndicator = h("p.loading", { hidden: true }, t("frame.loading"));

/**
 * @template T
 * @param {Promise<T>} work
 */
export async function whileLoading(work) {
  if (pending++ === 0) timer = setTimeout(update, DELAY_MS);
  try {
    return await work;
  } finally {
    if (--pending === 0) update();
  }
}

function update() {
  clearTimeout(timer);
  loadingIndicator.hidden = pending === 0;
  document.getElementById("main")?.setAttribute("aria-busy", String(pending > 0));
}
