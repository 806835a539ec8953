// The dialog in which the staff reads a student's work, and a student reads feedback.
import { get, list } from "./api.js";
import { preview } from "./assignmentpreview.js";
import { dialog } from "./dialogs.js";
import { fill, h } from "./dom.js";
import { at, t } from "./words.js";

/**
 * @typedef {object} Folder
 * @property {{ path: string, bytes: number, url: string, changed?: boolean }[]} files
 * @property {(string | false)[]} notes
 * @property {Node} link leads to all files
 */

/**
 * @param {string} path the REST path of the student
 * @param {Record<string, any>} student
 */
export function readWork(path, { label, collections }) {
  const collected = collections.map((/** @type {Record<string, string>} */ it) => [it.id, t("work.version.collected", { time: at(it.time) })]);
  show(label, [...collected, ["", t("work.version.current")]], async (collection) => {
    const { files, leftOut, complete } = await get(`${path}/files?collection=${collection}`, 404, 409);
    const href = `/api/v1${path}/content?collection=${collection}`;
    return {
      files: files.map((/** @type {{ path: string }} */ it) => ({ ...it, url: `${href}&path=${encodeURIComponent(it.path)}` })),
      notes: [leftOut.length > 0 && t("work.left-out", { names: leftOut.join(", ") }), !complete && t("work.partial")],
      link: h("a.button.plain", { href }, t("work.download-all")),
    };
  });
}

/** @param {Record<string, any>} assignment */
export function readFeedback({ name, feedback }) {
  const versions = feedback.map((/** @type {Record<string, string>} */ it) => [it.folder, at(it.time)]).reverse();
  show(t("work.feedback-title", { name }), versions, async (folder) => {
    const query = `?path=${encodeURIComponent(folder)}`;
    /** @type {{ name: string, type: string, size: number }[]} */
    const entries = await list(`/files${query}`);
    const files = entries.filter((it) => it.type === "file").map((it) => ({ path: it.name, bytes: it.size, url: `/api/v1/files/content${query}/${encodeURIComponent(it.name)}` }));
    return { files, notes: [files.length < entries.length && t("work.subfolders")], link: h("a.button.plain", { href: `/files${query}` }, t("work.show-files")) };
  });
}

/**
 * @param {string} title
 * @param {string[][]} versions the value and the label of each version
 * @param {(version: string) => Promise<Folder>} load
 */
function show(title, versions, load) {
  const version = h("select", { id: "reader-version", onchange: showVersion }, versions.map(([value, label]) => h("option", { value }, label)));
  const file = h("select", { id: "reader-file" });
  const content = h("div.reader", { role: "region", tabindex: "0", "aria-label": t("work.content") });
  const [notes, links] = [h("div"), h("div.row")];
  const field = (/** @type {HTMLElement} */ control, /** @type {string} */ label) => h("div.field", {}, h("label", { for: control.id }, label), control);
  const close = h("button.plain", { type: "button", onclick: () => box.close() }, t("frame.close"));
  const box = dialog(title, h("div.row", {}, field(version, t("work.field.version")), field(file, t("work.field.file"))), content, notes, h("div.row.between", {}, links, close));
  let requests = 0;
  box.classList.add("wide");
  showVersion();

  function showVersion() {
    for (const part of [file, notes, links]) fill(part);
    whenLoaded(load(version.value), (/** @type {Folder} */ folder) => {
      folder.files.sort((a, b) => Number(!a.changed) - Number(!b.changed) || Number(a.path[0] === ".") - Number(b.path[0] === "."));
      file.replaceChildren(...folder.files.map(({ path, changed }) => h("option", {}, changed ? t("work.changed-file", { path }) : path)));
      fill(notes, folder.notes.map((note) => note && h("p.hint", {}, note)));
      file.onchange = () => showFile(folder);
      showFile(folder);
    });
  }

  /** @param {Folder} folder */
  function showFile({ files, link }) {
    const chosen = files[file.selectedIndex];
    links.replaceChildren(chosen ? h("a.button.plain", { href: chosen.url }, t("work.download-file")) : "", link);
    if (chosen) whenLoaded(preview(chosen), (nodes) => fill(content, nodes));
    else fill(content, h("p.soft", {}, t("work.no-files")));
  }

  /**
   * Ignores a response if the user has chosen something else in the meantime.
   * @param {Promise<any>} response
   * @param {(result: any) => unknown} draw
   */
  function whenLoaded(response, draw) {
    const request = ++requests;
    fill(content, h("p.soft", {}, t("frame.loading")));
    response.then(
      (result) => request === requests && draw(result),
      (error) => request === requests && fill(content, h("p", { role: "alert" }, t(error.status === 404 ? "work.outcome.missing" : "work.outcome.failed")), h("p.hint", {}, error.message)),
    );
  }
}
