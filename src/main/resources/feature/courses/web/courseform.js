// The form for creating or editing a course.
import { post } from "./api.js";
import { dialog } from "./dialogs.js";
import { h } from "./dom.js";
import { now, t } from "./words.js";

/** @typedef {Record<string, any>} Info a REST resource */

const MINUTE_MS = 60 * 1000;
const DAY_MINUTES = 24 * 60;

/**
 * @param {{ apps: Info[], groups: Info[] }} options
 * @param {Info} [course] omitted for a new course
 * @return {Promise<unknown>} resolves when the dialog closes
 */
export function courseForm({ apps, groups }, course) {
  const plan = course?.plan ?? fresh(apps);
  const [day, from] = plan.begins.split("T");
  // A course keeps its group even if the group has no members left.
  const members = new Map([...plan.groups.map((/** @type {string} */ name) => [name, 0]), ...groups.map((group) => [group.name, group.members])]);
  const wrong = h("p", { role: "alert" });
  const submit = h("button.primary", {}, t("courses.save"));
  const form = h(
    "form",
    { onsubmit: save },
    field("title", { value: plan.title, maxlength: 80, autofocus: true }),
    h("fieldset", {}, h("legend", {}, t("courses.field.apps")), apps.map(({ id, title }) => check("apps", id, title, plan.apps.includes(id)))),
    members.size > 0 && h("fieldset", { onchange: count }, h("legend", {}, t("courses.field.groups")), [...members].map(([name, size]) => check("groups", name, `${name} (${size})`, plan.groups.includes(name)))),
    h("div.row", {}, field("people", { type: "number", min: 1, max: 1000, value: plan.people }), field("weeks", { type: "number", min: 1, max: 53, value: plan.weeks })),
    h("div.row", {}, field("day", { type: "date", value: day }), field("from", { type: "time", value: from }), field("until", { type: "time", value: clock(minutes(from) + plan.minutes) })),
    h("p.hint", {}, t("courses.zone", plan)),
    plan.reserve < 100 && field("reserve", { type: "number", min: 50, max: 100, value: plan.reserve }),
    h("div", { hidden: !apps.some((app) => app.warms) }, check("warm", "yes", t("courses.field.warm"), plan.warm), h("p.hint", {}, t("courses.warm-hint"))),
    h("div", { hidden: !apps.some((app) => app.editor) }, check("editors", "yes", t("courses.field.editors"), plan.editors === true), h("p.hint", {}, t("courses.editors-hint"))),
    wrong,
    h("div.row.end", {}, h("button.plain", { type: "button", onclick: () => box.close() }, t("frame.cancel")), submit),
  );
  const box = dialog(course ? plan.title : t("courses.add"), form);
  return new Promise((settle) => box.addEventListener("close", settle));

  function count() {
    const people = new FormData(form).getAll("groups").reduce((sum, name) => sum + members.get(name), 0);
    if (people) form.elements.people.value = people;
  }

  /** @param {Event} event */
  async function save(event) {
    event.preventDefault();
    const planned = { ...read(new FormData(form)), zone: plan.zone };
    wrong.textContent = planned.apps.length === 0 ? t("courses.no-app") : planned.minutes === 0 || planned.minutes > DAY_MINUTES / 2 ? t("courses.too-long") : "";
    if (wrong.textContent) return;
    submit.disabled = true;
    try {
      await post(course ? `/courses/${course.id}` : "/courses", planned);
      box.close();
    } catch (trouble) {
      wrong.textContent = /** @type {Error} */ (trouble).message;
      submit.disabled = false;
    }
  }
}

/** @param {Info[]} apps */
function fresh(apps) {
  const tomorrow = new Date(now() + (DAY_MINUTES - new Date().getTimezoneOffset()) * MINUTE_MS).toISOString().slice(0, 10);
  const zone = new Intl.DateTimeFormat().resolvedOptions().timeZone;
  return { apps: apps.length === 1 ? [apps[0].id] : [], groups: [], begins: `${tomorrow}T09:00`, zone, minutes: 90, weeks: 1, warm: true };
}

/** @param {FormData} said */
function read(said) {
  return {
    title: said.get("title"),
    apps: said.getAll("apps"),
    groups: said.getAll("groups"),
    people: Number(said.get("people")),
    begins: `${said.get("day")}T${said.get("from")}`,
    minutes: (minutes(String(said.get("until"))) - minutes(String(said.get("from"))) + DAY_MINUTES) % DAY_MINUTES,
    weeks: Number(said.get("weeks")),
    warm: said.has("warm"),
    editors: said.has("editors"),
    reserve: Number(said.get("reserve") ?? 100),
  };
}

/** @param {string} time such as `09:30` */
function minutes(time) {
  return Math.floor(Date.parse(`1970-01-01T${time}Z`) / MINUTE_MS);
}

/** @param {number} sinceMidnight */
function clock(sinceMidnight) {
  return new Date(sinceMidnight * MINUTE_MS).toISOString().slice(11, 16);
}

/**
 * @param {string} name
 * @param {object} attributes
 */
function field(name, attributes) {
  const id = `course-${name}`;
  return h("div.field", {}, h("label", { for: id }, t(`courses.field.${name}`)), h("input", { id, name, required: true, ...attributes }));
}

/**
 * @param {string} name
 * @param {string} value
 * @param {string} label
 * @param {boolean} checked
 */
function check(name, value, label, checked) {
  return h("label.check", {}, h("input", { type: "checkbox", name, value, checked }), label);
}
