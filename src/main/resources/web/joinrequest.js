// The toolbar's dialog in which a session's owner answers a request to join. It is loaded on demand.
// The dialog opens while the owner is working, so allowing takes two steps that no single click or key can complete.

/** @typedef {{ user: string, role: string }} JoinRequest */

/**
 * @param {object} bar provided by the toolbar
 * @param {ShadowRoot} bar.root
 * @param {(key: string, values?: object) => string} bar.t returns one of the toolbar's messages
 * @param {(verb: string, body?: object) => Promise<any>} bar.post
 * @param {(tag: string, attributes: object, ...children: any[]) => HTMLElement} bar.element
 */
export function consentDialog({ root, t, post, element }) {
  /** @type {{ request: JoinRequest, dialog: HTMLDialogElement } | undefined} */
  let shown;

  /**
   * Each request gets a new dialog, so that consent never passes to another user or role.
   * @param {JoinRequest} [request] the request that is waiting, if any
   * @param {boolean} [hasSecrets] whether the session has its owner's personal secrets
   */
  function show(request, hasSecrets = false) {
    if (shown?.dialog.open && shown.request.user === request?.user && shown.request.role === request?.role) return;
    shown?.dialog.close();
    shown = request && { request, dialog: open(request, hasSecrets) };
  }

  /** @param {JoinRequest} request @param {boolean} hasSecrets */
  function open(request, hasSecrets) {
    const title = element("h2", { id: "consent-title", tabindex: "-1", autofocus: "" }, request.role === "view" ? t("asks-view", request) : t("asks-work", request));
    const agree = /** @type {HTMLInputElement} */ (element("input", { type: "checkbox", "data-act": "agree" }));
    const decline = element("button", { type: "button", "data-act": "decline" }, t("decline"));
    const allow = element("button", { type: "button", class: "keep", "data-act": "let-in", disabled: "" }, t("let-in"));
    const problem = element("p", { class: "trouble", role: "alert" });
    const dialog = /** @type {HTMLDialogElement} */ (
      element(
        "dialog",
        { class: "card", "aria-labelledby": "consent-title" },
        title,
        ...(hasSecrets ? [element("p", { class: "caution" }, t("secrets"))] : []),
        element("p", { class: "row" }, element("label", {}, agree, t("agree", request))),
        problem,
        element("p", { class: "acts" }, decline, allow),
      )
    );
    /** @param {boolean} yes */
    const answer = (yes) => post("answer", { user: request.user, yes }).then(() => dialog.close(), () => (problem.textContent = t("failed")));
    const updateButton = () => allow.toggleAttribute("disabled", !agree.checked);
    agree.onchange = updateButton;
    allow.onclick = () => answer(true);
    decline.onclick = dialog.oncancel = () => answer(false);
    dialog.onclose = () => dialog.remove();
    // Text shows that the owner is still typing for the app, so the tabs and spaces before it were not an answer.
    dialog.onkeydown = ({ key }) => {
      if (!/^\S$/u.test(key)) return;
      title.focus();
      agree.checked = false;
      updateButton();
    };
    root.append(dialog);
    dialog.showModal();
    return dialog;
  }

  return { show };
}
