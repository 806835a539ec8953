// A service worker that tells userchange.js how many other tabs, frames and workers of this web origin are open.
// It handles no requests. Source: Service Workers, "Clients.matchAll".
const worker = /** @type {any} */ (self);

worker.addEventListener("message", (/** @type {any} */ event) => event.waitUntil(sendCount(event)));

/** @param {{ source: { id: string }, ports: MessagePort[] }} event */
async function sendCount({ source, ports }) {
  /** @type {{ id: string }[]} */
  const all = await worker.clients.matchAll({ includeUncontrolled: true, type: "all" });
  ports[0]?.postMessage(all.filter((client) => client.id !== source.id).length);
}
