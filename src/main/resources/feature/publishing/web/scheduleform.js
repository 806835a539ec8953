// Describes a schedule, and edits it in a dialog.
import { get, post } from "./api.js";
import { h } from "./dom.js";
import { toast } from "./frame.js";
import { parameterField } from "./runparameters.js";
import { locale, n, t } from "./words.js";

/** @typedef {Record<string, any>} Info a REST resource */

const WEEKDAYS = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
/** @type {Record<string, string[]>} the fields that each frequency needs, in addition to the time zone */
const FIELDS = { minutes: ["interval"], hourly: ["minute"], daily: ["time"], weekly: ["weekdays", "time"], monthly: ["day", "time"] };

/** @param {string} day one of `WEEKDAYS` */
function weekdayName(day) {
  // 1 January 2024 was a Monday.
  return new Date(2024, 0, 1 + WEEKDAYS.indexOf(day)).toLocaleDateString(locale, { weekday: "long" });
}

/** @param {Info} schedule */
export function describe({ frequency, interval, minute, time, weekdays = [], day, zone }) {
  if (frequency === "minutes") return n("schedule.every", interval);
  const localTime = time && new Date(`2024-01-01T${time}`).toLocaleTimeString(locale, { timeStyle: "short" });
  return t(`schedule.summary.${frequency}`, { minute, time: localTime, weekdays: new Intl.ListFormat(locale).format(weekdays.map(weekdayName)), day, zone });
}

/**
 * @param {string} path of the app in the REST API
 * @param {Info} info
 * @param {boolean} isOwner only owners set parameters and get the emails about failures
 */
export async function scheduleForm(path, { schedule, minInterval }, isOwner) {
  const { field, formDialog } = await import("./form.js");
  const browserZone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const initial = { frequency: "daily", interval: Math.max(15, minInterval), minute: 0, time: "07:00", weekdays: WEEKDAYS.slice(0, 5), day: 1, zone: browserZone, ...schedule };
  const number = (/** @type {number} */ value, /** @type {number} */ min, /** @type {number} */ max) => h("input", { type: "number", required: true, value, min, max });
  const frequency = h("select", {}, Object.keys(FIELDS).map((value) => h("option", { value, selected: value === initial.frequency }, t(`schedule.frequency.${value}`))));
  const zones = [...new Set([...Intl.supportedValuesOf("timeZone"), "UTC", initial.zone])].sort();
  const zone = h("select", {}, zones.map((value) => h("option", { value, selected: value === initial.zone }, value)));
  const [interval, minute, day] = [number(initial.interval, minInterval, 1440), number(initial.minute, 0, 59), number(initial.day, 1, 31)];
  const time = h("input", { type: "time", required: true, value: initial.time });
  const weekdays = WEEKDAYS.map((value) => h("input", { type: "checkbox", value, checked: initial.weekdays.includes(value) }));
  const fields = {
    interval: field("schedule-interval", t("schedule.interval"), interval),
    minute: field("schedule-minute", t("schedule.minute"), minute),
    weekdays: h("div.row", { role: "group", "aria-label": t("schedule.weekdays") }, weekdays.map((box) => h("label.check", {}, box, weekdayName(box.value)))),
    day: field("schedule-day", t("schedule.day"), day, t("schedule.day-hint")),
    time: field("schedule-time", t("schedule.time"), time),
  };
  frequency.onchange = () => {
    for (const [name, element] of Object.entries(fields)) {
      element.hidden = !FIELDS[frequency.value].includes(name);
      // An invalid value in a hidden field would block the form.
      for (const input of element.querySelectorAll("input")) input.disabled = element.hidden;
    }
  };
  frequency.onchange();
  const content = [field("schedule-frequency", t("schedule.repeat"), frequency), ...Object.values(fields), field("schedule-zone", t("schedule.zone"), zone)];
  const [parameters, address] = isOwner ? await Promise.all([parameterField(schedule?.parameters), addressField()]) : [];
  return formDialog(t("schedule.title"), t("published.save"), [...content, parameters?.element, address?.element], async () => {
    const values = { interval: interval.valueAsNumber, minute: minute.valueAsNumber, day: day.valueAsNumber, time: time.value, weekdays: weekdays.filter((box) => box.checked).map((box) => box.value) };
    const needed = Object.entries(values).filter(([name]) => FIELDS[frequency.value].includes(name));
    const chosen = parameters?.read();
    // A gateway with version 0.10.0 refuses the field, even if it is empty.
    const hasParameters = Object.keys({ ...schedule?.parameters, ...chosen }).length > 0;
    await post(`${path}/schedule`, { frequency: frequency.value, zone: zone.value, ...Object.fromEntries(needed), parameters: hasParameters ? chosen : undefined });
    await address?.save?.();
  });
}

/**
 * Says where the emails about failed runs go, or asks for an address.
 * @return {Promise<{ element: HTMLElement, save?: () => Promise<void> }>}
 */
async function addressField() {
  const [{ field }, mail] = await Promise.all([import("./form.js"), get("/me/email")]);
  if (!mail.canSend || mail.address) return { element: h("p.hint", {}, t(mail.canSend ? "schedule.mail-to" : "schedule.no-mail", mail)) };
  const input = h("input", { type: "email", autocomplete: "email" });
  const save = async () => {
    const address = input.value.trim();
    if (!address) return;
    await post("/me/email", { address });
    toast(t("email.link-sent", { address }));
  };
  return { element: field("schedule-address", t("schedule.address"), input, t("schedule.address-hint")), save };
}
