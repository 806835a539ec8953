package org.carrel.page;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.carrel.api.ApiWords;
import org.carrel.auth.Csrf;
import org.carrel.domain.route.Destination;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.Visitor;
import org.carrel.http.Answer;
import org.carrel.http.Answer.Event;
import org.carrel.http.Feed;
import org.carrel.http.Request;
import org.carrel.http.Request.Proof;
import org.carrel.port.Audit.Entry;
import org.carrel.port.Audit.What;
import org.carrel.port.Identities.Identity;
import org.carrel.rest.NoticedViews;
import org.carrel.rest.Problems;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `/.carrel/…` beside a session: the bar, its facts, and what it can do, to this session alone. Beside a service: the
/// way in, and what our own pages there are made of.
final class SessionBarPages {
    private static final Logger LOG = LoggerFactory.getLogger(SessionBarPages.class);
    private final PageContext means;
    private final BrandedFiles files;
    private final OriginHandoverPages handOver;
    private final SessionBarStates states;
    private final SharingBarPages sharing;

    SessionBarPages(PageContext means, BrandedFiles files, OriginHandoverPages handOver) {
        this.means = means;
        this.files = files;
        this.handOver = handOver;
        this.states = new SessionBarStates(means);
        this.sharing = new SharingBarPages(means);
    }

    Answer answer(Request request, Destination.Beside place) throws IOException, InterruptedException {
        String method = request.head().method();
        boolean reads = method.equals("GET") || method.equals("HEAD");
        return switch (place.path()) {
            case "/enter" ->
                place.ownOrigin() && method.equals("GET") ? handOver.enter(request, place) : absent(request);
            case "/handover" -> method.equals("GET") ? handOver.way(request, place) : wrongMethod(request, "GET");
            case "/state" -> reads ? state(request, place) : wrongMethod(request, "GET, HEAD");
            case "/events" -> method.equals("GET") ? events(request, place) : wrongMethod(request, "GET");
            case "/extend", "/stop", "/share", "/unshare", "/answer" ->
                method.equals("POST") ? act(request, place) : wrongMethod(request, "POST");
            default -> reads ? file(request, place.path()) : absent(request);
        };
    }

    Answer answer(Request request, Destination.BesideService place) throws InterruptedException {
        String method = request.head().method();
        if (place.path().equals("/enter"))
            return method.equals("GET") ? handOver.enter(request, place) : wrongMethod(request, "GET");
        return method.equals("GET") || method.equals("HEAD") ? file(request, place.path()) : absent(request);
    }

    /// The bar's own files; `/.carrel/web/…` holds those of the pages that are shown on this origin.
    private Answer file(Request request, String path) {
        String name = path.substring(1);
        String below = name.startsWith(StaticFiles.ROOT) ? name.substring(StaticFiles.ROOT.length()) : name;
        return files.answer(request.head(), below).orElseGet(() -> absent(request));
    }

    private Answer state(Request request, Destination.Beside place) {
        Optional<Principal> who = user(request);
        if (who.isEmpty()) return unproved(request);
        return means.mayUse(place.id(), who.get())
                .map(session -> stateOf(session, request, who.get().user()))
                .orElseGet(() -> absent(request));
    }

    private Answer events(Request request, Destination.Beside place) throws InterruptedException {
        Optional<Principal> who = user(request);
        if (who.isEmpty()) return unproved(request);
        Optional<Session> session = means.mayUse(place.id(), who.get());
        if (session.isEmpty()) return absent(request);
        Owner user = who.get().user();
        Feed<Event> states = new SessionBarFeed(
                new NoticedViews(
                        means.views().follow(session.get().owner()),
                        means.settings().notices()),
                view -> view.session(place.id()).map(it -> this.states.json(it, view, request.head(), user)),
                stillSignedIn(request, place, user));
        return new Answer.Events(
                user instanceof Visitor ? PresenceFeed.of(states, means.admission(), place.id(), who.get()) : states);
    }

    private Answer act(Request request, Destination.Beside place) throws IOException, InterruptedException {
        Optional<Principal> who = user(request);
        if (who.isEmpty()) return unproved(request);
        if (request.proof() == Proof.COOKIE) {
            Optional<String> foreign = Csrf.foreign(request.head());
            boolean named = request.head().header(ApiWords.CSRF_HEADER).isPresent();
            if (foreign.isPresent() || !named)
                return Problems.named(
                        request.head(), 403, "not-meant", foreign.orElse(ApiWords.CSRF_HEADER + " is missing"));
        }
        Optional<Session> own = means.own(place.id(), who.get());
        if (own.isEmpty()) return absent(request);
        if (who.get().user() instanceof UserId user && SharingBarPages.are(place.path()))
            return sharing.answer(request, place.path(), own.get(), user);
        Owner user = who.get().user();
        boolean stop = place.path().equals("/stop");
        Optional<Session> session = stop
                ? means.sessions().stop(place.id(), new End.Stopped(user.value()))
                : means.sessions().extend(place.id(), user);
        if (stop)
            means.audit()
                    .note(Entry.of(What.SESSION_STOP, user, Entry.OK)
                            .with("session", place.id())
                            .asked(request.head()));
        LOG.info(
                "user requested an action from the session toolbar action={} session={} user={} request={}",
                place.path(),
                place.id(),
                user,
                request.head().id());
        return session.map(it -> stateOf(it, request, user))
                .orElseGet(() -> means.isUnreachable(place.id())
                        ? Problems.named(
                                request.head(),
                                503,
                                "unreachable",
                                "the session's server is not responding; start the app again")
                        : absent(request));
    }

    private Answer.Whole stateOf(Session session, Request request, Owner who) {
        String json = states.json(session, means.views().current(), request.head(), who);
        return Answer.json(200, json.getBytes(StandardCharsets.UTF_8)).with("Cache-Control", "no-store");
    }

    private BooleanSupplier stillSignedIn(Request request, Destination.Beside place, Owner user) {
        return () -> means.auth().identities().identify(request.head(), place.origin()) instanceof Identity.Known known
                && known.principal().user().equals(user);
    }

    private static Optional<Principal> user(Request request) {
        return request.principal().filter(it -> it.may(Scope.USE) || it.user() instanceof Visitor);
    }

    private static Answer.Whole unproved(Request request) {
        return Problems.named(request.head(), 401, "signed-out", "you are not signed in; reload the page to sign in");
    }

    private static Answer.Whole absent(Request request) {
        return Problems.of(request.head(), 404, "resource not found");
    }

    private static Answer.Whole wrongMethod(Request request, String allow) {
        return Problems.of(request.head(), 405, "method not allowed; use " + allow)
                .with("Allow", allow);
    }
}
