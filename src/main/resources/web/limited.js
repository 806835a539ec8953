// A table for administrators of the users who have reached a quota or have been granted more.
import { list, remove } from "./api.js";
import { h } from "./dom.js";
import { hours, isFull, isOwn, isSpent, sessions, time } from "./quota.js";
import { dataTable } from "./table.js";
import { at, t } from "./words.js";

/** @typedef {Record<string, any>} Quota a REST resource */

const table = dataTable({
  label: t("limited.title"),
  key: ({ user }) => user,
  columns: [
    { id: "owner", label: t("limited.user"), header: true, value: ({ user }) => user },
    { id: "reached", label: t("limited.reached"), value: reached },
    { id: "granted", label: t("limited.granted"), value: ({ grants }) => grants.map(describe).join(" · ") },
  ],
  actions: ({ user, grants }) =>
    grants.map((/** @type {Quota} */ grant) => ({ label: `${t("limited.end")} ${describe(grant)}`, danger: true, run: () => remove(`/quotas/${user}/grants/${grant.id}`).then(loadLimited) })),
});

export const limitedBox = h(
  "section",
  { "aria-labelledby": "limited", hidden: true },
  h("h2", { id: "limited" }, t("limited.title")),
  h("p.soft", {}, t("limited.what")),
  table.element,
);

/** Loads the users who cannot start a session or who have a grant. */
export async function loadLimited() {
  const all = await list("/quotas").catch(() => null);
  if (!all) return;
  const shown = all.filter((/** @type {Quota} */ one) => one.limited || one.grants.length > 0);
  limitedBox.hidden = shown.length === 0;
  table.set(shown);
}

/** @param {Quota} one */
function reached(one) {
  const limits = [...one.sessions.filter(isOwn).filter(isFull).map((/** @type {any} */ limit) => sessions(limit)), ...one.time.filter(isSpent).map((/** @type {any} */ budget) => time(budget))];
  return limits.join(" · ");
}

/** @param {Quota} grant */
function describe({ seconds, sessions: more, until }) {
  const parts = [seconds > 0 && `+${hours(seconds)}`, more > 0 && t("limited.more", { count: more })].filter(Boolean);
  return `${parts.join(", ")} (${t("limited.until", { time: at(until) })})`;
}
