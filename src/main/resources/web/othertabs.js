// A service worker that tells userchange.js how many other tabs, frames and workers of this web origin are open.
// It handles no requests. Source: Service Workers, "Clients.matchAll".
const worker = /** @type {any} */ (self);

worker.addEventListener("message", (/** @type {any} */ event) => event.waitUntil(sendCount(event)));

/** @param {{ source: { id: string }, ports: MessagePort[] }} event */
async function sendCount({ source, ports }) {
  /** @type {{ id: string, type: string }[]} */
  const all = await worker.clients.matchAll({ includeUncontrolled: true, type: "all" });
  // Firefox also lists service workers, including this one. A user cannot close them, and the clearing ends them.
  ports[0]?.postMessage(all.filter(({ id, type }) => id !== source.id && type !== "serviceworker").length);
}
