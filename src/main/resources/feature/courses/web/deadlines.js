// The section of Home with a student's next deadline, returned feedback and invitations.
import { get } from "./api.js";
import { fill, h } from "./dom.js";
import { mine } from "./home.js";
import { tile } from "./session.js";
import { ago, at, n, now, t } from "./words.js";

/** @typedef {Record<string, any>} Info a REST resource */

const REFRESH_MS = 30000;
const section = h("section.mine", { id: "deadlines", "aria-labelledby": "deadlines-heading", hidden: true });
mine.after(section);
refresh();
setInterval(() => document.hidden || refresh(), REFRESH_MS);
document.addEventListener("visibilitychange", () => document.hidden || refresh());

/** A failed refresh is repeated, so it needs no message. */
function refresh() {
  Promise.all([get("/deadlines", 404), get("/course-memberships")]).then(([assignments, memberships]) => show(assignments.items, memberships.items), () => {});
}

/**
 * @param {Info[]} assignments
 * @param {Info[]} memberships
 */
function show(assignments, memberships) {
  const due = assignments.filter(isDue).sort((a, b) => Date.parse(a.deadline) - Date.parse(b.deadline));
  const returned = assignments.filter((it) => it.feedbackAt).sort((a, b) => Date.parse(b.feedbackAt) - Date.parse(a.feedbackAt));
  const leading = new Set([...firstOfEachCourse(due), ...firstOfEachCourse(returned)]);
  const others = [...new Set([...due, ...returned])].filter((it) => !leading.has(it));
  const courses = memberships.filter(({ id, accepted, role }) => !accepted || (role === "student" && ![...leading].some((it) => it.course === id)));
  section.hidden = leading.size + courses.length === 0;
  fill(
    section,
    h("div.section-head", {}, h("h2", { id: "deadlines-heading" }, t("study.title")), memberships.some((it) => it.unconfirmedAddress) && h("a", { href: "/account#email" }, t("study.address"))),
    h("ul.sheet", {}, [...leading].map(assignmentRow), courses.map(courseRow)),
    others.length > 0 && h("details.earlier", {}, h("summary", {}, n("study.more", others.length)), h("ul.sheet.sessions", {}, others.map(assignmentRow))),
  );
}

/** @param {Info} assignment */
function isDue({ deadline }) {
  return Date.parse(deadline) > now();
}

/** @param {Info[]} assignments */
function firstOfEachCourse(assignments) {
  return assignments.filter((it) => it === assignments.find(({ course }) => course === it.course));
}

/** @param {Info} item */
function assignmentRow(item) {
  const { course, courseTitle, assignment, name, deadline, extended, url, appTitle, feedbackAt, feedbackUrl } = item;
  const facts = [
    h("a", { href: `/courses/${course}` }, courseTitle),
    isDue(item) && [h("strong", {}, t("study.due", { time: at(deadline) })), extended && h("span", {}, t("study.extended"))],
    feedbackAt && h("span", {}, t("study.feedback", { ago: ago(feedbackAt) })),
  ];
  const open = appTitle ? t("study.open", { app: appTitle }) : t("study.open-files");
  return row(`${course}/${assignment}`, name, facts, [feedbackUrl && link("plain", feedbackUrl, t("study.read"), name), isDue(item) && link("primary", url, open, name)]);
}

/** @param {Info} membership */
function courseRow({ id, title, accepted }) {
  return accepted
    ? row(id, title, t("study.no-deadline"), link("plain", `/courses/${id}`, t("study.open-course"), title))
    : row(id, title, t("study.invited"), link("primary", "/courses", t("study.answer"), title));
}

/**
 * @param {string} key
 * @param {string} title
 * @param {any} facts
 * @param {any} links
 */
function row(key, title, facts, links) {
  return h("li.session", { key }, tile(title), h("div.session-name", {}, h("h3", {}, title), h("p.facts", {}, facts)), h("div.row", {}, links));
}

/**
 * @param {string} style
 * @param {string} href
 * @param {string} label
 * @param {string} subject distinguishes links with the same label
 */
function link(style, href, label, subject) {
  return h(`a.button.${style}`, { href, "aria-label": `${label}: ${subject}` }, label);
}
