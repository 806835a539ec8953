// Shows administrators the commit of an app that comes from a Git branch, and lets them update the app.
import "./app.js";
import { facts, list, post } from "./api.js";
import { fill, h } from "./dom.js";
import { toast } from "./frame.js";
import { at, duration, t } from "./words.js";

/** @typedef {Record<string, any>} Branch a REST resource */

const UPDATING_REFRESH_MS = 1000;
const REFRESH_MS = 20_000;
const SHORT_COMMIT_LENGTH = 12;
const { me, app } = facts();
const section = h("section", { "aria-labelledby": "branch" });
Object.assign(section.style, { display: "grid", gap: "0.5rem", marginTop: "1.5rem", overflowWrap: "anywhere" });
let timer = 0;

if (me.admin) load();

async function load() {
  try {
    /** @type {Branch[]} */
    const branches = await list("/branches");
    const branch = branches.find((it) => it.app === app);
    if (branch) show(branch);
    else section.remove();
  } catch {
    // The page already reports a lost connection.
    loadAfter(REFRESH_MS);
  }
}

/** @param {number} ms */
function loadAfter(ms) {
  clearTimeout(timer);
  timer = setTimeout(() => (document.hidden ? loadAfter(ms) : load()), ms);
}

function update() {
  post(`/branches/${app}/update`)
    .then((response) => response.json())
    .then(show, (error) => toast(error.message, "bad"));
}

/** @param {Branch} status */
function show({ source, branch, followSeconds, state, commit, checkedAt, errors }) {
  const inService = commit ? t("app.branch.commit", { commit: commit.slice(0, SHORT_COMMIT_LENGTH) }) : t("app.branch.no-commit");
  const schedule = followSeconds ? t("app.branch.follows", { interval: duration(followSeconds * 1000) }) : t("app.branch.manual");
  fill(
    section,
    h("div.row.between", {}, h("h2", { id: "branch" }, t("app.branch")), h("button.plain", { type: "button", onclick: update }, t("app.branch.update"))),
    h("p", { role: "status" }, `${t(`app.branch.${state}`)} ${inService}`),
    h("p.soft", {}, t("app.branch.source", { branch, source }), " ", schedule, " ", checkedAt && t("app.branch.checked", { time: at(checkedAt) })),
    errors.length > 0 && h("pre.log", { tabindex: "0" }, errors.join("\n")),
  );
  if (!section.isConnected) document.querySelector("main")?.append(section);
  loadAfter(state === "updating" ? UPDATING_REFRESH_MS : REFRESH_MS);
}
