// What every page has around its own matter: head with the reader's choices, dialogs, quiet announcements.
import { mark, sign } from "./art.js";
import { facts, remember, signOut, stillIn } from "./api.js";
import { fill, h } from "./dom.js";
import { loadingIndicator } from "./loading.js";
import { tabRows, userMenu } from "./navigation.js";
import { tell, when } from "./signed.js";
import { t } from "./words.js";

const THEMES = ["auto", "light", "dark"];
const THEME_SIGNS = { auto: "auto", light: "sun", dark: "moon" };

/**
 * Puts the frame around the page.
 * @param {{ me?: any, under?: string, wide?: boolean, portalUrl?: string }} [around] `me`: who is signed in, undefined
 *   on pages for anybody; `under`: the path of the tab to mark, if the page's path is not below it
 * @return the element that holds the page's own matter
 */
export function frame({ me, under = location.pathname, wide = true, portalUrl = "/" } = {}) {
  remember(me);
  if (me) {
    tell(true);
    when(false, stillIn);
  }
  const main = h("main", { id: "main", tabindex: "-1", class: wide ? "page" : "page narrow" });
  const [mainTabs, adminTabs] = me ? tabRows(under) : [];
  document.body.replaceChildren(
    h("a.skip", { href: "#main" }, t("frame.skip")),
    h("header.head", {}, h("div.head-row", {}, home(portalUrl), mainTabs, choices(me)), adminTabs, loadingIndicator),
    inTheClear(),
    notices(),
    main,
    contact(),
    h("p.said", { id: "said", role: "status", "aria-live": "polite" }),
    h("div.toasts", { id: "toasts" }),
  );
  return main;
}

/** Passwords can be read on the way: said on every page, since `insecure: true` is easily forgotten. */
function inTheClear() {
  const own = /^(localhost|.*\.localhost|127\.[0-9.]+|\[::1\])$/.test(location.hostname);
  // the document's own method would write "false"
  return location.protocol === "http:" && !own ? h("p.clear", { role: "note" }, t("frame.in-the-clear")) : "";
}

function home(portalUrl) {
  return h("a.brand", { href: portalUrl }, logo("logo") || mark(), h("span", {}, facts().title));
}

/** The house's own picture; nothing where it has none. */
export function logo(kind) {
  return facts().house?.logo && h(`img.${kind}`, { src: new URL("logo", import.meta.url).href, alt: "" });
}

/** On the browser's tab: the page, then the house. */
export function nameTab(page) {
  document.title = `${page} · ${facts().title}`;
}

/** What all users are told, also while they look at a page that follows events. */
function notices() {
  const language = document.documentElement.lang;
  const box = h("div.told", { role: "status" });
  const show = (told) =>
    fill(box, ...told.map(({ text, translations, kind }) => h(`p.${kind}`, {}, translations?.[language] ?? text)));
  show(facts().house?.notices ?? []);
  addEventListener("notices", ({ detail }) => show(detail));
  return box;
}

/** Whom to ask, where the house says it. */
function contact() {
  const said = facts().house?.contact;
  const foot = h("footer.contact", { hidden: !said });
  if (said) import("./contact.js").then(({ linked }) => foot.append(t("frame.contact"), " ", ...linked(said)), () => {});
  return foot;
}

function choices(me) {
  return h("div.choices", {}, languageChoice(), themeButton(), me && userMenu(me, leave));
}

async function leave() {
  try {
    const next = await signOut();
    tell(false);
    location.assign(next);
  } catch (trouble) {
    toast(trouble.message, "bad");
  }
}

function themeButton() {
  const button = h("button.icon", { type: "button" });
  const show = () => {
    const theme = stored("carrel.theme") || "auto";
    const next = THEMES[(THEMES.indexOf(theme) + 1) % THEMES.length];
    const label = t(`frame.theme.${theme}`);
    button.replaceChildren(sign(THEME_SIGNS[theme] ?? "auto"));
    button.setAttribute("aria-label", label);
    button.title = label;
    button.onclick = () => {
      keep("carrel.theme", next === "auto" ? "" : next);
      if (next === "auto") delete document.documentElement.dataset.theme;
      else document.documentElement.dataset.theme = next;
      show();
      say(t(`frame.theme.${next}`));
    };
  };
  show();
  return button;
}

function languageChoice() {
  const chosen = document.documentElement.lang;
  const select = h("select.language", { "aria-label": t("frame.language") });
  select.onchange = () => {
    keep("carrel.language", select.value);
    location.reload();
  };
  const offer = (names) => {
    select.hidden = Object.keys(names).length < 2;
    // chosen while it was offered
    if (!(chosen in names) && stored("carrel.language")) {
      keep("carrel.language", "");
      location.reload();
    }
    select.replaceChildren(
      ...Object.entries(names).map(([code, name]) =>
        h("option", { value: code, selected: code === chosen, lang: code }, name),
      ),
    );
  };
  offer({ [chosen]: chosen });
  fetch(new URL("messages/languages.json", import.meta.url))
    .then((answer) => answer.json())
    .then(offer)
    .catch(() => select.remove());
  return select;
}

function stored(key) {
  try {
    return localStorage.getItem(key);
  } catch {
    return null;
  }
}

function keep(key, value) {
  try {
    if (value) localStorage.setItem(key, value);
    else localStorage.removeItem(key);
  } catch {
    // the choice then lasts as long as the page
  }
}

/** Says it to those who listen, shows nothing. */
export function say(words) {
  const said = document.getElementById("said");
  if (said && said.textContent !== words) said.textContent = words;
}

/** Shows a sentence for a while at the lower edge. @param kind `good` or `bad`; bad ones stay until closed */
export function toast(words, kind = "good") {
  const close = h("button.icon", { type: "button", "aria-label": t("frame.close") }, sign("cross"));
  const shown = h("div.toast", { class: `toast ${kind}`, role: kind === "bad" ? "alert" : "status" }, h("p", {}, words), close);
  close.onclick = () => shown.remove();
  const toasts = document.getElementById("toasts");
  while (toasts.children.length > 2) toasts.firstChild.remove();
  toasts.append(shown);
  if (kind !== "bad") setTimeout(() => shown.remove(), 6000);
}

/** @return a promise of true when confirmed, false when left in any other way */
export const confirm = (title, sentence, verb) => dialogs("confirm", title, sentence, verb);

export const stop = (session, title) => dialogs("stop", session, title);

export const startFresh = (...words) => dialogs("startFresh", ...words);

/** The last lines of a session's log, read again and again while it is open. */
export const showLog = (session, title) => dialogs("showLog", session, title);

/** Their script is fetched when the first is to open. */
async function dialogs(name, ...words) {
  try {
    return await (await import("./dialogs.js"))[name](...words);
  } catch (trouble) {
    toast(trouble.message, "bad");
    return false;
  }
}

/** A line at the top of the page while the stream of events is broken. */
export function connection(main) {
  const line = h("p.offline", { role: "status", hidden: true });
  main.before(line);
  return (there) => {
    line.hidden = there;
    fill(line, there ? "" : t("frame.reconnecting"));
  };
}
