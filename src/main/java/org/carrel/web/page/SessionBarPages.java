package org.carrel.web.page;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.carrel.web.api.ApiWords;
import org.carrel.auth.Csrf;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.route.Destination;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.Visitor;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Answer.Event;
import org.carrel.base.http.Feed;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Request;
import org.carrel.base.http.Request.Proof;
import org.carrel.base.http.Routes;
import org.carrel.base.http.Routes.Row;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.feature.notices.NoticedViews;
import org.carrel.web.rest.Problems;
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
        return answer(request, routes(place), place.path());
    }

    Answer answer(Request request, Destination.BesideService place) throws IOException, InterruptedException {
        return answer(request, routes(place), place.path());
    }

    Routes routes(Destination.Beside place) {
        Handler enter = request -> place.ownOrigin() ? handOver.enter(request, place) : absent(request);
        Handler act = request -> act(request, place);
        return new Routes(
                List.of(
                        new Row("GET", "/enter", AccessRule.ANYONE, enter),
                        new Row("GET", "/handover", AccessRule.ANYONE, request -> handOver.way(request, place)),
                        new Row(Routes.READ, "/state", AccessRule.SESSION, request -> state(request, place)),
                        new Row("GET", "/events", AccessRule.SESSION, request -> events(request, place)),
                        new Row("POST", "/extend", AccessRule.SESSION, act),
                        new Row("POST", "/stop", AccessRule.SESSION, act),
                        new Row("POST", "/share", AccessRule.SESSION, act),
                        new Row("POST", "/unshare", AccessRule.SESSION, act),
                        new Row("POST", "/answer", AccessRule.SESSION, act),
                        files(place.path())),
                (request, _) -> unproved(request));
    }

    Routes routes(Destination.BesideService place) {
        return new Routes(
                List.of(
                        new Row("GET", "/enter", AccessRule.ANYONE, request -> handOver.enter(request, place)),
                        files(place.path())),
                (request, _) -> unproved(request));
    }

    private Row files(String path) {
        Handler read = request -> request.head().method().matches("GET|HEAD") ? file(request, path) : absent(request);
        return new Row(Routes.ANY_METHOD, "*", AccessRule.ANYONE, read);
    }

    private static Answer answer(Request request, Routes routes, String path) throws IOException, InterruptedException {
        return routes.answer(request, path).orElseGet(() -> wrongMethod(request, routes.methodsOf(path)));
    }

    /// The bar's own files; `/.carrel/web/…` holds those of the pages that are shown on this origin.
    private Answer file(Request request, String path) {
        String name = path.substring(1);
        String below = name.startsWith(StaticFiles.ROOT) ? name.substring(StaticFiles.ROOT.length()) : name;
        return files.answer(request.head(), below).orElseGet(() -> absent(request));
    }

    private Answer state(Request request, Destination.Beside place) {
        Principal who = request.principal().orElseThrow();
        return means.mayUse(place.id(), who)
                .map(session -> stateOf(session, request, who.user()))
                .orElseGet(() -> absent(request));
    }

    private Answer events(Request request, Destination.Beside place) throws InterruptedException {
        Principal who = request.principal().orElseThrow();
        Optional<Session> session = means.mayUse(place.id(), who);
        if (session.isEmpty()) return absent(request);
        Owner user = who.user();
        Feed<Event> states = new SessionBarFeed(
                new NoticedViews(
                        means.views().follow(session.get().owner()),
                        means.settings().notices()),
                view -> view.session(place.id()).map(it -> this.states.json(it, view, request.head(), user)),
                stillSignedIn(request, place, user));
        return new Answer.Events(
                user instanceof Visitor ? PresenceFeed.of(states, means.admission(), place.id(), who) : states);
    }

    private Answer act(Request request, Destination.Beside place) throws IOException, InterruptedException {
        Principal who = request.principal().orElseThrow();
        if (request.proof() == Proof.COOKIE) {
            Optional<String> foreign = Csrf.foreign(request.head());
            boolean named = request.head().header(ApiWords.CSRF_HEADER).isPresent();
            if (foreign.isPresent() || !named)
                return Problems.named(
                        request.head(), 403, "not-meant", foreign.orElse(ApiWords.CSRF_HEADER + " is missing"));
        }
        Optional<Session> own = means.own(place.id(), who);
        if (own.isEmpty()) return absent(request);
        if (who.user() instanceof UserId user && SharingBarPages.are(place.path()))
            return sharing.answer(request, place.path(), own.get(), user);
        Owner user = who.user();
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
