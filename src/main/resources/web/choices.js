// The options that an app offers for a new session, such as its size, an R version or a data set.
import { list } from "./api.js";
import { fill, h } from "./dom.js";
import { money } from "./numbers.js";
import { bytes, decimal, duration, n, t } from "./words.js";

/**
 * These types are defined in `/api/v1/openapi.json`.
 * @typedef {{ name: string, title: string, room?: boolean, place?: number, expected?: { likelySeconds: number },
 *   obstacle?: string, pricePerHour?: number, cpu: number, memoryBytes: number, gpus: number }} Option
 * @typedef {{ name: string, title: string, options: Option[] }} Choice
 * @typedef {Record<string, any>} App
 */

/** With more options, a drop-down list is easier to read than buttons. */
const MAX_BUTTONS = 6;

document.head.append(h("link", { rel: "stylesheet", href: new URL("choices.css", import.meta.url).href }));

/**
 * Builds the form fields. Each option shows its expected waiting time and its cost. The last choice made in this
 * browser is preselected.
 * @param {App} app
 * @return {{ part: HTMLElement, chosen: () => Record<string, string> }}
 */
export function choicesOf(app) {
  const key = `carrel-choices-${app.id}`;
  const wanted = remembered(key);
  /** @type {Choice[]} */
  let offered = app.choices;
  const part = h("div.offered");
  let asked = 0;
  const optionOf = (/** @type {Choice} */ choice) => choice.options.find(({ name }) => name === wanted[choice.name]) ?? choice.options[0];
  const chosen = () => Object.fromEntries(offered.map((choice) => [choice.name, optionOf(choice).name]));
  const show = () => fill(part, ...offered.map((choice) => field(app, choice, optionOf(choice), (name) => choose(choice, name))));

  /**
   * @param {Choice} choice
   * @param {string} name of the option
   */
  function choose(choice, name) {
    wanted[choice.name] = name;
    localStorage.setItem(key, JSON.stringify(chosen()));
    show();
    look();
  }

  /** The capacity for an option depends on the other choices. */
  async function look() {
    const mine = ++asked;
    const words = Object.entries(chosen()).map((pair) => pair.join("="));
    const now = await list(`/apps/${encodeURIComponent(app.id)}/choices?chosen=${words}`).catch(() => offered);
    if (mine !== asked) return;
    offered = now;
    show();
  }

  show();
  look();
  return { part, chosen };
}

/**
 * @param {string} key
 * @return {Record<string, string>}
 */
function remembered(key) {
  try {
    return JSON.parse(localStorage.getItem(key) ?? "{}") ?? {};
  } catch {
    return {};
  }
}

/**
 * @param {App} app
 * @param {Choice} choice
 * @param {Option} chosen
 * @param {(name: string) => void} choose
 */
function field(app, choice, chosen, choose) {
  const id = `choice-${choice.name}`;
  if (choice.options.length > MAX_BUTTONS)
    return h(
      "div.field",
      { key: id },
      h("label", { for: id }, choice.title),
      h(
        "div.field-box",
        {},
        h(
          "select",
          { id, "aria-describedby": `${id}-facts`, onchange: (/** @type {{ target: HTMLSelectElement }} */ event) => choose(event.target.value) },
          ...choice.options.map(({ name, title }) => h("option", { value: name, selected: name === chosen.name }, title)),
        ),
      ),
      h("p.hint", { id: `${id}-facts`, "aria-live": "polite" }, factsOf(app, choice, chosen)),
    );
  return h(
    "fieldset.field",
    { key: id },
    h("legend", {}, choice.title),
    ...choice.options.map((option) =>
      h(
        "label.option",
        { key: `${id}-${option.name}` },
        h("input", {
          type: "radio",
          name: id,
          value: option.name,
          checked: option.name === chosen.name,
          onchange: () => choose(option.name),
        }),
        h("span", {}, h("strong", {}, option.title), h("span.hint", {}, factsOf(app, choice, option))),
      ),
    ),
  );
}

/**
 * A hint that is the same for all options does not help the user to choose.
 * @param {App} app
 * @param {Choice} choice
 * @param {Option} option
 */
function factsOf(app, choice, option) {
  const differ = (/** @type {keyof Option} */ name) => choice.options.some((other) => other[name] !== option[name]);
  return [
    differ("memoryBytes") && bytes(option.memoryBytes),
    differ("cpu") && n("choice.cores", option.cpu, { count: decimal(option.cpu) }),
    option.gpus > 0 && differ("gpus") && n("choice.gpus", option.gpus),
    wait(app, option),
    option.pricePerHour !== undefined && differ("pricePerHour") && t("choice.price", { price: money(option.pricePerHour) }),
  ]
    .filter(Boolean)
    .join(" · ");
}

/**
 * @param {App} app
 * @param {Option} option
 */
function wait(app, option) {
  if (option.obstacle) return t("choice.nowhere");
  if (option.room)
    return app.usualStartMs === undefined ? t("choice.room") : t("choice.soon", { time: duration(app.usualStartMs) });
  if (option.expected) return t("choice.wait", { place: option.place, time: duration(option.expected.likelySeconds * 1000) });
  return option.place ? t("choice.line", { place: option.place }) : "";
}
