// The keyboard shortcuts of the search on Home.

/** @param {HTMLInputElement} search the field that searches both the apps and the library */
export function addShortcuts(search) {
  document.addEventListener("keydown", focusOnSlash);
  search.addEventListener("keydown", (event) => {
    if (event.key === "Escape" && search.value) {
      event.preventDefault();
      search.value = "";
      search.dispatchEvent(new Event("input"));
    }
    /** @type {HTMLElement | null} */
    const first = document.querySelector(".catalogue a.button, #library tbody th a");
    if (event.key === "ArrowDown") first?.focus();
    if (event.key === "Enter" && search.value.trim()) first?.click();
  });
}

/** @param {KeyboardEvent} event */
function focusOnSlash(event) {
  const isTyping = event.target instanceof Element && event.target.closest("input, textarea, select, dialog");
  if (event.key !== "/" || isTyping || event.ctrlKey || event.metaKey || event.altKey) return;
  event.preventDefault();
  /** @type {HTMLInputElement | null} */
  const field = document.querySelector("section:not([hidden]) input[type=search]");
  field?.focus();
  field?.select();
}
