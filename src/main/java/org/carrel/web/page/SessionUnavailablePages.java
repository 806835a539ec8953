package org.carrel.web.page;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.route.Destination;
import org.carrel.domain.route.Origin;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.web.page.PageFacts.EndedFacts;
import org.carrel.web.page.PageFacts.NoticeFacts;
import org.carrel.session.access.Admission.Hindrance;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.web.rest.Problems;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What is answered in a session's stead. People get a page that says why and what to do, scripts get problem+json.
final class SessionUnavailablePages {
    private static final Logger LOG = LoggerFactory.getLogger(SessionUnavailablePages.class);
    /// after which somebody's page looks again whether a machine answers
    private static final Duration BOOTING = Duration.ofSeconds(5);

    private final PageContext means;
    private final OriginHandoverPages handOver;
    private final VisitorPages visits;
    private final FramePages frames;

    SessionUnavailablePages(PageContext means, OriginHandoverPages handOver, VisitorPages visits, FramePages frames) {
        this.frames = frames;
        this.visits = visits;
        this.means = means;
        this.handOver = handOver;
    }

    Answer answer(Request request, Destination.InSession place, Hindrance hindrance) throws InterruptedException {
        boolean isClosed = hindrance instanceof Verdict.Gone
                || hindrance instanceof Verdict.Absent
                || hindrance instanceof Hindrance.Unproved && !place.ownOrigin();
        Optional<Answer> bookmark = isClosed
                ? new BookmarkRedirect(means).of(request, place.id(), Navigation.target(request.head()))
                : Optional.empty();
        if (bookmark.isPresent()) return bookmark.get();
        Optional<Session> visit = visits.visit(place.id());
        Optional<Answer> special = visit.isEmpty() && Navigation.isFrame(request.head())
                ? frames.instead(request, place, hindrance, base(request, place), web(place))
                : visit.flatMap(it -> visits.instead(request, place, it, hindrance, base(request, place)));
        return special.isPresent() ? special.get() : ordinary(request, place, hindrance);
    }

    private Answer ordinary(Request request, Destination.InSession place, Hindrance hindrance)
            throws InterruptedException {
        boolean unheard = hindrance instanceof Verdict.Unreachable
                || hindrance instanceof Hindrance.Silent
                || hindrance instanceof Hindrance.BrokeOff;
        if (unheard && means.isUnreachable(place.id())) {
            Optional<Session> own = request.principal().flatMap(who -> means.own(place.id(), who));
            if (own.isPresent()) return elsewhere(request, place, own.get());
        }
        return switch (hindrance) {
            case Hindrance.Unproved(var identity) -> unproved(request, place, identity);
            case Verdict.NotYet(var session) -> notYet(request, place, session);
            case Verdict.Booting() -> booting(request, place);
            case Verdict.Gone(var end) -> gone(request, place, end);
            case Verdict.Absent() -> absent(request, place);
            case Verdict.Unreachable(var why) -> silent(request, place, false, why);
            case Hindrance.Silent(var busy, var detail) -> silent(request, place, busy, detail);
            case Hindrance.BrokeOff(var how) -> dead(request, place, how);
            case Hindrance.Unsound(var how) ->
                say(
                        request,
                        place,
                        502,
                        "unsound",
                        "The app sent an invalid response",
                        how + " Try again. If the problem continues, contact the"
                                + " app's author. The app's log may show the cause.");
            case Hindrance.SigningOut() -> PageWriter.redirect(303, base(request, place) + "/sign-out");
            case Hindrance.Refused(var status, var why) ->
                say(request, place, status, "refused", "The request was refused", why);
        };
    }

    /// Its machine is silent; where the app is started one can begin anew.
    private Answer elsewhere(Request request, Destination.InSession place, Session session) {
        if (!Navigation.wantsPage(request.head()))
            return Problems.retry(
                    request.head(),
                    503,
                    "unreachable",
                    "the session's server is not responding; start the app again, or try again later",
                    Duration.ofSeconds(5));
        return PageWriter.redirect(302, base(request, place) + PageContext.startPath(session.key()));
    }

    private Answer unproved(Request request, Destination.InSession place, Identity identity) {
        RequestHead head = request.head();
        if (identity instanceof Identity.Refused(var status, var why) && status != 401)
            return say(request, place, status, "bad-request", "The request is invalid", why);
        Optional<Session> visit = visits.visit(place.id()).filter(it -> Navigation.wantsVisit(head));
        if (visit.isPresent() && !place.ownOrigin()) return visits.own(visit.get(), "");
        if (visit.isEmpty() && !Navigation.wantsPage(head))
            return Problems.named(head, 401, "signed-out", "you are not signed in; reload the page to sign in")
                    .with("WWW-Authenticate", "Bearer realm=\"carrel\"");
        if (place.ownOrigin()) {
            Optional<Origin> service =
                    means.addresses().get().services().at(head.host()).map(Origin.OfService::new);
            return handOver.begin(head, service.orElseGet(place::origin));
        }
        return PageWriter.redirect(302, PageContext.signInPath(Navigation.target(head)));
    }

    private Answer notYet(Request request, Destination.InSession place, Session session) {
        if (!Navigation.wantsPage(request.head()))
            return Problems.retry(
                    request.head(), 503, "starting", "the session is still starting", Duration.ofSeconds(1));
        return PageWriter.redirect(302, base(request, place) + PageContext.waitPath(session.id()));
    }

    private Answer booting(Request request, Destination.InSession place) {
        String why = "your machine is starting, which takes a minute or two";
        if (!Navigation.wantsPage(request.head())) return Problems.retry(request.head(), 503, "booting", why, BOOTING);
        NoticeFacts facts = new NoticeFacts(
                means.title(), 503, "booting", "Your machine is starting", why, "", "", BOOTING.toSeconds());
        return means.writer()
                .everyday(request.head(), 503, facts, web(place))
                .with("Retry-After", Long.toString(BOOTING.toSeconds()));
    }

    private Answer gone(Request request, Destination.InSession place, End end) {
        Optional<Session> session = request.principal().flatMap(who -> means.own(place.id(), who));
        if (!Navigation.wantsPage(request.head()))
            return Problems.named(request.head(), 410, "ended", "the session has ended: " + end.sentence());
        String portal = base(request, place);
        if (session.isPresent()) return means.ended(request, session.get(), end, portal, web(place));
        EndedFacts facts = new EndedFacts(
                means.title(), "The session", end.sentence(), null, List.of(), null, portal + "/", portal + "/", "");
        return means.writer().everyday(request.head(), 410, facts, web(place));
    }

    /// Somebody's bookmark may be of a session that ended last week.
    private Answer absent(Request request, Destination.InSession place) throws InterruptedException {
        Optional<Session> own = request.principal().flatMap(who -> means.own(place.id(), who));
        if (own.isPresent() && !AccessPolicy.ownerHasAccess(own.get(), means.appOf(own.get()), means.users()))
            return say(
                    request,
                    place,
                    403,
                    "no-access",
                    "You no longer have access to this app",
                    "Your files were not deleted. Ask an administrator or the app's owners for access.");
        Optional<Answer.Whole> past = means.past(request, place.id(), base(request, place), web(place));
        return past.isPresent()
                ? past.get()
                : say(
                        request,
                        place,
                        404,
                        "not-found",
                        "Page not found",
                        "This session does not exist, or it belongs to another user.");
    }

    private Answer silent(Request request, Destination.InSession place, boolean busy, String detail) {
        // the detail may name the target: for the log, never for the page
        LOG.info(
                "session not responding session={} busy={} request={} detail={}",
                place.id(),
                busy,
                request.head().id(),
                detail);
        if (!busy) return dead(request, place, "The connection to the app failed.");
        return say(
                        request,
                        place,
                        504,
                        "busy",
                        "The session is busy",
                        "The session is running but is too busy to respond. Your"
                                + " work is not lost. Wait a moment and try again.")
                .with("Retry-After", "5");
    }

    /// @param how a sentence
    private Answer dead(Request request, Destination.InSession place, String how) {
        return say(
                        request,
                        place,
                        502,
                        "dead",
                        "The session is not responding",
                        how + " Try again. If the problem continues, stop the session and start it again.")
                .with("Retry-After", "2");
    }

    private Answer.Whole say(
            Request request, Destination.InSession place, int status, String kind, String heading, String text) {
        if (!Navigation.wantsPage(request.head())) return Problems.named(request.head(), status, kind, text);
        boolean again = Set.of("busy", "dead", "unsound").contains(kind);
        return means.notice(
                request,
                status,
                kind,
                heading,
                text,
                again ? "" : base(request, place) + "/",
                again ? "Try again" : "Back to your sessions",
                web(place));
    }

    private String base(Request request, Destination.InSession place) {
        return place.ownOrigin() ? means.portal(request.head()) : "";
    }

    private static String web(Destination.InSession place) {
        return place.ownOrigin() ? place.prefix() + Addresses.BESIDE + "/web" : "/web";
    }
}
