// The form for starting a session. It shows the app's options, and asks for a name if the user already has a session.
import { facts, list } from "./api.js";
import { choicesOf } from "./choices.js";
import { dialog } from "./dialogs.js";
import { h } from "./dom.js";
import { startUrl } from "./sessionrow.js";
import { percent, t } from "./words.js";

/**
 * @typedef {Record<string, any>} App
 * @typedef {Record<string, any>} Machine
 */

/**
 * Asks for the options of the user's first session of an app.
 * @param {App} app
 */
export function first(app) {
  const choices = choicesOf(app);
  open(t("another.first", { title: app.title }), [choices.part], () => address(app, "default", "", choices));
}

/**
 * Asks for the name and options of an additional session.
 * @param {App} app
 */
export function another(app) {
  const input = h("input", {
    id: "name",
    name: "name",
    required: true,
    maxlength: "40",
    autocomplete: "off",
    autofocus: true,
    "aria-describedby": "name-hint",
  });
  const machine = h("select", { id: "machine", name: "on" }, h("option", { value: "" }, t("another.anywhere")));
  const place = h("div.field", { hidden: true }, h("label", { for: "machine" }, t("another.machine")), h("div.field-box", {}, machine));
  offer(app, machine, place);
  const name = h("div.field", {}, h("label", { for: "name" }, t("another.name")), h("div.field-box", {}, input), h("p.hint", { id: "name-hint" }, t("another.hint")));
  const choices = app.choices && choicesOf(app);
  open(t("another.title", { title: app.title }), [name, choices?.part, place], () => address(app, plain(input.value), machine.value, choices));
}

/**
 * @param {string} title
 * @param {any[]} parts
 * @param {() => string} address the URL that starts the session
 */
function open(title, parts, address) {
  const form = h(
    "form",
    { onsubmit: (/** @type {Event} */ event) => (event.preventDefault(), location.assign(address())) },
    ...parts,
    h("div.row.end", {}, h("button.plain", { type: "button", onclick: () => box.close() }, t("frame.cancel")), h("button.primary", {}, t("home.start"))),
  );
  const box = dialog(title, form);
}

/**
 * @param {App} app
 * @param {string} name
 * @param {string} on the machine, if one was chosen
 * @param {{ chosen: () => Record<string, string> }} [choices]
 */
function address(app, name, on, choices) {
  return startUrl(app, name, { ...(on && { "carrel-on": on }), ...choices?.chosen() });
}

/**
 * Converts a name for use in a URL: "Übung 3" becomes "Ubung-3".
 * @param {string} name
 */
function plain(name) {
  const letters = name.normalize("NFD").replace(/\p{M}/gu, "").replace(/[^a-zA-Z0-9_.]+/g, "-");
  return letters.replace(/^[-.]+|-+$/g, "") || "another";
}

/**
 * Offers the machines that have the app, with their load, if there is more than one.
 * @param {App} app
 * @param {HTMLElement} machine
 * @param {HTMLElement} place
 */
async function offer(app, machine, place) {
  try {
    const able = (await list("/nodes")).filter((/** @type {Machine} */ node) => node.state === "up" && node.apps?.includes(app.id) && node.maxSessions > 0);
    if (able.length < 2) return;
    const words = (/** @type {Machine} */ node) => !facts().me?.admin ? node.name : t("another.load", { node: node.name, sessions: node.sessions - (node.sleepingSessions ?? 0), most: node.maxSessions, cpu: percent(node.cpuPercent) });
    machine.append(...able.map((/** @type {Machine} */ node) => h("option", { value: node.name }, words(node))));
    place.hidden = false;
  } catch {
    // The session then starts on any machine with capacity.
  }
}
