// Turns the selected files into the bundle that a publishing client would send: the files, and a manifest that states
// the kind of app.
import { t } from "./words.js";

/**
 * @typedef {object} Bundle
 * @property {Map<string, Blob>} files by their paths
 * @property {File} [archive] set if the user selected an archive
 * @property {string} kind `appmode` of its manifest; empty for an archive
 * @property {string} name a suggested name for the app
 */

const MANIFEST = "manifest.json";
const ARCHIVE = /\.(tar\.gz|tgz)$/i;
/** Hidden files may contain histories and passwords. The others are regenerated or specific to this computer. */
const LEFT_OUT = /(^|\/)(\.|__pycache__\/)|^(renv|rsconnect|venv|packrat\/(lib[^/]*|src))\//;
const MAX_FRONT_MATTER = 65536; // bytes

/**
 * @param {File[]} chosen single files, or those of one folder
 * @return {Promise<Bundle>}
 * @throws {Error} with a message for the user
 */
export async function bundleOf(chosen) {
  const [first] = chosen;
  if (chosen.length === 1 && ARCHIVE.test(first.name)) return { files: new Map([[first.name, first]]), archive: first, kind: "", name: first.name.replace(ARCHIVE, "") };
  const all = new Map(chosen.map((file) => [file.webkitRelativePath.replace(/^[^/]*\//, "") || file.name, file]));
  const own = await json(all, MANIFEST);
  /** @type {Map<string, Blob>} */
  const files = new Map([...all].filter(([path]) => !LEFT_OUT.test(path) || own?.files?.[path]));
  // Websites may have an unrelated file with this name.
  const manifest = own?.metadata?.appmode ? own : { version: 1, platform: (await json(all, "renv.lock"))?.R?.Version, metadata: await metadataOf(files) };
  if (manifest !== own) files.set(MANIFEST, new Blob([JSON.stringify(manifest)]));
  return { files, kind: manifest.metadata.appmode, name: first.webkitRelativePath.split("/")[0] };
}

/**
 * @param {Map<string, Blob>} files
 * @param {string} name
 */
async function json(files, name) {
  const text = await files.get(name)?.text();
  try {
    return text && JSON.parse(text);
  } catch {
    throw new Error(t("upload.no-json", { name }));
  }
}

/** @param {Map<string, Blob>} files */
async function metadataOf(files) {
  const top = [...files.keys()].filter((path) => !path.includes("/"));
  const main = (/** @type {RegExp} */ ending) => {
    const found = top.filter((name) => ending.test(name));
    return found.find((name) => /^index\./i.test(name)) ?? (found.length === 1 ? found[0] : undefined);
  };
  if (top.some((name) => /^(app|server)\.r$/i.test(name))) return { appmode: "shiny" };
  if (top.some((name) => /^(plumber|entrypoint)\.r$/i.test(name))) return { appmode: "api" };
  const document = main(/\.rmd$/i);
  if (document) {
    const head = (await files.get(document)?.slice(0, MAX_FRONT_MATTER).text()) ?? "";
    const [, frontMatter = ""] = head.split(/^---\s*$/m);
    return { appmode: /^(runtime|server):\s*["']?shiny/m.test(frontMatter) ? "rmd-shiny" : "rmd-static", primary_rmd: document };
  }
  const page = main(/\.html?$/i);
  if (page) return { appmode: "static", primary_html: page };
  throw new Error(t("upload.unknown"));
}
