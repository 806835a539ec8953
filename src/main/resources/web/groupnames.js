// Shows administrators a course's name in place of its group, and lets them type that name.
import { get } from "./api.js";
import { t } from "./words.js";

/** @type {Map<string, string>} the courses' names, by group */
const titles = new Map();
/** @type {Map<string, number>} how many courses have each name */
const counts = new Map();
const existing = new Set(["admin"]);

/**
 * Without the courses feature, or if the request fails, groups keep their own names.
 * @param {{ groups: string[] }[]} users
 */
export async function loadGroupNames(users) {
  for (const user of users) for (const group of user.groups) existing.add(group);
  const { items = [] } = await get("/course-groups", 404).catch(() => ({}));
  titles.clear();
  counts.clear();
  for (const { group, title } of items) {
    // Commas and semicolons separate the groups in a field.
    const name = title.replace(/[\s,;]+/g, " ").trim();
    titles.set(group, name);
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
}

/**
 * Lecturers choose the names, so a label always shows that it is a course, and no two labels are equal.
 * @param {string} group
 */
export function groupLabel(group) {
  const title = titles.get(group);
  if (!title) return group;
  return counts.get(title) === 1 ? t("people.course-group", { title }) : `${title} (${group})`;
}

/**
 * An existing group takes precedence over a course with the same name.
 * @param {string} typed a group, a label or the name of a course
 */
export function groupOf(typed) {
  const text = typed.trim();
  const find = (/** @type {(group: string) => boolean} */ test) => [...titles.keys()].find(test);
  if (!text || existing.has(text) || titles.has(text)) return text;
  const labeled = find((group) => groupLabel(group) === text);
  if (labeled) return labeled;
  if ((counts.get(text) ?? 0) > 1) throw new Error(t("people.course-ambiguous", { names: [...titles.keys()].filter((group) => titles.get(group) === text).map(groupLabel).join(", ") }));
  return find((group) => titles.get(group) === text) ?? text;
}

/** @param {string} typed groups and courses; spaces can separate only groups */
export function parseGroups(typed) {
  return typed.split(/[,;]/).flatMap((part) => groupOf(part).split(/\s+/)).filter(Boolean);
}
