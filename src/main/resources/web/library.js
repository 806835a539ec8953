// The published items that the user may open. Home loads this module only if there are any.
import { contentTable } from "./contenttable.js";
import { h } from "./dom.js";
import { obstacle } from "./said.js";
import { tile } from "./session.js";
import { t } from "./words.js";

/** @typedef {Record<string, any>} App a REST resource */

/** @param {string} file */
const loadStyles = (file) => new Promise((onload) => document.head.append(h("link", { rel: "stylesheet", href: new URL(file, import.meta.url).href, onload, onerror: onload })));
await Promise.all(["table.css", "library.css"].map(loadStyles));

const table = contentTable({
  label: t("library.title"),
  dateLabel: t("library.column.updated"),
  titleCell,
  actions: (app) => [
    app.type === "app" && app.available && { label: t("home.another"), run: async () => (await import("./another.js")).another(app) },
    app.managed && { label: t("library.manage"), href: `/apps/${app.id}` },
  ],
});

const section = h("section", { id: "library", "aria-labelledby": "library-heading" }, h("h2", { id: "library-heading" }, t("library.title")), table.element);
const searchField = section.querySelector("input[type=search]");

/**
 * @param {App[]} apps
 * @param {Element} previous the section that the library follows
 */
export function show(apps, previous) {
  if (!section.isConnected) previous.after(section);
  section.hidden = apps.length === 0;
  table.set(apps.map((app) => ({ ...app, ...app.content })));
  table.refresh();
}

/** @param {string} text */
export function search(text) {
  searchField.value = text;
  searchField.dispatchEvent(new Event("input"));
}

export function hasMatch() {
  return !!section.querySelector("tbody tr");
}

/** @param {App} app */
function titleCell(app) {
  return h(
    "div.app-top",
    {},
    tile(app.title, app.logoUrl),
    h(
      "div",
      {},
      app.available ? h("a", { href: app.startUrl, "aria-label": `${t("session.open")}: ${app.title}` }, app.title) : app.title,
      app.description && h("p.soft", {}, app.description),
      app.runFailedAt && h("p.chip.lost", {}, t("home.run-failed")),
      !app.available && h("p.obstacle", {}, t("home.obstacle"), " ", obstacle(app.obstacleMessage ?? app.obstacle, app.title)),
    ),
  );
}
