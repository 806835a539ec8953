package org.carrel.web.page;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.carrel.auth.Auth;
import org.carrel.auth.identity.Identities;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.config.catalog.AppCatalog.Entry;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Visitors;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.ExpectedWait;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.route.Destination;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Visitor;
import org.carrel.domain.visitor.VisitorQueue;
import org.carrel.session.Progress;
import org.carrel.session.ProgressFeed;
import org.carrel.session.SessionRequest;
import org.carrel.session.StartResult;
import org.carrel.session.access.Admission.ProxyFailure;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.Documents;
import org.carrel.web.page.VisitorPageWriter.PageModel;
import org.carrel.web.rest.ProblemResponses;
import org.carrel.web.rest.QueueTickets;
import org.carrel.web.rest.SessionRequestAudit;

/// Serves apps that are open to anonymous visitors, and gives each browser its own session. An app opens in three
/// steps:
///
/// 1. `GET /app/x` sets a cookie and redirects to step 2. A client that does not return the cookie cannot start a
/// session.
/// 2. `/app/x?carrel-enter` checks the visitor limits, and then starts a session or queues the visitor.
/// 3. The session's URL shows the startup progress. Once the app responds, reloading that URL opens the app.
///
/// Inside a frame, step 1 returns a page instead of a redirect. Only the sites in the app's `embed` setting may frame
/// that page. On any other site, the browser blocks the page and never reaches step 2.
final class VisitorPages {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    private final PortalLinks links;
    private final SessionLookup lookup;
    private final SessionActions actions;
    private final Auth auth;
    private final PortalSettings settings;
    private final VisitorPageWriter writer;
    private final VisitorQueue visitorQueue;

    VisitorPages(
            PortalLinks links,
            SessionLookup lookup,
            SessionActions actions,
            Auth auth,
            PortalSettings settings,
            VisitorPageWriter writer) {
        this.links = links;
        this.lookup = lookup;
        this.actions = actions;
        this.auth = auth;
        this.settings = settings;
        this.writer = writer;
        this.visitorQueue = new VisitorQueue(settings.visitors());
    }

    /// Handles `/app/<app>` for a visitor who is not signed in.
    /// @return empty if the app is not open to visitors
    Optional<Answer> open(Request request) throws InterruptedException {
        Optional<Entry> entry = entry(request.head().path().substring("/app/".length()));
        if (entry.isEmpty()) return Optional.empty();
        Principal anybody = Identities.Identity.Known.ANYBODY.principal();
        return switch (lookup.documents().open(anybody, entry.get().app().id(), SessionKey.DEFAULT_NAME)) {
            case Documents.Opened(var document) ->
                Optional.of(PageWriter.redirect(302, links.pageOf(document, request.head())));
            case Documents.Refused _ -> Optional.empty();
            case Documents.NeedsSession() -> Optional.of(open(request, entry.get()));
        };
    }

    private Optional<Entry> entry(String name) {
        String id = name.endsWith("/") ? name.substring(0, name.length() - 1) : name;
        return AppId.isWellFormed(id) ? entry(new AppId(id)) : Optional.empty();
    }

    private Optional<Entry> entry(AppId app) {
        return lookup.catalog().find(app).filter(it -> visitors(it.app()).isPresent());
    }

    private static Optional<Visitors> visitors(App app) {
        return app.service().isPresent() ? Optional.empty() : app.audience().visitors();
    }

    private Answer open(Request request, Entry entry) throws InterruptedException {
        RequestHead head = request.head();
        if (!Navigation.wantsVisitorPage(head))
            return ProblemResponses.withCode(
                    head, 403, "not-meant", "this URL only works when opened as a web page in a browser");
        if (Navigation.isPrefetch(head)) return Answer.empty(503).with("Cache-Control", "no-store");
        boolean framed = Navigation.isFrame(head);
        if (framed && sites(entry).isEmpty()) return messagePage(request, entry, "window", List.of("*"));
        Optional<Principal> visitor = auth.visitor(head);
        // In a frame, accept `carrel-enter` only from Carrel's entry page. Otherwise, another site could skip that page
        // and its framing restriction.
        boolean second =
                request.parameters().containsKey(DeepLink.ENTER) && !(framed && Navigation.isCrossOrigin(head));
        if (visitor.isEmpty() && second) return messagePage(request, entry, "cookies", sites(entry));
        if (visitor.isEmpty() || framed && !second) return entryPage(request, entry, framed, visitor.isEmpty());
        SessionKey key = new SessionKey(visitor.get().user(), entry.app().id(), SessionKey.DEFAULT_NAME);
        View view = lookup.views().current();
        Optional<Session> live = view.live(key).filter(actions::isCurrent);
        Optional<Instant> unreachableSince = live.flatMap(view::unreachableSince);
        if (live.isPresent() && unreachableSince.isEmpty()) return redirectToSession(request, live.get());
        boolean elsewhere = request.parameters().containsKey(DeepLink.ELSEWHERE)
                || unreachableSince
                        .filter(since -> settings.failover().isDue(entry.app(), since))
                        .isPresent();
        return live.isEmpty() || elsewhere || DeepLink.ticket(request).isPresent()
                ? startSession(request, entry, key, elsewhere)
                : unreachable(request, entry);
    }

    /// Shows that the session's node is unreachable and offers a new session. After a delay, a new session starts
    /// automatically.
    private Answer unreachable(Request request, Entry entry) {
        String again = enterUrl(request, entry.app(), Optional.empty());
        String newSessionUrl = links.deepLink(request.head())
                .appendTo("/app/" + entry.app().id(), DeepLink.ENTER, DeepLink.ELSEWHERE + "=1");
        PageModel model = model(entry, "unreachable").withButton(newSessionUrl).withRefresh(again, RETRY_INTERVAL);
        return writer.statusPage(request.head(), 503, model, sites(entry))
                .with("Retry-After", "" + RETRY_INTERVAL.toSeconds());
    }

    private static List<String> sites(Entry entry) {
        return entry.app().audience().embedding().sites();
    }

    private Answer entryPage(Request request, Entry entry, boolean framed, boolean fresh) {
        String next = enterUrl(request, entry.app(), Optional.empty());
        Answer.Whole answer = framed
                ? writer.page(
                        request.head(), 200, model(entry, "entering").withRefresh(next, Duration.ZERO), sites(entry))
                : PageWriter.redirect(303, next);
        return fresh ? SignInPages.withHeaders(answer, auth.newVisitorCookie(request.head())) : answer;
    }

    private Answer startSession(Request request, Entry entry, SessionKey key, boolean elsewhere)
            throws InterruptedException {
        if (entry.problem().isPresent() && !actions.starts().canStartElsewhere(entry.app()))
            return appUnavailablePage(request, entry);
        Visitor visitor = (Visitor) key.owner();
        int maxVisitors = visitors(entry.app()).orElseThrow().max();
        VisitorQueue.Answer admission;
        synchronized (visitorQueue) {
            admission = visitorQueue.requestAdmission(
                    visitor,
                    key.app(),
                    maxVisitors,
                    lookup.views().current().reachableSessions().toList(),
                    Instant.now());
        }
        Optional<RequestId> ticket = DeepLink.ticket(request);
        if (admission instanceof VisitorQueue.Answer.Wait wait) return queuePage(request, entry, ticket, wait);
        RequestId requestId =
                ticket.orElseGet(() -> QueueTickets.of(request.head().id()));
        StartResult result =
                actions.starts().start(new SessionRequest(key, requestId, Optional.empty(), elsewhere, true));
        if (ticket.isEmpty() || !(result instanceof StartResult.Waiting))
            actions.audit().note(SessionRequestAudit.entry(key, result).withRequest(request.head()));
        return switch (result) {
            case StartResult.Granted(var session) -> redirectToSession(request, actions.awaitFastStart(session));
            case StartResult.Existing(var session) -> redirectToSession(request, session);
            case StartResult.Waiting waiting
            when isOnlyBusy(waiting.reason()) -> placementPendingPage(request, entry, requestId);
            case StartResult.Waiting(var stage, var again, var expected) ->
                queuePage(
                        request,
                        entry,
                        Optional.of(requestId),
                        new VisitorQueue.Answer.Wait(
                                stage.queuePosition().orElse(1), expected.map(ExpectedWait::likely), false));
            case StartResult.Full _, StartResult.Draining _ ->
                queuePage(request, entry, Optional.empty(), new VisitorQueue.Answer.Wait(1, Optional.empty(), false));
            case StartResult.Limited _, StartResult.Impossible _ -> appUnavailablePage(request, entry);
        };
    }

    /// Shows that Carrel is still looking for a node for the session, for example during a burst of requests. No
    /// node has reported being full yet.
    private Answer placementPendingPage(Request request, Entry entry, RequestId ticket) {
        PageModel model = model(entry, "entering")
                .withRefresh(enterUrl(request, entry.app(), Optional.of(ticket)), POLL_INTERVAL);
        return writer.page(request.head(), 200, model, sites(entry));
    }

    /// Returns whether the search for a node is merely slow, rather than blocked. This is the case if the stage
    /// ends by itself, or if all nodes with overdue responses are healthy.
    private boolean isOnlyBusy(PlacementStage stage) {
        Map<NodeName, OtherNode> others = lookup.views().current().others();
        return stage.endsByItself()
                || stage instanceof PlacementStage.HolderUnresponsive(var nodes)
                        && nodes.stream()
                                .map(others::get)
                                .allMatch(it -> it == null || it.state() == OtherNode.State.UP);
    }

    /// Shows that the app is unavailable. The page retries automatically, because the app's files may still be
    /// arriving, or somebody may soon fix the app.
    private Answer appUnavailablePage(Request request, Entry entry) {
        PageModel model =
                model(entry, "closed").withRefresh(enterUrl(request, entry.app(), Optional.empty()), RETRY_INTERVAL);
        return writer.page(request.head(), 503, model, sites(entry))
                .with("Retry-After", "" + RETRY_INTERVAL.toSeconds());
    }

    /// Redirects to the session's URL, which also shows the startup progress.
    private Answer redirectToSession(Request request, Session session) {
        String landing = links.deepLinkPath(session, request.head());
        return PageWriter.redirect(302, links.addressOf(session, request.head()) + landing);
    }

    private Answer queuePage(Request request, Entry entry, Optional<RequestId> ticket, VisitorQueue.Answer.Wait wait) {
        PageModel model = model(entry, wait.address() ? "address" : "line")
                .withQueuePosition(wait.place(), wait.expected())
                .withRefresh(enterUrl(request, entry.app(), ticket), POLL_INTERVAL);
        return writer.statusPage(request.head(), 503, model, sites(entry))
                .with("Retry-After", "" + POLL_INTERVAL.toSeconds());
    }

    private String enterUrl(Request request, App app, Optional<RequestId> ticket) {
        String enter = DeepLink.ENTER
                + ticket.map(it -> "&" + DeepLink.TICKET + "=" + it).orElse("");
        return links.deepLink(request.head()).appendTo("/app/" + app.id(), enter);
    }

    private Answer.Whole messagePage(Request request, Entry entry, String state, List<String> sites) {
        String again =
                links.deepLink(request.head()).appendTo("/app/" + entry.app().id());
        return writer.page(request.head(), 200, model(entry, state).withButton(again), sites);
    }

    private static PageModel model(Entry entry, String state) {
        return PageModel.of(state, entry.app().title(), "/web");
    }

    /// Redirects to the app's start URL, which gives the visitor a session of their own.
    /// @param others the session that the visitor tried to open, such as another visitor's session
    Answer redirectToApp(Session others, String portal) {
        return PageWriter.redirect(302, portal + "/app/" + others.app());
    }

    /// Returns the page for a browser that did not send its cookie back.
    Answer withoutCookies(Request request, Session session, String web, String portal) {
        PageModel model = PageModel.of("cookies", lookup.titleOf(session.app()), web)
                .withButton(portal + "/app/" + session.app());
        return writer.page(request.head(), 200, model, sitesOf(session));
    }

    /// Finds a live or recently ended session that a visitor owns.
    Optional<Session> findVisitorSession(SessionId id) {
        return lookup.findSession(id).filter(it -> it.owner() instanceof Visitor);
    }

    /// Returns the page to show when a request cannot be forwarded to a visitor's session.
    /// @param portal the portal's web origin, or an empty string on the portal's own host
    /// @return empty if another handler should respond
    Optional<Answer> unavailablePage(
            Request request, Destination.InSession destination, Session session, ProxyFailure failure, String portal) {
        if (!Navigation.wantsVisitorPage(request.head())) return Optional.empty();
        String web = destination.staticBasePath();
        return switch (failure) {
            case Verdict.NotYet _ -> Optional.of(starting(request.head(), destination, session, web));
            case Verdict.Gone(var end) -> Optional.of(endedPage(request.head(), session, end, web, portal));
            case Verdict.Unreachable _, ProxyFailure.NotResponding _, ProxyFailure.ConnectionClosed _ -> {
                if (lookup.isUnreachable(session.id())) yield Optional.of(redirectToApp(session, portal));
                PageModel notResponding = PageModel.of("silent", lookup.titleOf(session.app()), web)
                        .withRefresh("", POLL_INTERVAL);
                yield Optional.of(writer.page(request.head(), 503, notResponding, sitesOf(session)));
            }
            case Verdict.Absent _ -> Optional.of(redirectToApp(session, portal));
            case ProxyFailure.Unauthenticated _,
                    Verdict.Booting _,
                    ProxyFailure.InvalidResponse _,
                    ProxyFailure.SigningOut _,
                    ProxyFailure.SignedInAgain _,
                    ProxyFailure.Refused _ -> Optional.empty();
        };
    }

    /// Returns the progress page that is shown at the session's URL during startup.
    Answer starting(RequestHead head, Destination.InSession destination, Session session, String web) {
        Progress progress = ProgressFeed.of(session);
        Duration elapsed = Duration.between(session.since(), Instant.now());
        PageModel model = PageModel.of(stageKey(progress), lookup.titleOf(session.app()), web)
                .starting(
                        elapsed.isNegative() ? Duration.ZERO : elapsed,
                        actions.sessions().typicalStartTime(session.key()),
                        percent(progress),
                        destination.prefix() + Addresses.RESERVED_PREFIX)
                .withRefresh("", POLL_INTERVAL);
        return writer.page(head, 200, model, sitesOf(session));
    }

    /// Returns the download progress if the session is in the fetching stage, and otherwise empty. In the other
    /// stages, the app's typical startup time gives a better estimate.
    static OptionalInt percent(Progress progress) {
        return progress.stage() == Progress.Stage.FETCHING ? OptionalInt.of(progress.percent()) : OptionalInt.empty();
    }

    /// Returns the stage's key in the message bundle.
    static String stageKey(Progress progress) {
        return switch (progress.stage()) {
            case RESERVED, QUEUED, WAITING -> "queued";
            case FETCHING -> "fetching";
            case STARTING -> "starting";
            case ANSWERING, READY -> "answering";
            case FAILED -> "over";
        };
    }

    /// Shows that the session has ended. The cause is omitted, because error output could reveal too much to an
    /// anonymous visitor.
    private Answer endedPage(RequestHead head, Session session, End end, String web, String portal) {
        String state =
                end instanceof End.Failed || end instanceof End.Exited || end instanceof End.Lost ? "failed" : "over";
        PageModel model =
                PageModel.of(state, lookup.titleOf(session.app()), web).withButton(portal + "/app/" + session.app());
        return writer.statusPage(head, 410, model, sitesOf(session));
    }

    private List<String> sitesOf(Session session) {
        return lookup.catalog().find(session.app()).map(VisitorPages::sites).orElse(List.of());
    }
}
