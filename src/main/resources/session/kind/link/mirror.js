// Lets several pages show one Shiny session (link-rooms.R). All pages run the same scripts and receive the same
// messages, so only the leading page reports what changes automatically. The other pages report what a person does.
(() => {
  "use strict";
  const ACTION_MS = 3000; // an input that changes this soon after a person's action was changed by that person
  const SETTLE_MS = 500; // for the leading page to report a change that all pages have made
  const CHANGES = ["pointerdown", "mousedown", "click", "dblclick", "keydown", "beforeinput", "dragstart", "drop", "paste"];
  // Shiny computes only the outputs that the leading page shows, so tabs are shared even if they are not inputs.
  const TABS = ".clientdata_carrel_tabs";
  const TAB_LINKS = "[data-toggle=tab], [data-bs-toggle=tab]";

  const page = /** @type {any} */ (window);
  const bindings = page.carrelBindings;
  /** @type {Map<string, unknown>} the Shiny session's values by input ID */
  const values = new Map();
  /** @type {Set<string>} the inputs whose present value came from another page */
  const remote = new Set();
  /** @type {Set<string>} the inputs with an unsent change by a person */
  const edited = new Set();
  /** @type {Map<string, number>} the number of the message in which this page last sent each input */
  const sentIn = new Map();
  let state = { role: "owner", leads: true, shared: false, waits: false };
  let lastScript = 0;

  const idOf = (/** @type {string} */ name) => name.split(":")[0];

  document.addEventListener("carrel:socket", (/** @type {any} */ { detail: socket }) => {
    const send = socket.send.bind(socket);
    sentIn.clear();
    socket.send = (/** @type {unknown} */ message) => {
      const isUpdate = typeof message === "string" && message.startsWith('{"method":"update",');
      if (!isUpdate || (!state.shared && remote.size === 0)) return send(message);
      const changes = Object.entries(JSON.parse(message).data).filter(([name, value]) => shouldSend(idOf(name), value));
      for (const [name, value] of changes) {
        values.set(idOf(name), value);
        remote.delete(idOf(name));
        sentIn.set(idOf(name), socket.link.sent + 1);
      }
      const method = state.leads && edited.size === 0 ? "update" : "edit";
      edited.clear();
      return changes.length > 0 && send(JSON.stringify({ method, data: Object.fromEntries(changes) }));
    };
  });

  /**
   * @param {string} id
   * @param {unknown} value
   */
  function shouldSend(id, value) {
    if (remote.has(id) && JSON.stringify(value) === JSON.stringify(values.get(id))) return false;
    if (state.leads || edited.has(id)) return true;
    showLater(id);
    return false;
  }

  /** @param {string} id */
  function isPersonsChange(id) {
    if (state.role === "view" || (id.startsWith(".clientdata_") && id !== TABS)) return false;
    if (performance.now() - bindings.lastAction() > ACTION_MS || bindings.isSetByServer(id)) return false;
    const input = bindings.find(id);
    // A script from the server, such as shinyjs::click(), presses the button on every page.
    return (input && !bindings.isButton(input)) || bindings.lastAction() >= lastScript;
  }

  /** @param {typeof state} next */
  function setState(next) {
    const takesOver = next.leads && !state.leads;
    state = next;
    if (!state.leads && !page.Shiny.shinyapp.config) acceptReplayedOutputs();
    document.documentElement.dataset.carrelRole = state.shared ? state.role : "alone";
    document.documentElement.toggleAttribute("data-carrel-follows", !state.leads);
    document.documentElement.toggleAttribute("data-carrel-waits", Boolean(state.waits));
    document.dispatchEvent(new CustomEvent("carrel:role"));
    if (state.leads) reportTabs();
    if (!takesOver) return;
    const { shinyapp } = page.Shiny;
    shinyapp.sendInput(Object.fromEntries(Object.entries(shinyapp.$inputValues).filter(([name]) => /^\.clientdata_(output_|pixelratio)/.test(name))));
  }

  /** Recent Shiny versions reject an output's value unless the page has seen its computation (outputProgress.ts). */
  function acceptReplayedOutputs() {
    const { $outputProgress, $bindings } = page.Shiny.shinyapp;
    if (!$outputProgress) return;
    Object.assign($outputProgress, { updateStateFromMessage: () => {}, isRecalculating: () => false });
    for (const output of Object.values($bindings)) output.showProgress(false);
  }

  /** @param {{ inputs: string, received: number }} message `received` counts this page's messages that R had by then */
  function receive({ inputs, received }) {
    for (const [name, value] of Object.entries(JSON.parse(inputs))) {
      const id = idOf(name);
      // If two changes cross, the one that reaches R last is valid.
      if ((sentIn.get(id) ?? 0) > received) continue;
      values.set(id, value);
      page.Shiny.shinyapp.$inputValues[name] = value; // for conditional panels
      page.Shiny.forgetLastInputValue(id);
      document.dispatchEvent(new CustomEvent("carrel:remote-input", { detail: id }));
      show(id);
    }
  }

  /** @param {string} id */
  function show(id) {
    const input = bindings.find(id);
    const value = values.get(id);
    if (id === TABS && Array.isArray(value)) {
      remote.add(id);
      for (const index of value) page.jQuery(TAB_LINKS).eq(index).tab?.("show");
    } else if (input?.name.endsWith(":shiny.action")) {
      input.binding.setValue(input.element, value); // sets the counter without a click
    } else if (input && !bindings.isButton(input) && input.element.type !== "file") {
      remote.add(id);
      if (!bindings.has(input, value)) bindings.set(input, value);
    }
  }

  /** @param {string} id */
  function showLater(id) {
    const isBeingEdited = () => isPersonsChange(id) || (state.role !== "view" && bindings.find(id)?.element.matches(":focus"));
    if (!state.leads) setTimeout(() => !state.leads && values.has(id) && !isBeingEdited() && show(id), SETTLE_MS);
  }

  function reportTabs() {
    const active = [...document.querySelectorAll(TAB_LINKS)].flatMap((link, index) => (link.matches(".active, li.active > a") ? [index] : []));
    if (state.shared && active.length > 0) page.Shiny.setInputValue(TABS, active);
  }

  for (const name of CHANGES) addEventListener(name, (event) => state.role === "view" && block(event), true);
  bindings.onServerChange((/** @type {string} */ id, /** @type {boolean} */ isSearchResult) => (isSearchResult && remote.has(id) ? show(id) : showLater(id)));
  bindings.withShiny((/** @type {any} */ events) => {
    events.on("shiny:message", (/** @type {any} */ { message: { carrel, custom } }) => {
      if (custom) lastScript = performance.now();
      if (carrel?.inputs) receive(carrel);
      else if (carrel) setState(carrel);
    });
    events.on("shiny:inputchanged", (/** @type {any} */ event) => {
      if (state.shared && !event.isDefaultPrevented() && isPersonsChange(event.name)) edited.add(event.name);
    });
    events.on("shown.bs.tab", reportTabs);
    // Plots have the size that the leading page asked for.
    page.jQuery("<style>").text("[data-carrel-follows] .shiny-plot-output img { max-width: 100%; height: auto }").appendTo("head");
  });

  /**
   * View-only guests can still scroll, copy, follow links and use the toolbar.
   * @param {any} event
   */
  function block(event) {
    const { target, type, key } = event;
    if (!event.isTrusted || !(target instanceof Element) || target.localName === "carrel-bar") return;
    const link = target.closest("a[href]:not(.shiny-download-link)");
    if (link && !link.getAttribute("href")?.startsWith("#")) return;
    const widget = target.closest("input, select, textarea, button, label, a, [contenteditable], [tabindex], .shiny-bound-input");
    if (!widget || (type === "keydown" && (key === "Tab" || event.ctrlKey || event.metaKey))) return;
    event.preventDefault();
    event.stopImmediatePropagation();
    if (type === "click" || type === "keydown") document.dispatchEvent(new CustomEvent("carrel:only-looks"));
  }
})();
