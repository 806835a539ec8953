// Who is connected to Rserve, and the R behind each connection: a part of the administration page, there when anybody is.
import { list, remove } from "./api.js";
import { fill, h } from "./dom.js";
import { confirm, toast } from "./frame.js";
import { column, CPU, MEMORY, NODE } from "./sessioncolumns.js";
import { dataTable } from "./table.js";
import { bytes, duration, n, t } from "./words.js";

const clientOf = (one) => one.client ?? t("connections.unknown");
const stateOf = (one) => t(`connections.state.${one.state}`);
const table = dataTable({
  label: t("connections.title"),
  key: (one) => one.id ?? `${one.gateway} ${one.client}`,
  name: (one) => `${clientOf(one)}, ${one.id}`,
  columns: [
    { id: "client", label: t("connections.client"), header: true, value: clientOf, cell: (one) => [clientOf(one), one.gateway && one.gateway !== one.node && h("span.soft", {}, ` ${t("connections.by", { gateway: one.gateway })}`)] },
    column("app", { value: (one) => one.app, cell: (one) => [one.app, one.pid != null && h("span.soft", {}, ` pid ${one.pid}`)] }),
    NODE,
    column("state", { value: stateOf, cell: (one) => h(one.state === "left" ? "strong" : "span", {}, stateOf(one)) }),
    { id: "age", label: t("connections.age"), descending: true, value: (one) => one.ageSeconds, cell: (one) => duration(one.ageSeconds * 1000) },
    { id: "traffic", label: t("connections.traffic"), descending: true, value: (one) => one.receivedBytes + one.sentBytes, cell: (one) => (one.receivedBytes == null ? "–" : `${bytes(one.receivedBytes)} / ${bytes(one.sentBytes)}`) },
    CPU,
    MEMORY,
  ],
  actions: (one) => [one.id && { label: t("connections.end"), danger: true, run: () => end(one, clientOf(one)) }],
});
const count = h("p.soft");

export const connectionsBox = h(
  "section",
  { "aria-labelledby": "connections", hidden: true },
  h("div.section-head", {}, h("h2", { id: "connections" }, t("connections.title")), count),
  table.element,
);

export async function loadConnections() {
  const all = await list("/connections").catch(() => null);
  if (!all) return;
  connectionsBox.hidden = all.length === 0;
  fill(count, n("connections.count", all.length));
  table.set(all);
}

async function end(one, client) {
  if (!(await confirm(t("connections.end-title", { client }), t("connections.end-sentence"), t("connections.end")))) return;
  try {
    await remove(`/connections/${encodeURIComponent(one.id)}`);
  } catch (trouble) {
    toast(trouble.message, "bad");
  }
  await loadConnections();
}
