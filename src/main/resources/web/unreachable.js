// Shown when a session's machine is not responding. It offers to start a new session on another machine.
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

/** The user's files are on the same machine, so one question covers both the files and the session. */
async function askAboutFiles() {
  if (!(await offerCopy(copy, filesOf, elsewhereUrl))) return;
  choice.remove();
  anew.remove();
}

/** Continues when the machine responds again, or when it is time to start a new session. */
async function look() {
  const session = await get(sessionUrl, 404).catch((trouble) => (trouble.status === 404 ? {} : undefined));
  if ((session && !session.silentSince) || (anewAt && now() > Date.parse(anewAt))) location.replace(startUrl);
}
