// What is shown of sessions, to their owners and to administrators.
import { h } from "./dom.js";
import { has, now, t } from "./words.js";

const YEAR = 366 * 86400e3;

export function isLive(session) {
  return session.state !== "ended";
}

/** What its machine said last counts no more when that doesn't answer. */
export function isSilent(session) {
  return isLive(session) && !!session.silentSince;
}

export function stateOf(session) {
  return isSilent(session) ? "silent" : session.queue ? "reserved" : session.asleepSince ? "asleep" : session.state;
}

export function stateWord(state) {
  return has(`state.${state}`) ? t(`state.${state}`) : state;
}

/** A warm session is nobody's yet, and its name says only what it has loaded. */
export function isWarm(session) {
  return session.owner.startsWith("_warm.");
}

/** Several users sit in a shared one, each with a session of their own beside it. */
export function isShared(session) {
  return session.owner.startsWith("_shared.");
}

/** Neither warm, nor shared, nor a copy of a service; visitors are persons, and have one name once it has ended. */
export function isPersons(session) {
  return !/^_(?!\d|visitor)/.test(session.owner);
}

/** The start by which a new version of a published app is tried. */
export function isTrial(session) {
  return !!session.appOwners && session.name.startsWith("trial-");
}

export function previewOf(session) {
  const number = session.appOwners && /^version-(\d+)$/.exec(session.name)?.[1];
  return number && t("session.preview", { number });
}

export function titleOf(session, apps) {
  const title = apps.get(session.app)?.title ?? session.app;
  const name = isTrial(session) ? t("session.trial") : previewOf(session) || session.name;
  return session.name === "default" || isWarm(session) || isShared(session) ? title : `${title} · ${name}`;
}

export function chip(session) {
  return h("span.chip", { class: `chip ${stateOf(session)}` }, stateWord(stateOf(session)));
}

/** The picture of an app, or the first letter of its title. */
export function tile(title, logo) {
  if (logo) return h("img.tile.logo", { src: logo, alt: "" });
  return h("span.tile", { "aria-hidden": "true" }, [...title][0]?.toUpperCase() ?? "·");
}

export function willStop(session) {
  return Date.parse(session.stopsAt ?? "") - now() < YEAR;
}
