// Dialogs for confirmations, forms and session logs.
import { facts, post, remove, text, Trouble } from "./api.js";
import { h } from "./dom.js";
import { t } from "./words.js";

const AGAIN_MS = 3000;
const MAX_REASON = 200; // characters
await Promise.all(["fields.css", "dialogs.css"].filter((file) => !document.querySelector(`link[href$="/${file}"]`)).map(loadStyles));

/** @param {string} file */
export function loadStyles(file) {
  return new Promise((settle) => {
    document.head.append(h("link", { rel: "stylesheet", href: new URL(file, import.meta.url).href, onload: settle, onerror: settle }));
  });
}

/**
 * Opens a modal dialog; Esc and `close` end it, and the browser gives the focus back. A click beside the dialog closes
 * it only if it has no field, so that a stray click loses nothing.
 * @param {string} title
 * @param {any[]} matter
 * @return {HTMLDialogElement}
 */
export function dialog(title, ...matter) {
  const box = h("dialog", { "aria-labelledby": "dialog-title" }, h("h2", { id: "dialog-title" }, title), ...matter);
  box.addEventListener("click", (/** @type {Event} */ event) => event.target === box && !box.querySelector("input, textarea") && box.close());
  box.addEventListener("close", () => box.remove());
  // A closed dialog is removed only at the next frame. Until then, its title would label the new dialog.
  for (const closed of document.querySelectorAll("dialog:not([open])")) closed.remove();
  document.body.append(box);
  box.showModal();
  return box;
}

/**
 * @param {string} title
 * @param {string} sentence
 * @param {string} verb
 * @param {any[]} more content below the sentence
 * @return {Promise<boolean>} true only if the user pressed the confirm button
 */
export function confirm(title, sentence, verb, ...more) {
  return new Promise((settle) => {
    const no = h("button.plain", { type: "button", autofocus: true }, t("frame.cancel"));
    const yes = h("button.danger", { type: "button" }, verb);
    const box = dialog(title, h("p", {}, sentence), ...more, h("div.row.end", {}, no, yes));
    no.onclick = () => box.close();
    yes.onclick = () => {
      settle(true);
      box.close();
    };
    box.addEventListener("close", () => settle(false));
  });
}

/**
 * Shows the end of a session's log, and polls it while the dialog is open.
 * @param {string} session
 * @param {string} title
 */
export function showLog(session, title) {
  const lines = h("pre.log", { tabindex: "0", "aria-label": t("log.lines") });
  const close = h("button.plain", { type: "button", autofocus: true }, t("frame.close"));
  const box = dialog(t("log.title", { title }), lines, h("div.row.end", {}, close));
  box.classList.add("wide");
  close.onclick = () => box.close();
  const read = async () => {
    try {
      const log = await text(`/sessions/${session}/logs?lines=400`, 403, 404);
      const atEnd = lines.scrollTop + lines.clientHeight >= lines.scrollHeight - 8;
      lines.textContent = log || t("log.empty");
      if (atEnd) lines.scrollTop = lines.scrollHeight;
    } catch (trouble) {
      const status = trouble instanceof Trouble ? trouble.status : 0;
      const sentence = trouble instanceof Error ? trouble.message : String(trouble);
      if (status === 403 || status === 404) clearInterval(timer);
      lines.textContent = status === 404 ? t("wait.gone") : sentence;
    }
  };
  read();
  const timer = setInterval(read, AGAIN_MS);
  box.addEventListener("close", () => clearInterval(timer));
}

/**
 * Stops a session after confirmation. A user who stops another user's session can give a reason.
 * @param {{ id: string, owner: string, workspace?: { state: string } }} session
 * @param {string} title
 */
export async function stop(session, title) {
  const reason = stopReason();
  const field = session.owner !== facts().me?.user && reason.field;
  const sentence = t(session.workspace ? `bar.workspace.${session.workspace.state}` : "stop.sentence");
  if (!(await confirm(t("stop.title", { title }), sentence, t("stop.verb"), field))) return;
  await remove(`/sessions/${session.id}${reason.query()}`);
}

/** Returns a field for the reason of a stop, and a function that turns its value into a query string. */
export function stopReason() {
  const why = h("input", { id: "stop-reason", maxlength: MAX_REASON, autocomplete: "off" });
  return { field: h("div.field", {}, h("label", { for: why.id }, t("stop.reason")), why), query: () => why.value && `?reason=${encodeURIComponent(why.value)}` };
}

/**
 * Starts an ended session again without its saved workspace, after confirmation.
 * @param {{ app: string, name: string }} session
 * @param {string} title
 * @param {Record<string, string>} choices
 */
export async function startFresh({ app, name }, title, choices) {
  if (!(await confirm(t("fresh.title", { title }), t("fresh.sentence"), t("fresh.verb")))) return;
  location.assign((await (await post("/sessions", { app, name, choices, fresh: true })).json()).url);
}
