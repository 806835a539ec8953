// One thing to say, and where to go from here: errors, full nodes, busy sessions, a place in line.
import { facts, get, remove } from "./api.js";
import { offerCopy } from "./copy.js";
import { fill, h } from "./dom.js";
import { confirm, frame, toast } from "./frame.js";
import { obstacle, said } from "./said.js";
import { isAtApp, starter } from "./starter.js";
import { follow } from "./stream.js";
import { about } from "./numbers.js";
import { ago, duration, has, t } from "./words.js";

const COPY_CHECK_MS = 15000;
const { status, kind, heading, text, nextUrl, retryAfterSeconds, waits, instead } = facts();
const [me, appTitle] = await Promise.all([facts().me ?? starter(), nameApp()]);
const main = frame({ me, wide: false });
const titleOf = (word) => (has(`notice.${word}`) ? t(`notice.${word}`) : heading);

// an empty address means: this page once more
const again = !nextUrl;
const words = t(again || kind === "proxy" ? "wait.again" : kind === "cookies" ? "notice.open-session" : "wait.back");
const next = h("a.button.primary", { href: nextUrl || location.href }, words);
const soon = h("p.soft", { hidden: !retryAfterSeconds || !!waits });
const place = h("p.status", { "aria-hidden": "true" });
const app = h("p.soft", { hidden: !appTitle }, appTitle);
const title = h("h1", { id: "title" });
const sentence = h("p.cause");
const expected = h("p", { hidden: true });
const bar = h("progress", { max: "100", "aria-labelledby": "title", hidden: true });
const copy = h("div.copy", { hidden: true });
const buttons = h("div.row", {}, !waits && next);
let offered = [];
main.append(
  h(
    "div.sheet.notice",
    {},
    place,
    app,
    h("div", { role: waits && "status" }, title),
    sentence,
    bar,
    expected,
    copy,
    instead?.length > 0 && h("ul.instead", {}, ...instead.map(mine)),
    soon,
    buttons,
  ),
);
show(kind, text);
if (waits) wait(waits);
else if (retryAfterSeconds && again) countDown(Date.now() + retryAfterSeconds * 1000);

function show(word, what) {
  title.textContent = titleOf(word);
  document.title = titleOf(word);
  if (has(`notice.${word}.text`)) sentence.textContent = t(`notice.${word}.text`);
  else sentence.replaceChildren(...(word === "impossible" ? obstacle(what, appTitle) : [said(what, appTitle)]));
  place.textContent = appTitle || status === 200 ? "" : String(status ?? "");
}

/** The one that was to be started. */
async function nameApp() {
  const [, id] = /^\/app\/([^/]+)/.exec(location.pathname) ?? [];
  const isThere = id && isAtApp() && kind !== "not-found" && kind !== "refused";
  return isThere ? ((await get(`/apps/${id}`).catch(() => ({}))).title ?? "") : "";
}

/** The stream keeps the place, also while nobody looks: browsers slow down a hidden page, not what it listens to. */
function wait(first) {
  stand({ ...first, kind, sentence: text });
  // A replica is offered only once its node counts as unreachable, which may not change the status.
  setInterval(() => copy.hidden && !document.hidden && showCopy(), COPY_CHECK_MS);
  const end = follow(first.eventsUrl, {
    waiting: stand,
    over: () => {
      end();
      location.reload();
    },
  }, first.user);
}

function stand({ kind: word, sentence: what, sentenceMessage, position, expected: guess, percent, actions }) {
  show(word, sentenceMessage ?? what);
  bar.hidden = percent == null;
  // A move that has not been measured yet gets an indeterminate bar.
  if (percent > 0) bar.value = percent;
  else bar.removeAttribute("value");
  // A gateway of 0.17.0 sends no actions.
  offered = actions ?? offered;
  fill(buttons, ways(waits));
  showCopy();
  place.textContent = "";
  if (position) title.textContent = position === 1 ? t("notice.first") : t("notice.place", { position });
  document.title = title.textContent;
  expected.hidden = !position;
  expected.textContent = guess
    ? t("notice.wait", { likely: about(guess.likelySeconds), late: about(guess.lateSeconds) })
    : t("notice.wait-unknown");
}

/** The status may change while the page asks for the replica. */
async function showCopy() {
  const isOffered = () => offered.includes("replica");
  copy.hidden = !(isOffered() && (await offerCopy(copy, waits.user, elsewhere())) && isOffered());
}

/** This place in line, and no session of a dead machine in its way. */
function elsewhere() {
  const url = new URL(location.href);
  url.searchParams.set("carrel-elsewhere", "1");
  return url;
}

function ways({ elsewhereUrl, ticketUrl }) {
  return [
    offered.includes("elsewhere") && h("a.button.primary", { key: "elsewhere", href: elsewhereUrl }, t("notice.elsewhere")),
    h("button.quiet", { key: "give-up", type: "button", onclick: () => giveUp(ticketUrl) }, t("notice.give-up")),
  ];
}

/** One of the sessions that take all there may be. */
function mine({ sessionUrl, title: name, since }) {
  return h(
    "li",
    {},
    h("span", {}, name, " ", h("span.soft", {}, t("session.was-since", { ago: ago(since) }))),
    h("button.plain", { type: "button", onclick: () => endInstead(sessionUrl, name) }, t("notice.instead")),
  );
}

async function endInstead(sessionUrl, name) {
  if (!(await confirm(t("stop.title", { title: name }), t("stop.sentence"), t("stop.verb")))) return;
  try {
    await remove(sessionUrl);
    location.assign(location.href); // begins when that one has ended
  } catch (trouble) {
    toast(trouble.message, "bad");
  }
}

async function giveUp(ticketUrl) {
  try {
    await remove(ticketUrl);
  } finally {
    location.assign("/");
  }
}

/** Tries again by itself, once, and only while somebody looks. */
function countDown(until) {
  const timer = setInterval(tick, 1000);
  function tick() {
    const left = until - Date.now();
    soon.textContent = left > 0 ? t("notice.again-in", { time: duration(Math.ceil(left / 1000) * 1000) }) : "";
    if (left > 0 || document.hidden) return;
    clearInterval(timer);
    location.reload();
  }
  tick();
}
