// What somebody set in a Shiny app is there again when its page is loaded anew: after a reload, or from the portal. This
// browser keeps it for the session's address, whose other pages can't read it, and puts it back when Shiny has begun.
(() => {
  "use strict";
  const KEY = "carrel.inputs";
  const MOST = 64 * 1024; // characters, of all inputs together
  const NEVER = new Set(["shiny.action", "shiny.password", "shiny.file"]);
  // a link with a query of its own asks for another state
  const page = location.pathname + location.search;
  const kept = read();
  const done = new Set();
  let begun = false;
  /** what was changed last; at first all that is put back */
  let suspects = Object.keys(kept);
  let touched = false;
  for (const name of ["pointerdown", "keydown", "input"]) addEventListener(name, ({ isTrusted }) => (touched ||= isTrusted), true);

  function read() {
    try {
      const all = JSON.parse(localStorage.getItem(KEY) ?? "null");
      return all && all.page === page ? all.inputs : {};
    } catch {
      return {};
    }
  }

  function write() {
    const text = JSON.stringify({ page, inputs: kept });
    try {
      if (text.length <= MOST) localStorage.setItem(KEY, text);
      else localStorage.removeItem(KEY);
    } catch {
      // this browser keeps nothing: the page begins as its app has it
    }
  }

  /**
   * By the way in which the app's server would change it.
   * @param {Element} element
   * @param {any} binding of Shiny's
   */
  function restore(element, binding) {
    // somebody else's session is shown as it is there (mirror.js)
    if (["view", "work"].includes(document.documentElement.dataset.carrelRole ?? "")) return;
    const id = binding.getId(element);
    if (!(id in kept) || done.has(id) || NEVER.has(binding.getType(element))) return;
    done.add(id); // what the app shows anew later is its own
    const value = kept[id];
    if (JSON.stringify(binding.getValue(element)) === JSON.stringify(value)) return;
    const isSpan = element.classList.contains("shiny-date-range-input");
    try {
      binding.receiveMessage(element, { value: isSpan ? { start: value[0], end: value[1] } : value });
    } catch (error) {
      console.warn(`carrel: could not restore the value of the input ${id}`, error);
    }
  }

  function install() {
    const { Shiny, jQuery: $ } = /** @type {any} */ (window);
    if (!Shiny || !$) return;
    $(document).on("shiny:sessioninitialized", () => {
      begun = true;
      $(".shiny-bound-input").each((/** @type {number} */ _, /** @type {Element} */ element) => restore(element, $(element).data("shiny-input-binding")));
    });
    $(document).on("shiny:bound", (/** @type {any} */ { target, binding, bindingType }) => {
      if (begun && bindingType === "input") restore(target, binding);
    });
    $(document).on("shiny:inputchanged", (/** @type {any} */ { name, value, el, inputType }) => {
      // what somebody who was let in has set comes without its element (mirror.js)
      if (!begun || !(el || document.getElementById(name)?.matches(".shiny-bound-input:not([type=password])"))) return;
      if (touched) suspects = [name];
      if (NEVER.has(inputType)) return;
      kept[name] = value;
      write();
    });
  }

  // what was set may be what broke the app, and would break it after each reload
  document.addEventListener("carrel:link", (/** @type {any} */ { detail: { state, reason } }) => {
    if (state !== "gone" || !/^(error:|the app) /.test(reason)) return;
    begun = false;
    for (const name of suspects) delete kept[name];
    write();
  });

  if ("Shiny" in window) install();
  else document.addEventListener("DOMContentLoaded", install);
})();
