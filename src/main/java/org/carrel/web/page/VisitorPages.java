package org.carrel.web.page;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Visitors;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.ExpectedWait;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.route.Destination;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Visitor;
import org.carrel.domain.visitor.VisitorQueue;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.base.http.RequestId;
import org.carrel.web.page.VisitorPageWriter.Shown;
import org.carrel.session.access.Admission.Hindrance;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.config.catalog.AppCatalog.Entry;
import org.carrel.session.Begun;
import org.carrel.cluster.view.OtherNode;
import org.carrel.session.Progress;
import org.carrel.session.ProgressFeed;
import org.carrel.session.SessionRequest;
import org.carrel.cluster.view.View;
import org.carrel.web.rest.Problems;
import org.carrel.web.rest.QueueTickets;
import org.carrel.web.rest.SessionAsked;

/// Apps that are open to people without an account: `/app/<app>` gives each browser a session of its own.
///
/// ```
/// GET /app/x                a cookie, and once more         nobody begins anything who keeps no cookie
/// GET /app/x?carrel-enter   a place, or the line            the limits, then a machine with room
/// GET <the app's address>   how far the start is            until the app itself answers there
/// ```
/// So where one waits is where the app will be: nothing has to be told that it is there now, a reload does the same as
/// our script, and no address is ever without an answer in between.
///
/// Within somebody else's page the first step is a page too, which names the sites that may show it: where they may
/// not, the browser shows nothing of it and never comes to the second.
final class VisitorPages {
    private static final Duration SOON = Duration.ofSeconds(2);
    private static final Duration LATER = Duration.ofSeconds(5);

    private final PageContext means;
    private final VisitorPageWriter writer;
    private final VisitorQueue visitorQueue;

    VisitorPages(PageContext means, VisitorPageWriter writer) {
        this.means = means;
        this.writer = writer;
        this.visitorQueue = new VisitorQueue(means.settings().visitors());
    }

    /// `/app/<app>` for somebody who isn't signed in.
    /// @return empty when it isn't open to visitors
    Optional<Answer> open(Request request) throws InterruptedException {
        Optional<Entry> entry = entry(request.head().path().substring("/app/".length()));
        if (entry.isEmpty()) return Optional.empty();
        return Optional.of(open(request, entry.get()));
    }

    private Optional<Entry> entry(String name) {
        String id = name.endsWith("/") ? name.substring(0, name.length() - 1) : name;
        return AppId.isWellFormed(id) ? entry(new AppId(id)) : Optional.empty();
    }

    private Optional<Entry> entry(AppId app) {
        return means.catalogue().find(app).filter(it -> visitors(it.app()).isPresent());
    }

    private static Optional<Visitors> visitors(App app) {
        return app.service().isPresent() ? Optional.empty() : app.audience().visitors();
    }

    private Answer open(Request request, Entry entry) throws InterruptedException {
        RequestHead head = request.head();
        if (!Navigation.wantsVisit(head))
            return Problems.named(head, 403, "not-meant", "this URL only works when opened as a web page in a browser");
        if (Navigation.isAhead(head)) return Answer.empty(503).with("Cache-Control", "no-store");
        boolean framed = Navigation.isFrame(head);
        if (framed && sites(entry).isEmpty()) return say(request, entry, "window", List.of("*"));
        Optional<Principal> visitor = means.auth().visitor(head);
        // only the page of the first step leads a frame to the second: another site's could skip it
        boolean second =
                request.parameters().containsKey(DeepLink.ENTER) && !(framed && Navigation.fromElsewhere(head));
        if (visitor.isEmpty() && second) return say(request, entry, "cookies", sites(entry));
        if (visitor.isEmpty() || framed && !second) return welcome(request, entry, framed, visitor.isEmpty());
        SessionKey key = new SessionKey(visitor.get().user(), entry.app().id(), SessionKey.DEFAULT_NAME);
        View view = means.views().current();
        Optional<Session> live = view.live(key);
        Optional<Instant> silentSince = live.flatMap(view::silentSince);
        if (live.isPresent() && silentSince.isEmpty()) return lead(request, live.get());
        boolean elsewhere = request.parameters().containsKey(DeepLink.ELSEWHERE)
                || silentSince
                        .filter(since -> means.settings().elsewhere().isDue(entry.app(), since))
                        .isPresent();
        return live.isEmpty() || elsewhere || DeepLink.ticket(request).isPresent()
                ? begin(request, entry, key, elsewhere)
                : unreachable(request, entry);
    }

    /// The machine of their session is silent: they may begin anew, and do so without a click after a while.
    private Answer unreachable(Request request, Entry entry) {
        String again = again(request, entry.app(), Optional.empty());
        String anew = means.landing(request.head())
                .behind("/app/" + entry.app().id(), DeepLink.ENTER, DeepLink.ELSEWHERE + "=1");
        Shown shown = shown(entry, "unreachable").withButton(anew).goingOnTo(again, LATER);
        return writer.everyday(request.head(), 503, shown, sites(entry)).with("Retry-After", "" + LATER.toSeconds());
    }

    private static List<String> sites(Entry entry) {
        return entry.app().audience().embedding().sites();
    }

    private Answer welcome(Request request, Entry entry, boolean framed, boolean fresh) {
        String next = again(request, entry.app(), Optional.empty());
        Answer.Whole answer = framed
                ? writer.page(
                        request.head(), 200, shown(entry, "entering").goingOnTo(next, Duration.ZERO), sites(entry))
                : PageWriter.redirect(303, next);
        return fresh ? SignInPages.with(answer, means.auth().welcomeVisitor(request.head())) : answer;
    }

    private Answer begin(Request request, Entry entry, SessionKey key, boolean elsewhere) throws InterruptedException {
        if (entry.obstacle().isPresent()) return closed(request, entry);
        Visitor visitor = (Visitor) key.owner();
        int most = visitors(entry.app()).orElseThrow().most();
        VisitorQueue.Answer place;
        synchronized (visitorQueue) {
            place = visitorQueue.ask(
                    visitor,
                    key.app(),
                    most,
                    means.views().current().withinReach().toList(),
                    Instant.now());
        }
        Optional<RequestId> ticket = DeepLink.ticket(request);
        if (place instanceof VisitorQueue.Answer.Wait wait) return inLine(request, entry, ticket, wait);
        RequestId once = ticket.orElseGet(() -> QueueTickets.of(request.head().id()));
        Begun begun = means.starts().start(new SessionRequest(key, once, Optional.empty(), elsewhere, true));
        if (ticket.isEmpty() || !(begun instanceof Begun.Waiting))
            means.audit().note(SessionAsked.entry(key, begun).asked(request.head()));
        return switch (begun) {
            case Begun.Granted(var session) -> lead(request, means.answering(session));
            case Begun.Existing(var session) -> lead(request, session);
            case Begun.Waiting waiting when isOnlyBusy(waiting.why()) -> looking(request, entry, once);
            case Begun.Waiting(var why, var again, var expected) ->
                inLine(
                        request,
                        entry,
                        Optional.of(once),
                        new VisitorQueue.Answer.Wait(why.place().orElse(1), expected.map(ExpectedWait::likely), false));
            case Begun.Full _, Begun.Draining _ ->
                inLine(request, entry, Optional.empty(), new VisitorQueue.Answer.Wait(1, Optional.empty(), false));
            case Begun.Limited _, Begun.Impossible _ -> closed(request, entry);
        };
    }

    /// Many came at once, and nobody has said yet that there is no room.
    private Answer looking(Request request, Entry entry, RequestId ticket) {
        Shown shown = shown(entry, "entering").goingOnTo(again(request, entry.app(), Optional.of(ticket)), SOON);
        return writer.page(request.head(), 200, shown, sites(entry));
    }

    /// Nobody has been asked yet, or machines that are up haven't answered in time.
    private boolean isOnlyBusy(PlacementStage stage) {
        Map<NodeName, OtherNode> others = means.views().current().others();
        return stage instanceof PlacementStage.Looking
                || stage instanceof PlacementStage.HolderSilent(var nodes)
                        && nodes.stream()
                                .map(others::get)
                                .allMatch(it -> it == null || it.state() == OtherNode.State.UP);
    }

    /// Its files may still be on their way, or somebody is mending it.
    private Answer closed(Request request, Entry entry) {
        Shown shown = shown(entry, "closed").goingOnTo(again(request, entry.app(), Optional.empty()), LATER);
        return writer.page(request.head(), 503, shown, sites(entry)).with("Retry-After", "" + LATER.toSeconds());
    }

    /// There one waits, too.
    private Answer lead(Request request, Session session) {
        String landing = means.landingIn(session, request.head());
        return PageWriter.redirect(302, means.addressOf(session, request.head()) + landing);
    }

    private Answer inLine(Request request, Entry entry, Optional<RequestId> ticket, VisitorQueue.Answer.Wait wait) {
        Shown shown = shown(entry, wait.address() ? "address" : "line")
                .inLine(wait.place(), wait.expected())
                .goingOnTo(again(request, entry.app(), ticket), SOON);
        return writer.everyday(request.head(), 503, shown, sites(entry)).with("Retry-After", "" + SOON.toSeconds());
    }

    private String again(Request request, App app, Optional<RequestId> ticket) {
        String enter = DeepLink.ENTER
                + ticket.map(it -> "&" + DeepLink.TICKET + "=" + it).orElse("");
        return means.landing(request.head()).behind("/app/" + app.id(), enter);
    }

    private Answer.Whole say(Request request, Entry entry, String state, List<String> sites) {
        String again =
                means.landing(request.head()).behind("/app/" + entry.app().id());
        return writer.page(request.head(), 200, shown(entry, state).withButton(again), sites);
    }

    private static Shown shown(Entry entry, String state) {
        return Shown.of(state, entry.app().title(), "/web");
    }

    /// Who was given the address of another visitor's session gets one of their own.
    Answer own(Session others, String portal) {
        return PageWriter.redirect(302, portal + "/app/" + others.app());
    }

    /// The browser came back without what it was given.
    Answer withoutCookies(Request request, Session session, String web, String portal) {
        Shown shown =
                Shown.of("cookies", means.titleOf(session.app()), web).withButton(portal + "/app/" + session.app());
        return writer.page(request.head(), 200, shown, sitesOf(session));
    }

    /// Whether this session is a visitor's: live, or ended lately.
    Optional<Session> visit(SessionId id) {
        return means.views().current().session(id).filter(it -> it.owner() instanceof Visitor);
    }

    /// In a visitor's session's stead.
    /// @param portal what leads from here to the portal; empty on its own host
    /// @return empty for what others answer
    Optional<Answer> instead(
            Request request, Destination.InSession place, Session session, Hindrance hindrance, String portal) {
        if (!Navigation.wantsVisit(request.head())) return Optional.empty();
        String web = place.ownOrigin() ? place.prefix() + Addresses.BESIDE + "/web" : "/web";
        return switch (hindrance) {
            case Verdict.NotYet _ -> Optional.of(starting(request.head(), place, session, web));
            case Verdict.Gone(var end) -> Optional.of(over(request.head(), session, end, web, portal));
            case Verdict.Unreachable _, Hindrance.Silent _, Hindrance.BrokeOff _ -> {
                if (means.isUnreachable(session.id())) yield Optional.of(own(session, portal));
                Shown silent =
                        Shown.of("silent", means.titleOf(session.app()), web).goingOnTo("", SOON);
                yield Optional.of(writer.page(request.head(), 503, silent, sitesOf(session)));
            }
            case Verdict.Absent _ -> Optional.of(own(session, portal));
            case Hindrance.Unproved _,
                    Verdict.Booting _,
                    Hindrance.Unsound _,
                    Hindrance.SigningOut _,
                    Hindrance.Refused _ -> Optional.empty();
        };
    }

    /// How far a start is, at the address where the app will be.
    Answer starting(RequestHead head, Destination.InSession place, Session session, String web) {
        Progress progress = ProgressFeed.of(session);
        Duration elapsed = Duration.between(session.since(), Instant.now());
        Shown shown = Shown.of(word(progress), means.titleOf(session.app()), web)
                .starting(
                        elapsed.isNegative() ? Duration.ZERO : elapsed,
                        means.sessions().usualStart(session.key()),
                        percent(progress),
                        place.prefix() + Addresses.BESIDE)
                .goingOnTo("", SOON);
        return writer.page(head, 200, shown, sitesOf(session));
    }

    /// Of what is being fetched; before and after that the usual time tells more.
    static OptionalInt percent(Progress progress) {
        return progress.stage() == Progress.Stage.FETCHING ? OptionalInt.of(progress.percent()) : OptionalInt.empty();
    }

    /// as in the words of the page
    static String word(Progress progress) {
        return switch (progress.stage()) {
            case RESERVED, QUEUED -> "queued";
            case FETCHING -> "fetching";
            case STARTING -> "starting";
            case ANSWERING, READY -> "answering";
            case FAILED -> "over";
        };
    }

    /// Why a program broke off is for its administrators: its words may tell a stranger too much.
    private Answer over(RequestHead head, Session session, End end, String web, String portal) {
        String state =
                end instanceof End.Failed || end instanceof End.Exited || end instanceof End.Lost ? "failed" : "over";
        Shown shown = Shown.of(state, means.titleOf(session.app()), web).withButton(portal + "/app/" + session.app());
        return writer.everyday(head, 410, shown, sitesOf(session));
    }

    private List<String> sitesOf(Session session) {
        return means.catalogue().find(session.app()).map(VisitorPages::sites).orElse(List.of());
    }
}
