// Labels for the kind and the audience of a published app.
import { has, t } from "./words.js";

/** @param {string} mode `appmode` of a manifest */
export function kindOf(mode) {
  return has(`kind.${mode}`) ? t(`kind.${mode}`) : mode;
}

/** @param {{ visitors?: boolean, everybody: boolean, users: string[], groups: string[] }} permissions */
export function audienceOf({ visitors, everybody, users, groups }) {
  if (visitors) return t("audience.visitors");
  if (everybody) return t("audience.everybody");
  return [...groups.map((group) => t("audience.group", { group })), ...users].join(", ") || t("audience.nobody");
}

/** @param {Record<string, any>} app */
export function isApi({ kind }) {
  return kind.endsWith("api");
}

/** @param {Record<string, any>} app */
export function isDocument({ kind }) {
  return /(static|script)$/.test(kind);
}
