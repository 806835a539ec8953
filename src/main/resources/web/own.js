// Shows a user's rented machines, home directory and remaining quota.
import { get, list, remove } from "./api.js";
import { fill, h } from "./dom.js";
import { confirm, toast } from "./frame.js";
import { isOwn, sessions, time } from "./quota.js";
import { ago, t } from "./words.js";

let givenBack = 0;

/**
 * @param {Set<string>} known
 * @return {Promise<Set<string>>} the IDs of the apps for which the user has a machine
 */
export async function machinesOf(known) {
  const before = givenBack;
  const own = await list("/machines").catch(() => []);
  // A response is outdated if a machine was released during the request.
  return givenBack === before ? new Set(own.map((/** @type {{ app: string }} */ { app }) => app)) : known;
}

/**
 * @param {{ id: string, title: string }} app
 * @return {Promise<boolean>} whether the machine was released
 */
export async function giveBack(app) {
  if (!(await confirm(t("machine.title", { title: app.title }), t("machine.sentence"), t("home.give-back")))) return false;
  try {
    await remove(`/machines/${encodeURIComponent(app.id)}`);
    givenBack++;
    return true;
  } catch (trouble) {
    toast(trouble instanceof Error ? trouble.message : String(trouble), "bad");
    return false;
  }
}

/**
 * @param {Element} container
 * @param {string} user
 * @param {Map<string, { title: string }>} apps
 */
export async function showOwn(container, user, apps) {
  const name = encodeURIComponent(user);
  const [home, quota] = await Promise.all([get(`/homes/${name}`).catch(() => ({})), get(`/quotas/${name}`).catch(() => null)]);
  const left = quota ? inWords(quota, apps) : [];
  const where = files(home);
  fill(container, where && h("p.soft.files", {}, where), left.length > 0 && h("p.soft.quota", {}, left.join(" · ")));
}

/**
 * @param {Record<string, any>} quota a REST resource
 * @param {Map<string, { title: string }>} apps
 */
function inWords(quota, apps) {
  const titles = new Map([...apps].map(([id, { title }]) => [id, title]));
  const each = (/** @type {any[]} */ limits, /** @type {(limit: any, titles: Map<string, string>) => string} */ words) => limits.map((limit) => words(limit, titles));
  return [...each(quota.sessions.filter(isOwn), sessions), ...each(quota.time, time)];
}

/**
 * Describes where the user's files and their replica are stored. The text is empty on a single machine.
 * @param {Record<string, any>} home
 */
function files(home) {
  const copy = home.replicas?.[0];
  return [
    home.node && copy && t("home.files", { home: home.node, node: copy.node, ago: ago(copy.at) }),
    home.returnedIn && t("home.returned", { node: home.returnedFrom, folder: home.returnedIn }),
  ].filter(Boolean).join(" ");
}
