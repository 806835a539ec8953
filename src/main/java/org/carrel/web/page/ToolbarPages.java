package org.carrel.web.page;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.carrel.api.ApiProtocol;
import org.carrel.auth.Auth;
import org.carrel.auth.Csrf;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Answer.Event;
import org.carrel.base.http.Feed;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Request;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.http.Routes;
import org.carrel.base.http.Routes.Row;
import org.carrel.cluster.view.MinimumVersion;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.route.Destination;
import org.carrel.domain.route.Origin;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.Visitor;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission;
import org.carrel.web.rest.BannerAwareViewFeed;
import org.carrel.web.rest.Banners;
import org.carrel.web.rest.ProblemResponses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves `/.carrel/…` under the URL of a session or service.
///
/// For a session, these paths provide the toolbar's files, state and actions. An action affects only that session. For
/// a service, the paths provide Carrel's static files and the endpoint that signs a portal user in to the service's
/// host.
record ToolbarPages(
        SessionLookup lookup,
        SessionActions actions,
        Auth auth,
        Banners banners,
        BrandedFiles files,
        OriginHandoverPages handOver,
        ToolbarStateBuilder states,
        ToolbarSharingPages sharing) {
    private static final Logger LOG = LoggerFactory.getLogger(ToolbarPages.class);

    Answer answer(Request request, Destination.SessionResource destination) throws IOException, InterruptedException {
        return answer(request, routes(destination), destination.path());
    }

    /// On the content host, a script must not read, stop or share any session but the user's own editors.
    private Handler guarded(Destination.SessionResource destination, Handler handler) {
        if (!destination.origin().equals(Origin.CONTENT_HOST)) return handler;
        return request -> lookup.findSession(destination.id())
                        .filter(session -> !handOver.links().isOwnEditor(session, request))
                        .isPresent()
                ? notFound(request)
                : handler.answer(request);
    }

    Answer answer(Request request, Destination.ServiceResource destination) throws IOException, InterruptedException {
        return answer(request, routes(destination), destination.path());
    }

    Routes routes(Destination.SessionResource destination) {
        Origin origin = destination.origin();
        Handler enter = request -> origin.isOnPortalsHost() ? notFound(request) : handOver.redeem(request, destination);
        Handler clear =
                request -> origin.equals(Origin.CONTENT_HOST) ? handOver.clearBrowser(request) : notFound(request);
        Handler state = guarded(destination, request -> state(request, destination));
        Handler events = guarded(destination, request -> events(request, destination));
        Handler act = guarded(destination, request -> act(request, destination));
        return new Routes(
                List.of(
                        new Row("GET", "/enter", AccessRule.ANYONE, enter),
                        new Row("POST", "/clear", AccessRule.ANYONE, clear),
                        new Row(
                                "GET",
                                "/handover",
                                AccessRule.ANYONE,
                                request -> handOver.status(request, destination)),
                        new Row(Routes.READ, "/state", AccessRule.SESSION, state),
                        new Row("GET", "/events", AccessRule.SESSION, events),
                        new Row("POST", "/extend", AccessRule.SESSION, act),
                        new Row("POST", "/input", AccessRule.SESSION, act),
                        new Row("POST", "/stop", AccessRule.SESSION, act),
                        new Row("POST", "/share", AccessRule.SESSION, act),
                        new Row("POST", "/unshare", AccessRule.SESSION, act),
                        new Row("POST", "/answer", AccessRule.SESSION, act),
                        files(destination.path())),
                (request, _) -> notSignedIn(request));
    }

    Routes routes(Destination.ServiceResource destination) {
        return new Routes(
                List.of(
                        new Row("GET", "/enter", AccessRule.ANYONE, request -> handOver.redeem(request, destination)),
                        files(destination.path())),
                (request, _) -> notSignedIn(request));
    }

    private Row files(String path) {
        Handler read = request -> request.head().method().matches("GET|HEAD") ? file(request, path) : notFound(request);
        return new Row(Routes.ANY_METHOD, "*", AccessRule.ANYONE, read);
    }

    private static Answer answer(Request request, Routes routes, String path) throws IOException, InterruptedException {
        return routes.answer(request, path).orElseGet(() -> wrongMethod(request, routes.methodsOf(path)));
    }

    /// Serves a static file. The toolbar's script is loaded from `/.carrel/`, and all other files from
    /// `/.carrel/web/`.
    private Answer file(Request request, String path) {
        String name = path.substring(1);
        String below = name.startsWith(StaticFiles.ROOT) ? name.substring(StaticFiles.ROOT.length()) : name;
        return files.serve(request.head(), below).orElseGet(() -> notFound(request));
    }

    private Answer state(Request request, Destination.SessionResource destination) throws InterruptedException {
        // A page stops reconnecting after a 404, but a pod or job keeps running while its node is replaced.
        if (lookup.views().current().mayBeUnreported(destination.id())
                && lookup.catalog().hasEngineApps())
            return ProblemResponses.retry(
                    request.head(),
                    503,
                    "unreachable",
                    "the session's server is not responding; start the app again, or try again later",
                    Duration.ofSeconds(5));
        Principal principal = request.principal().orElseThrow();
        return findUsableSession(destination.id(), principal)
                .map(session -> stateOf(session, request, principal.user()))
                .orElseGet(() -> notFound(request));
    }

    /// If the app has left the catalog, only the session's node knows whether a participant still has access.
    private Optional<Session> findUsableSession(SessionId id, Principal principal) throws InterruptedException {
        Optional<Session> session = lookup.findUsableSession(id, principal);
        if (session.isEmpty()
                || session.get().owner().equals(principal.user())
                || lookup.appOf(session.get()).isPresent()) return session;
        var verdict = actions.admission().admit(new AccessRequest(id, principal, AccessRequest.Traffic.HTTP));
        if (verdict instanceof Admission.Verdict.Open open) open.lease().close();
        return verdict instanceof Admission.Verdict.Absent ? Optional.empty() : session;
    }

    private Answer events(Request request, Destination.SessionResource destination) throws InterruptedException {
        Principal principal = request.principal().orElseThrow();
        Optional<Session> session = findUsableSession(destination.id(), principal);
        if (session.isEmpty()) return notFound(request);
        Owner user = principal.user();
        Feed<Event> states = new ToolbarStateFeed(
                new BannerAwareViewFeed(lookup.views().follow(session.get().owner()), banners.forUser(user)),
                view -> view.session(destination.id()).map(it -> this.states.json(it, view, request.head(), user)),
                stillSignedIn(request, destination, user));
        return new Answer.Events(
                user instanceof Visitor
                        ? PresenceFeed.of(states, actions.admission(), destination.id(), principal)
                        : states);
    }

    private Answer act(Request request, Destination.SessionResource destination)
            throws IOException, InterruptedException {
        Principal principal = request.principal().orElseThrow();
        if (request.authMethod() == AuthMethod.COOKIE) {
            Optional<Message> foreign = Csrf.checkOrigin(request.head());
            boolean hasCsrfHeader =
                    request.head().header(ApiProtocol.CSRF_HEADER).isPresent();
            if (foreign.isPresent() || !hasCsrfHeader)
                return ProblemResponses.withCode(
                        request.head(),
                        403,
                        "not-meant",
                        foreign.orElse(Message.plain(ApiProtocol.CSRF_HEADER + " is missing")));
        }
        if (destination.path().equals("/input")) return recordInput(request, destination, principal);
        Optional<Session> own = lookup.findOwnSession(destination.id(), principal);
        if (own.isEmpty()) return notFound(request);
        if (principal.user() instanceof UserId user && ToolbarSharingPages.handles(destination.path()))
            return sharing.answer(request, destination.path(), own.get(), user);
        Owner user = principal.user();
        boolean stop = destination.path().equals("/stop");
        Optional<Session> session = stop
                ? actions.sessions().stop(destination.id(), new End.Stopped(user.value()))
                : actions.sessions().extend(destination.id(), user);
        if (stop)
            actions.audit()
                    .note(Entry.of(EventType.SESSION_STOP, user, Entry.OK)
                            .with("session", destination.id())
                            .withRequest(request.head()));
        LOG.info(
                "user requested an action from the session toolbar action={} session={} user={} request={}",
                destination.path(),
                destination.id(),
                user,
                request.head().id());
        return session.map(it -> stateOf(it, request, user))
                .orElseGet(() -> lookup.isUnreachable(destination.id())
                        ? ProblemResponses.withCode(
                                request.head(),
                                503,
                                "unreachable",
                                "the session's server is not responding; start the app again")
                        : notFound(request));
    }

    /// Records input that the gateway cannot recognize in the app's traffic. A participant's input counts too.
    /// Only input renews the cookie, so an unattended page is still signed out (ADR 151).
    private Answer recordInput(Request request, Destination.SessionResource destination, Principal principal)
            throws InterruptedException {
        var access = new AccessRequest(destination.id(), principal, AccessRequest.Traffic.HTTP);
        if (!(actions.admission().admit(access) instanceof Admission.Verdict.Open open)) return notFound(request);
        try (var lease = open.lease()) {
            lease.recordInput(1);
        }
        // COMPAT(0.17.0): An older gateway could not sign out of an editor that has outlasted the portal cookie.
        if (MinimumVersion.V0_18.isMissedByAGateway(lookup.views().current())) return Answer.empty(204);
        return SignInPages.withHeaders(
                Answer.empty(204),
                auth.renewCookie(request.head(), destination.origin()).stream().toList());
    }

    private Answer.Whole stateOf(Session session, Request request, Owner principal) {
        String json = states.json(session, lookup.views().current(), request.head(), principal);
        return Answer.json(200, json.getBytes(StandardCharsets.UTF_8)).with("Cache-Control", "no-store");
    }

    private BooleanSupplier stillSignedIn(Request request, Destination.SessionResource destination, Owner user) {
        return () -> auth.identities().identify(request.head(), destination.origin()) instanceof Identity.Known known
                && known.principal().user().equals(user);
    }

    private static Answer.Whole notSignedIn(Request request) {
        return ProblemResponses.withCode(
                request.head(), 401, "signed-out", "you are not signed in; reload the page to sign in");
    }

    private static Answer.Whole notFound(Request request) {
        return ProblemResponses.of(request.head(), 404, "resource not found");
    }

    private static Answer.Whole wrongMethod(Request request, String allow) {
        return ProblemResponses.of(request.head(), 405, "method not allowed; use " + allow)
                .with("Allow", allow);
    }
}
