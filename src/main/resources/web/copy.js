// Offers the replica of a user's files when the machine with the home directory is unreachable.
import { get, post } from "./api.js";
import { fill, h } from "./dom.js";
import { toast } from "./frame.js";
import { ago, t } from "./words.js";

/**
 * Shows a button that restores the replica, if a replica exists and the home machine is not responding.
 * @param {Element} container
 * @param {string} user
 * @param {string} nextUrl the page to open after the restore
 * @returns whether the offer is shown
 */
export async function offerCopy(container, user, nextUrl) {
  const home = await get(`/homes/${user}`).catch(() => ({}));
  const newest = home.replicas?.[0];
  if (!home.silentSince || !newest) return false;
  const words = { home: home.node, since: ago(home.silentSince), node: newest.node, ago: ago(newest.at) };
  fill(
    container,
    h("p", {}, t("copy.there-is", words)),
    h("button.primary", { type: "button", onclick: () => goOn(user, nextUrl) }, t("copy.go-on")),
  );
  return true;
}

/**
 * @param {string} user
 * @param {string} nextUrl
 */
async function goOn(user, nextUrl) {
  try {
    await post(`/homes/${user}/restore`);
    location.assign(nextUrl);
  } catch (trouble) {
    toast(trouble instanceof Error ? trouble.message : String(trouble), "bad");
  }
}
