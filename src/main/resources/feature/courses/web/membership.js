// The card of a course that the user is in or is invited to.
import { post, remove } from "./api.js";
import { h } from "./dom.js";
import { confirm } from "./frame.js";
import { t, userName } from "./words.js";

/**
 * @param {Record<string, any>} membership a REST resource
 * @param {(work: () => Promise<unknown>) => unknown} act runs a request and refreshes the page
 */
export function membershipCard({ id, title, role, accepted, lecturers, unconfirmedAddress }, act) {
  const path = `/courses/${id}/membership`;
  const button = (/** @type {string} */ kind, /** @type {string} */ key, /** @type {() => Promise<unknown>} */ work) => h(`button.${kind}`, { key, type: "button", "aria-label": `${t(key)}: ${title}`, onclick: () => act(work) }, t(key));
  const accept = () => post(path).then(() => location.assign(`/courses/${id}`));
  const leave = async () => (await confirm(t("class.leave-title", { title }), t("class.leave-what"), t("class.leave"))) && remove(path);
  return h(
    "article.sheet.course",
    { key: `member-${id}` },
    h("h2", {}, title),
    h("p.soft", {}, t(`class.role.${role}`), lecturers.length > 0 && ` · ${t("class.taught-by", { names: lecturers.map(userName).join(", ") })}`),
    !accepted && h("p", {}, t("class.invitation"), role === "student" && ` ${t("class.consent")}`),
    unconfirmedAddress && h("p", {}, t("class.address")),
    h(
      "div.row",
      {},
      accepted
        ? [courseLink(id, title), unconfirmedAddress && h("a.button.plain", { key: "address", href: "/account#email" }, t("class.confirm-address")), button("quiet", "class.leave", leave)]
        : [button("primary", "class.accept", accept), button("plain", "class.decline", () => remove(path))],
    ),
  );
}

/**
 * @param {string} id
 * @param {string} title
 */
export function courseLink(id, title) {
  return h("a.button.primary", { key: "open", href: `/courses/${id}`, "aria-label": `${t("class.open")}: ${title}` }, t("class.open"));
}
