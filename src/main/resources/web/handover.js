// Renews the cookie of a signed-out app page without leaving the page. It navigates through the portal, whose last
// response is 204, so the browser stays on the page (HTML standard, "navigate"). Only a top-level navigation sends the
// portal's cookie; a request from a frame or script does not.

const LEAST_PAUSE_MS = 3000;
const MAX_PAUSE_MS = 60000;
const LOOK_AFTER_MS = [300, 1500];

/**
 * Waits until the same user is signed in again. The user cannot sign in elsewhere while this page has the focus.
 * @param {object} bar provided by the toolbar
 * @param {string} bar.user
 * @param {() => Promise<{ user?: string, url?: string }>} bar.ask returns the user of this origin, or the URL for signing in
 * @param {() => boolean} bar.isOut whether the page is still signed out
 * @param {() => void} bar.noWay called if the user must click to reach the portal
 * @param {{ stays: boolean }} bar.page hides the navigation from the app
 * @return {Promise<boolean>} false when the page is no longer signed out
 */
export async function awaitSignIn({ user, ask, isOut, noWay, page }) {
  const since = Date.now();
  const now = () => ask().catch(() => undefined);
  for (let due = true; isOut(); due = await pause((Date.now() - since) / 10)) {
    if (!due) continue;
    const way = await now();
    if (way?.user === user) return true;
    if (!way || way.user || !isOut()) continue;
    page.stays = true;
    if (!way.url || wouldAsk()) {
      page.stays = false;
      noWay();
      continue;
    }
    location.replace(`${way.url}&quiet=${encodeURIComponent(user)}&next=${encodeURIComponent(location.pathname + location.search)}`);
    for (const ms of LOOK_AFTER_MS) {
      await new Promise((settle) => setTimeout(settle, ms));
      page.stays = false;
      if ((await now())?.user === user) return true;
    }
  }
  return false;
}

/**
 * Waits, but returns early when the user comes back to the page.
 * @param {number} ms
 * @return {Promise<boolean>} whether somebody may have signed in meanwhile
 */
function pause(ms) {
  const over = new AbortController();
  return new Promise((settle) => {
    const end = (/** @type {boolean} */ due) => {
      over.abort();
      settle(due);
    };
    setTimeout(() => end(!document.hasFocus()), Math.min(MAX_PAUSE_MS, Math.max(LEAST_PAUSE_MS, ms)));
    addEventListener("focus", () => end(true), { signal: over.signal });
    document.addEventListener("visibilitychange", () => document.hidden || end(true), { signal: over.signal });
  });
}

/** An app whose listener runs before the toolbar's may prompt before every navigation, even one that stays on the page. */
function wouldAsk() {
  const event = document.createEvent("BeforeUnloadEvent");
  event.initEvent("beforeunload", false, true);
  return !dispatchEvent(event) || !!event.returnValue;
}
