// A table for administrators of the users who have reached a quota or have been granted more.
import { list, remove } from "./api.js";
import { fill, h } from "./dom.js";
import { toast } from "./frame.js";
import { hours, isFull, isOwn, isSpent, sessions, time } from "./quota.js";
import { at, t } from "./words.js";

/** @typedef {Record<string, any>} Quota a REST resource */

const rows = h("tbody");

export const limitedBox = h(
  "section",
  { "aria-labelledby": "limited", hidden: true },
  h("h2", { id: "limited" }, t("limited.title")),
  h("p.soft", {}, t("limited.what")),
  h(
    "div.table-box",
    {},
    h(
      "table",
      { "aria-labelledby": "limited" },
      h("thead", {}, h("tr", {}, ...["user", "reached", "granted"].map((column) => h("th", { scope: "col" }, t(`limited.${column}`))))),
      rows,
    ),
  ),
);

/** Loads the users who cannot start a session or who have a grant. */
export async function loadLimited() {
  const all = await list("/quotas").catch(() => null);
  if (!all) return;
  const shown = all.filter((/** @type {Quota} */ one) => one.limited || one.grants.length > 0);
  limitedBox.hidden = shown.length === 0;
  fill(rows, ...shown.map(row));
}

/** @param {Quota} one */
function row(one) {
  const cell = (/** @type {string} */ name, /** @type {any[]} */ ...matter) => h("td", { "data-label": t(`limited.${name}`) }, ...matter);
  const reached = [...one.sessions.filter(isOwn).filter(isFull).map((/** @type {any} */ limit) => sessions(limit)), ...one.time.filter(isSpent).map((/** @type {any} */ budget) => time(budget))];
  return h(
    "tr",
    { key: one.user },
    h("th", { scope: "row", class: "c-owner" }, one.user),
    cell("reached", reached.join(" · ") || "–"),
    cell("granted", ...(one.grants.length ? one.grants.map((/** @type {Quota} */ grant) => given(one.user, grant)) : ["–"])),
  );
}

/**
 * @param {string} user
 * @param {Quota} grant
 */
function given(user, { id, seconds, sessions: more, until }) {
  const parts = [seconds > 0 && `+${hours(seconds)}`, more > 0 && t("limited.more", { count: more })].filter(Boolean);
  const what = `${parts.join(", ")} (${t("limited.until", { time: at(until) })})`;
  const words = t("limited.end");
  const onclick = () => remove(`/quotas/${user}/grants/${id}`).then(loadLimited, (trouble) => toast(trouble.message, "bad"));
  return h("div", {}, what, " ", h("button.quiet.bad", { type: "button", onclick, "aria-label": `${words}: ${user}, ${what}` }, words));
}
