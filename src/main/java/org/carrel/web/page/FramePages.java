package org.carrel.web.page;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.carrel.auth.Auth;
import org.carrel.auth.FrameSignIn;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.base.http.RequestId;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Selection;
import org.carrel.domain.placement.ExpectedWait;
import org.carrel.domain.route.Destination;
import org.carrel.domain.route.Origin;
import org.carrel.domain.route.SafePath;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Principal;
import org.carrel.session.SessionRequest;
import org.carrel.session.StartResult;
import org.carrel.session.access.Admission.ProxyFailure;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.web.page.VisitorPageWriter.PageModel;
import org.carrel.web.rest.QueueTickets;
import org.carrel.web.rest.SessionRequestAudit;

/// Serves apps to signed-in users inside a frame on another site. The app's `embed` setting lists the allowed sites. An
/// app opens in three steps:
///
/// 1. `GET /app/x` returns an entry page that only the allowed sites may frame. If the user is not signed in, the page
/// shows a sign-in button (see `FrameSignInPages`).
/// 2. The entry page requests `/app/x?carrel-enter`, which starts a session or queues the request.
/// 3. The session's URL shows the startup progress until the app responds.
///
/// Portal pages cannot be framed. If the user must make a decision, such as which session to stop, the portal opens in
/// a separate window.
record FramePages(
        PageResponses responses,
        PortalLinks links,
        SessionLookup lookup,
        SessionActions actions,
        Auth auth,
        VisitorPageWriter writer,
        VisitorPages visitorPages,
        OriginHandoverPages handOver) {
    private static final String JUST_NOW = "signed-in";
    /// The query parameter that a frame adds to its session request just after it was sent a sign-in cookie.
    static final String SIGNED_IN = DeepLink.ENTER + "=" + JUST_NOW;

    private static final String APP = "/app/";
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    /// Returns whether the request comes from a frame, or from the script that keeps a frame's position in the
    /// queue.
    static boolean handles(Request request) {
        RequestHead head = request.head();
        return Navigation.isFrame(head)
                || request.parameters().containsKey(DeepLink.ENTER)
                        && Navigation.wantsVisitorPage(head)
                        && !Navigation.wantsPage(head);
    }

    /// Handles a framed request for any portal page that requires a signed-in user.
    Answer portal(Request request) throws InterruptedException {
        RequestHead head = request.head();
        if (head.path().equals("/handover")) return handOver(request);
        Optional<App> app = head.path().startsWith(APP)
                ? lookup.findEmbeddableApp(head.path().substring(APP.length()).replaceFirst("/$", ""))
                : Optional.empty();
        return app.isPresent()
                ? open(request, app.get())
                : newWindowPage(head, DeepLink.requiringConsent(Navigation.target(head)), "/web");
    }

    private Answer open(Request request, App app) throws InterruptedException {
        RequestHead head = request.head();
        Optional<String> step = Optional.ofNullable(request.parameters().get(DeepLink.ENTER))
                .filter(_ -> !Navigation.isCrossOrigin(head));
        if (step.isEmpty()) return entryPage(head, app);
        Optional<Principal> principal = user(head, app);
        if (principal.isEmpty())
            return step.get().equals(JUST_NOW) ? buttonPage(head, app, 200, "cookies") : entryPage(head, app);
        if (!AccessPolicy.mayStart(principal.get(), app)) return page(head, app, 403, model(app, "forbidden"));
        return startSession(request, app, principal.get());
    }

    /// Serves the first page that a frame loads for an app. If the embedding page and the portal are on the same
    /// site, the browser sends the portal's cookie. The user is then signed in to the frame without a click.
    private Answer entryPage(RequestHead head, App app) {
        FrameSignIn frames = auth.frames();
        Optional<Header> cookie =
                frames.issueGrant(head, app.id()).flatMap(grant -> frames.redeem(head, app.id(), grant));
        if (cookie.isEmpty() && user(head, app).isEmpty()) {
            String window = links.deepLink(head).appendTo(FrameSignInPages.PATH + app.id());
            return page(head, app, 200, model(app, "sign-in").withButton(window));
        }
        Answer.Whole page =
                page(head, app, 200, model(app, "entering").withRefresh(startUrl(head, app, SIGNED_IN), Duration.ZERO));
        return SignInPages.withHeaders(page, cookie.stream().toList());
    }

    /// Returns the user who is signed in to the frame. The user may have signed in for a different app. That
    /// sign-in counts only if every site that may embed that app may also embed `app`.
    private Optional<Principal> user(RequestHead head, App app) {
        return auth.frames()
                .user(head)
                .filter(user -> lookup.findEmbeddableApp(user.app().value())
                        .filter(first -> app.audience()
                                .embedding()
                                .covers(first.audience().embedding()))
                        .isPresent())
                .map(FrameSignIn.User::principal);
    }

    private Answer startSession(Request request, App app, Principal principal) throws InterruptedException {
        RequestHead head = request.head();
        SessionKey key = new SessionKey(principal.user(), app.id(), SessionKey.DEFAULT_NAME);
        Optional<Session> live = lookup.findLiveSession(key).filter(actions::isCurrent);
        if (live.isPresent())
            return lookup.isUnreachable(live.get().id())
                    ? buttonPage(head, app, ExpectedRefusals.navigationStatus(head, 503), "hindered")
                    : redirectToSession(head, live.get());
        Selection selection;
        try {
            selection = actions.starts().choices().selectFrom(principal, app, request.parameters());
        } catch (IllegalArgumentException notOffered) {
            return buttonPage(head, app, 400, "hindered");
        }
        Optional<RequestId> ticket = DeepLink.ticket(request);
        RequestId requestId = ticket.orElseGet(() -> QueueTickets.of(head.id()));
        StartResult result =
                actions.starts().start(new SessionRequest(key, requestId, Optional.empty(), selection, false, true));
        if (ticket.isEmpty() || !(result instanceof StartResult.Waiting))
            actions.audit().note(SessionRequestAudit.entry(key, result).withRequest(head));
        return switch (result) {
            case StartResult.Granted(var session) -> redirectToSession(head, actions.awaitFastStart(session));
            case StartResult.Existing(var session) -> redirectToSession(head, session);
            case StartResult.Waiting waiting -> queuePage(head, app, requestId, waiting);
            case StartResult.Full _, StartResult.Limited _ ->
                buttonPage(head, app, ExpectedRefusals.navigationStatus(head, 503), "hindered");
            case StartResult.Draining _, StartResult.Impossible _ -> buttonPage(head, app, 503, "hindered");
        };
    }

    private Answer queuePage(RequestHead head, App app, RequestId ticket, StartResult.Waiting waiting) {
        String kept = DeepLink.TICKET + "=" + ticket;
        PageModel model = waiting.reason()
                .queuePosition()
                .map(position -> model(app, "line")
                        .withQueuePosition(position, waiting.expected().map(ExpectedWait::likely)))
                .orElseGet(() -> waiting.reason().endsByItself()
                        ? model(app, "entering")
                        : model(app, "hindered").withButton(startUrl(head, app, kept)));
        return page(head, app, 200, model.withRefresh(startUrl(head, app, DeepLink.ENTER, kept), POLL_INTERVAL));
    }

    private Answer redirectToSession(RequestHead head, Session session) {
        return PageWriter.redirect(302, links.addressOf(session, head) + links.deepLinkPath(session, head));
    }

    /// Handles `/handover` in a frame, which signs the user in to a session's host name. The user must own the
    /// session, and the app must be embeddable.
    private Answer handOver(Request request) throws InterruptedException {
        RequestHead head = request.head();
        String id = request.parameters().getOrDefault("session", "");
        Optional<Session> session =
                SessionId.isWellFormed(id) ? lookup.findSession(new SessionId(id)) : Optional.empty();
        Optional<App> app =
                session.flatMap(it -> lookup.findEmbeddableApp(it.app().value()));
        if (app.isEmpty() || request.parameters().containsKey("service")) return newWindowPage(head, "/", "/web");
        Optional<Principal> owner = user(head, app.get())
                .filter(principal -> AccessPolicy.owns(principal.user(), session.orElseThrow(), lookup.users()));
        if (owner.isPresent()) return handOver.authorize(request, owner.get());
        if (!Navigation.isCrossOrigin(head))
            return PageWriter.redirect(302, APP + app.get().id());
        // Safari 26.2 omits partitioned cookies after redirects across sites (WebKit bug 306194). The user would get
        // the sign-in button again and again, so a page of the portal repeats the request once.
        PageModel retry = model(app.get(), "entering").withRefresh(Navigation.target(head), Duration.ZERO);
        return page(head, app.get(), 200, retry);
    }

    /// Returns the page to show in a frame when a request cannot be forwarded to its session.
    /// @param portal the portal's web origin, or an empty string on the portal's own host
    /// @param web the base path of the static files
    /// @return empty if another handler should respond
    Optional<Answer> unavailablePage(
            Request request, Destination.InSession destination, ProxyFailure failure, String portal, String web) {
        RequestHead head = request.head();
        Optional<App> embedded = lookup.findSession(destination.id())
                .flatMap(it -> lookup.findEmbeddableApp(it.app().value()));
        boolean needsSignIn = failure instanceof ProxyFailure.Unauthenticated || failure instanceof Verdict.Absent;
        // Only a window can clear the content host for a new user, so a frame never signs in there (ADR 144).
        if (needsSignIn && (embedded.isEmpty() || destination.origin().equals(Origin.CONTENT_HOST)))
            return Optional.of(newWindowPage(head, SafePath.orRoot(Navigation.target(head)), web));
        if (embedded.isEmpty()) return Optional.empty();
        App app = embedded.get();
        String start = portal + APP + app.id();
        Function<String, PageModel> model =
                state -> PageModel.of(state, app.title(), web).withButton(start);
        return Optional.of(
                switch (failure) {
                    case ProxyFailure.Unauthenticated _
                    when !destination.origin().isOnPortalsHost() ->
                        handOver.start(head, destination.origin(), destination.id());
                    case ProxyFailure.Unauthenticated _ -> PageWriter.redirect(302, start);
                    case Verdict.NotYet(var session) -> visitorPages.starting(head, destination, session, web);
                    case Verdict.Gone(var end) ->
                        page(
                                head,
                                app,
                                ExpectedRefusals.navigationStatus(head, 410),
                                model.apply(end.isFault() ? "failed" : "ended"));
                    case Verdict.Absent _,
                            Verdict.Unreachable _,
                            Verdict.Booting _,
                            ProxyFailure.NotResponding _,
                            ProxyFailure.ConnectionClosed _,
                            ProxyFailure.InvalidResponse _,
                            ProxyFailure.SigningOut _,
                            ProxyFailure.SignedInAgain _,
                            ProxyFailure.Refused _ -> page(head, app, 503, model.apply("hindered"));
                });
    }

    /// Returns a page that offers to open the URL `where` in a new window. Any site may frame this page, because
    /// the page reveals nothing, not even whether the URL exists.
    private Answer newWindowPage(RequestHead head, String where, String web) {
        return writer.page(
                head, 403, PageModel.of("window", responses.title(), web).withButton(where), List.of("*"));
    }

    private Answer buttonPage(RequestHead head, App app, int status, String state) {
        return page(head, app, status, model(app, state).withButton(startUrl(head, app)));
    }

    private String startUrl(RequestHead head, App app, String... extra) {
        return links.deepLink(head).appendTo(APP + app.id(), extra);
    }

    private Answer.Whole page(RequestHead head, App app, int status, PageModel model) {
        return writer.page(head, status, model, app.audience().embedding().sites());
    }

    private static PageModel model(App app, String state) {
        return PageModel.of(state, app.title(), "/web");
    }
}
