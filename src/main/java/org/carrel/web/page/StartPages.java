package org.carrel.web.page;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.api.ApiProtocol;
import org.carrel.api.LineInfo;
import org.carrel.auth.Auth;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.http.RequestHead;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.config.catalog.AppCatalog.Entry;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.quota.QuotaExceeded;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Principal;
import org.carrel.session.SessionRequest;
import org.carrel.session.StartResult;
import org.carrel.session.access.Documents;
import org.carrel.web.page.PageFacts.ConsentFacts;
import org.carrel.web.page.PageFacts.NodeUnreachableFacts;
import org.carrel.web.page.PageFacts.NoticeFacts;
import org.carrel.web.page.PageFacts.WaitingFacts;
import org.carrel.web.rest.ProblemResponses;
import org.carrel.web.rest.QueueFeed;
import org.carrel.web.rest.QueueTickets;
import org.carrel.web.rest.ReplaceableSessions;
import org.carrel.web.rest.SessionRequestAudit;

/// Serves two pages. `/app/<app>[/<name>]` starts or reopens a session. `/wait/<id>` only shows a session's startup
/// progress.
///
/// A GET request starts a session only if the user typed the URL or followed a link in the portal. A link from another
/// site leads to a consent page. Requests from images, scripts and frames never start a session.
record StartPages(
        PageResponses responses,
        PortalLinks links,
        SessionLookup lookup,
        EndedPages endedPages,
        SessionActions actions,
        Auth auth,
        PortalSettings settings,
        MachineAppStarter machineApps) {
    /// COMPAT(cd1a2a9): The query parameter that older links use instead of `carrel-on` to select a node. The app
    /// receives this parameter too.
    private static final String LEGACY_NODE_PARAMETER = "on";
    /// The path of the sessions resource, relative to the API root.
    private static final String SESSIONS = ApiProtocol.SESSIONS.substring(ApiProtocol.ROOT.length());
    private static final String TICKETS = ApiProtocol.TICKETS.substring(ApiProtocol.ROOT.length());

    Answer open(Request request, Principal principal) throws InterruptedException {
        Optional<StartTarget> target = resolveTarget(request, principal);
        if (target.isEmpty()) return responses.notFound(request);
        Optional<Answer> document =
                openDocument(request, principal, target.get().key());
        if (document.isPresent()) return document.get();
        View view = lookup.views().current();
        Optional<Session> live = lookup.findLiveSession(target.get().key()).filter(actions::isCurrent);
        // A link from another site may open the user's session, but needs consent to open a specific location in it.
        boolean needsConsent =
                !mayStart(request.head(), principal) || request.parameters().containsKey(DeepLink.ASK);
        if (live.isPresent()
                && Navigation.wantsPage(request.head())
                && (!needsConsent || deepLink(request).isAppRoot())) {
            Optional<Instant> unreachableSince = view.unreachableSince(live.get());
            if (unreachableSince.isEmpty()) return redirectToSession(request, live.get());
            boolean startNew = !needsConsent && shouldFailOver(request, live.get(), view)
                    || DeepLink.ticket(request).isPresent();
            if (!startNew) return nodeUnreachablePage(request, live.get(), unreachableSince.get());
        }
        if (!Navigation.wantsPage(request.head()))
            return ProblemResponses.withCode(
                    request.head(),
                    403,
                    "not-meant",
                    "this URL only starts a session when a user opens it in a browser");
        return needsConsent || request.authMethod() != AuthMethod.COOKIE
                ? consentPage(request, principal, target.get())
                : target.get().action().answer(request);
    }

    /// Reading a document starts nothing, so a link from another site needs no consent.
    private Optional<Answer> openDocument(Request request, Principal principal, SessionKey key) {
        return switch (lookup.documents().open(principal, key.app(), key.name())) {
            case Documents.Opened(var document) ->
                Optional.of(PageWriter.redirect(302, links.pageOf(document, request.head())));
            case Documents.Refused(var reason) ->
                Optional.of(responses.refusal(request, 404, "refused", "The request was refused", reason));
            case Documents.NeedsSession() -> Optional.empty();
        };
    }

    private boolean mayStart(RequestHead head, Principal principal) {
        return Navigation.mayStart(head)
                || head.method().equals("GET")
                        && !Navigation.isPrefetch(head)
                        && links.restartLinks().isValid(Navigation.target(head), principal.user());
    }

    /// Handles the submitted consent form.
    Answer submitConsent(Request request, Principal principal) throws IOException, InterruptedException {
        Optional<Message> objection = auth.csrf().checkForm(request, FormFields.readField(request, "csrf"));
        if (objection.isPresent())
            return responses.refusal(request, 403, "refused", "The session was not started", objection.get());
        Optional<StartTarget> target = resolveTarget(request, principal);
        if (target.isEmpty()) return responses.notFound(request);
        Optional<Answer> document =
                openDocument(request, principal, target.get().key());
        return document.isPresent() ? document.get() : target.get().action().answer(request);
    }

    Answer waiting(Request request, Principal principal) {
        String id = request.head().path().substring("/wait/".length());
        Optional<Session> session =
                SessionId.isWellFormed(id) ? lookup.findOwnSession(new SessionId(id), principal) : Optional.empty();
        if (session.isEmpty()) return responses.notFound(request);
        return switch (session.get().state()) {
            case SessionState.Ready _ -> redirectToSession(request, session.get());
            case SessionState.Ended ended -> {
                String startUrl = deepLink(request)
                        .appendTo(PortalLinks.startPath(session.get().key()));
                yield endedPages.endedPage(request, session.get(), ended.end(), startUrl, "", "/web");
            }
            case SessionState.Reserved _, SessionState.Starting _, SessionState.Draining _ ->
                responses.page(request, waitingFacts(request, principal, session.get()));
        };
    }

    /// @param title the app's title
    /// @param key the session key. An app that runs on cloud instances has no sessions, but still gets a key
    private record StartTarget(String title, SessionKey key, StartAction action) {}

    private interface StartAction {
        Answer answer(Request request) throws InterruptedException;
    }

    /// @return empty if the app does not exist or the user may not start it; the two cases are not distinguished
    private Optional<StartTarget> resolveTarget(Request request, Principal principal) {
        String[] parts = request.head().path().substring("/app/".length()).split("/", -1);
        String name = parts.length > 1 && !parts[1].isEmpty() ? parts[1] : SessionKey.DEFAULT_NAME;
        if (parts.length > 2 && !(parts.length == 3 && parts[2].isEmpty())) return Optional.empty();
        try {
            AppId app = new AppId(parts[0]);
            SessionKey key = new SessionKey(principal.user(), app, name);

            Optional<MachineApp> machine =
                    lookup.catalog().machine(parts[0], principal).filter(_ -> name.equals(SessionKey.DEFAULT_NAME));
            if (machine.isPresent())
                return Optional.of(new StartTarget(
                        machine.get().title(),
                        key,
                        asked -> machineApps.start(asked, machine.get(), principal.person())));
            return lookup.catalog()
                    .find(app)
                    .filter(entry -> AccessPolicy.mayStart(principal, entry.app()))
                    .map(entry ->
                            new StartTarget(entry.app().title(), key, asked -> start(asked, principal, entry, key)));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// Returns whether to replace the session `existing`, whose node is unreachable, with a new session. The result
    /// is true if the user asked for a new session or the failover delay has passed.
    private boolean shouldFailOver(Request request, Session existing, View view) {
        return request.parameters().containsKey(DeepLink.ELSEWHERE)
                || view.unreachableSince(existing)
                        .flatMap(since -> lookup.findApp(existing.app())
                                .filter(app -> settings.failover().isDue(app, since)))
                        .isPresent();
    }

    private boolean isFailoverDue(NodeName node, App app, View view) {
        return Optional.ofNullable(view.others().get(node))
                .flatMap(OtherNode::unreachableSince)
                .filter(since -> settings.failover().isDue(app, since))
                .isPresent();
    }

    private Answer nodeUnreachablePage(Request request, Session session, Instant since) {
        String start = PortalLinks.startPath(session.key());
        Optional<App> app = lookup.findApp(session.app());
        SessionFailoverRule failover = settings.failover();
        NodeUnreachableFacts facts = new NodeUnreachableFacts(
                responses.title(),
                lookup.titleOf(session.app()),
                session.node().value(),
                since,
                SESSIONS + "/" + session.id(),
                deepLink(request).appendTo(start),
                deepLink(request).appendTo(start, DeepLink.ELSEWHERE + "=1"),
                app.flatMap(it -> failover.failoverTime(it, since)).orElse(null),
                app.filter(failover.keepsFiles()).isPresent() ? session.owner().value() : null);
        return responses.writer().statusPage(request, 503, facts);
    }

    private Answer start(Request request, Principal principal, Entry entry, SessionKey key)
            throws InterruptedException {
        Selection selection;
        try {
            selection = actions.starts().choices().selectFrom(principal, entry.app(), request.parameters());
        } catch (IllegalArgumentException unknown) {
            return responses.refusal(
                    request,
                    400,
                    "no-such-choice",
                    "The app cannot be started with these options",
                    Message.of(
                            "choice.unavailable",
                            "The link requests an option that is not available to you: {detail}.",
                            Message.from(unknown)));
        }
        return start(request, entry, key, selection.withSafe(isSafe(request)));
    }

    private static boolean isSafe(Request request) {
        return "1".equals(request.parameters().get(DeepLink.SAFE));
    }

    private Answer start(Request request, Entry entry, SessionKey key, Selection selection)
            throws InterruptedException {
        Optional<Message> problem =
                entry.problem().filter(_ -> !actions.starts().canStartElsewhere(entry.app()));
        if (problem.isPresent())
            return responses.tryLaterPage(
                    request, "impossible", "This app cannot be started", problem.get(), Duration.ofMinutes(1));
        Optional<RequestId> ticket = DeepLink.ticket(request);
        RequestId requestId =
                ticket.orElseGet(() -> QueueTickets.of(request.head().id()));
        View view = lookup.views().current();
        boolean elsewhere = request.parameters().containsKey(DeepLink.ELSEWHERE)
                || view.live(key)
                        .filter(existing -> shouldFailOver(request, existing, view))
                        .isPresent();
        Optional<NodeName> on = selectedNode(request);
        StartResult result = actions.starts().start(new SessionRequest(key, requestId, on, selection, elsewhere, true));
        // If this gateway has restarted, its view lacks the sessions of unreachable nodes. Placement then reports only
        // that such a node may have the session.
        if (result instanceof StartResult.Waiting waits
                && waits.reason() instanceof PlacementStage.HolderUnresponsive(var nodes)
                && nodes.stream().allMatch(node -> isFailoverDue(node, entry.app(), view)))
            result = actions.starts().start(new SessionRequest(key, requestId, on, selection, true, true));
        if (ticket.isEmpty() || !(result instanceof StartResult.Waiting))
            actions.audit().note(SessionRequestAudit.entry(key, result).withRequest(request.head()));
        return switch (result) {
            case StartResult.Granted(var session) ->
                redirectToNewSession(request, entry.app(), actions.awaitFastStart(session));
            case StartResult.Existing(var session) -> redirectToSession(request, session);
            case StartResult.Full(var shortage, var retryAfter) ->
                responses.tryLaterPage(request, "full", "All servers are full right now", shortage, retryAfter);
            // Redirect to a URL that keeps the queue position when the page is reloaded.
            case StartResult.Waiting waiting
            when ticket.isEmpty() -> PageWriter.redirect(303, queueUrl(request, key, requestId, on));
            case StartResult.Waiting waiting ->
                queuePage(request, key, queueUrl(request, key, requestId, on), requestId, selection, waiting);
            case StartResult.Limited(var quotaExceeded) -> quotaExceededPage(request, key, quotaExceeded);
            case StartResult.Draining() ->
                responses.tryLaterPage(
                        request,
                        "draining",
                        "New sessions cannot be started right now",
                        Message.of(
                                "start.draining",
                                "This server is not accepting new sessions; try again later,"
                                        + " or contact an administrator."),
                        Duration.ofMinutes(1));
            case StartResult.Impossible(var reason) ->
                responses.tryLaterPage(
                        request, "impossible", "This app cannot be started", reason, Duration.ofMinutes(1));
        };
    }

    /// An editor takes seconds to start, so the browser signs in to the session's host in the meantime. That host then
    /// redirects to the waiting page, which would lose a deep link (docs/adr/0102).
    private Answer redirectToNewSession(Request request, App app, Session session) {
        RequestHead head = request.head();
        boolean signsInFirst = Navigation.isClick(head)
                && links.addresses().get().hasOwnOrigins(head.host())
                && head.host().equals(links.portalHost())
                && settings.failover().keepsFiles().test(app)
                && session.state().isLive()
                && deepLink(request).isAppRoot();
        return signsInFirst
                ? PageWriter.redirect(302, links.addressOf(session, head))
                : redirectToSession(request, session);
    }

    /// Redirects to the session if it is ready, and otherwise to the waiting page.
    private Answer redirectToSession(Request request, Session session) {
        boolean ready = session.state() instanceof SessionState.Ready;
        int status = request.head().method().equals("POST") ? 303 : 302;
        DeepLink deepLink = deepLink(request);
        return PageWriter.redirect(
                status,
                ready
                        ? links.addressOf(session, request.head()) + links.deepLinkPath(session, request.head())
                        : deepLink.appendTo(PortalLinks.waitPath(session.id())));
    }

    private DeepLink deepLink(Request request) {
        return links.deepLink(request.head());
    }

    private Answer consentPage(Request request, Principal principal, StartTarget target) {
        String csrf = auth.csrf().tokenFor(request.head());
        String[] kept = isSafe(request) ? new String[] {DeepLink.SAFE + "=1"} : new String[0];
        ConsentFacts facts = new ConsentFacts(
                responses.title(),
                target.title(),
                target.key().app().value(),
                target.key().name(),
                csrf,
                deepLink(request).appendTo(PortalLinks.startPath(target.key()), kept),
                responses.me(request, principal));
        return responses.page(request, facts);
    }

    private String queueUrl(Request request, SessionKey key, RequestId ticket, Optional<NodeName> on) {
        String kept = DeepLink.TICKET + "=" + ticket
                + on.map(node -> "&" + DeepLink.ON + "=" + node).orElse("")
                + (isSafe(request) ? "&" + DeepLink.SAFE + "=1" : "");
        return deepLink(request).appendTo(PortalLinks.startPath(key), kept);
    }

    /// Returns the node that the user selected. An invalid node name is ignored.
    private Optional<NodeName> selectedNode(Request request) {
        Optional<NodeName> chosen = node(request, DeepLink.ON);
        if (chosen.isPresent() || links.compatibility().wholeLinks()) return chosen;
        return node(request, LEGACY_NODE_PARAMETER).filter(lookup.views().current()::hasNode);
    }

    private static Optional<NodeName> node(Request request, String parameter) {
        try {
            return Optional.ofNullable(request.parameters().get(parameter)).map(NodeName::new);
        } catch (IllegalArgumentException unfit) {
            return Optional.empty();
        }
    }

    /// @param here the queue page's own URL. It contains the ticket that keeps the user's position in the queue
    private Answer queuePage(
            Request request,
            SessionKey key,
            String here,
            RequestId ticket,
            Selection selection,
            StartResult.Waiting waiting) {
        PlacementStage reason = waiting.reason();
        LineInfo status = QueueFeed.toInfo(waiting);
        String resource = TICKETS + "/" + key.app() + "/" + key.name() + "/" + ticket;
        NoticeFacts.QueueStatus waits = new NoticeFacts.QueueStatus(
                status.position(),
                status.expected(),
                ApiProtocol.ROOT + resource + "/events" + ticketQuery(selectedNode(request), selection),
                here + "&" + DeepLink.ELSEWHERE + "=1",
                resource,
                key.owner().value(),
                status.percent(),
                Optional.ofNullable(status.actions()).orElse(List.of()));
        long retrySeconds = Math.max(1, waiting.retryAfter().toSeconds());
        return responses
                .queuePage(request, reason.word(), reason.message(), retrySeconds, waits)
                .with("Retry-After", "2");
    }

    /// Returns the query string for the node and options of a queued request, or `""` if none were selected.
    private static String ticketQuery(Optional<NodeName> on, Selection selection) {
        String chosen = selection.isEmpty() ? "" : "&chosen=" + selection;
        String all = on.map(node -> "&on=" + node).orElse("") + chosen;
        return all.isEmpty() ? "" : "?" + all.substring(1);
    }

    /// Returns the page for an exceeded quota, which suggests stopping a session or waiting.
    private Answer quotaExceededPage(Request request, SessionKey key, QuotaExceeded quotaExceeded) {
        List<NoticeFacts.StoppableSession> own =
                ReplaceableSessions.of(quotaExceeded, key, lookup.views().current()).stream()
                        .map(session -> new NoticeFacts.StoppableSession(
                                SESSIONS + "/" + session.id(),
                                lookup.titleOf(new AppId(session.app()))
                                        + (session.name().equals(SessionKey.DEFAULT_NAME)
                                                ? ""
                                                : " · " + session.name()),
                                session.since()))
                        .toList();
        NoticeFacts facts = new NoticeFacts(
                responses.title(),
                409,
                "limited",
                "You have reached your limit",
                quotaExceeded.message(),
                "/",
                null,
                null,
                own,
                null);
        return responses.writer().statusPage(request, 409, facts);
    }

    private WaitingFacts waitingFacts(Request request, Principal principal, Session session) {
        String resource = ApiProtocol.SESSIONS + "/" + session.id();
        return new WaitingFacts(
                responses.title(),
                session.id().value(),
                lookup.titleOf(session.app()),
                session.key().name(),
                session.since(),
                actions.sessions()
                        .typicalStartTime(session.key())
                        .map(Duration::toMillis)
                        .orElse(null),
                resource + "/events",
                resource,
                deepLink(request).appendTo(PortalLinks.startPath(session.key())),
                links.safeStartPath(session, request.head()).orElse(null),
                links.deepLinkPath(session, request.head()),
                lookup.appOwners(session),
                responses.me(request, principal));
    }
}
