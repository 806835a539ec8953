// The slim bar on a session's own pages: what this is, how it stands, when it would be stopped, who else is here; the way
// back, the way to let others in and the way to end it. It is a guest: a closed shadow root outside <body>, no global
// names, nothing of the app patched, silent when it can't be had (no right to the state, a policy of the app against us,
// an old browser).
(() => {
  const base = new URL(".", document.currentScript?.src ?? location.href);
  if (!base.pathname.endsWith("/.carrel/") || document.querySelector("carrel-bar")) return;
  // one bar in a window or in another site's frame, none in the app's own frames and small windows
  if ((window.top !== window && reaches(window.parent)) || isSmallWindow()) return;

  const SOON_MS = 10 * 60 * 1000;
  const UNSEEN_MS = 300; // a cut that is mended by then is nobody's business
  const AGAIN_MS = 3000;
  const INPUT_REPORT_MS = 5000;
  const INPUT_TIMEOUT_MS = 10000;
  const NEW_END_MS = 30000; // a machine works it out when it next looks at its sessions
  const FRAMED = window.top !== window; // it signs in by itself, and can't show the portal
  const NEW_TAB = { target: "_blank", rel: "noopener" };
  const folder = new URLSearchParams(location.search).get("carrel-folder"); // Read before the editor changes the URL.
  let words = {};
  let inWords; // what the server says in English
  let state;
  let skew = 0;
  let lost = ""; // safe, reconnecting, signed-out, page-gone, page-broke
  let awaited = false; // its user's next sign-in
  let byButton = FRAMED; // no other sign-in reaches this page
  let wasCut = false;
  let hasTyped = false; // The editor may have text that exists only in this page.
  let isRechecking = false;
  let isRefused = false; // A request has just failed, which an event on the open stream does not disprove.
  let error = ""; // by which the app ended this page, in its own words
  let cut; // a timer
  let asking = false;
  let restarts = false;
  let skipsSettings = false; // in that restart
  let looking = false; // at the page behind the card
  let said = "";
  let keptFrom = ""; // the end that was put off, until its machine tells the new one
  let labConfig = ""; // of JupyterLab and Notebook 7; it lists their extensions
  let dialog; // about who else may come in: share.js
  let consent; // a promise of the dialog for join requests: joinrequest.js

  const host = document.createElement("carrel-bar");
  const root = host.attachShadow({ mode: "closed" });
  // keys pressed in the bar are not the app's (Jupyter would run a cell)
  for (const name of ["keydown", "keyup", "keypress"]) host.addEventListener(name, (event) => event.stopPropagation());

  // Listeners of a window are called in the order they came: so this one must be there before the app's (handover.js).
  const page = { stays: false };
  addEventListener("beforeunload", (event) => page.stays && event.stopImmediatePropagation());

  const probe = document.currentScript?.dataset.probe;
  const ownFiles = new URL("web/", base);
  let files = ownFiles;
  probeSharedScripts(probe);
  start().catch(() => host.remove());

  // A proxy, a certificate or a policy may block the editor's shared scripts. The cookie turns them off (ADR 101).
  function probeSharedScripts(src) {
    if (!src) return;
    const isOff = () => document.cookie.includes("carrel_direct=");
    const wasOff = isOff();
    const onerror = () => {
      document.cookie = `carrel_direct=1; path=${new URL("..", base).pathname}`;
      if (!wasOff && isOff()) location.reload();
    };
    document.head.append(Object.assign(document.createElement("script"), { src, onerror }));
  }

  async function start() {
    state = await read("state");
    if (isEditor()) reportInput();
    if (state.kind === "rstudio") openLocalLinksAsPreviews();
    // Browsers cache this folder (ADR 159).
    const shared = probe ?? (new URL(state.portalUrl, base).origin === base.origin ? "/" : "");
    if (state.filesVersion) files = new URL(`web/${state.filesVersion}/`, new URL(shared, base));
    words = await withFallback(messages);
    if (state.apiUrl) import(new URL("apidocs.js", files)).then((it) => it.showStableAddress(new URL("..", base).href, state.apiUrl, t("api-key"))).catch(() => {});
    const { loadTemplates, translate } = await import(new URL("translate.js", files));
    const sentences = await loadTemplates(host.lang, state.onEngine ? ["said", "engine"] : ["said"]);
    inWords = (sentence) => translate(sentences, sentence, state.appTitle, state.user);
    await withFallback(styles);
    labConfig = document.getElementById("jupyter-config-data")?.textContent ?? "";
    host.toggleAttribute("data-editor", !!labConfig || ["vscode", "rstudio"].includes(state.kind));
    render();
    document.addEventListener("carrel:link", linkChanged);
    document.addEventListener("carrel:role", () => render());
    document.addEventListener("carrel:only-looks", () => tell(t("only-looks")));
    const { carrelLink, carrelReason } = document.documentElement.dataset;
    if (carrelLink === "cut") lose("safe");
    else if (carrelLink === "gone") pageGone(carrelReason);
    else if (carrelLink === "signed-out") lose("signed-out");
    document.addEventListener("visibilitychange", sign);
    sign();
    setInterval(tick, 1000);
    if (folder) import(new URL("editorfolder.js", files)).then((it) => it.openFolder(state.kind, folder, new URL("..", base))).catch(() => tell(t("no-folder", { folder })));
    await follow();
  }

  function withFallback(load) {
    return load().catch(() => {
      files = ownFiles;
      return load();
    });
  }

  function isEditor() {
    return ["jupyter", "rstudio", "vscode"].includes(state.kind);
  }

  /** RStudio's terminal opens links unchanged, and only R knows the proxy's address for a port (hooks.R). */
  function openLocalLinksAsPreviews() {
    const open = window.open.bind(window);
    window.open = (link, ...rest) => {
      const isLocal = /^http:\/\/(localhost|127\.0\.0\.1):\d+/.test(`${link}`) && !`${link}`.startsWith(location.origin) && !`${link}`.startsWith(state.portalUrl);
      return open(isLocal ? new URL(`../custom/carrel-preview?url=${encodeURIComponent(`${link}`)}`, base) : link, ...rest);
    };
  }

  /** The gateway cannot see typing. A report also renews the cookie, and shows whether the editor can save (ADR 151). */
  function reportInput() {
    let reportedAt = -Infinity;
    /** @param {Event} event */
    function report({ isTrusted, timeStamp, type, target }) {
      if (!isTrusted) return;
      if (!hasTyped && target !== host && ["keydown", "input"].includes(type)) {
        hasTyped = true;
        if (host.isConnected && outage()) render();
      }
      if (hasEnded() || lost === "signed-out" || timeStamp - reportedAt < INPUT_REPORT_MS) return;
      reportedAt = timeStamp;
      sendInput();
    }
    for (const name of ["keydown", "input", "pointerdown", "wheel"]) addEventListener(name, report, { capture: true, passive: true });
    addEventListener("offline", recheck);
  }

  async function sendInput() {
    const timeout = setTimeout(() => host.isConnected && disconnected(), INPUT_TIMEOUT_MS);
    const isSent = await post("input").then(() => true, () => false);
    clearTimeout(timeout);
    if (!isSent || lost) await recheck();
  }

  /** The event stream can look open long after the network or the cookie has gone, so this asks until it has a response. */
  async function recheck() {
    if (isRechecking || !host.isConnected) return;
    isRechecking = true;
    do {
      const before = state;
      const news = await present();
      if (!news) disconnected();
      else if (state === before) found(news);
      isRefused = lost === "reconnecting";
      if (isRefused) await new Promise((settle) => setTimeout(settle, AGAIN_MS));
      isRefused = false;
    } while (lost === "reconnecting" && !hasEnded());
    isRechecking = false;
  }

  function disconnected() {
    if (!hasEnded() && !lost) lose("reconnecting");
  }

  /** How the page's own connection stands (link.js), which outlives the ones that carry it. */
  function linkChanged({ detail: { state: link, reason } }) {
    clearTimeout(cut);
    if (link !== "gone") wasCut = link === "cut";
    if (link === "cut") cut = setTimeout(lose, UNSEEN_MS, "safe");
    else if (link === "signed-out") lose("signed-out");
    else if (link === "resumed") found(state);
    else if (link === "gone") pageGone(reason);
    // The event stream may take much longer to report that the node is back.
    if (link === "resumed" && silent()) present().then((current) => current && found(current));
  }

  /** It won't go on: it was away too long, or the app itself ended it. When its session goes on, another page of it will. */
  async function pageGone(reason = "") {
    error = /^error: (.*)/.exec(reason)?.[1] ?? "";
    const news = await read("state").catch(() => undefined);
    if (news?.state === "ready") lose(wasCut ? "page-gone" : "page-broke");
    else if (news) found(news);
  }

  function isOver() {
    return lost.startsWith("page-");
  }

  async function read(path) {
    const answer = await fetch(new URL(path, base), { headers: { Accept: "application/json", ...(path === "state" && { "X-Carrel-Expects": "401 404" }) } });
    if (statusOf(answer) >= 300) throw Object.assign(new Error("refused"), { status: statusOf(answer), answer });
    const served = !path.href && Date.parse(answer.headers.get("Date") ?? ""); // A cached file's date is old.
    if (served && Math.abs(served - Date.now()) > 2000) skew = served - Date.now();
    return answer.json();
  }

  /** A refusal that was expected comes as 200: ExpectedRefusals.java. */
  function statusOf(answer) {
    return Number(answer.headers.get("X-Carrel-Status") ?? answer.status);
  }

  async function messages() {
    const wanted = [remembered("carrel.language"), ...navigator.languages];
    const known = await read(new URL("messages/languages.json", files));
    const language = wanted.map((tag) => tag?.split("-")[0]).find((tag) => tag in known) ?? Object.keys(known)[0];
    host.lang = language;
    return read(new URL(`messages/${language}.json`, files));
  }

  /** Waits for the style: a bar without it would stand in the way. */
  async function styles() {
    host.hidden = true;
    document.documentElement.append(host);
    await styled("bar.css");
    host.hidden = false;
  }

  function styled(file) {
    const link = element("link", { rel: "stylesheet", href: new URL(file, files).href });
    return new Promise((settle, fail) => {
      link.onload = settle;
      link.onerror = fail;
      root.append(link);
    });
  }

  async function follow() {
    const stream = await import(new URL("stream.js", files));
    const leave = stream.follow(new URL("events", base), {
      state: (news) => (lost === "signed-out" ? look() : heard(news)), // An open stream needs no cookie.
      open: () => !isOver() && look(),
      lost: disconnected,
      refused: () => awaited || look(),
    }, state.user);
    function heard(news) {
      found(news);
      if (hasEnded()) leave();
    }
    async function look() {
      const before = state;
      const news = await present();
      if (news && state === before) heard(news); // else what came meanwhile is newer
    }
  }

  function lose(how) {
    if (lost !== how) looking = false;
    if (how === "signed-out") state = { ...state }; // Voids earlier requests.
    lost = how;
    render();
    if (how === "signed-out" && !awaited) goOn().catch(() => {}).then(() => (awaited = false));
  }

  /** When its user has signed in again, anywhere in this browser. */
  async function goOn() {
    awaited = true;
    const { awaitSignIn } = await import(new URL("handover.js", files));
    const isOut = () => lost === "signed-out";
    const ask = async () => (FRAMED ? { user: (await read("handover")).user } : read("handover"));
    const noWay = () => {
      if (byButton || new URL(state.portalUrl, base).origin === base.origin) return; // there the portal's cookie is the page's
      byButton = true;
      render();
    };
    while (await awaitSignIn({ user: state.user, ask, isOut, noWay, page })) {
      const news = await present();
      if (news) return found(news);
      await new Promise((settle) => setTimeout(settle, AGAIN_MS));
    }
  }

  /** Draws only what is new: a screen reader would hear the same line again and again. */
  function found(news) {
    if (isOver() && news.state !== "ended" && news.state !== "left") return;
    state.memory = news.memory; // It changes often, so only the gauge is drawn again.
    root.querySelector(".memory")?.replaceChildren(memoryUse());
    if (!lost && JSON.stringify({ ...news, memory: undefined }) === JSON.stringify({ ...state, memory: undefined })) return;
    if (news.silentSince && !state.silentSince) looking = false;
    const wasLost = !!lost;
    if (!isRefused || lost !== "reconnecting" || news.state !== "ready") lost = "";
    state = news;
    dialog?.update(state);
    if (wasLost && hasTyped && !outage()) tell(t("save-now"));
    else if (!tellNewEnd()) render();
  }

  function hasEnded() {
    return state.state === "ended" || state.state === "left";
  }

  /** Asks for what the stream didn't tell: the session may be gone, or we are signed out. */
  async function present() {
    try {
      return await read("state");
    } catch (trouble) {
      // a session that ended long ago is forgotten; anything else may pass
      if (trouble.status === 404 || trouble.status === 410) return { ...state, state: state.owner ? "left" : "ended", reason: "", reasonMessage: undefined };
      if (trouble.status === 401 && lost !== "signed-out") lose("signed-out");
      // The session's node is missing and may never return, so offer a new session. A proxy's 503 means something else.
      const problem = trouble.status === 503 && (await trouble.answer.json().catch(() => undefined));
      if (problem?.type === "urn:carrel:unreachable") return { ...state, silentSince: state.silentSince ?? new Date().toISOString() };
    }
  }

  function t(key, values = {}, id = `bar.${key}`) {
    return (words[id] ?? key).replace(/\{(\w+)\}/g, (whole, name) => values[name] ?? whole);
  }

  function left() {
    return Date.parse(state.stopsAt ?? "") - Date.now() - skew;
  }

  function near() {
    return state.state === "ready" && !state.owner && !silent() && !keptFrom && (state.verdict === "warn" || left() < SOON_MS);
  }

  function reaches(page) {
    try {
      return !!page.document;
    } catch {
      return false;
    }
  }

  /** A window without menus that a page of this session opened belongs to that page, as a plot or an editor of RStudio does. */
  function isSmallWindow() {
    const session = new URL("..", base).href;
    return !window.menubar.visible && reaches(window.opener) && window.opener.document.baseURI.startsWith(session);
  }

  /** An administrator who waits to be let in. */
  function asker() {
    return state.state === "ready" ? state.sharing?.asking[0] : undefined;
  }

  /** Its machine doesn't answer: whether the session is there still nobody knows. */
  function silent() {
    return !!state.silentSince && state.state !== "ended";
  }

  /** Without jupyter-collaboration, each browser has its own copy of a file, and saving it overwrites the others' changes. */
  function editsApart() {
    return state.kind === "jupyter" && !/@jupyter\/(collaboration|docprovider)-extension/.test(labConfig);
  }

  /** `withdrawn` or `superseded` if the session does not run the live version of a published app. */
  function outdated() {
    return state.state === "ready" && !state.owner && state.version !== "current" && state.version;
  }

  /** Who has no account is told only what matters to them: nothing here leads anywhere else. */
  function quiet() {
    return state.visitor && !near() && !lost && !said && !keptFrom && !silent() && !root.querySelector(".told");
  }

  function render() {
    if (restarts && !asking && hasEnded()) {
      restarts = false;
      location.assign(skipsSettings ? state.safeUrl : state.startUrl);
    }
    const old = root.querySelector(".bar, .veil");
    const held = root.activeElement?.dataset.act;
    const card = veiled();
    const fresh = card ? veil(card) : pill();
    host.hidden = !card && quiet();
    // what lies behind the card can't be reached by keys either
    if (!!card !== !!old?.matches(".veil")) document.body.inert = !!card;
    if (old) old.replaceWith(fresh);
    else root.append(fresh);
    if (card && !old?.matches(".veil")) fresh.firstChild.focus(); // not a way out: who types on presses none by accident
    else if (held) (fresh.querySelector(`[data-act="${held}"]`) ?? fresh.querySelector("a, button"))?.focus();
    if (state.notices?.length || state.outOfMemory || state.usesFormerHome || state.safeStart || root.querySelector(".told")) notices().catch(() => {});
    if (consent || asker()) askConsent().catch(() => (consent = undefined));
  }

  async function askConsent() {
    consent ??= Promise.all([import(new URL("joinrequest.js", files)), styled("share.css")]).then(([it]) => it.consentDialog({ root, t, post, element }));
    (await consent).show(lost || silent() ? undefined : asker(), state.hasSecrets);
  }

  /** To all users, such as "Maintenance at 18:00". */
  async function notices() {
    const told = await import(new URL("told.js", files));
    told.tell(root, [...(state.notices ?? []), ...memoryNotice(), ...formerHomeNotice(), ...safeStartNotice()], host.lang, t("put-away"));
    host.hidden = !veiled() && quiet();
  }

  function memoryNotice() {
    if (!state.outOfMemory || hasEnded()) return [];
    const { at, message, reasonMessage } = state.outOfMemory;
    const shown = t("killed", { why: inWords(reasonMessage) ?? message, time: timeOfDay(at) });
    return [{ kind: "warning", text: message, until: at, translations: { [host.lang]: shown } }];
  }

  /** `until` identifies the notice, so dismissing it applies only to this session. */
  function formerHomeNotice() {
    return state.usesFormerHome && !hasEnded() ? [{ kind: "warning", text: t("former-home-why"), until: state.session }] : [];
  }

  function safeStartNotice() {
    if (!state.safeStart || hasEnded()) return [];
    const file = state.safeStart.file && t("safe-file", state.safeStart);
    return [{ kind: "warning", text: `${t(offersSafeStart() ? "safe-offer" : "safe-why")} ${file}`.trim(), until: state.session }];
  }

  function offersSafeStart() {
    return state.safeStart?.isOffer && state.safeUrl;
  }

  function restartSafely() {
    restarts = skipsSettings = true;
    stop();
  }

  function pill() {
    const folded = remembered("carrel.bar.folded") && !near() && !asking && !outage() && !offersSafeStart() && outdated() !== "withdrawn";
    const title = state.name === "default" ? state.appTitle : `${state.appTitle} · ${state.name}`;
    const name = state.owner ? `${state.names?.[state.owner] ?? state.owner}: ${title}` : title;
    const bar = element("div", {
      class: `bar ${side()}${folded ? " folded" : ""}${near() ? " near" : ""}`,
      role: "region",
      "aria-label": t("label"),
    });
    if (folded) {
      bar.append(button("unfold", "", fold, mark()));
      return bar;
    }
    if (asking) {
      bar.append(element("span", {}, workspace() || t("sure")), button(restarts ? "restart" : "yes", "danger", stop), button("no", "", () => ask(false)));
      if (state.safeUrl && !skipsSettings) bar.append(button("safe-restart", "", restartSafely));
      return bar;
    }
    // in a tab of its own: what was set on this page stays
    if (!state.visitor)
      bar.append(element("a", { class: "home", href: state.portalUrl, title: t("portal"), "data-act": "portal", target: "_blank", rel: "noopener" }, mark(), element("span", { class: "portal" }, t("portal"))));
    bar.append(
      element("span", { class: `name ${lost || silent() ? "lost" : state.state}`, title: name }, name),
      element("span", { class: "memory" }, memoryUse()),
      element("span", { class: "line", role: "status" }, line()),
    );
    if (silent()) bar.append(element("a", { class: "keep", href: state.startUrl, "data-act": "anew", ...restartTarget() }, t("anew")));
    else if (lost === "signed-out" && !FRAMED) bar.append(element("a", { class: "keep", href: signInUrl(), "data-act": "sign-in", ...NEW_TAB }, t("sign-in")));
    else if (isOver()) bar.append(button("reload", "keep", () => location.reload()));
    if (offersSafeStart() && !outage()) bar.append(button("safe-restart", "keep", () => ask(true, true, true)));
    if (near() && !state.stopsAnyway) bar.append(button("keep", "keep", keep));
    if (state.state === "ready" && !silent() && !state.owner) {
      if (state.roles?.length || state.sharing) bar.append(shareButton());
      if (state.offersRestart) bar.append(button("restart", "", () => ask(true, true)));
      bar.append(button("stop", "", () => ask(true)));
    }
    bar.append(button("other-side", "small", otherSide, arrows()), button("fold", "small", fold, chevron()));
    return bar;
  }

  /** JupyterLab shows the same in its status bar if it has jupyter-resource-usage. */
  function memoryUse() {
    const hasOwnGauge = labConfig.includes("@jupyter-server/resource-usage") && location.pathname.includes("/lab");
    if (!state.memory || hasOwnGauge || outage()) return "";
    const limit = (state.memory.limitBytes / 2 ** 30).toLocaleString(host.lang, { maximumFractionDigits: 2 });
    return t("memory", { percent: state.memory.percent, limit });
  }

  function shareButton() {
    const made = button("share", "", share);
    const here = state.sharing?.participants.filter((each) => each.here).length;
    if (here) made.append(element("span", { class: "count" }, String(here)));
    return made;
  }

  async function share() {
    try {
      const [{ sharingDialog }] = await Promise.all([import(new URL("share.js", files)), styled("share.css")]);
      const say = (key, values) => t(key, values, key);
      dialog ??= sharingDialog({ say, post, element, timeOfDay, editsApart: editsApart() });
      root.append(dialog.node);
      dialog.open(state);
    } catch {
      tell(t("failed"));
    }
  }

  /** Returns why the page cannot reach its session, or an empty string. */
  function outage() {
    if (silent()) return t("silent", { time: timeOfDay(state.silentSince) });
    if (lost) return t(lost);
    return hasTyped && hasEnded() ? t("ended") : "";
  }

  function line() {
    if (outage()) return hasTyped ? `${t("not-saving")} · ${outage()}` : outage();
    if (said) return said;
    if (state.state === "draining") return t("stopping");
    if (keptFrom) return t("kept");
    if (near()) return t(state.stopsAnyway ? "last" : "soon", { left: clock(left()) });
    if (editsApart() && (state.role || state.sharing?.participants.some((each) => each.here))) return t("apart");
    if ("carrelWaits" in document.documentElement.dataset) return t("owner-away");
    if (state.role) return state.role === "view" ? t("looks") : t("works");
    if (state.usesFormerHome) return t("former-home");
    if (outdated()) return outdated() === "withdrawn" ? t("withdrawn") : t("superseded");
    return state.offersRestart ? t("outdated") : "";
  }

  /** With its day when that isn't today. */
  function timeOfDay(instant) {
    const time = new Date(instant);
    const weekday = time.toDateString() === new Date().toDateString() ? undefined : "short";
    const locale = navigator.languages.find((tag) => tag.split("-")[0] === host.lang) ?? host.lang;
    return new Intl.DateTimeFormat(locale, { weekday, day: time - Date.now() > 6 * 86400e3 ? "numeric" : undefined, hour: "numeric", minute: "2-digit" }).format(time);
  }

  function clock(ms) {
    const seconds = Math.max(0, Math.ceil(ms / 1000));
    return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;
  }

  /**
   * Whoever looks at another page sees on the tab that time is short; the title is the app's again when it is seen. One that
   * has none would show the random address.
   */
  function sign() {
    const own = document.title.replace(/^⏳ \S+ · /, "") || state.appTitle;
    const shown = document.hidden && near() && !lost ? `⏳ ${clock(left())} · ${own}` : own;
    if (document.title !== shown) document.title = shown;
  }

  function tick() {
    sign();
    if (!near() || lost) return;
    const shown = root.querySelector(".line");
    // the first tick within the last minutes also brings the button
    if (shown && (state.stopsAnyway || root.querySelector(".keep")) && root.querySelector(".near")) shown.textContent = line();
    else render();
  }

  /** What stands in front of a page that nobody can work in: the card's title, why, and its first way out. */
  function veiled() {
    if (hasEnded()) {
      if (remembered("carrel.bar.look") === state.session) return null; // Later sessions may share this origin.
      if (state.state === "left") return { title: "left", why: t("left-why", state), lang: host.lang };
      return state.owner ? { ...ended(), act: "" } : ended(); // only its owner can start it again
    }
    if (silent() && !looking)
      return { title: "silent", values: { time: timeOfDay(state.silentSince) }, why: t("silent-why"), lang: host.lang, act: state.owner ? "" : "anew", to: restartTarget() };
    if (isOver() && error && !looking)
      return { title: "error", why: error, lang: "", ways: [button("reload", "keep", () => location.reload()), button("copy", "", copyError)] };
    if (lost !== "signed-out" || looking) return null;
    return { title: "signed-out", why: byButton ? t("signed-out-button") : t("signed-out-why"), lang: host.lang, act: "sign-in", href: signInUrl(), to: FRAMED ? {} : NEW_TAB };
  }

  /** A second editor could take the session from this page, so an editor's link does not load one (ReverseProxy.java). */
  function signInUrl() {
    return isEditor() && !FRAMED && !state.visitor ? new URL("../?carrel-signed-in", base).href : state.startUrl;
  }

  /** A page in which the user has typed stays open, so that its text can be copied. */
  function restartTarget() {
    return hasTyped && !FRAMED ? NEW_TAB : {};
  }

  async function copyError({ target }) {
    const { copyReport } = await import(new URL("report.js", files));
    if (await copyReport(state.appTitle, root.getElementById("why"))) target.textContent = t("copied");
  }

  function workspace() {
    if (!state.workspace) return "";
    const size = `${(Math.ceil((state.workspace.bytes / 2 ** 20) * 10) / 10).toLocaleString(host.lang || "en")} Mi${words["unit.byte"]}`;
    return t(`workspace.${state.workspace.state}`, { size });
  }

  function ended() {
    const { reason = "" } = state;
    const why = inWords(state.reasonMessage);
    return { title: "ended", why: `${why ?? reason} ${workspace()}`.trim(), lang: why ? host.lang : "en", act: "again", to: restartTarget() };
  }

  function veil({ title, values, why, lang, act, href = state.startUrl, to = {}, ways = [] }) {
    const card = element(
      "div",
      { class: "card", role: "alertdialog", "aria-modal": "true", tabindex: "-1", "aria-labelledby": "title", "aria-describedby": hasTyped ? "why unsaved" : "why" },
      element("h2", { id: "title" }, t(title, values)),
      element("p", { id: "why", lang }, why),
      ...(hasTyped ? [element("p", { id: "unsaved" }, t(hasEnded() ? "unsaved-ended" : "unsaved"))] : []),
      element(
        "p",
        { class: "acts" },
        ...ways,
        ...(act ? [element("a", { class: "keep", href, "data-act": act, ...to }, t(act))] : []),
        ...(state.visitor ? [] : [element("a", { href: state.portalUrl, "data-act": "portal", ...(FRAMED ? NEW_TAB : to) }, t("portal"))]),
        button("look", "", look),
      ),
    );
    return element("div", { class: "veil" }, card);
  }

  function look() {
    looking = true;
    if (hasEnded()) remember("carrel.bar.look", state.session, sessionStorage);
    render();
  }

  async function post(verb, body) {
    const headers = { "X-Carrel-Token": "bar", "X-Carrel-Expects": "401 404 409", ...(body && { "Content-Type": "application/json" }) };
    const before = state;
    const answer = await fetch(new URL(verb, base), { method: "POST", headers, body: body && JSON.stringify(body) });
    const news = await answer.json().catch(() => undefined);
    if (statusOf(answer) >= 300) throw new Error(inWords(news?.detailMessage) ?? news?.detail ?? t("failed"));
    if (news?.state && state === before) state = news; // else what came meanwhile is newer
    return news;
  }

  async function keep() {
    const end = state.stopsAt;
    try {
      await post("extend");
    } catch {
      return tell(t("failed"));
    }
    keptFrom = end;
    if (!tellNewEnd()) render();
    setTimeout(() => {
      if (keptFrom !== end) return;
      keptFrom = "";
      render();
    }, NEW_END_MS);
  }

  function tellNewEnd() {
    if (!(Date.parse(state.stopsAt) > Date.parse(keptFrom))) return false;
    keptFrom = "";
    tell(t("kept-until", { time: timeOfDay(state.stopsAt) }));
    return true;
  }

  async function stop() {
    asking = false;
    const isStopping = await post("stop").then(() => true, () => false);
    restarts &&= isStopping;
    tell(t(isStopping ? "stopping" : "failed"));
  }

  function tell(words) {
    said = words;
    render();
    setTimeout(() => {
      if (said === words) said = "";
      render();
    }, 4000);
  }

  function ask(whether, toRestart = false, isSafe = false) {
    restarts = toRestart;
    skipsSettings = isSafe;
    asking = whether;
    render();
    root.querySelector(`[data-act="${whether ? "no" : "stop"}"]`)?.focus();
  }

  function fold() {
    remember("carrel.bar.folded", remembered("carrel.bar.folded") ? "" : "yes");
    render();
    root.querySelector('[data-act="unfold"], [data-act="fold"]')?.focus();
  }

  /** JupyterLab and VS Code show their notifications on the right. */
  function side() {
    return remembered("carrel.bar.side") || (labConfig || state.kind === "vscode" ? "left" : "right");
  }

  function otherSide() {
    remember("carrel.bar.side", side() === "left" ? "right" : "left");
    render();
  }

  function remembered(key) {
    try {
      return localStorage.getItem(key) || sessionStorage.getItem(key) || "";
    } catch {
      return "";
    }
  }

  function remember(key, value, store) {
    try {
      (store ?? localStorage).setItem(key, value);
    } catch {
      // remembered for as long as the page, then
    }
  }

  function button(act, kind, onclick, sign) {
    const made = element("button", { type: "button", class: kind, "data-act": act }, sign ?? t(act));
    if (sign) made.setAttribute("aria-label", t(act));
    if (sign) made.title = t(act);
    made.onclick = onclick;
    return made;
  }

  function element(tag, attributes, ...children) {
    const made = document.createElement(tag);
    for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
    made.append(...children);
    return made;
  }

  function drawing(box, ...paths) {
    const made = document.createElementNS("http://www.w3.org/2000/svg", "svg");
    made.setAttribute("viewBox", box);
    made.setAttribute("aria-hidden", "true");
    for (const d of paths) {
      const path = document.createElementNS("http://www.w3.org/2000/svg", "path");
      path.setAttribute("d", d);
      made.append(path);
    }
    return made;
  }

  function mark() {
    return drawing("0 0 32 32", "M4 28V7.500C4 5 5.500 4 8 4h16c2.500 0 4 1 4 3.500V28M4 20.500h24M17.500 8.500v-4M13.200 12a4.300 3.500 0 0 1 8.600 0z");
  }

  function chevron() {
    return drawing("0 0 24 24", "M6 9l6 6 6-6");
  }

  function arrows() {
    return drawing("0 0 24 24", "M8 7l-5 5 5 5M16 7l5 5-5 5M3 12h18");
  }
})();
