// Restores a Shiny page's inputs when the page is reloaded or reopened from the portal. The browser stores the values
// for the session's address. An input gets either exactly its stored value or the value that the app gives it.
(() => {
  "use strict";
  const KEY = "carrel.inputs";
  const MAX_CHARACTERS = 64 * 1024; // of all inputs together
  // A list that depends on other inputs is refilled several times. But an app that insists on its own value must win.
  const MAX_RESTORES = 5;
  const bindings = /** @type {any} */ (window).carrelBindings;
  // A link with another query string asks for another state.
  const page = location.pathname + location.search;
  /** @type {Map<string, unknown>} */
  const stored = new Map(Object.entries(opensBookmark() ? {} : read()));
  /** @type {Map<string, number>} the inputs that are still being restored, and how often each one has been set */
  const pending = new Map([...stored.keys()].map((id) => [id, 0]));
  /** @type {Map<string, string>} the last value that each pending input has reported */
  const reported = new Map();
  /** the inputs that changed last */
  let suspects = [...stored.keys()];
  let isActive = false;
  let isEdited = false;

  function opensBookmark() {
    const [navigation] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
    return /[?&]_(inputs|values|state_id)_/.test(location.search) && navigation?.type !== "reload";
  }

  function read() {
    try {
      const all = JSON.parse(localStorage.getItem(KEY) ?? "null");
      return all?.page === page ? all.inputs : {};
    } catch {
      return {};
    }
  }

  function write() {
    const text = JSON.stringify({ page, inputs: Object.fromEntries(stored) });
    try {
      localStorage.removeItem(KEY);
      if (text.length <= MAX_CHARACTERS) localStorage.setItem(KEY, text);
    } catch {
      // Without storage, the page starts with the app's defaults.
    }
  }

  /** @param {string} id */
  function restorable(id) {
    const input = bindings.find(id);
    return input && !bindings.isButton(input) && !input.element.matches("[type=password], [type=file]") && !input.name.endsWith(":shiny.password") ? input : undefined;
  }

  /** @param {string} id */
  async function restore(id) {
    const input = restorable(id);
    const count = pending.get(id);
    if (!isActive || !input || count === undefined) return;
    const isUnchanged = bindings.has(input, stored.get(id));
    const result = isUnchanged ? "set" : await bindings.set(input, stored.get(id));
    if (result === "damaged") {
      // Only a new page has the app's default again.
      forget([id]);
      location.reload();
    } else if (result === "set") {
      if (isEdited || count >= MAX_RESTORES) pending.delete(id);
      else pending.set(id, isUnchanged ? Math.max(count, 1) : count + 1);
    }
  }

  /** @param {string[]} ids */
  function forget(ids) {
    isActive = false;
    for (const id of ids) stored.delete(id);
    write();
  }

  /**
   * From now on, the server's updates are responses to the user, and must not be undone.
   * @param {string} id
   */
  function edited(id) {
    isEdited = true;
    suspects = [id];
    for (const [other, count] of pending) if (other === id || count > 0) pending.delete(other);
  }

  /** @param {any} event */
  function changed(event) {
    const { name: id, value, priority } = event;
    if (!isActive || event.isDefaultPrevented() || id.startsWith(".")) return;
    if (pending.has(id) && JSON.stringify(value) === JSON.stringify(stored.get(id))) return;
    if (bindings.find(id) ? !bindings.isSetByServer(id) : bindings.lastAction() > 0) edited(id);
    if (pending.has(id)) {
      // A refused attempt can make the binding report its unchanged value again.
      if (reported.get(id) !== JSON.stringify(value)) setTimeout(restore, 0, id);
      reported.set(id, JSON.stringify(value));
    } else if (isEdited && priority !== "event" && restorable(id)) {
      stored.set(id, value);
      write();
    }
  }

  bindings.onServerChange(restore);
  bindings.withShiny((/** @type {any} */ events) => {
    events.on("shiny:sessioninitialized", () => {
      isActive = true;
      // A page that joins a running Shiny session shows that session's values (mirror.js).
      if ("carrelFollows" in document.documentElement.dataset) pending.clear();
      write();
      for (const id of pending.keys()) restore(id);
    });
    events.on("shiny:inputchanged", changed);
  });
  document.addEventListener("carrel:remote-input", (/** @type {any} */ { detail: id }) => edited(id));

  // The last change may have crashed the app, and would crash it again after each reload.
  document.addEventListener("carrel:link", (/** @type {any} */ { detail: { state, reason } }) => {
    if (state === "gone" && /^(error:|the app) /.test(reason)) forget(suspects);
  });
})();
