package org.carrel.web.page;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.auth.Auth;
import org.carrel.auth.AuthCookies;
import org.carrel.auth.Csrf;
import org.carrel.auth.OriginHandover;
import org.carrel.auth.identity.HandOverCodes;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.domain.app.AppId;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.route.Destination;
import org.carrel.domain.route.Origin;
import org.carrel.domain.route.SafePath;
import org.carrel.domain.session.ServiceKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Visitor;
import org.carrel.session.access.Document;
import org.carrel.session.access.Machines;
import org.carrel.web.page.PageFacts.UserChangeFacts;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.ProblemResponses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Implements the handover, which extends a portal sign-in to the host name of a session or service. In three steps,
/// the browser obtains a cookie for that host. See `OriginHandover`.
///
/// If an open page loses its sign-in, `handover.js` repeats the steps in *quiet mode*. Quiet mode always ends with
/// status 204, so that the browser stays on the page.
record OriginHandoverPages(
        PageResponses responses,
        PortalLinks links,
        SessionLookup lookup,
        EndedPages endedPages,
        Auth auth,
        Audit audit,
        HandOverCodes codes,
        Machines machines,
        VisitorPages visitorPages) {
    /// The query parameter that requests a quiet handover, which signs an open page in again without leaving it. In
    /// the request to the portal, the value names the page's user.
    private static final String QUIET = "quiet";

    private static final String ENTER = Addresses.RESERVED_PREFIX + "/enter?";

    private static final Logger LOG = LoggerFactory.getLogger(OriginHandoverPages.class);

    /// Handover step 1, on the host of the session or service: redirects to the portal.
    Answer start(RequestHead head, Origin origin, SessionId session) {
        OriginHandover.StartResult started = auth.handOver().start(head);
        String location = toPortal(head, origin, session, started) + "&next="
                + PortalLinks.encoded(SafePath.orRoot(Navigation.target(head)));
        Answer.Whole answer = PageWriter.redirect(302, location);
        return started.cookie()
                .map(cookie -> SignInPages.withHeaders(answer, cookie))
                .orElse(answer);
    }

    /// Tells the toolbar of an open page who is signed in. If nobody is, returns the portal URL that signs the page
    /// in again (handover step 1).
    ///
    /// Behind an authenticating proxy, the URL is left out. Opening it would replace the app with the proxy's
    /// sign-in page.
    Answer status(Request request, Destination.SessionResource destination) {
        RequestHead head = request.head();
        Optional<Principal> principal = request.principal();
        if (principal.isPresent())
            return ApiCall.json(200, Map.of("user", principal.get().user().value()));
        Origin origin = destination.origin();
        if (origin.isOnPortalsHost() || !auth.identities().proxyHeaders().isEmpty()) return ApiCall.json(200, Map.of());
        OriginHandover.StartResult started = auth.handOver().start(head);
        Answer.Whole answer = ApiCall.json(200, Map.of("url", toPortal(head, origin, destination.id(), started)));
        return SignInPages.withHeaders(answer, started.cookie().stream().toList());
    }

    private String toPortal(RequestHead head, Origin origin, SessionId session, OriginHandover.StartResult started) {
        return links.portalOrigin(head) + "/handover?" + targetParameters(origin, session, head) + "&challenge="
                + started.challenge();
    }

    private static String targetParameters(Origin origin, SessionId session, RequestHead head) {
        return switch (origin) {
            case Origin.OfSession _, Origin.OfContentHost _ -> "session=" + session;
            case Origin.OfService(var app) -> "service=" + app + "&host=" + head.host();
            case Origin.OfPortal _, Origin.BelowPortal _ ->
                throw new IllegalArgumentException(
                        "the target of a sign-in redirect must be a session or a service, not the portal");
        };
    }

    /// The session or service that a handover signs the user in to.
    /// @param codeHolder the target session, or one replica of the target service. Its node stores the single-use
    ///     code
    /// @param codes the code store of that node. For a document or a cloud instance, this is the local store
    /// @param redeemUrl the URL that exchanges the code for a cookie, without the `code` parameter
    private record Target(Origin origin, SessionId codeHolder, HandOverCodes codes, String redeemUrl) {}

    /// Handover step 2, on the portal: checks access, and redirects to the session or service with a single-use
    /// code.
    Answer authorize(Request request, Principal principal) throws InterruptedException {
        RequestHead head = request.head();
        boolean isVisitor = principal.user() instanceof Visitor;
        boolean isNavigation =
                isVisitor ? Navigation.wantsVisitorPage(head) : Navigation.wantsPage(head) || Navigation.isFrame(head);
        if (!isNavigation)
            return ProblemResponses.of(head, 403, "this URL only works when it is opened as a page in a browser");
        boolean service = request.parameters().containsKey("service");
        Optional<Target> target = service ? service(request, principal) : session(request, principal);
        if (target.isEmpty()) return targetNotFound(request);
        try {
            return redirectWithCode(request, principal, target.get(), "")
                    .orElseGet(() -> responses.refusal(
                            request,
                            400,
                            "bad-request",
                            "Could not open the session",
                            Message.of(
                                    "handover.invalid",
                                    "Open the session again from its own URL or from your list of sessions.")));
        } catch (IOException failure) {
            return nodeUnreachable(request, target.get().codeHolder(), failure, "/web");
        }
    }

    static boolean isQuiet(Request request) {
        return request.parameters().containsKey(QUIET);
    }

    /// Handover step 2 for a page that is already open and must not navigate away. The user who is signed in to the
    /// portal must be the page's user. Anyone else gets no code, even with access to the session.
    Answer authorizeQuietly(Request request) throws InterruptedException {
        String user = request.parameters().getOrDefault(QUIET, "");
        Optional<Principal> principal =
                request.principal().filter(it -> it.user().value().equals(user));
        if (principal.isEmpty() || !Navigation.wantsPage(request.head())) return noContent();
        Optional<Target> target = session(request, principal.get());
        if (target.isEmpty()) return noContent();
        try {
            return redirectWithCode(request, principal.get(), target.get(), QUIET + "&")
                    .orElseGet(OriginHandoverPages::noContent);
        } catch (IOException _) {
            return noContent(); // The page will retry.
        }
    }

    private static Answer.Whole noContent() {
        return Answer.empty(204).with("Cache-Control", "no-store");
    }

    /// Issues a single-use code, and redirects to the target's URL that redeems it.
    /// @param more query parameters to place before the code
    /// @return empty if no code was issued
    private Optional<Answer.Whole> redirectWithCode(Request request, Principal principal, Target target, String more)
            throws IOException, InterruptedException {
        RequestHead head = request.head();
        Optional<String> code =
                issueCode(head, principal, target, request.parameters().getOrDefault("challenge", ""));
        if (code.isEmpty()) return Optional.empty();
        Entry entry = Entry.of(EventType.HAND_OVER, principal.user(), Entry.OK);
        audit.note(withOrigin(entry, target.origin(), target.codeHolder()).withRequest(head));
        String next = SafePath.orRoot(request.parameters().getOrDefault("next", "/"));
        return Optional.of(PageWriter.redirect(
                302, target.redeemUrl() + more + "code=" + code.get() + "&next=" + PortalLinks.encoded(next)));
    }

    /// Issues a single-use handover code for the request's cookie, which is a visitor cookie, a frame cookie or the
    /// portal's cookie.
    private Optional<String> issueCode(RequestHead head, Principal principal, Target target, String challenge)
            throws IOException, InterruptedException {
        if (principal.user() instanceof Visitor)
            return auth.issueVisitorHandoverCode(target.codes(), head, target.codeHolder(), challenge);
        return Navigation.isFrame(head)
                ? auth.frames().issueHandoverCode(target.codes(), head, target.codeHolder(), challenge)
                : auth.issueHandoverCode(target.codes(), head, target.codeHolder(), challenge);
    }

    /// Responds to a handover whose session or service was not found. The session may have ended some time ago.
    private Answer targetNotFound(Request request) throws InterruptedException {
        Optional<Answer> bookmark = new BookmarkRedirect(links, lookup).ofHandover(request);
        if (bookmark.isPresent()) return bookmark.get();
        String id = request.parameters().getOrDefault("session", "");
        if (SessionId.isWellFormed(id)
                && lookup.documents().find(new SessionId(id)).isPresent())
            return responses.refusal(request, 403, "refused", "The request was refused", Document.NO_ACCESS);
        Optional<Answer.Whole> past = SessionId.isWellFormed(id)
                ? endedPages.pastSessionPage(request, new SessionId(id), "", "/web")
                : Optional.empty();
        return past.isPresent() ? past.get() : responses.notFound(request);
    }

    /// Finds the session that the handover request names. The user must have access to the session, and the session
    /// must have its own host name or be on the content host.
    private Optional<Target> session(Request request, Principal principal) throws InterruptedException {
        RequestHead head = request.head();
        String id = request.parameters().getOrDefault("session", "");
        Addresses addresses = links.addresses().get();
        if (!SessionId.isWellFormed(id)) return Optional.empty();
        SessionId own = new SessionId(id);
        if (addresses.contentDomain().isEmpty())
            return lookup.findOwnSession(own, principal)
                    .flatMap(session -> addresses.contentAuthority(session, head.authority()))
                    .map(authority -> head.scheme() + "://" + authority + Addresses.SESSION_PREFIX + own)
                    .map(url -> new Target(Origin.CONTENT_HOST, own, codes, url + ENTER));
        boolean isSession = lookup.findUsableSession(own, principal).isPresent();
        boolean isAllowed = isSession
                || lookup.documents()
                        .find(own)
                        .filter(it -> it.admits(principal))
                        .isPresent()
                || machines.isAssignedTo(own, principal.user());
        if (!isAllowed) return Optional.empty();
        HandOverCodes issuer = isSession ? codes : auth.codes();
        String origin = addresses.originFor(own, head.scheme(), head.authority());
        return Optional.of(new Target(new Origin.OfSession(own), own, issuer, origin + ENTER));
    }

    /// Finds the service that the handover request names. The requested host will receive the user's identity, so
    /// it must be one of the service's configured hosts. The agent that runs the service checks the user's access
    /// later.
    private Optional<Target> service(Request request, Principal principal) {
        RequestHead head = request.head();
        String host = request.parameters().getOrDefault("host", "");
        String named = request.parameters().getOrDefault("service", "");
        Optional<AppId> app = links.addresses().get().services().serviceAt(host);
        if (app.isEmpty() || !app.get().value().equals(named)) return Optional.empty();
        String origin = head.scheme() + "://" + host + Addresses.portIn(head.authority());
        return lookup.views().current().sessions().values().stream()
                .filter(session -> ServiceKeys.isReplica(session.key())
                        && session.app().equals(app.get())
                        && session.state() instanceof SessionState.Ready)
                .map(Session::id)
                .min(Comparator.naturalOrder())
                .map(replica -> new Target(
                        new Origin.OfService(app.get()), replica, codes, origin + ENTER + "copy=" + replica + "&"));
    }

    /// Handover step 3, on the session's host: exchanges the single-use code for a cookie.
    Answer redeem(Request request, Destination.SessionResource destination) throws InterruptedException {
        return redeem(
                request,
                destination.id(),
                destination.origin(),
                destination.prefix() + Addresses.RESERVED_PREFIX + "/web");
    }

    /// Handover step 3, on the service's host: exchanges the single-use code for a cookie.
    Answer redeem(Request request, Destination.ServiceResource destination) throws InterruptedException {
        String replica = request.parameters().getOrDefault("copy", "");
        if (!SessionId.isWellFormed(replica))
            return ProblemResponses.of(
                    request.head(), 400, "the URL is incomplete: the parameter 'copy' is missing or invalid");
        Origin origin = new Origin.OfService(destination.app());
        return redeem(request, new SessionId(replica), origin, Addresses.RESERVED_PREFIX + "/web");
    }

    private Answer redeem(Request request, SessionId codeHolder, Origin origin, String web)
            throws InterruptedException {
        RequestHead head = request.head();
        if (!Navigation.wantsPage(head) && !Navigation.isFrame(head))
            return ProblemResponses.of(head, 403, "this URL only works when it is opened as a page in a browser");
        String next = SafePath.orRoot(request.parameters().getOrDefault("next", "/"));
        String code = request.parameters().getOrDefault("code", "");
        Optional<OriginHandover.Redemption> redeemed;
        try {
            redeemed = auth.handOver().redeem(codes, code, codeHolder, origin, head);
        } catch (IOException failure) {
            return isQuiet(request) ? noContent() : nodeUnreachable(request, codeHolder, failure, web);
        }
        if (redeemed.isEmpty()) {
            audit.note(withOrigin(Entry.of(EventType.HAND_OVER, "", "refused"), origin, codeHolder)
                    .withRequest(head));
            if (isQuiet(request)) return noContent();
            Optional<Session> visit = visitorPages
                    .findVisitorSession(codeHolder)
                    .or(() -> lookup.findSession(codeHolder)
                            .filter(it -> Navigation.isFrame(head)
                                    && lookup.findEmbeddableApp(it.app().value())
                                            .isPresent()));
            return visit.isPresent()
                    ? visitorPages.withoutCookies(request, visit.get(), web, links.portalOrigin(head))
                    : invalidCodePage(request, next, web);
        }
        Header cookie = redeemed.get().cookie();
        Answer.Whole answer = isQuiet(request)
                ? noContent()
                : redeemed.get()
                        .ticket()
                        .map(ticket -> responses.writer().page(head, 200, new UserChangeFacts(ticket, next), web))
                        .orElseGet(() -> PageWriter.redirect(302, next));
        // The editors on the content host share one verifier, which another tab may still need.
        return SignInPages.withHeaders(
                answer,
                origin.equals(Origin.CONTENT_HOST)
                        ? List.of(cookie)
                        : List.of(cookie, AuthCookies.clear(head.scheme(), AuthCookies.VERIFIER)));
    }

    /// Clears what the previous user left on the content host, after `userchange.js` has found no other tab.
    /// The directive `"cookies"` is left out, because it also deletes the cookies of all sibling names, such as
    /// the portal's. Source: W3C Clear Site Data, "Clear cookies for origin".
    Answer clearBrowser(Request request) {
        RequestHead head = request.head();
        Optional<Header> cookie =
                auth.handOver().lastUserCookie(request.parameters().getOrDefault("ticket", ""), head);
        if (cookie.isEmpty() || Csrf.checkOrigin(head).isPresent())
            return ProblemResponses.of(head, 403, "the request is invalid; open the editor again from the portal");
        // The previous user may have signed in again while the page was waiting.
        return SignInPages.withHeaders(
                noContent().with("Clear-Site-Data", "\"cache\", \"storage\""),
                List.of(cookie.get(), AuthCookies.clear(head.scheme(), AuthCookies.SESSION)));
    }

    private Entry withOrigin(Entry entry, Origin origin, SessionId session) {
        return switch (origin) {
            case Origin.OfContentHost _ -> entry.with("session", session);
            case Origin.OfSession(var id) ->
                lookup.documents()
                        .find(id)
                        .map(it -> entry.with("app", it.app()))
                        .orElse(entry)
                        .with("session", id);
            case Origin.OfService(var app) -> entry.with("service", app);
            case Origin.OfPortal _, Origin.BelowPortal _ -> entry;
        };
    }

    private Answer nodeUnreachable(Request request, SessionId session, IOException failure, String web) {
        LOG.warn(
                "could not forward a user's sign-in to the session's node session={} cause=\"{}\"",
                session,
                failure.getMessage());
        Optional<Session> own = request.principal().flatMap(principal -> lookup.findOwnSession(session, principal));
        if (own.isPresent() && lookup.isUnreachable(session))
            return PageWriter.redirect(
                    302,
                    links.portalOrigin(request.head())
                            + PortalLinks.startPath(own.get().key()));
        Message message = Message.of(
                "session.probably-running", "Your session is probably still running; try again in a moment.");
        if (!Navigation.wantsPage(request.head()))
            return ProblemResponses.withCode(request.head(), 503, "unreachable", message);
        String portal = links.portalOrigin(request.head()) + "/";
        return responses.notice(
                request, 503, "unreachable", "The session's server is not responding", message, portal, web);
    }

    private Answer invalidCodePage(Request request, String next, String web) {
        return responses.notice(
                request,
                400,
                "cookies",
                "This link can only be used once",
                Message.of(
                        "handover.expired",
                        "This link has already been used or has expired, or your browser blocks"
                                + " cookies for this site. Open the session again."),
                next,
                web);
    }
}
