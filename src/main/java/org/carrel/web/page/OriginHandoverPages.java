package org.carrel.web.page;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.json.Json;
import org.carrel.auth.AuthCookies;
import org.carrel.auth.OriginHandover;
import org.carrel.domain.app.AppId;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.route.Destination;
import org.carrel.domain.route.Origin;
import org.carrel.domain.route.SafePath;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Visitor;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.carrel.session.access.HandOverCodes;
import org.carrel.web.rest.Problems;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The three steps by which a signed-in browser gets the cookie of a session's or a service's own origin: see
/// `OriginHandover`.
///
/// An open page that was signed out takes the same steps *quietly*: whatever comes of them ends in 204, so that the
/// browser stays on that page (`handover.js`).
final class OriginHandoverPages {
    /// a parameter; on the portal it names the user whose page asks
    private static final String QUIET = "quiet";

    private static final Logger LOG = LoggerFactory.getLogger(OriginHandoverPages.class);
    private final PageContext means;
    private final VisitorPages visits;

    OriginHandoverPages(PageContext means, VisitorPages visits) {
        this.means = means;
        this.visits = visits;
    }

    /// 1, on that origin: off to the portal
    Answer begin(RequestHead head, Origin origin) {
        OriginHandover.Begun begun = means.auth().handOver().begin(head);
        String location = toPortal(head, origin, begun) + "&next="
                + PageContext.encoded(SafePath.orRoot(Navigation.target(head)));
        Answer.Whole answer = PageWriter.redirect(302, location);
        return begun.cookie().map(cookie -> SignInPages.with(answer, cookie)).orElse(answer);
    }

    /// 1, for the bar of an open page: who is signed in here, or else the way to the portal. There is none where a
    /// proxy signs people in, which would put its own page in place of the app's.
    Answer way(Request request, Destination.Beside place) {
        RequestHead head = request.head();
        Optional<Principal> who = request.principal();
        if (who.isPresent()) return json(Map.of("user", who.get().user().value()));
        if (!place.ownOrigin() || !means.auth().identities().proxyHeaders().isEmpty()) return json(Map.of());
        OriginHandover.Begun begun = means.auth().handOver().begin(head);
        Answer.Whole answer = json(Map.of("url", toPortal(head, place.origin(), begun)));
        return SignInPages.with(answer, begun.cookie().stream().toList());
    }

    private static Answer.Whole json(Map<String, String> fields) {
        return Answer.json(200, Json.bytes(fields)).with("Cache-Control", "no-store");
    }

    private String toPortal(RequestHead head, Origin origin, OriginHandover.Begun begun) {
        return means.portal(head) + "/handover?" + named(origin, head) + "&challenge=" + begun.challenge();
    }

    private static String named(Origin origin, RequestHead head) {
        return switch (origin) {
            case Origin.OfSession(var id) -> "session=" + id;
            case Origin.OfService(var app) -> "service=" + app + "&host=" + head.host();
            case Origin.OfPortal _, Origin.BelowPortal _ ->
                throw new IllegalArgumentException(
                        "the target of a sign-in redirect must be a session or a service, not the portal");
        };
    }

    /// Where a code leads to.
    /// @param keeper the session at whose node the code lies: the one itself, or a copy of the service
    /// @param codes  of that node; of this one for a machine, which is no node's
    /// @param enter  the address that takes the code, up to the code itself
    private record Goal(Origin origin, SessionId keeper, HandOverCodes codes, String enter) {}

    /// 2, on the portal: may they? Then back with a code.
    Answer promise(Request request, Principal who) throws InterruptedException {
        RequestHead head = request.head();
        boolean visits = who.user() instanceof Visitor;
        boolean meant = visits ? Navigation.wantsVisit(head) : Navigation.wantsPage(head) || Navigation.isFrame(head);
        if (!meant) return Problems.of(head, 403, "this URL only works when it is opened as a page in a browser");
        boolean service = request.parameters().containsKey("service");
        Optional<Goal> goal = service ? service(request, who) : session(request, who);
        if (goal.isEmpty()) return past(request);
        try {
            return onward(request, who, goal.get(), "")
                    .orElseGet(() -> means.refusal(
                            request,
                            400,
                            "bad-request",
                            "Could not open the session",
                            "Open the session again from its own URL or from your list of sessions."));
        } catch (IOException silent) {
            return unreached(request, goal.get().keeper(), silent, "/web");
        }
    }

    static boolean isQuiet(Request request) {
        return request.parameters().containsKey(QUIET);
    }

    /// 2, quietly: for the user whose page it is alone, also where others may use the session.
    Answer promiseQuietly(Request request) throws InterruptedException {
        String user = request.parameters().getOrDefault(QUIET, "");
        Optional<Principal> who =
                request.principal().filter(it -> it.user().value().equals(user));
        if (who.isEmpty() || !Navigation.wantsPage(request.head())) return stay();
        Optional<Goal> goal = session(request, who.get());
        if (goal.isEmpty()) return stay();
        try {
            return onward(request, who.get(), goal.get(), QUIET + "&").orElseGet(OriginHandoverPages::stay);
        } catch (IOException _) {
            return stay(); // the page asks again
        }
    }

    private static Answer.Whole stay() {
        return Answer.empty(204).with("Cache-Control", "no-store");
    }

    /// @param more parameters before the code
    /// @return empty when no code was made
    private Optional<Answer.Whole> onward(Request request, Principal who, Goal goal, String more)
            throws IOException, InterruptedException {
        RequestHead head = request.head();
        Optional<String> code = code(head, who, goal, request.parameters().getOrDefault("challenge", ""));
        if (code.isEmpty()) return Optional.empty();
        means.audit()
                .note(noted(Entry.of(What.HAND_OVER, who.user(), Entry.OK), goal.origin())
                        .asked(head));
        String next = SafePath.orRoot(request.parameters().getOrDefault("next", "/"));
        return Optional.of(PageWriter.redirect(
                302, goal.enter() + more + "code=" + code.get() + "&next=" + PageContext.encoded(next)));
    }

    /// By the cookie that they were known by.
    private Optional<String> code(RequestHead head, Principal who, Goal goal, String challenge)
            throws IOException, InterruptedException {
        if (who.user() instanceof Visitor)
            return means.auth().promiseVisitor(goal.codes(), head, goal.keeper(), challenge);
        return Navigation.isFrame(head)
                ? means.auth().frames().promise(goal.codes(), head, goal.keeper(), challenge)
                : means.auth().promise(goal.codes(), head, goal.keeper(), challenge);
    }

    /// The address may be of a session that ended last week.
    private Answer past(Request request) throws InterruptedException {
        Optional<Answer> bookmark = new BookmarkRedirect(means).ofHandover(request);
        if (bookmark.isPresent()) return bookmark.get();
        String id = request.parameters().getOrDefault("session", "");
        Optional<Answer.Whole> past =
                SessionId.isWellFormed(id) ? means.past(request, new SessionId(id), "", "/web") : Optional.empty();
        return past.isPresent() ? past.get() : means.absent(request);
    }

    /// One that they may use, and on an origin of its own.
    private Optional<Goal> session(Request request, Principal who) throws InterruptedException {
        RequestHead head = request.head();
        String id = request.parameters().getOrDefault("session", "");
        Addresses addresses = means.addresses().get();
        if (!SessionId.isWellFormed(id) || addresses.contentDomain().isEmpty()) return Optional.empty();
        SessionId own = new SessionId(id);
        boolean isMachine = means.mayUse(own, who).isEmpty();
        if (isMachine && !means.machines().isOf(own, who.user())) return Optional.empty();
        HandOverCodes codes = isMachine ? means.auth().codes() : means.codes();
        String origin = addresses.originFor(own, head.scheme(), head.authority());
        return Optional.of(new Goal(new Origin.OfSession(own), own, codes, origin + Addresses.BESIDE + "/enter?"));
    }

    /// Whether they may use it is for its agent to say; who they are is told to hosts of our settings alone.
    private Optional<Goal> service(Request request, Principal who) {
        RequestHead head = request.head();
        String host = request.parameters().getOrDefault("host", "");
        String named = request.parameters().getOrDefault("service", "");
        Optional<AppId> app = means.addresses().get().services().at(host);
        if (app.isEmpty() || !app.get().value().equals(named)) return Optional.empty();
        String origin = head.scheme() + "://" + host + Addresses.portIn(head.authority());
        return means.views().current().sessions().values().stream()
                .filter(session -> session.owner().is(Role.SERVICE)
                        && session.app().equals(app.get())
                        && session.state() instanceof SessionState.Ready)
                .map(Session::id)
                .min(Comparator.naturalOrder())
                .map(copy -> new Goal(
                        new Origin.OfService(app.get()),
                        copy,
                        means.codes(),
                        origin + Addresses.BESIDE + "/enter?copy=" + copy + "&"));
    }

    /// 3, on the session's origin: the code against the cookie
    Answer enter(Request request, Destination.Beside place) throws InterruptedException {
        return enter(request, place.id(), place.origin(), place.prefix() + Addresses.BESIDE + "/web");
    }

    /// 3, on the service's host
    Answer enter(Request request, Destination.BesideService place) throws InterruptedException {
        String copy = request.parameters().getOrDefault("copy", "");
        if (!SessionId.isWellFormed(copy))
            return Problems.of(
                    request.head(), 400, "the URL is incomplete: the parameter 'copy' is missing or invalid");
        Origin origin = new Origin.OfService(place.app());
        return enter(request, new SessionId(copy), origin, Addresses.BESIDE + "/web");
    }

    private Answer enter(Request request, SessionId keeper, Origin origin, String web) throws InterruptedException {
        RequestHead head = request.head();
        if (!Navigation.wantsPage(head) && !Navigation.isFrame(head))
            return Problems.of(head, 403, "this URL only works when it is opened as a page in a browser");
        String next = SafePath.orRoot(request.parameters().getOrDefault("next", "/"));
        String code = request.parameters().getOrDefault("code", "");
        Optional<Header> cookie;
        try {
            cookie = means.auth().handOver().redeem(means.codes(), code, keeper, origin, head);
        } catch (IOException silent) {
            return isQuiet(request) ? stay() : unreached(request, keeper, silent, web);
        }
        if (cookie.isEmpty()) {
            means.audit()
                    .note(noted(Entry.of(What.HAND_OVER, "", "refused"), origin).asked(head));
            if (isQuiet(request)) return stay();
            Optional<Session> visit = visits.visit(keeper)
                    .or(() -> means.views()
                            .current()
                            .session(keeper)
                            .filter(it -> Navigation.isFrame(head)
                                    && means.embedded(it.app().value()).isPresent()));
            return visit.isPresent()
                    ? visits.withoutCookies(request, visit.get(), web, means.portal(head))
                    : tooOften(request, next, web);
        }
        return SignInPages.with(
                isQuiet(request) ? stay() : PageWriter.redirect(302, next),
                List.of(cookie.get(), AuthCookies.clear(head.scheme(), AuthCookies.VERIFIER)));
    }

    private static Entry noted(Entry entry, Origin origin) {
        return switch (origin) {
            case Origin.OfSession(var id) -> entry.with("session", id);
            case Origin.OfService(var app) -> entry.with("service", app);
            case Origin.OfPortal _, Origin.BelowPortal _ -> entry;
        };
    }

    private Answer unreached(Request request, SessionId session, IOException silent, String web) {
        LOG.warn(
                "could not forward a user's sign-in to the session's node session={} cause=\"{}\"",
                session,
                silent.getMessage());
        Optional<Session> own = request.principal().flatMap(who -> means.own(session, who));
        if (own.isPresent() && means.isUnreachable(session))
            return PageWriter.redirect(
                    302,
                    means.portal(request.head())
                            + PageContext.startPath(own.get().key()));
        String why = "Your session is probably still running; try again in a moment.";
        if (!Navigation.wantsPage(request.head())) return Problems.named(request.head(), 503, "unreachable", why);
        String portal = means.portal(request.head()) + "/";
        return means.notice(
                request,
                503,
                "unreachable",
                "The session's server is not responding",
                why,
                portal,
                "Back to your sessions",
                web);
    }

    private Answer tooOften(Request request, String next, String web) {
        return means.notice(
                request,
                400,
                "cookies",
                "This link can only be used once",
                "This link has already been used or has expired, or your browser"
                        + " blocks cookies for this site. Open the session again.",
                next,
                "Open the session",
                web);
    }
}
