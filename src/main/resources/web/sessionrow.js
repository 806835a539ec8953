// Renders a row of "my sessions", with its title, its stop time, a link and a menu.
import { post } from "./api.js";
import { h } from "./dom.js";
import { showLog, startFresh, stop, toast } from "./frame.js";
import { menu } from "./menu.js";
import { queueOutlook } from "./queue.js";
import { chip, isSilent, tile, titleOf, willStop } from "./session.js";
import { ago, at, bytes, duration, now, percent, t } from "./words.js";
import { workspace } from "./workspace.js";

/**
 * A session and an app as the API shows them (`/api/v1/openapi.json`).
 * @typedef {Record<string, any>} Session
 * @typedef {Record<string, any>} App
 * @typedef {(sentence: import("./said.js").Sentence) => Element | undefined} Said renders a server message once translations are loaded
 */

/**
 * @param {Session} session
 * @param {Map<string, App>} apps
 * @param {Said} said
 */
export function sessionRow(session, apps, said) {
  const title = titleOf(session.job ? { ...session, name: t("session.job") } : session, apps);
  const heading = `session-${session.id}`;
  return h(
    "li.session",
    { key: session.id, "aria-labelledby": heading, class: session.verdict === "warn" ? "session warned" : "session" },
    tile(title, apps.get(session.app)?.logoUrl),
    h("div.session-name", {}, h("p.row", {}, h("strong", { id: heading }, title), chip(session)), h("p.fate", {}, fate(session, said))),
    h("div.row.session-acts", {}, ...acts(session, title, apps)),
  );
}

/**
 * Says when or why the session stops.
 * @param {Session} session
 * @param {Said} said
 */
function fate(session, said) {
  const reason = () => session.reason && said(session.reasonMessage ?? session.reason);
  if (session.state === "ended")
    return [session.endedAt && t("session.ended-at", { time: at(session.endedAt) }), reason() || t("session.ended"), " ", workspace(session)];
  if (isSilent(session)) return silence(session);
  if (session.successor) return h("strong", {}, t("session.found-again", { node: session.node }));
  if (session.state === "reserved") return session.ahead ? t("session.ahead", { count: session.ahead }) : t("session.next");
  if (session.queue) return [said(session.queue.reasonMessage ?? session.queue.reason), " ", queueOutlook(session.queue).join(" ")];
  if (session.state === "starting") return t("session.starting");
  if (session.state !== "ready") return reason() || t("session.draining");
  if (!willStop(session) || session.job) return t("session.since", { ago: ago(session.since) });
  const values = { time: at(session.stopsAt), left: left(session), ago: ago(session.lastInput ?? session.since) };
  if (session.stopsAnyway) return t("session.ends", values);
  return t(session.verdict === "warn" ? "session.stops-soon" : "session.stops", values);
}

/** @param {Session} session */
function silence({ node, silentSince, successor }) {
  const since = t("session.silent", { node, time: at(silentSince), ago: ago(silentSince) });
  return `${since} ${t(successor ? "session.replaced" : "session.may-return")}`;
}

/** @param {Session} session */
function left(session) {
  const ms = Math.max(0, Date.parse(session.stopsAt) - now());
  return ms < 60000 ? t("time.less-than-minute") : duration(Math.ceil(ms / 60000) * 60000).replace(/ 00 s$/, "");
}

/**
 * @param {Session} session
 * @param {string} title
 * @param {Map<string, App>} apps
 */
function acts(session, title, apps) {
  const app = apps.get(session.app);
  const link = (/** @type {string} */ key, /** @type {string} */ href) =>
    h("a.button.primary", { key: "way", href, "aria-label": `${t(key)}: ${title}` }, t(key));
  const log = button("session.log", title, () => showLog(session.id, title));
  if (session.job) return [link("session.show-job", `/jobs?job=${session.id}`)];
  const fresh = app?.available && app.kind === "rstudio" && button("fresh.verb", title, () => startFresh(session, title, chosen(app, session)), "button.quiet.bad");
  if (session.state === "ended")
    return [app?.available && link("session.start-again", startUrl(app, session.name, chosen(app, session))), menu(t("session.more", { title }), log, fresh)];
  if (isSilent(session))
    return [app?.available && !session.successor && link("silent.anew", startUrl(app, session.name, { "carrel-elsewhere": "1", ...chosen(app, session) }))];
  const isReady = session.state === "ready";
  const keep = isReady && willStop(session) && !session.stopsAnyway && button("session.keep", title, () => extend(session));
  const isUrgent = session.verdict === "warn";
  return [
    isUrgent && keep,
    isReady
      ? link("session.open", session.url)
      : session.state !== "draining" && link("session.watch", app ? startUrl(app, session.name) : session.url),
    menu(
      t("session.more", { title }),
      facts(session),
      !isUrgent && keep,
      log,
      session.state !== "draining" && button("session.stop", title, () => stop(session, title), "button.quiet.bad"),
    ),
  ];
}

/**
 * @param {string} key
 * @param {string} title
 * @param {() => void} onclick
 */
function button(key, title, onclick, kind = "button.quiet") {
  return h(kind, { type: "button", onclick, "aria-label": `${t(key)}: ${title}` }, t(key));
}

/** @param {Session} session */
function facts(session) {
  const { node, cpuPercent, memoryBytes, project } = session;
  return h(
    "p.facts",
    {},
    h("span", {}, t("session.on", { node })),
    cpuPercent !== undefined && h("span", {}, `${t("session.cpu")} ${percent(cpuPercent)}`),
    memoryBytes !== undefined && h("span", {}, `${t("session.memory")} ${bytes(memoryBytes)}`),
    project && h("code", {}, project),
  );
}

/**
 * The address that starts this app under this name, or returns to it.
 * @param {App} app
 * @param {string} name
 * @param {Record<string, string>} [wishes] the chosen options; `carrel-on` names a machine, and `carrel-elsewhere` starts
 *   a new session if the old one is unreachable
 */
export function startUrl(app, name, wishes) {
  const url = name === "default" ? app.startUrl : `${app.startUrl}/${encodeURIComponent(name)}`;
  const query = new URLSearchParams(wishes).toString();
  return query ? `${url}?${query}` : url;
}

/**
 * Returns the session's options that its app still offers.
 * @param {App} app
 * @param {Session} session
 */
function chosen(app, { choices = {} }) {
  const isOffered = (/** @type {App} */ { name, options }) => options.some((/** @type {App} */ option) => option.name === choices[name]);
  return Object.fromEntries((app.choices ?? []).filter(isOffered).map((/** @type {App} */ { name }) => [name, choices[name]]));
}

/** @param {Session} session */
async function extend(session) {
  try {
    await post(`/sessions/${session.id}/extend`);
    toast(t("session.kept"));
  } catch (trouble) {
    toast(trouble instanceof Error ? trouble.message : String(trouble), "bad");
  }
}
