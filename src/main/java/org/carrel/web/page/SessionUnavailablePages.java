package org.carrel.web.page;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.domain.route.Destination;
import org.carrel.domain.route.Origin;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.text.Message;
import org.carrel.session.access.Admission.ProxyFailure;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.web.page.PageFacts.EndedFacts;
import org.carrel.web.page.PageFacts.NoticeFacts;
import org.carrel.web.rest.ProblemResponses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Responds to requests that cannot be forwarded to their session. Browsers get a page with the cause and the next
/// step, and scripts get problem+json.
record SessionUnavailablePages(
        PageResponses responses,
        PortalLinks links,
        SessionLookup lookup,
        EndedPages endedPages,
        OriginHandoverPages handOver,
        VisitorPages visitorPages,
        FramePages frames) {
    private static final Logger LOG = LoggerFactory.getLogger(SessionUnavailablePages.class);
    /// How often the page retries while a cloud instance is booting.
    private static final Duration BOOT_RETRY_INTERVAL = Duration.ofSeconds(5);

    Answer answer(Request request, Destination.InSession destination, ProxyFailure failure)
            throws InterruptedException {
        boolean isClosed = failure instanceof Verdict.Gone
                || failure instanceof Verdict.Absent
                || failure instanceof ProxyFailure.Unauthenticated
                        && destination.origin().isOnPortalsHost();
        Optional<Answer> bookmark = isClosed
                ? new BookmarkRedirect(links, lookup).of(request, destination.id(), Navigation.target(request.head()))
                : Optional.empty();
        if (bookmark.isPresent()) return bookmark.get();
        Optional<Session> visit = visitorPages.findVisitorSession(destination.id());
        Optional<Answer> special = visit.isEmpty() && Navigation.isFrame(request.head())
                ? frames.unavailablePage(
                        request, destination, failure, portalOrigin(request, destination), destination.staticBasePath())
                : visit.flatMap(it -> visitorPages.unavailablePage(
                        request, destination, it, failure, portalOrigin(request, destination)));
        return special.isPresent() ? special.get() : defaultResponse(request, destination, failure);
    }

    private Answer defaultResponse(Request request, Destination.InSession destination, ProxyFailure failure)
            throws InterruptedException {
        boolean noResponse = failure instanceof Verdict.Unreachable
                || failure instanceof ProxyFailure.NotResponding
                || failure instanceof ProxyFailure.ConnectionClosed;
        if (noResponse && lookup.isUnreachable(destination.id())) {
            Optional<Session> own =
                    request.principal().flatMap(principal -> lookup.findOwnSession(destination.id(), principal));
            if (own.isPresent()) return nodeUnreachable(request, destination, own.get());
        }
        return switch (failure) {
            case ProxyFailure.Unauthenticated(var identity) -> notSignedIn(request, destination, identity);
            case Verdict.NotYet(var session) -> stillStarting(request, destination, session);
            case Verdict.Booting() -> booting(request, destination);
            case Verdict.Gone(var end) -> ended(request, destination, end);
            case Verdict.Absent() -> notFound(request, destination);
            case Verdict.Unreachable(var reason) -> notResponding(request, destination, false, reason);
            case ProxyFailure.NotResponding(var busy, var detail) -> notResponding(request, destination, busy, detail);
            case ProxyFailure.ConnectionClosed(var description) -> connectionFailed(request, destination, description);
            case ProxyFailure.InvalidResponse(var description) ->
                error(
                        request,
                        destination,
                        502,
                        "unsound",
                        "The app sent an invalid response",
                        Message.of(
                                "proxy.retry-or-report",
                                "{what} Try again. If the problem continues, contact the app's author. The"
                                        + " app's log may show the cause.",
                                description));
            case ProxyFailure.SigningOut() ->
                PageWriter.redirect(303, portalOrigin(request, destination) + "/sign-out");
            case ProxyFailure.SignedInAgain() ->
                responses.notice(
                        request,
                        200,
                        "signed-in",
                        "You are signed in again",
                        Message.of(
                                "handover.return",
                                "Close this tab and return to your editor's tab, which reconnects automatically."),
                        portalOrigin(request, destination) + "/",
                        destination.staticBasePath());
            case ProxyFailure.Refused(var status, var reason) ->
                error(request, destination, status, "refused", "The request was refused", reason);
        };
    }

    /// Handles an unreachable node by redirecting to the app's start page, which offers a new session.
    private Answer nodeUnreachable(Request request, Destination.InSession destination, Session session) {
        if (!Navigation.wantsPage(request.head()))
            return ProblemResponses.retry(
                    request.head(),
                    503,
                    "unreachable",
                    "the session's server is not responding; start the app again, or try again later",
                    Duration.ofSeconds(5));
        return PageWriter.redirect(302, portalOrigin(request, destination) + PortalLinks.startPath(session.key()));
    }

    private Answer notSignedIn(Request request, Destination.InSession destination, Identity identity) {
        RequestHead head = request.head();
        if (identity instanceof Identity.Refused(var status, var reason) && status != 401)
            return error(request, destination, status, "bad-request", "The request is invalid", Message.plain(reason));
        Optional<Session> visit =
                visitorPages.findVisitorSession(destination.id()).filter(it -> Navigation.wantsVisitorPage(head));
        boolean isOnPortal = destination.origin().isOnPortalsHost();
        if (visit.isPresent() && isOnPortal) return visitorPages.redirectToApp(visit.get(), "");
        if (visit.isEmpty() && !Navigation.wantsPage(head))
            return ProblemResponses.withCode(
                            head, 401, "signed-out", "you are not signed in; reload the page to sign in")
                    .with("WWW-Authenticate", "Bearer realm=\"carrel\"");
        if (!isOnPortal) {
            Optional<Origin> service =
                    links.addresses().get().services().serviceAt(head.host()).map(Origin.OfService::new);
            return handOver.start(head, service.orElseGet(destination::origin), destination.id());
        }
        return PageWriter.redirect(302, PortalLinks.signInPath(Navigation.target(head)));
    }

    private Answer stillStarting(Request request, Destination.InSession destination, Session session) {
        if (!Navigation.wantsPage(request.head()))
            return ProblemResponses.retry(
                    request.head(), 503, "starting", "the session is still starting", Duration.ofSeconds(1));
        return PageWriter.redirect(302, portalOrigin(request, destination) + PortalLinks.waitPath(session.id()));
    }

    private Answer booting(Request request, Destination.InSession destination) {
        Message reason = Message.of("machine.booting", "your machine is starting, which takes a minute or two");
        if (!Navigation.wantsPage(request.head()))
            return ProblemResponses.retry(request.head(), 503, "booting", reason, BOOT_RETRY_INTERVAL);
        NoticeFacts facts = new NoticeFacts(
                responses.title(),
                503,
                "booting",
                "Your machine is starting",
                reason,
                "",
                BOOT_RETRY_INTERVAL.toSeconds());
        return responses
                .writer()
                .statusPage(request.head(), 503, facts, destination.staticBasePath())
                .with("Retry-After", Long.toString(BOOT_RETRY_INTERVAL.toSeconds()));
    }

    private Answer ended(Request request, Destination.InSession destination, End end) {
        Optional<Session> session =
                request.principal().flatMap(principal -> lookup.findOwnSession(destination.id(), principal));
        if (!Navigation.wantsPage(request.head()))
            return ProblemResponses.withCode(request.head(), 410, "ended", "the session has ended: " + end.sentence());
        String portal = portalOrigin(request, destination);
        if (session.isPresent())
            return endedPages.endedPage(request, session.get(), end, portal, destination.staticBasePath());
        EndedFacts facts = new EndedFacts(
                responses.title(),
                "The session",
                end.message(),
                null,
                List.of(),
                null,
                portal + "/",
                null,
                portal + "/",
                "",
                null);
        return responses.writer().statusPage(request.head(), 410, facts, destination.staticBasePath());
    }

    /// Handles a session that was not found. The URL may be a bookmark of a session that ended some time ago.
    private Answer notFound(Request request, Destination.InSession destination) throws InterruptedException {
        Optional<Session> own =
                request.principal().flatMap(principal -> lookup.findOwnSession(destination.id(), principal));
        // The content host's cookie may still be that of a previous user, who did not sign out.
        if (own.isEmpty()
                && destination.origin().equals(Origin.CONTENT_HOST)
                && request.authMethod() == Request.AuthMethod.COOKIE
                && Navigation.wantsPage(request.head()))
            return handOver.start(request.head(), destination.origin(), destination.id());
        if (own.filter(lookup::isRefusedByAudience).isPresent())
            return error(
                    request,
                    destination,
                    403,
                    "no-access",
                    "You no longer have access to this app",
                    Message.of(
                            "session.access-lost",
                            "Your files were not deleted. Ask an administrator or the app's owners for access."));
        Optional<Answer.Whole> past = endedPages.pastSessionPage(
                request, destination.id(), portalOrigin(request, destination), destination.staticBasePath());
        return past.isPresent()
                ? past.get()
                : error(request, destination, 404, "not-found", "Page not found", PageResponses.NOT_FOUND);
    }

    private Answer notResponding(Request request, Destination.InSession destination, boolean busy, String detail) {
        // The detail may contain an internal address, so log it but never show it.
        LOG.info(
                "session not responding session={} busy={} request={} detail={}",
                destination.id(),
                busy,
                request.head().id(),
                detail);
        if (!busy)
            return connectionFailed(
                    request, destination, Message.of("proxy.connection-failed", "The connection to the app failed."));
        return error(
                        request,
                        destination,
                        504,
                        "busy",
                        "The session is busy",
                        Message.of(
                                "proxy.busy",
                                "The session is running but is too busy to respond. Your work is not lost."
                                        + " Wait a moment and try again."))
                .with("Retry-After", "5");
    }

    /// @param description a sentence that describes the failure
    private Answer connectionFailed(Request request, Destination.InSession destination, Message description) {
        return error(
                        request,
                        destination,
                        502,
                        "dead",
                        "The session is not responding",
                        Message.of(
                                "proxy.retry-or-restart",
                                "{what} Try again. If the problem continues, stop the session and start it again.",
                                description))
                .with("Retry-After", "2");
    }

    private Answer.Whole error(
            Request request, Destination.InSession destination, int status, String kind, String heading, Message text) {
        if (!Navigation.wantsPage(request.head())) return ProblemResponses.withCode(request.head(), status, kind, text);
        boolean retryable = Set.of("busy", "dead", "unsound").contains(kind);
        return responses.notice(
                request,
                status,
                kind,
                heading,
                text,
                retryable ? "" : portalOrigin(request, destination) + "/",
                destination.staticBasePath());
    }

    private String portalOrigin(Request request, Destination.InSession destination) {
        return destination.origin().isOnPortalsHost() ? "" : links.portalOrigin(request.head());
    }
}
