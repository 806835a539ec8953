// Lists the users who signed in to RStudio directly. The administration page shows the list only if it is not empty.
import { list } from "./api.js";
import { h } from "./dom.js";
import { column, CPU, MEMORY, NODE, SINCE } from "./sessioncolumns.js";
import { dataTable } from "./table.js";
import { t } from "./words.js";

const table = dataTable({
  label: t("admin.guests"),
  key: ({ node, account, since }) => `${node} ${account} ${since}`,
  columns: [column("owner", { header: true, value: ({ account }) => account }), NODE, SINCE, CPU, MEMORY, column("project", { value: ({ project }) => project })],
});
export const guestsBox = h(
  "section",
  { "aria-labelledby": "guests", hidden: true },
  h("h2", { id: "guests" }, t("admin.guests")),
  h("p.soft", {}, t("admin.guests.what")),
  table.element,
);

/** These users consume capacity without having a Carrel session. */
export async function loadGuests() {
  const guests = await list("/guests").catch(() => null);
  if (!guests) return;
  guestsBox.hidden = guests.length === 0;
  table.set(guests);
  table.refresh();
}
