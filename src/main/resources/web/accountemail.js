// The section of the account page in which users confirm, change and remove their email address.
import { facts, get, post, remove } from "./api.js";
import { proven } from "./confirm.js";
import { fill, h } from "./dom.js";
import { t } from "./words.js";

/** @typedef {{ address?: string, confirmed?: boolean, canSend?: boolean, canReset?: boolean, resetAddress?: string, replacedAddress?: string }} Email */

const MAX_ADDRESS_LENGTH = 254;
const title = h("h2", { id: "email-title", tabindex: "-1" }, t("email.title"));
const state = h("div.email-state");
const outcome = h("p", { role: "status" });
const typed = h("input", { id: "address", type: "email", required: true, maxlength: MAX_ADDRESS_LENGTH, autocomplete: "email" });
const form = h("form", { hidden: true, onsubmit: change }, h("div.field", {}, h("label", { for: "address" }, t("email.new")), typed), h("div.row", {}, h("button.plain", { type: "submit" }, t("email.send"))));
/** @type {Email} */
let email = {};
let isBusy = false;

export const emailSection = h("section.sheet.account", { id: "email", "aria-labelledby": "email-title" }, title, state, form, outcome);

/** Loads the address. If a confirmation link has opened the page, confirms the new address first. */
export function showEmail() {
  const code = new URLSearchParams(location.search).get("confirm");
  if (code) history.replaceState(null, "", location.pathname);
  return run(async () => code && (await post("/me/email/confirmation", { code })) && t("email.confirmed"));
}

/** @param {() => Promise<string | null | undefined>} action returns the message for the user */
async function run(action) {
  if (isBusy) return;
  isBusy = true;
  const showError = (/** @type {Error} */ error) => fill(outcome, h("span.bad", {}, error.message));
  await action().then((message) => (outcome.textContent = message ?? ""), showError);
  await load().catch(showError);
  isBusy = false;
}

async function load() {
  email = await get("/me/email");
  const { address, confirmed, canSend, canReset, resetAddress, replacedAddress } = email;
  form.hidden = !canSend;
  if (!canSend) return fill(state, h("p", {}, t("email.no-server")));
  // A stolen token may have replaced the address, so the user must type it to confirm it.
  const needsConfirmation = canReset && address && address !== resetAddress && !replacedAddress;
  const warning = canReset && replacedAddress && h("p", {}, t("email.replaced", { address: replacedAddress }));
  const buttons = [
    needsConfirmation && button("button.primary", "email.confirm", () => post("/me/email", { address }), "email.confirmed"),
    confirmed && button("button.plain", "email.remove", () => remove("/me/email"), "email.removed"),
  ].filter(Boolean);
  fill(state, h("p", {}, address ? t("email.current", { address }) : t("email.none")), warning, h("p.soft", {}, resetHint()), buttons.length > 0 && h("div.row", {}, buttons));
}

function resetHint() {
  if (!email.canReset) return t("email.reset.never");
  if (email.resetAddress) return t("email.reset.on", { address: email.resetAddress });
  return t(email.address && !email.replacedAddress ? "email.reset.confirm" : "email.reset.add");
}

/**
 * @param {string} tag
 * @param {string} key of the label
 * @param {() => Promise<unknown>} request
 * @param {string} doneKey
 */
function button(tag, key, request, doneKey) {
  const action = async () => {
    if (!(await proven(facts().me.user, request))) return undefined;
    // The button is about to disappear.
    title.focus();
    return t(doneKey);
  };
  return h(tag, { key, type: "button", onclick: () => run(action) }, t(key));
}

/** @param {Event} event */
function change(event) {
  event.preventDefault();
  const address = typed.value.trim();
  const { me, password, again } = facts();
  // Some identity providers cannot re-authenticate their users, who get no reset links in any case.
  const skipsPassword = password === "none" || (again && !email.canReset);
  return run(async () => {
    if (!(await (skipsPassword ? post("/report-address", { address }) : proven(me.user, () => post("/me/email", { address }))))) return undefined;
    typed.value = "";
    return t(address === email.address && !skipsPassword ? "email.confirmed" : "email.link-sent", { address });
  });
}
