// Shows another user's file without running any of it. Everything becomes text or a bitmap, including HTML and SVG.
import { answerOf } from "./api.js";
import { h } from "./dom.js";
import { t } from "./words.js";

const MAX_BYTES = 5 << 20;
const MAX_CHARACTERS = 200_000;
const MAX_PARTS = 2000;
const BITMAPS = ["image/png", "image/jpeg"];

/** @param {{ path: string, bytes: number, url: string }} file */
export async function preview({ path, bytes, url }) {
  if (bytes > MAX_BYTES || /\.pdf$/i.test(path)) return notice("work.no-preview");
  const blob = await (await answerOf(await fetch(url))).blob();
  if (/\.(png|jpe?g)$/i.test(path)) return h("img", { alt: path, src: await dataUrl(blob) });
  const content = await blob.text();
  if (content.includes("\0")) return notice("work.no-preview");
  return (path.endsWith(".ipynb") && notebook(content)) || text(content);
}

/**
 * Browsers recognize any bitmap format by its content, but never SVG.
 * @param {Blob} blob
 */
function dataUrl(blob) {
  return new Promise((resolve) => {
    const reader = new FileReader();
    reader.onloadend = () => resolve(reader.result);
    reader.readAsDataURL(new Blob([blob], { type: "image/png" }));
  });
}

/**
 * @param {string} json in version 4 of nbformat
 * @return undefined if the notebook is damaged
 */
function notebook(json) {
  try {
    const parts = JSON.parse(json).cells.flatMap((/** @type {any} */ cell) => [cell, ...(cell.outputs ?? [])]);
    return [...parts.slice(0, MAX_PARTS).flatMap(cellOrOutput), parts.length > MAX_PARTS && notice("work.shortened")];
  } catch {
    return undefined;
  }
}

/** @param {Record<string, any>} part */
function cellOrOutput(part) {
  const joined = (/** @type {string | string[]} */ lines) => [lines].flat().join("");
  if (part.cell_type) return text(joined(part.source), part.cell_type === "code" ? "pre.code" : "pre");
  const type = BITMAPS.find((it) => part.data?.[it]);
  if (type) return h("img", { alt: t("work.plot"), src: `data:${type};base64,${joined(part.data[type])}` });
  return text(part.ename ? `${part.ename}: ${part.evalue}` : joined(part.text ?? part.data?.["text/plain"] ?? part.data?.["text/html"]));
}

/** @param {string} content */
function text(content, tag = "pre") {
  return [h(tag, {}, content.slice(0, MAX_CHARACTERS)), content.length > MAX_CHARACTERS && notice("work.shortened")];
}

/** @param {string} key */
function notice(key) {
  return h("p.soft", {}, t(key));
}
