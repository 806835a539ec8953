// Names the sessions on each card of the cluster page. The server sends users their own sessions, and administrators
// also the newest sessions of each node.
import { list } from "./api.js";
import { h } from "./dom.js";
import { toast } from "./frame.js";
import { chip, isLive, isPersons, isWarm, stateOf, titleOf } from "./session.js";
import { follow } from "./stream.js";
import { ownerLabel, ownersWords } from "./whose.js";
import { n, t } from "./words.js";

/** @typedef {import("./whose.js").Session} Session */
/** @typedef {{ own: number, list: Element | false }} Names `own` is the number of the viewer's sessions */
/** @typedef {{ of: (node: import("./gauges.js").Machine) => Names }} NamedSessions */

const MAX_ROWS = 5;

/**
 * @param {import("./nodecards.js").Me} me
 * @param {string} query selects the sessions in the event stream
 * @param {() => void} changed
 * @return {NamedSessions}
 */
export function followSessions(me, query, changed) {
  /** @type {Map<string, Session>} */
  let sessions = new Map();
  /** @type {Map<string, { title: string }>} */
  let apps = new Map();
  /** @type {Map<string, Session | undefined> | undefined} the events since the current list was requested */
  let newer;

  /** @type {(id: string, session?: Session) => void} */
  function update(id, session) {
    newer?.set(id, session);
    if (session) sessions.set(id, session);
    else sessions.delete(id);
    changed();
  }

  async function load() {
    const events = (newer = new Map());
    try {
      const [titles, listed] = await Promise.all([list("/app-titles"), list(`/sessions${query || "?newest=true"}`)]);
      if (newer !== events) return;
      newer = undefined;
      apps = byId(titles);
      sessions = byId(listed);
      // The list may be older than an event that arrived first.
      events.forEach((session, id) => update(id, session));
      changed();
    } catch (/** @type {any} */ problem) {
      if (problem.status !== 401) toast(problem.message, "bad");
    }
  }

  /** @param {Session} session */
  const isOwn = (session) => session.owner === me.user;

  /** @param {Session} session */
  function row(session) {
    const owner = isOwn(session) ? t("cluster.you") : isPersons(session) ? ownerLabel(session) : ownersWords(session);
    const title = titleOf(session, apps);
    // The card already says that its node does not respond.
    const isNotable = !["ready", "silent"].includes(stateOf(session));
    return h(
      "li",
      { key: session.id },
      h(
        "span.name",
        { title: `${owner} ${title}`.trim() },
        owner && [h("b", {}, owner), " "],
        h("span.soft", {}, title),
      ),
      isNotable && chip(session),
    );
  }

  follow(
    `/api/v1/events${query}`,
    { open: load, session: (session) => update(session.id, session), gone: ({ id }) => update(id) },
    me.user,
  );

  return {
    of(node) {
      const here = [...sessions.values()].filter(
        (session) => session.node === node.name && isLive(session) && !isWarm(session),
      );
      here.sort((a, b) => Number(isOwn(b)) - Number(isOwn(a)) || Date.parse(b.since) - Date.parse(a.since));
      const rows = here.slice(0, MAX_ROWS).map(row);
      const more = node.sessions - rows.length;
      if (rows.length > 0 && more > 0)
        rows.push(
          h(
            "li.soft",
            { key: "more" },
            me.admin ? h("a", { href: "/admin#sessions" }, n("cluster.more", more)) : n("cluster.more", more),
          ),
        );
      return {
        own: here.filter(isOwn).length,
        list:
          rows.length > 0 &&
          h("ul.names", { key: "names", "aria-label": t("cluster.names", { node: node.name }) }, rows),
      };
    },
  };
}

/** @param {any[]} items */
function byId(items) {
  return new Map(items.map((item) => [item.id, item]));
}
