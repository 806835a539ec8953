// Both ends of the sign-in for a frame on another site. The frame cannot use the portal's cookies, so a popup window
// signs in and sends the result to the frame. Only pages of the portal can receive these messages.

/**
 * Runs in the frame.
 * @param {HTMLAnchorElement} button links to the popup's page, which also accepts the grant
 */
export function signInByWindow(button) {
  /** @type {Window | null} */
  let popup = null;
  button.addEventListener("click", (event) => {
    popup = open(button.href, "_blank", "popup,width=520,height=720");
    if (popup) event.preventDefault();
  });
  addEventListener("message", ({ origin, source, data }) => {
    if (origin !== location.origin || !popup || source !== popup) return;
    popup.close();
    const form = Object.assign(document.createElement("form"), { method: "post", action: button.href });
    form.append(Object.assign(document.createElement("input"), { type: "hidden", name: "grant", value: data }));
    document.body.append(form);
    form.submit();
  });
}

/**
 * Runs in the popup. If a provider's page has detached it from the frame, it stays open and shows instructions.
 * @param {string} grant
 */
export function answerFrame(grant) {
  opener?.postMessage(grant, location.origin);
}
