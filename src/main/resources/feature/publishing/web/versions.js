// Lists the versions of a published app, with their actions.
import { h } from "./dom.js";
import { kindOf } from "./publishedlabels.js";
import { staticTable } from "./tablerows.js";
import { at, bytes, t } from "./words.js";

/** @typedef {Record<string, any>} Info a REST resource */
/** @typedef {{ deploy?: (number: number, preview: boolean) => void, showBuild: (deployment: Info) => void }} Acts `deploy` is set if the user may deploy */

/** @type {Record<string, string>} */
const LOOKS = { live: "ready", ready: "ended", uploaded: "ended", building: "starting", failed: "lost" };

/**
 * A rollback has no build, and therefore no log.
 * @param {Info} app
 * @return {Info[]} the newest first
 */
export function buildsOf(app) {
  return app.deployments.filter((/** @type {Info} */ { version, builder, error }) => version && (builder || error));
}

/**
 * @param {Info} app
 * @param {Acts} acts
 */
export function versionTable(app, acts) {
  if (app.versions.length === 0) return h("p.empty", {}, t("version.none"));
  const name = (/** @type {Info} */ { number }) => t("version.number", { number });
  /** @type {import("./tablerows.js").Column[]} */
  const columns = [
    { id: "version", label: t("version.column.version"), header: true, cell: name },
    { id: "state", label: t("version.column.state"), cell: ({ live, state }) => chip(live ? "live" : state) },
    { id: "by", label: t("version.column.by"), cell: (version) => `${version.by}, ${at(version.at)}` },
    { id: "content", label: t("version.column.content"), cell: (version) => `${kindOf(version.kind)}, ${bytes(version.bytes)}` },
  ];
  return staticTable({ label: t("version.title"), key: (version) => `${version.number} ${version.at}`, name, columns, actions: (version) => actionsOf(app, version, acts) }, app.versions);
}

/** @param {string} state */
function chip(state) {
  return h(`span.chip.${LOOKS[state]}`, {}, t(`version.state.${state}`));
}

/**
 * @param {Info} app
 * @param {Info} version
 * @param {Acts} acts
 */
function actionsOf(app, { number, state, live, previewUrl }, { deploy, showBuild }) {
  const build = buildsOf(app).find(({ version }) => version === number);
  return [
    previewUrl && !live && app.offered && { label: t("version.preview"), href: previewUrl, target: "_blank" },
    deploy && state === "ready" && !live && { label: t(number < app.live ? "version.back" : "version.switch"), run: () => deploy(number, false) },
    deploy && (state === "failed" || state === "uploaded") && { label: t("version.build"), run: () => deploy(number, true) },
    { label: t("version.download"), href: `/api/v1/published/${app.guid}/versions/${number}/bundle`, download: true },
    build && { label: t("session.log"), run: () => showBuild(build) },
  ];
}
