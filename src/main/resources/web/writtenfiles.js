// Shows an app's managers the files that ended sessions wrote to their working copies.
import { get } from "./api.js";
import { fill, h } from "./dom.js";
import { toast } from "./frame.js";
import { whose } from "./whose.js";
import { at, bytes, t } from "./words.js";

/** @typedef {{ path: string, bytes: number }} WrittenFile */
/** @typedef {{ session: string, owner: string, endedAt: string, files: WrittenFile[], count: number, kept: number, url?: string }} Report */

const PIECE_BYTES = 2 * 1024 * 1024;
const SAVE_MS = 60_000; // for the browser to save a file

/** @type {string | undefined} set while the user looks at older sessions */
let before;

/**
 * @param {HTMLElement} section
 * @param {string} path of the resource
 * @param {{ items: Report[], unreachable: string[], older?: string }} newest its first page
 */
export async function showWrittenFiles(section, path, newest) {
  const { items, unreachable, older } = before ? await get(`${path}?before=${encodeURIComponent(before)}`) : newest;
  const turn = (/** @type {string} */ label, /** @type {string | undefined} */ time) => {
    const onclick = () => {
      before = time;
      showWrittenFiles(section, path, newest);
    };
    return h("button.plain", { key: `${label}${time}`, type: "button", onclick }, label);
  };
  fill(
    section,
    h("h2", { id: "written" }, t("app.written")),
    h("p.soft", {}, t("app.written.about")),
    h("p.soft", { hidden: unreachable.length === 0 }, t("app.written.unreachable", { nodes: unreachable.join(", ") })),
    h("ul.troubles", {}, items.map(report)),
    h("div.row", {}, before && turn(t("app.written.newest"), undefined), older && turn(t("app.written.older"), older)),
  );
}

/**
 * @param {string} url
 * @param {string} name
 */
async function download(url, name) {
  /** @type {Blob[]} */
  const pieces = [];
  do {
    const response = await fetch(`${url}?piece=${pieces.length}`);
    if (!response.ok) throw new Error(response.statusText);
    pieces.push(await response.blob());
  } while (pieces[pieces.length - 1].size === PIECE_BYTES);
  const href = URL.createObjectURL(new Blob(pieces, { type: "application/zip" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), SAVE_MS);
}

/** @param {Report} written */
function report(written) {
  const { session, endedAt, files, count, kept, url } = written;
  const lines = [...files.map((file) => `${file.path} (${bytes(file.bytes)})`), ...(count > files.length ? ["…"] : [])];
  return h(
    "li",
    { key: session },
    h("strong", {}, whose(written), `, ${at(endedAt)}`),
    " ",
    t("app.written.kept", { kept, count }),
    " ",
    url && h("button.plain", { type: "button", onclick: () => download(url, `${session}.zip`).catch(() => toast(t("app.written.failed"), "bad")) }, t("app.written.download")),
    h("pre.log", { tabindex: "0" }, lines.join("\n")),
  );
}
