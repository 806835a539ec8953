// Shares one event stream among all tabs of a host. Over HTTP/1.1, a browser opens at most six connections to a host
// (HTML standard, "Authoring notes" of EventSource), so a seventh tab with its own stream would hang. One tab, the
// holder, opens the stream and forwards its events.
//
// Tabs coordinate only by BroadcastChannel: older Chrome on Android lacks SharedWorker, an app's policy may forbid it
// (worker-src), and Web Locks need HTTPS. A tab that finds no holder becomes the holder. The smaller ID wins a tie.
//
// A stream's events depend on the signed-in user, so tabs of different users never share a stream.

const ROOM = "carrel-stream-1";
const JOINED = "/.carrel/events"; // see MultiplexedEvents.java
const NAMES = ["state", "session", "progress", "node", "gone", "waiting", "over", "notices"];
const MAX = 100; // addresses in one stream
const MAX_APART = 4; // of a browser's six connections
const APART_MS = 10000; // before multiplexing is retried
const PLACE = "/tickets/"; // marks the URL of a queue position, which expires without a listener
const GATHER_MS = 100;
const ANSWER_MS = 300; // for the first request
const ASK_MS = 10000;
const DOUBT_MS = 2000; // for later requests, as a page may be busy
const FORGET_MS = 3 * 60000; // browsers let a hidden tab's timers run once a minute
const ASLEEP_MS = 60 * 60000;
const TIMEOUT_MS = 1000;
const MAX_TIMEOUT_MS = 30000;

/** @typedef {Record<string, ((data?: any) => void) | undefined>} Handlers */
/** @typedef {{ listeners: Set<Handlers>, open: boolean, shut: boolean, patience: number }} Followed */
/** @typedef {{ source: EventSource, addresses: string[], open: boolean }} Stream */
/**
 * A message between tabs: a subscription, a forwarded event, or a change of the holder.
 * @typedef {{ wants?: string, holds?: string, bye?: string, addresses?: string[], asleep?: boolean, open?: string[], lost?: string[],
 *   shut?: string[], name?: string, address?: string, data?: string }} Words
 */

const me = Math.random().toString(36).slice(2);
/** @type {Map<string, Followed>} this tab's subscriptions by URL */
const followed = new Map();
/** @type {BroadcastChannel | import("./channel.js").KeptChannel | undefined} */
let room;
let holder = "";
let heard = false;
/** @type {number | undefined} */
let doubt;
/** @type {number | undefined} */
let rounds;
let roomName = ROOM;

// the holder's state
/** @type {Map<string, { addresses: string[], until: number }>} by tab */
const wishes = new Map();
/** @type {Stream | undefined} */
let stream;
/** @type {Stream | undefined} the replacement stream */
let fresh;
/** @type {Set<Stream>} single-URL streams, used while multiplexing is unavailable */
const apart = new Set();
let joinsAgain = 0;
/** @type {number | undefined} */
let gathering;

/**
 * Subscribes to an event stream of this host. If the stream is refused or ends, it is retried with backoff.
 * @param {string | URL} url
 * @param {Handlers} on handlers by event name, given the parsed data. `open` is called on each connect, and should fetch missed
 *   changes; `lost` on a disconnect; `refused` if the stream has ended or is unavailable.
 * @param {string} [user] the page's user; the same in every call
 * @return a function that unsubscribes
 */
export function follow(url, on, user = "") {
  roomName = `${ROOM} ${user}`;
  const { pathname, search } = new URL(url, location.href);
  const address = pathname + search;
  const entry = followed.get(address) ?? { listeners: new Set(), open: false, shut: false, patience: TIMEOUT_MS };
  followed.set(address, entry);
  entry.listeners.add(on);
  if (entry.open) on.open?.();
  if (!rounds) enter();
  else want();
  return () => {
    entry.listeners.delete(on);
    if (entry.listeners.size === 0 && followed.get(address) === entry) followed.delete(address);
    want();
  };
}

// ---- Coordination between tabs

async function enter() {
  rounds = setInterval(() => (holder === me ? arrange() : ask(DOUBT_MS)), ASK_MS);
  try {
    const Channel = "BroadcastChannel" in window ? BroadcastChannel : (await import("./channel.js")).KeptChannel;
    if (!rounds) return; // The page has closed.
    room = new Channel(roomName);
    room.onmessage = (/** @type {{ data: Words }} */ { data }) => hear(data);
  } catch {
    // Storage is blocked, so each tab has its own stream.
  }
  ask(ANSWER_MS);
}

function leave() {
  if (!rounds) return;
  clearInterval(rounds);
  clearTimeout(doubt);
  rounds = undefined;
  if (holder === me) handOver();
  else say({ wants: me, addresses: [] });
  room?.close();
  room = undefined;
  forgetHolder();
}

/** @param {Words} words */
function say(words) {
  room?.postMessage(words);
}

function wanted() {
  return [...followed].filter(([, entry]) => !entry.shut).map(([address]) => address);
}

function want() {
  const words = { wants: me, addresses: wanted() };
  if (holder === me) note(words);
  else say(words);
}

/** @param {number} patience */
function ask(patience) {
  heard = false;
  clearTimeout(doubt);
  doubt = setTimeout(() => heard || hold(), room ? patience + Math.random() * ANSWER_MS : 0);
  want();
}

/** @param {Words} words */
function hear(words) {
  const { wants, bye, holds = "" } = words;
  if (wants) {
    if (holder === me) note(words);
  } else if (bye) {
    if (words.asleep) note({ wants: bye, ...words }); // for the next holder, which may be this tab
    if (bye !== holder) return;
    forgetHolder();
    ask(0);
  } else if (holder === me && holds > me) {
    tellOpen(); // The other tab then yields.
  } else {
    heard = true;
    if (holder === me) resign();
    if (holder !== holds) {
      forgetHolder();
      holder = holds;
      want();
    }
    take(words);
  }
}

/** The next holder's streams count as new, because events may have been missed. */
function forgetHolder() {
  holder = "";
  for (const entry of followed.values()) entry.open = false;
}

/** @param {Words} words */
function take({ open = [], lost = [], shut = [], name = "", address = "", data = "" }) {
  for (const each of open) opened(followed.get(each));
  for (const each of lost) closed(followed.get(each));
  for (const each of shut) refused(followed.get(each));
  const entry = followed.get(address);
  if (!name || !entry) return;
  entry.patience = TIMEOUT_MS;
  tell(entry, name, read(data));
  // The page header always needs these events.
  if (name === "notices") dispatchEvent(new CustomEvent(name, { detail: read(data) }));
}

/** @param {Followed | undefined} entry @param {string} name @param {any} [data] */
function tell(entry, name, data) {
  for (const on of [...(entry?.listeners ?? [])]) on[name]?.(data);
}

/** @param {Followed | undefined} entry */
function opened(entry) {
  if (!entry || entry.open) return;
  entry.open = true;
  tell(entry, "open");
}

/** @param {Followed | undefined} entry */
function closed(entry) {
  if (!entry) return;
  entry.open = false;
  tell(entry, "lost");
}

/** @param {Followed | undefined} entry */
function refused(entry) {
  if (!entry || entry.shut) return;
  entry.shut = true;
  closed(entry);
  tell(entry, "refused");
  setTimeout(() => {
    entry.shut = false;
    want();
  }, entry.patience);
  entry.patience = Math.min(2 * entry.patience, MAX_TIMEOUT_MS);
}

/** @param {string} data */
function read(data) {
  try {
    return JSON.parse(data);
  } catch {
    return {};
  }
}

// ---- The holder

function hold() {
  forgetHolder();
  holder = me;
  want();
  tellOpen();
}

function resign() {
  for (const each of [stream, fresh]) each?.source.close();
  stream = fresh = undefined;
  keepApart([]);
  clearTimeout(gathering);
  wishes.clear();
}

/** @param {Words} [more] */
function handOver(more) {
  resign();
  say({ bye: me, ...more });
}

/** @param {Words} words */
function tellAll(words) {
  say({ holds: me, ...words });
  take(words);
}

function tellOpen() {
  tellAll({ open: openNow() });
}

function openNow() {
  return [stream, ...apart].flatMap((each) => (each?.open ? each.addresses : []));
}

/** @param {Words} words */
function note({ wants: tab = "", addresses = [], asleep }) {
  const until = tab === me ? Infinity : Date.now() + (asleep ? ASLEEP_MS : FORGET_MS);
  if (addresses.length > 0) wishes.set(tab, { addresses, until });
  else wishes.delete(tab);
  if (holder !== me) return;
  if (tab !== me) tellOpen();
  clearTimeout(gathering);
  gathering = setTimeout(arrange, GATHER_MS);
}

/** Subscribes only to what the tabs need, so that an unwatched session can end. */
function arrange() {
  for (const [tab, { until }] of wishes) if (until < Date.now()) wishes.delete(tab);
  const all = [...new Set([...wishes.values()].flatMap(({ addresses }) => addresses))].sort().slice(0, MAX);
  if (Date.now() < joinsAgain) return part(all);
  keepApart(all);
  if (String(all) === String((fresh ?? stream)?.addresses ?? [])) return;
  fresh?.source.close();
  fresh = undefined;
  if (all.length > 0) {
    fresh = dial(all);
    return;
  }
  stream?.source.close();
  stream = undefined;
}

/**
 * During an upgrade, a gateway may not support multiplexing yet. URLs then get separate streams, queue positions first.
 * The remaining URLs are retried later.
 * @param {string[]} all
 */
function part(all) {
  const alone = all.filter((each) => !stream?.addresses.includes(each));
  alone.sort((a, b) => Number(b.includes(PLACE)) - Number(a.includes(PLACE)));
  const late = alone.splice(MAX_APART);
  keepApart(alone);
  const there = [...apart].flatMap(({ addresses }) => addresses);
  for (const each of alone) if (!there.includes(each)) apart.add(dial([each]));
  if (late.length > 0) refuse(late);
}

/** @param {string[]} wantedStill */
function keepApart(wantedStill) {
  for (const each of apart) {
    if (wantedStill.includes(each.addresses[0])) continue;
    each.source.close();
    apart.delete(each);
  }
}

/**
 * The old stream closes after the new one opens, so that no event or queue position is lost.
 * @param {string[]} addresses
 * @return {Stream}
 */
function dial(addresses) {
  const joined = addresses.length > 1;
  const source = new EventSource(joined ? `${JOINED}?${addresses.map((each) => `of=${encodeURIComponent(each)}`).join("&")}` : addresses[0]);
  /** @type {Stream} */
  const made = { source, addresses, open: false };
  const numbered = [...addresses];
  source.onopen = () => {
    if (made === fresh) {
      stream?.source.close();
      stream = fresh;
      fresh = undefined;
      joinsAgain = 0;
      keepApart([]);
    }
    made.open = true;
    tellOpen();
  };
  source.onerror = () => {
    const gone = source.readyState === EventSource.CLOSED;
    const before = made === fresh ? [stream, ...apart].flatMap((each) => each?.addresses ?? []) : [];
    made.open = false;
    if (gone && joined) {
      if (made === fresh) fresh = undefined;
      else stream = undefined;
      joinsAgain = Date.now() + APART_MS;
      arrange();
    } else if (gone) shut(made, addresses.filter((each) => !before.includes(each)));
    else if (made !== fresh || openNow().length === 0) tellAll({ lost: made.addresses });
  };
  for (const name of NAMES)
    source.addEventListener(name, ({ data }) => {
      const space = joined ? data.indexOf(" ") : -1;
      tellAll({ name, address: numbered[joined ? data.slice(0, space) : 0], data: data.slice(space + 1) });
    });
  // The user is signed out. Browsers would otherwise reconnect after three seconds.
  source.addEventListener("out", () => shut(made, addresses));
  source.addEventListener("shut", ({ data }) => shut(made, [numbered[data]]));
  return made;
}

/**
 * Drops the URLs that were refused or have ended. Their subscribers retry.
 * @param {Stream} made
 * @param {string[]} addresses
 */
function shut(made, addresses) {
  made.addresses = made.addresses.filter((each) => !addresses.includes(each));
  if (made.addresses.length === 0 || made.source.readyState === EventSource.CLOSED) {
    made.source.close();
    apart.delete(made);
    if (made === fresh) fresh = undefined;
    else if (made === stream) stream = undefined;
  }
  refuse(addresses);
}

/** @param {string[]} addresses */
function refuse(addresses) {
  for (const wish of wishes.values()) wish.addresses = wish.addresses.filter((each) => !addresses.includes(each));
  tellAll({ shut: addresses });
}

// ---- Tab lifecycle

addEventListener("pagehide", leave);
addEventListener("pageshow", ({ persisted }) => persisted && followed.size > 0 && enter());
// Sent by api.js. The stream must not reconnect after a sign-out.
addEventListener("signing-out", leave);
addEventListener("still-signed-in", () => followed.size > 0 && enter());
document.addEventListener("visibilitychange", () => document.hidden || (rounds && holder !== me && ask(DOUBT_MS)));
// A frozen page cannot forward events. A lone tab keeps its stream, which keeps a visitor's session alive.
document.addEventListener("freeze", () => {
  if (holder !== me) return say({ wants: me, addresses: wanted(), asleep: true });
  if (wishes.size < 2) return;
  handOver({ addresses: wanted(), asleep: true });
  forgetHolder();
});
document.addEventListener("resume", () => rounds && holder !== me && ask(ANSWER_MS));
