// The page on which managers see an app that is defined in the settings.
import { facts, get, stillIn } from "./api.js";
import { fill, h } from "./dom.js";
import { connection, frame, nameTab, toast } from "./frame.js";
import { said } from "./said.js";
import { follow } from "./stream.js";
import { appUse, linkField } from "./appactivity.js";
import { t } from "./words.js";

const LOOK_EVERY_MS = 20000;
const { me, app, appTitle, description, startUrl } = facts();
const main = frame({ me, under: "/" });
const online = connection(main);
nameTab(appTitle);

const use = appUse();
const state = h("p", { id: "state", role: "status" });
const outdated = h("section", { "aria-labelledby": "outdated", hidden: true });
main.append(
  h("div.row.between", {}, h("h1", {}, appTitle), h("div.row", { id: "actions" })),
  description && h("p.soft", {}, description),
  state,
  use.summary,
  linkField(startUrl),
  outdated,
  ...use.parts,
);

// Users who are not administrators receive events only for their own sessions.
follow("/api/v1/events", { open: () => (online(true), load()), lost: () => online(false), refused: stillIn }, me.user);
load();
setInterval(() => document.hidden || load(), LOOK_EVERY_MS);

function load() {
  // A manager may not be allowed to start the app.
  get(`/apps/${app}`, 404).then(showState, () => fill(state));
  use.load(app, showChangedOriginals).catch((trouble) => toast(trouble.message, "bad"));
}

/** @param {Record<string, any>} info a REST resource */
function showState({ available, obstacle, obstacleMessage = obstacle }) {
  fill(state, available ? h("span.chip.ready", {}, t("app.available")) : [h("span.chip.lost", {}, t("home.obstacle")), " ", said(obstacleMessage, appTitle)]);
}

/** @param {string[]} paths */
function showChangedOriginals(paths = []) {
  outdated.hidden = paths.length === 0;
  const advice = h("p", {}, t("app.outdated.about", { setting: "working-copy: false" }));
  fill(outdated, h("h2", { id: "outdated" }, t("app.outdated")), h("div.troubles", {}, advice, h("pre.log", { tabindex: "0" }, paths.join("\n"))));
}
