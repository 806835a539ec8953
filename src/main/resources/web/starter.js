// Finds the user of a notice page. Notice pages are public, but at an app's URL on the portal the user is signed in.
import { me } from "./api.js";

/** @return {Promise<any>} undefined if the user is unknown */
export async function starter() {
  return isAtApp() ? me().catch(() => undefined) : undefined;
}

export function isAtApp() {
  return new URL(".", import.meta.url).pathname.startsWith("/web/") && location.pathname.startsWith("/app/");
}
