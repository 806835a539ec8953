// The machine that has somebody's session doesn't answer: since when, and the way to begin anew on another one.
import { facts, get } from "./api.js";
import { offerCopy } from "./copy.js";
import { h } from "./dom.js";
import { frame } from "./frame.js";
import { starter } from "./starter.js";
import { ago, at, now, t } from "./words.js";

const LOOK_EVERY_MS = 5000;
const { appTitle, node, since, sessionUrl, startUrl, elsewhereUrl, anewAt, filesOf } = facts();
const main = frame({ me: await starter(), wide: false });
const choice = h("p", {}, t("silent.choice", { node }));
const anew = h("a.button.primary", { href: elsewhereUrl }, t("silent.anew"));
const copy = h("div.copy");
document.title = t("silent.title", { title: appTitle });
main.append(
  h(
    "div.sheet.notice",
    {},
    h("h1", {}, t("silent.title", { title: appTitle })),
    h("p", {}, t("silent.since", { node, time: at(since), ago: ago(since) })),
    choice,
    copy,
    anewAt && h("p.soft", {}, t("silent.by-itself", { time: at(anewAt) })),
    h(
      "div.row",
      {},
      anew,
      h("a.button.quiet", { href: "/" }, t("wait.back")),
    ),
  ),
);
setInterval(look, LOOK_EVERY_MS);
if (filesOf) askAboutFiles();

/** Its app works with files that are on the same machine: one question is enough. */
async function askAboutFiles() {
  if (!(await offerCopy(copy, filesOf, elsewhereUrl))) return;
  choice.remove();
  anew.remove();
}

/** Goes on when the machine is back, and when the time has come to begin anew. */
async function look() {
  const session = await get(sessionUrl, 404).catch((trouble) => (trouble.status === 404 ? {} : undefined));
  if ((session && !session.silentSince) || (anewAt && now() > Date.parse(anewAt))) location.replace(startUrl);
}
