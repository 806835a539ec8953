// Lists the users who signed in to RStudio directly. The administration page shows the list only if it is not empty.
import { list } from "./api.js";
import { fill, h } from "./dom.js";
import { ago, at, bytes, percent, t } from "./words.js";

const rows = h("tbody");
const COLUMNS = ["owner", "node", "since", "cpu", "memory", "project"];
export const guestsBox = h(
  "section",
  { "aria-labelledby": "guests", hidden: true },
  h("h2", { id: "guests" }, t("admin.guests")),
  h("p.soft", {}, t("admin.guests.what")),
  h(
    "div.table-box",
    {},
    h("table", { "aria-labelledby": "guests" }, h("thead", {}, h("tr", {}, ...COLUMNS.map((column) => h("th", { scope: "col" }, t(`admin.column.${column}`))))), rows),
  ),
);

/** These users consume capacity without having a Carrel session. */
export async function loadGuests() {
  const guests = await list("/guests").catch(() => null);
  if (!guests) return;
  guestsBox.hidden = guests.length === 0;
  const cell = (/** @type {string} */ name, /** @type {any[]} */ ...matter) => h("td", { "data-label": t(`admin.column.${name}`) }, ...matter);
  fill(
    rows,
    ...guests.map((/** @type {Record<string, any>} */ guest) =>
      h(
        "tr",
        { key: `${guest.node} ${guest.account} ${guest.since}` },
        h("th", { scope: "row", class: "c-owner" }, guest.account),
        cell("node", guest.node),
        cell("since", h("time", { datetime: guest.since, title: at(guest.since) }, ago(guest.since))),
        cell("cpu", percent(guest.cpuPercent)),
        cell("memory", bytes(guest.memoryBytes)),
        cell("project", guest.project ?? "–"),
      ),
    ),
  );
}
