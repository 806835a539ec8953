// Sets Shiny inputs through their own bindings, for inputs.js and mirror.js. Shiny does not promise that a binding
// accepts the values that it returns, so every value is read back before the server may see it.
(() => {
  "use strict";
  const page = /** @type {any} */ (window);
  const MAX_SEARCHES = 20; // for the missing options of one list
  const USER_EVENTS = ["pointerdown", "pointerup", "pointermove", "click", "keydown", "input", "change"];

  /** @typedef {{ id: string, name: string, element: any, binding: any }} Input `name` includes the type */

  /** @type {Map<string, any>} the bound elements by input ID */
  const elements = new Map();
  /** @type {Set<string>} the inputs that the server or this script has set since the user's last action */
  const setByServer = new Set();
  /** @type {((id: string, isSearchResult: boolean) => void)[]} */
  const listeners = [];
  /** @type {Promise<unknown>} */
  let queue = Promise.resolve();
  /** @type {Map<string, string>} the accidental values of damaged inputs, which a binding may report after a delay */
  const damaged = new Map();
  let onTrial = "";
  let lastAction = -Infinity;

  /**
   * @param {string} id
   * @returns {Input | undefined}
   */
  function find(id) {
    const element = elements.get(id);
    const binding = element && page.jQuery(element).data("shiny-input-binding");
    if (!binding) return undefined;
    const type = binding.getType(element);
    return { id, name: type ? `${id}:${type}` : id, element, binding };
  }

  /** @param {Input} input */
  function isButton({ name, element }) {
    return /:.*(action|button)$/i.test(name) || element.matches("button, a, .action-button, [type=button], [role=button]");
  }

  /**
   * @param {Input} input
   * @param {unknown} value
   */
  function has({ element, binding }, value) {
    return JSON.stringify(binding.getValue(element) ?? null) === JSON.stringify(value ?? null);
  }

  /**
   * Converts a value for those of Shiny's own bindings that accept another format than they return.
   * @param {Input} input
   * @param {any} value
   */
  function accepted({ name, element }, value) {
    if (element.matches(".shiny-date-range-input")) return { start: value[0], end: value[1] };
    if (element.matches(".shiny-input-radiogroup")) return value ?? [];
    if (!element.matches(".js-range-slider") || !/:shiny\.date(time)?$/.test(name)) return value;
    const milliseconds = (/** @type {string | number} */ time) => (typeof time === "string" ? Date.parse(time) : time * 1000);
    return Array.isArray(value) ? value.map(milliseconds) : milliseconds(value);
  }

  /**
   * @param {Input} input
   * @param {unknown} value
   * @returns {Promise<boolean>} whether the input has exactly this value now
   */
  async function write(input, value) {
    const { element, binding } = input;
    const methods = [() => binding.setValue(element, accepted(input, value)), () => binding.receiveMessage(element, { value: accepted(input, value) })];
    for (const method of methods) {
      try {
        if (!has(input, value)) await method();
      } catch {
        // Both methods are optional.
      }
    }
    return has(input, value);
  }

  /**
   * Whether a selectize list offers the value. If its options are on the server, a search for the value is started.
   * @param {any} list
   * @param {any} value
   */
  function offers(list, value) {
    const missing = [value ?? []].flat().filter((item) => item !== "" && !Object.hasOwn(list.options, item));
    const { create, load, valueField, labelField } = list.settings;
    if (create) for (const item of missing) list.addOption({ [valueField]: item, [labelField]: item });
    else if (load && !list.loading) for (const item of missing.slice(0, MAX_SEARCHES)) search(list, item);
    return create || missing.length === 0;
  }

  /** @type {WeakMap<object, Set<string>>} the finished searches of each load function */
  const searches = new WeakMap();

  /**
   * @param {any} list
   * @param {string} item
   */
  function search(list, item) {
    const { load } = list.settings;
    const done = searches.get(load) ?? new Set();
    if (done.has(item)) return;
    searches.set(load, done.add(item));
    list.load((/** @type {unknown} */ callback) => load.call(list, item, callback));
  }

  /**
   * @param {Input} input
   * @param {unknown} value
   * @returns {Promise<"set" | "refused" | "damaged">} a damaged input has neither this value nor its previous one
   */
  async function attempt(input, value) {
    const { id, name, element, binding } = input;
    if (element.selectize && !offers(element.selectize, value)) return "refused";
    const previous = binding.getValue(element);
    onTrial = id;
    setByServer.add(id);
    try {
      if (!(await write(input, value))) {
        if (await write(input, previous)) return "refused";
        damaged.set(id, JSON.stringify(binding.getValue(element)));
        return "damaged";
      }
      page.jQuery(element).trigger("change");
    } finally {
      onTrial = "";
    }
    page.Shiny.setInputValue(name, value);
    return "set";
  }

  /** @type {WeakSet<object>} */
  const watchedLists = new WeakSet();

  /**
   * Shiny announces a change before it has finished the change, so the listeners are called later.
   * @param {string} id
   */
  function serverChanged(id, isSearchResult = false) {
    setByServer.add(id);
    setTimeout(() => {
      const list = elements.get(id)?.selectize;
      if (list && !watchedLists.has(list)) {
        watchedLists.add(list);
        list.on("load", () => serverChanged(id, !list.isFocused));
      }
      for (const listener of listeners) listener(id, isSearchResult);
    });
  }

  /** @param {(document: any) => void} install gets the document as a jQuery object, before Shiny starts */
  function withShiny(install) {
    const run = () => page.Shiny && page.jQuery && install(page.jQuery(document));
    if (page.Shiny) run();
    else document.addEventListener("DOMContentLoaded", run);
  }

  /** @param {any} event */
  function noteAction({ isTrusted, type, buttons }) {
    if (!isTrusted || (type === "pointermove" && !buttons)) return;
    lastAction = performance.now();
    setByServer.clear();
  }

  for (const type of USER_EVENTS) addEventListener(type, noteAction, true);

  withShiny((events) => {
    events.on("shiny:bound shiny:updateinput", (/** @type {any} */ { target, binding, bindingType }) => {
      if (bindingType === "output") return;
      elements.set(binding.getId(target), target);
      if (page.Shiny.shinyapp?.config) serverChanged(binding.getId(target));
    });
    events.on("shiny:unbound", (/** @type {any} */ { target, binding, bindingType }) => {
      if (bindingType === "input" && elements.get(binding.getId(target)) === target) elements.delete(binding.getId(target));
    });
    events.on("shiny:inputchanged", (/** @type {any} */ event) => {
      const isAccidental = damaged.has(event.name) && damaged.get(event.name) === JSON.stringify(event.value);
      if (event.name === onTrial || isAccidental) event.preventDefault();
      else damaged.delete(event.name);
    });
  });

  page.carrelBindings = {
    withShiny,
    find,
    has,
    isButton,
    set: (/** @type {Input} */ input, /** @type {unknown} */ value) => (queue = queue.then(() => attempt(input, value)).catch(() => "damaged")),
    onServerChange: (/** @type {(typeof listeners)[0]} */ listener) => listeners.push(listener),
    isSetByServer: (/** @type {string} */ id) => setByServer.has(id),
    lastAction: () => lastAction,
  };
})();
