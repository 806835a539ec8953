// A session that is no more: why, its last words, and the way on.
import { facts } from "./api.js";
import { h } from "./dom.js";
import { frame } from "./frame.js";
import { said } from "./said.js";
import { whomToTell } from "./tell.js";
import { at, t } from "./words.js";
import { workspace } from "./workspace.js";

const { appTitle, sentence, endedAt, lastLines, appOwners, startUrl, safeUrl, portalUrl, reader } = facts();
const main = frame({ wide: false, portalUrl });
document.title = t("ended.title", { title: appTitle });

main.append(
  h(
    "div.sheet.notice",
    {},
    h("h1", {}, t("ended.heading", { title: appTitle })),
    sentence && h("p.cause", {}, endedAt && t("session.ended-at", { time: at(endedAt) }), said(sentence), " ", workspace(facts())),
    appOwners ? !lastLines?.length && !appOwners.includes(reader) && whomToTell(appOwners) : endedAt && h("p.soft", {}, t("ended.files")),
    lastLines?.length > 0 && [h("h2", {}, t("log.last")), h("pre.log", { tabindex: "0" }, lastLines.join("\n"))],
    h(
      "div.row",
      {},
      startUrl && h("a.button.primary", { href: startUrl }, t("session.start-again")),
      safeUrl && h("a.button.plain", { href: safeUrl }, t("wait.safe")),
      h("a.button.plain", { href: portalUrl }, t("wait.back")),
    ),
  ),
);
