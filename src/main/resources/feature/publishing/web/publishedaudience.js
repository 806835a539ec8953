// The owners and the audience of a published app.
import { facts } from "./api.js";
import { h } from "./dom.js";
import { audienceOf } from "./publishedlabels.js";
import { t } from "./words.js";

const { me, pathMode } = facts();
const forms = () => import("./publishedforms.js");

/**
 * @param {import("./publishedsections.js").App} app
 * @param {import("./publishedsections.js").Page} page
 */
export function render(app, { heading, button }) {
  const fact = (/** @type {string} */ key, /** @type {string} */ value) => [h("dt.soft", {}, t(key)), h("dd", {}, value)];
  const trust = () => button("button.plain", app.trusted ? "trust.withdraw" : "trust.give", async () => (await forms()).setTrust(app));
  return [
    heading("audience.title", button("button.plain", "audience.change", async () => (await forms()).audienceForm(app), t("audience.title"))),
    h("dl", {}, fact("published.column.audience", audienceOf(app.permissions)), fact("audience.owners", app.permissions.owners.join(", "))),
    app.heldBack && h("p.warning", { key: "held" }, t("trust.held-back")),
    app.trusted && h("p.soft", { key: "trusted" }, t("trust.given")),
    me.admin && h("div.stack", { key: "trust" }, !app.trusted && h("p.hint", {}, t(pathMode ? "trust.what" : "trust.what-by-address")), h("div.row", { key: "act" }, trust())),
  ];
}
