// The dialog of "Run as a job".

import { post } from "./api.js";
import { choicesOf } from "./choices.js";
import { dialog } from "./dialogs.js";
import { h } from "./dom.js";
import { printable } from "./filepaths.js";
import { field } from "./form.js";
import { duration, t } from "./words.js";

const MAX_HOURS = 168;
// Later, the only node that knows the ticket may have left the cluster.
const TICKET_TIMEOUT_MS = 5 * 60_000;

/**
 * @param {string} directory
 * @param {string} name
 * @param {import("./filejobs.js").Plan} plan
 * @param {Record<string, any>[]} editors
 */
export function askToRun(directory, name, { kind, command, output }, editors) {
  const preferred = editors.find((app) => app.kind === kind && app.available);
  const editor = h("select", { onchange: showChoices }, editors.map((app) => h("option", { value: app.id, selected: app === preferred }, app.title)));
  const options = h("div");
  const hours = h("input", { type: "number", min: 0.1, max: MAX_HOURS, step: "any" });
  const problem = h("p.bad", { role: "alert" });
  const submit = h("button.primary", { type: "submit" }, t("files.job.submit"));
  const form = h(
    "form",
    { onsubmit: start },
    h("p", {}, t("files.job.text"), " ", output && t("files.job.output", { name: printable(output) })),
    field("job-app", t("files.job.app"), editor, t("files.job.app-hint")),
    options,
    field("job-hours", t("files.job.hours"), hours, t("files.job.hours-hint")),
    problem,
    h("div.row.end", {}, h("button.plain", { type: "button", onclick: () => box.close() }, t("frame.cancel")), submit),
  );
  const box = dialog(t("files.job.title", { name: printable(name) }), form);
  // One ticket starts at most one job, so the user can safely press the button again after a lost response.
  const ticket = crypto.getRandomValues(new Uint32Array(4)).join("-");
  let first = true;
  let deadline = Infinity;
  /** @type {ReturnType<typeof choicesOf> | undefined} */
  let choices;
  showChoices();

  function showChoices() {
    const app = editors[editor.selectedIndex];
    choices = app.choices && choicesOf(app);
    options.replaceChildren(choices?.part ?? "");
    options.hidden = !choices;
  }

  /** @param {Event} event */
  async function start(event) {
    event.preventDefault();
    if (submit.ariaDisabled) return;
    submit.ariaDisabled = "true";
    const sentAt = Date.now();
    if (sentAt > deadline) {
      problem.textContent = t("files.job.uncertain");
      return;
    }
    problem.textContent = "";
    const timeLimitSeconds = hours.value ? Math.round(hours.value * 3600) : undefined;
    try {
      const response = await post("/jobs", { app: editor.value, command, directory, timeLimitSeconds, choices: choices?.chosen(), ticket, first });
      const job = await response.json();
      box.close();
      showSubmitted(job);
    } catch (error) {
      const { message, status = 0 } = /** @type {Error & { status?: number }} */ (error);
      problem.textContent = message;
      first = false;
      if (status < 400 || status >= 500) {
        // The job may have started, and the ticket finds it only with the same editor.
        editor.disabled = true;
        deadline = Math.min(deadline, sentAt + TICKET_TIMEOUT_MS);
      }
    }
    submit.ariaDisabled = null;
  }
}

/**
 * The page stays open, because leaving it would cancel an upload.
 * @param {Record<string, any>} session
 */
function showSubmitted({ job }) {
  const close = h("button.plain", { type: "button", onclick: () => box.close() }, t("frame.close"));
  const link = h("a.button.primary", { href: "/jobs", autofocus: true }, t("files.job.show"));
  const box = dialog(t("files.job.submitted"), h("p", {}, t("files.job.limit", { time: duration(job.timeLimitSeconds * 1000) })), h("div.row.end", {}, close, link));
}
