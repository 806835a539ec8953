// Groups the catalog by category, in the order of the settings, with a filter button for each category.
import { fill, h } from "./dom.js";
import { t } from "./words.js";

/** Apps without a category come last, in an unnamed group. @param {any[]} apps */
function grouped(apps) {
  const groups = new Map();
  for (const app of apps) if (app.category) groups.set(app.category, []);
  groups.set("", []);
  for (const app of apps) groups.get(app.category ?? "").push(app);
  return [...groups].filter(([, held]) => held.length > 0);
}

/**
 * @param {HTMLElement} cards the catalog's container
 * @param {(app: any, heading: string) => Node} card renders an app; `heading` is the element for its title
 * @param {() => void} changed called when the user selects another category
 */
export function categories(cards, card, changed) {
  const choice = h("div.row.categories", { role: "group", "aria-label": t("home.categories"), hidden: true });
  cards.before(choice);
  /** @type {string | undefined} */
  let chosen;

  /** @param {string | undefined} name @param {string} label */
  const button = (name, label) =>
    h("button.quiet", { type: "button", "aria-pressed": String(name === chosen), onclick: () => choose(name) }, label);

  /** @param {string | undefined} name */
  function choose(name) {
    chosen = name;
    changed();
  }

  return {
    /** A search covers all categories. */
    all: () => (chosen = undefined),
    /** @param {any[]} all all apps @param {any[]} found the apps that match the search */
    show(all, found) {
      const groups = grouped(all);
      const named = groups.some(([name]) => name);
      if (!groups.some(([name]) => name === chosen)) chosen = undefined;
      choice.hidden = groups.length < 2;
      fill(choice, button(undefined, t("home.all")), ...groups.map(([name]) => button(name, name || t("home.other"))));
      const shown = grouped(found).filter(([name]) => chosen === undefined || name === chosen);
      fill(cards, ...shown.map(([name, apps]) => section(name, apps, named)));
    },
  };

  /** @param {string} name @param {any[]} apps @param {boolean} named whether any other group has a name */
  function section(name, apps, named) {
    const list = h("ul.cards", {}, ...apps.map((app) => card(app, named ? "h4" : "h3")));
    return h("section", { key: `category-${name}` }, named && h("h3.category", {}, name || t("home.other")), list);
  }
}
