// Renders the support contact, with clickable addresses.
import { h } from "./dom.js";

// A trailing period is not part of the address.
const ADDRESS = /(https?:\/\/[^\s,;]*[^\s,;.)]|[\w.+-]+@[\w-]+(?:\.[\w-]+)+)/;

/** @param {string} sentence @return {(string | Element)[]} */
export function linked(sentence) {
  return sentence.split(ADDRESS).map((part, i) => (i % 2 ? link(part) : part));
}

/** @param {string} address */
function link(address) {
  return h("a", { href: address.includes("://") ? address : `mailto:${address}` }, address);
}
