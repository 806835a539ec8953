// The paths, URLs and error messages that My files, its extensions and the folder picker share.
import { Trouble } from "./api.js";

/** @typedef {{ name: string, type: string, size: number, modified?: string }} Entry */
/** @typedef {{ path: string, folder?: string }} Place a path in the home, or in the group folder `folder` */

export const MAX_NAME = 255;

export const isValidName = (/** @type {string} */ name) => !/\/|^\.{0,2}$/.test(name);

/** The statuses that the page explains itself. */
export const EXPECTED = [400, 403, 404, 409, 503];

export const join = (/** @type {string[]} */ ...parts) => parts.filter(Boolean).join("/");

/** Makes line breaks and invisible characters in a name visible. */
export const printable = (/** @type {string} */ name) => name.replaceAll("\n", "↵").replace(/[\p{Cc}\p{Bidi_Control}]/gu, "�");

/**
 * @param {string} base
 * @param {Record<string, string | boolean | undefined>} parameters empty and false values are left out
 */
export function url(base, parameters) {
  const query = String(new URLSearchParams(Object.entries(parameters).flatMap(([name, value]) => (value ? [[name, String(value)]] : []))));
  return query ? `${base}?${query}` : base;
}

/**
 * @param {Place & { version?: string }} place
 * @param {string[]} [names] only these entries of the folder
 */
export const downloadUrl = ({ path, folder, version }, names = []) => url("/api/v1/files/content", { path, folder, version, names: names.join("/") });

export const isConflict = (/** @type {unknown} */ error) => error instanceof Trouble && error.word === "exists";

export const messageOf = (/** @type {any} */ error) => String(error.message);
