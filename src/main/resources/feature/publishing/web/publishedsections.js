// The sections of a published app's page that are loaded on demand. Each module exports `render(app, page)`, which
// is called at every refresh. It returns the section's content, or nothing to hide the section.
import { fill, h } from "./dom.js";
import { isApi, isDocument } from "./publishedlabels.js";

/** @typedef {Record<string, any>} App a REST resource, with `kind`, `useSummary` and its running `sessions` */
/**
 * @typedef {object} Page
 * @property {string} path of the app in the REST API
 * @property {boolean} isOwner false for an administrator who is not an owner
 * @property {(key: string, action?: any) => Node} heading the section's heading, with an optional button
 * @property {(tag: string, key: string, work: () => Promise<unknown>, subject?: string) => Node | false} button shows errors, and refreshes the page after its work
 * @property {(key: string, work: () => Promise<unknown>) => import("./tablerows.js").Action | false} destructive like `button`, for the menu of a row
 * @property {(work: () => Promise<unknown>) => Promise<unknown>} asSelf runs a change that requires re-authentication
 * @property {(deployment: App) => void} showBuild
 * @property {() => Promise<void>} refresh
 */
/**
 * @typedef {object} Section
 * @property {string} id of the heading
 * @property {"state" | "content" | "settings" | "use"} place below the title, above the versions, in the grid of settings, or above the sessions
 * @property {(app: App) => unknown} [when] whether the section applies to the app
 * @property {() => Promise<{ render: (app: App, page: Page) => any }>} load
 */

/** @type {Section[]} */
const SECTIONS = [
  { id: "state", place: "state", load: () => import("./publishedstate.js") },
  { id: "audience", place: "settings", load: () => import("./publishedaudience.js") },
  { id: "address", place: "settings", when: (app) => app.live, load: () => import("./publishedaddress.js") },
  { id: "secrets", place: "settings", load: () => import("./publishedsecrets.js") },
  { id: "memory", place: "settings", when: (app) => !isDocument(app), load: () => import("./publishedmemory.js") },
  { id: "options", place: "settings", load: () => import("./publishedoptions.js") },
  { id: "schedule", place: "content", when: (app) => /-(static|script)$/.test(app.kind), load: () => import("./publishedschedule.js") },
  { id: "processes", place: "content", when: isApi, load: () => import("./publishedprocesses.js") },
  { id: "visits", place: "use", when: (app) => app.offered, load: () => import("./publishedvisits.js") },
];

const sections = SECTIONS.map((section) => ({ ...section, element: h("section.stack", { "aria-labelledby": section.id, hidden: true }) }));

/** @param {Section["place"]} place */
export function sectionsAt(place) {
  return sections.filter((section) => section.place === place).map(({ element }) => element);
}

/**
 * @param {App} app
 * @param {(id: string) => Page} pageFor
 * @return {Promise<() => void>} shows the sections. If one failed to load, it shows the others and then throws
 */
export async function renderSections(app, pageFor) {
  const results = await Promise.allSettled(sections.map(async ({ id, when = () => true, load }) => when(app) && (await load()).render(app, pageFor(id))));
  return () => {
    results.forEach((result, index) => {
      if (result.status === "rejected") return;
      const { element } = sections[index];
      element.hidden = !result.value;
      // A module that returns the same element each time updates that element itself.
      if (result.value !== element.firstChild) fill(element, result.value || []);
    });
    // A gateway of an earlier version answers 404, which must not be mistaken for a deleted app.
    for (const result of results) if (result.status === "rejected" && result.reason?.status !== 404) throw result.reason;
  };
}
