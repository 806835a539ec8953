// The forms with which the staff hands out, corrects, extends and returns work. Each resolves when its dialog closes.
import { post } from "./api.js";
import { dialog } from "./dialogs.js";
import { h } from "./dom.js";
import { toast } from "./frame.js";
import { n, t, userName } from "./words.js";

/** @typedef {Record<string, any>} Info a REST resource */

/** @param {string} path the REST path of the course's assignments */
export function handOut(path) {
  const fields = [field("name", "name", { required: true, maxlength: 80 }), folderField("folder"), timeField("start", "start"), timeField("deadline", "deadline")];
  return ask(t("work.add"), t("work.hand-out"), fields, (values) => post(path, { ...values, start: instant(values.start), deadline: instant(values.deadline) }));
}

/**
 * @param {string} path the REST path of the assignment
 * @param {Info} assignment
 * @param {"start" | "deadline"} name
 */
export function changeTime(path, assignment, name) {
  return ask(assignment.name, t("courses.save"), [timeField(name, name, assignment[name])], (values) => post(`${path}/${name}`, { [name]: instant(values[name]) }));
}

/**
 * @param {string} path the REST path of the student
 * @param {Info} student
 */
export function extend(path, { label, deadline }) {
  const fields = [timeField("deadline", "extension", deadline)];
  return ask(t("work.extend-title", { name: label }), t("courses.save"), fields, (values) => post(`${path}/deadline`, { deadline: instant(values.deadline) }));
}

/** @param {string} path the REST path of the assignment */
export function correct(path) {
  return ask(t("work.correct"), t("work.hand-out"), [h("p", {}, t("work.correct-what")), folderField("correction")], (values) => send(`${path}/corrections`, values));
}

/**
 * @param {string} path the REST path of the assignment
 * @param {Info} [student] omitted for the whole class
 */
export function returnFeedback(path, student) {
  const options = ["subfolders", "same"].map((value) => h("option", { value }, t(`work.layout.${value}`)));
  const layout = !student && labeled("layout", h("select", { name: "layout" }, options));
  const title = student ? t("work.return-title", { name: student.label }) : t("work.return-all");
  return ask(title, t("work.return"), [folderField("feedback"), layout], (values) => send(`${path}/feedback`, { folder: values.folder, confirm: values.confirm, user: student?.user, subfolders: values.layout === "subfolders" }));
}

/**
 * @param {string} path
 * @param {object} request
 */
async function send(path, request) {
  const { students, skipped, leftOut } = await (await post(path, request)).json();
  const notes = [skipped.length > 0 && t("work.skipped", { names: skipped.map(userName).join(", ") }), leftOut.length > 0 && t("work.left-out", { names: leftOut.join(", ") })].filter(Boolean);
  if (notes.length === 0) return toast(n("work.sending", students));
  // A toast would disappear before the names have been read.
  return () => dialog(n("work.sending", students), notes.map((note) => h("p", {}, note)), h("form.row.end", { method: "dialog" }, h("button.plain", {}, t("frame.close"))));
}

/**
 * @param {string} title
 * @param {string} verb
 * @param {any[]} fields
 * @param {(values: Info) => Promise<unknown>} save may return a function, which runs after the dialog has closed
 */
function ask(title, verb, fields, save) {
  const problem = h("p", { role: "alert" });
  const confirmation = h("div");
  const submit = h("button.primary", {}, verb);
  const cancel = h("button.plain", { type: "button", onclick: () => box.close() }, t("frame.cancel"));
  const form = h("form", { onsubmit }, fields, problem, confirmation, h("div.row.end", {}, cancel, submit));
  const box = dialog(title, form);
  return new Promise((resolve) => box.addEventListener("close", resolve));

  /** @param {Event} event */
  async function onsubmit(event) {
    event.preventDefault();
    submit.disabled = true;
    try {
      const next = await save(Object.fromEntries(new FormData(form)));
      box.close();
      if (typeof next === "function") next();
    } catch (error) {
      const { message, word, cause } = /** @type {Info} */ (error);
      problem.textContent = message;
      confirmation.replaceChildren(word === "unconfirmed-files" ? confirmBox(cause.values) : "");
      submit.disabled = false;
      submit.focus();
    }
  }
}

/** @param {Info} refusal has no matches if the server could not compare the files, or runs an older version */
function confirmBox({ code, count, matches }) {
  const listed = JSON.parse(matches ?? "[]");
  const unlisted = Number(count ?? 0) - listed.length;
  const label = unlisted > 0 ? n("work.confirm-all", Number(count)) : t("work.confirm-files");
  const list = listed.length > 0 && h("ul", { tabindex: 0, "aria-label": t("work.matches") }, listed.map(matchItem));
  const checkbox = h("input", { type: "checkbox", name: "confirm", value: code });
  return h("div.matches", {}, list, unlisted > 0 && h("p", {}, n("work.unlisted", unlisted)), h("label.check", {}, checkbox, label));
}

/** @param {Info} match */
function matchItem({ path, reason, users = [] }) {
  return h("li", {}, h("p", {}, path), h("p.hint", {}, t(`work.match.${reason}`, { names: users.map(userName).join(", ") })));
}

/** @param {string} local */
function instant(local) {
  return local ? new Date(local).toISOString() : undefined;
}

/**
 * @param {string} name
 * @param {string} key
 * @param {string} [time]
 */
function timeField(name, key, time) {
  const value = time && new Date(Date.parse(time) - new Date(time).getTimezoneOffset() * 60000).toISOString().slice(0, 16);
  return field(name, key, { type: "datetime-local", value });
}

/** @param {string} key */
function folderField(key) {
  const input = h("input", { name: "folder", required: true, maxlength: 1000, autocapitalize: "none" });
  const onclick = async () => {
    const { pickFolder } = await import("./folderpicker.js");
    input.value = (await pickFolder({ title: t("work.field.folder"), verb: t("work.choose"), start: { path: "" } }))?.path ?? input.value;
  };
  return labeled(key, input, h("div.row.with-button", {}, input, h("button.plain", { type: "button", onclick }, t("work.browse"))));
}

/**
 * @param {string} name
 * @param {string} key
 * @param {object} attributes
 */
function field(name, key, attributes) {
  return labeled(key, h("input", { name, ...attributes }));
}

/**
 * @param {string} key selects the label and the hint
 * @param {HTMLInputElement} control
 * @param {HTMLElement} [line] the element that contains the control
 */
function labeled(key, control, line = control) {
  control.id = `assignment-${control.name}`;
  const hint = h("p.hint", { id: `${control.id}-hint` }, t(`work.hint.${key}`));
  control.setAttribute("aria-describedby", hint.id);
  return h("div.field", {}, h("label", { for: control.id }, t(`work.field.${key}`)), line, hint);
}
