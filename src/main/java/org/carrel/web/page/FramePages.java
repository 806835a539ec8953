package org.carrel.web.page;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.carrel.auth.FrameSignIn;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Selection;
import org.carrel.domain.placement.ExpectedWait;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.route.Destination;
import org.carrel.domain.route.SafePath;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Principal;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.base.http.RequestId;
import org.carrel.web.page.VisitorPageWriter.Shown;
import org.carrel.session.access.Admission.Hindrance;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.Begun;
import org.carrel.session.SessionRequest;
import org.carrel.web.rest.QueueTickets;
import org.carrel.web.rest.SessionAsked;

/// Apps of users with an account, in a frame of a site that `embed` names.
///
/// ```
/// GET /app/x                a page that names those sites    elsewhere browsers show nothing, and go no further
///                           with a button, for strangers     FrameSignInPages
/// GET /app/x?carrel-enter   a session, or the line           only from that page
/// GET <the app's address>   how far the start is             until the app itself answers there
/// ```
/// Whatever needs a decision, such as which session to end, leads to the portal in a window of its own: its pages
/// stand in nobody's frame.
final class FramePages {
    private static final String JUST_NOW = "signed-in";
    /// the second step, right after the frame was given its cookie
    static final String SIGNED_IN = DeepLink.ENTER + "=" + JUST_NOW;

    private static final String APP = "/app/";
    private static final Duration SOON = Duration.ofSeconds(2);

    private final PageContext means;
    private final VisitorPageWriter writer;
    private final VisitorPages visits;
    private final OriginHandoverPages handOver;

    FramePages(PageContext means, VisitorPageWriter writer, VisitorPages visits, OriginHandoverPages handOver) {
        this.means = means;
        this.writer = writer;
        this.visits = visits;
        this.handOver = handOver;
    }

    /// By a frame, or by the script that keeps its place in line.
    static boolean areMeant(Request request) {
        RequestHead head = request.head();
        return Navigation.isFrame(head)
                || request.parameters().containsKey(DeepLink.ENTER)
                        && Navigation.wantsVisit(head)
                        && !Navigation.wantsPage(head);
    }

    /// Any page of the portal that is for users.
    Answer portal(Request request) throws InterruptedException {
        RequestHead head = request.head();
        if (head.path().equals("/handover")) return handOver(request);
        Optional<App> app = head.path().startsWith(APP)
                ? means.embedded(head.path().substring(APP.length()).replaceFirst("/$", ""))
                : Optional.empty();
        return app.isPresent()
                ? open(request, app.get())
                : window(head, DeepLink.askingFirst(Navigation.target(head)), "/web");
    }

    private Answer open(Request request, App app) throws InterruptedException {
        RequestHead head = request.head();
        Optional<String> step = Optional.ofNullable(request.parameters().get(DeepLink.ENTER))
                .filter(_ -> !Navigation.fromElsewhere(head));
        if (step.isEmpty()) return welcome(head, app);
        Optional<Principal> who = user(head, app);
        if (who.isEmpty()) return step.get().equals(JUST_NOW) ? button(head, app, 200, "cookies") : welcome(head, app);
        if (!AccessPolicy.mayStart(who.get(), app)) return page(head, app, 403, shown(app, "forbidden"));
        return begin(request, app, who.get());
    }

    /// A page of the portal's own site gets the portal's cookie into its frames: there nobody has to click.
    private Answer welcome(RequestHead head, App app) {
        FrameSignIn frames = means.auth().frames();
        Optional<Header> cookie = frames.grant(head, app.id()).flatMap(grant -> frames.redeem(head, app.id(), grant));
        if (cookie.isEmpty() && user(head, app).isEmpty()) {
            String window = means.landing(head).behind(FrameSignInPages.PATH + app.id());
            return page(head, app, 200, shown(app, "sign-in").withButton(window));
        }
        Answer.Whole page =
                page(head, app, 200, shown(app, "entering").goingOnTo(start(head, app, SIGNED_IN), Duration.ZERO));
        return SignInPages.with(page, cookie.stream().toList());
    }

    /// One sign-in does for all apps that the page around it is sure to be allowed.
    private Optional<Principal> user(RequestHead head, App app) {
        return means.auth()
                .frames()
                .user(head)
                .filter(user -> means.embedded(user.app().value())
                        .filter(first -> app.audience()
                                .embedding()
                                .covers(first.audience().embedding()))
                        .isPresent())
                .map(FrameSignIn.User::who);
    }

    private Answer begin(Request request, App app, Principal who) throws InterruptedException {
        RequestHead head = request.head();
        SessionKey key = new SessionKey(who.user(), app.id(), SessionKey.DEFAULT_NAME);
        Optional<Session> live = means.live(key);
        if (live.isPresent())
            return means.isUnreachable(live.get().id())
                    ? button(head, app, ExpectedRefusals.everyday(head, 503), "hindered")
                    : lead(head, live.get());
        Selection selection;
        try {
            selection = app.choices().of(who).named(request.parameters());
        } catch (IllegalArgumentException notOffered) {
            return button(head, app, 400, "hindered");
        }
        Optional<RequestId> ticket = DeepLink.ticket(request);
        RequestId once = ticket.orElseGet(() -> QueueTickets.of(head.id()));
        Begun begun = means.starts().start(new SessionRequest(key, once, Optional.empty(), selection, false, true));
        if (ticket.isEmpty() || !(begun instanceof Begun.Waiting))
            means.audit().note(SessionAsked.entry(key, begun).asked(head));
        return switch (begun) {
            case Begun.Granted(var session) -> lead(head, means.answering(session));
            case Begun.Existing(var session) -> lead(head, session);
            case Begun.Waiting waiting -> waits(head, app, once, waiting);
            case Begun.Full _, Begun.Limited _ -> button(head, app, ExpectedRefusals.everyday(head, 503), "hindered");
            case Begun.Draining _, Begun.Impossible _ -> button(head, app, 503, "hindered");
        };
    }

    private Answer waits(RequestHead head, App app, RequestId ticket, Begun.Waiting waiting) {
        String kept = DeepLink.TICKET + "=" + ticket;
        Shown shown = waiting.why()
                .place()
                .map(place ->
                        shown(app, "line").inLine(place, waiting.expected().map(ExpectedWait::likely)))
                .orElseGet(() -> waiting.why() instanceof PlacementStage.Looking
                        ? shown(app, "entering")
                        : shown(app, "hindered").withButton(start(head, app, kept)));
        return page(head, app, 200, shown.goingOnTo(start(head, app, DeepLink.ENTER, kept), SOON));
    }

    private Answer lead(RequestHead head, Session session) {
        return PageWriter.redirect(302, means.addressOf(session, head) + means.landingIn(session, head));
    }

    /// To one's own session of an embedded app, and to no other.
    private Answer handOver(Request request) throws InterruptedException {
        RequestHead head = request.head();
        String id = request.parameters().getOrDefault("session", "");
        Optional<Session> session =
                SessionId.isWellFormed(id) ? means.views().current().session(new SessionId(id)) : Optional.empty();
        Optional<App> app = session.flatMap(it -> means.embedded(it.app().value()));
        if (app.isEmpty() || request.parameters().containsKey("service")) return window(head, "/", "/web");
        Optional<Principal> owner = user(head, app.get())
                .filter(who -> AccessPolicy.owns(who.user(), session.orElseThrow(), means.users()));
        return owner.isPresent()
                ? handOver.promise(request, owner.get())
                : PageWriter.redirect(302, APP + app.get().id());
    }

    /// In a session's stead.
    /// @param portal what leads from here to the portal; empty on its own host
    /// @param web    where the static files lie
    /// @return empty for what others answer
    Optional<Answer> instead(
            Request request, Destination.InSession place, Hindrance hindrance, String portal, String web) {
        RequestHead head = request.head();
        Optional<App> embedded = means.views()
                .current()
                .session(place.id())
                .flatMap(it -> means.embedded(it.app().value()));
        if (embedded.isEmpty())
            return hindrance instanceof Hindrance.Unproved || hindrance instanceof Verdict.Absent
                    ? Optional.of(window(head, SafePath.orRoot(Navigation.target(head)), web))
                    : Optional.empty();
        App app = embedded.get();
        String start = portal + APP + app.id();
        Function<String, Shown> shown =
                state -> Shown.of(state, app.title(), web).withButton(start);
        return Optional.of(
                switch (hindrance) {
                    case Hindrance.Unproved _ when place.ownOrigin() -> handOver.begin(head, place.origin());
                    case Hindrance.Unproved _ -> PageWriter.redirect(302, start);
                    case Verdict.NotYet(var session) -> visits.starting(head, place, session, web);
                    case Verdict.Gone(var end) ->
                        page(
                                head,
                                app,
                                ExpectedRefusals.everyday(head, 410),
                                shown.apply(end.isFault() ? "failed" : "ended"));
                    case Verdict.Absent _,
                            Verdict.Unreachable _,
                            Verdict.Booting _,
                            Hindrance.Silent _,
                            Hindrance.BrokeOff _,
                            Hindrance.Unsound _,
                            Hindrance.SigningOut _,
                            Hindrance.Refused _ -> page(head, app, 503, shown.apply("hindered"));
                });
    }

    /// For any site: it tells nothing, not even whether there is such a page.
    private Answer window(RequestHead head, String where, String web) {
        return writer.page(head, 403, Shown.of("window", means.title(), web).withButton(where), List.of("*"));
    }

    private Answer button(RequestHead head, App app, int status, String state) {
        return page(head, app, status, shown(app, state).withButton(start(head, app)));
    }

    private String start(RequestHead head, App app, String... ours) {
        return means.landing(head).behind(APP + app.id(), ours);
    }

    private Answer.Whole page(RequestHead head, App app, int status, Shown shown) {
        return writer.page(head, status, shown, app.audience().embedding().sites());
    }

    private static Shown shown(App app, String state) {
        return Shown.of(state, app.title(), "/web");
    }
}
