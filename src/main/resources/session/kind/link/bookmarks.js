// Shiny builds a bookmark link from the page's address, which belongs to one user's session. When the app displays such
// a link, this script replaces it with the app's address on the portal, which works for everybody and does not expire.
(() => {
  "use strict";
  const TIMEOUT_MS = 5000;
  // Other messages may put the link into the address bar, where it must keep the page's origin.
  const DISPLAYED = /^\{"(modal|notification|errors|values|shiny-insert-ui)":/;
  const root = new URL(".", /** @type {HTMLScriptElement} */ (document.currentScript).src);
  const base = `${location.origin}${location.pathname}?`;
  const bookmark = new RegExp(`${base.replace(/\W/g, "\\$&")}(?=_(inputs|values|state_id)_)`, "g");

  /** @returns {Promise<string>} the start of a link, up to the bookmark's parameters */
  async function permanentBase() {
    try {
      const response = await fetch(new URL(".carrel/state", root), { signal: AbortSignal.timeout(TIMEOUT_MS) });
      const { portalUrl, app } = await response.json();
      const path = location.pathname.slice(root.pathname.length);
      return app ? `${portalUrl}app/${app}?${path && `carrel-to=${encodeURIComponent(path)}&`}` : base;
    } catch {
      return base;
    }
  }

  document.addEventListener("carrel:socket", (/** @type {any} */ { detail: socket }) => {
    const fire = socket.fire.bind(socket);
    /** @type {Promise<string> | undefined} after the first bookmark, all events wait for it and so keep their order */
    let lookup;
    socket.fire = (/** @type {any} */ event) => {
      const { data } = event;
      const hasBookmark = typeof data === "string" && DISPLAYED.test(data) && data.search(bookmark) >= 0;
      if (hasBookmark) lookup ??= permanentBase();
      if (lookup) lookup.then((link) => fire(hasBookmark ? new MessageEvent("message", { data: data.replace(bookmark, () => link) }) : event));
      else fire(event);
    };
  });
})();
