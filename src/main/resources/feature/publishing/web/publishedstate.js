// The state of a published app: a label for the list, and the first section of the app's page.
import { h } from "./dom.js";
import { audienceOf, isApi, isDocument, kindOf } from "./publishedlabels.js";
import { at, t } from "./words.js";

const CHIP_CLASSES = { building: "starting", "run-failed": "lost", "build-failed": "lost", live: "ready", "not-live": "ended" };

/** @param {Record<string, any>} app */
function stateOf({ building, runFailedAt, buildFailed, live }) {
  if (building) return "building";
  if (runFailedAt) return "run-failed";
  if (buildFailed) return "build-failed";
  return live ? "live" : "not-live";
}

/** @param {Record<string, any>} app */
export function stateName(app) {
  return t(`published.state.${stateOf(app)}`);
}

/** @param {Record<string, any>} app */
export function stateChip(app) {
  return h(`span.chip.${CHIP_CLASSES[stateOf(app)]}`, {}, stateName(app));
}

/**
 * @param {Record<string, any>} app
 * @param {{ showBuild: (deployment: Record<string, any>) => void }} page
 */
export function render(app, { showBuild }) {
  const [last] = app.deployments;
  const building = app.deployments.some((/** @type {{ state: string }} */ it) => it.state === "running");
  const buildFailed = last?.state === "failed";
  const facts = [kindOf(app.kind), audienceOf(app.permissions), last && t("published.deployed", { time: at(last.at), user: last.by })];
  return h(
    "div.sheet.stack",
    {},
    h("p", { id: "state", role: "status" }, stateChip({ ...app, live: app.offered && app.live, building, buildFailed })),
    h("p.summary", {}, app.live ? t("published.live", { number: app.live }) : t("published.not-live"), " ", app.offered && !isApi(app) && !isDocument(app) && app.useSummary),
    app.runFailedAt && h("a.warning", { href: "#schedule" }, t("schedule.failed")),
    (building || buildFailed) && last.version && h("a", { href: "#build", onclick: () => showBuild(last) }, t("published.show-build")),
    h("p.soft", {}, facts.filter(Boolean).join(" · ")),
  );
}
