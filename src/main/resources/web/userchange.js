// Clears the content host's web origin before a new user is signed in there. A script that the previous user left in
// an open tab, a service worker or the cache could otherwise use the new user's cookie (ADR 144).
import { facts } from "./api.js";
import { h } from "./dom.js";
import { frame } from "./frame.js";
import { t } from "./words.js";

const RETRY_MS = 1000;
const WORKER_TIMEOUT_MS = 5000;
const { ticket, next } = facts();
const main = frame({ wide: false });

// The tabs must be closed first, because they could fill the storage again.
for (let attempt = 1; !((await isOnlyTab()) && (await clear().catch(() => false))); attempt++) {
  // The page that led here may still be counted at the first attempt.
  if (attempt === 2) askToCloseTabs();
  await delay(RETRY_MS);
}
location.replace(next);

/** Only a service worker can count the tabs without their help. A browser that forbids workers skips the check. */
async function isOnlyTab() {
  if (!navigator.serviceWorker) return true;
  try {
    const script = new URL("othertabs.js", import.meta.url);
    const { active, waiting, installing } = await navigator.serviceWorker.register(script);
    const { port1, port2 } = new MessageChannel();
    const count = new Promise((resolve) => (port1.onmessage = (event) => resolve(event.data)));
    (active ?? waiting ?? installing)?.postMessage("count", [port2]);
    return (await Promise.race([count, delay(WORKER_TIMEOUT_MS)])) === 0;
  } catch (error) {
    return error instanceof DOMException && ["SecurityError", "NotSupportedError"].includes(error.name);
  }
}

/** The response clears the storage, the service workers and the cache. It cannot clear the cookies of only one host. */
async function clear() {
  const secure = location.protocol === "https:" ? "; Secure" : "";
  for (const cookie of document.cookie.split("; ")) document.cookie = `${cookie}; Path=/; Max-Age=0${secure}`;
  sessionStorage.clear();
  return (await fetch(`clear?ticket=${encodeURIComponent(ticket)}`, { method: "POST" })).ok;
}

function askToCloseTabs() {
  document.title = t("tabs.title");
  const again = h("a.button.primary", { href: next }, t("wait.again"));
  const text = h("p.cause", {}, t("tabs.text", { host: location.host }));
  main.append(h("div.sheet.notice", { role: "status" }, h("h1", {}, t("tabs.title")), text, h("div.row", {}, again)));
}

/** @param {number} ms */
function delay(ms) {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
