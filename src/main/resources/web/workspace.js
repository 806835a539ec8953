import { bytes, t } from "./words.js";

/**
 * Says whether an ended session saved its workspace.
 * @param {Record<string, any>} session
 */
export function workspace({ workspace: it }) {
  return it && t(`bar.workspace.${it.state}`, { size: bytes(it.bytes ?? 0) });
}
