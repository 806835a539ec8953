package org.carrel.web.page;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.Request.Proof;
import org.carrel.base.http.RequestHead;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.config.catalog.AppCatalog.Entry;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.quota.QuotaExceeded;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.Principal;
import org.carrel.feature.pools.web.MachinePages;
import org.carrel.session.Begun;
import org.carrel.session.SessionRequest;
import org.carrel.web.api.ApiWords;
import org.carrel.web.page.PageFacts.ConsentFacts;
import org.carrel.web.page.PageFacts.EndedFacts;
import org.carrel.web.page.PageFacts.NoticeFacts;
import org.carrel.web.page.PageFacts.SilentFacts;
import org.carrel.web.page.PageFacts.WaitingFacts;
import org.carrel.web.rest.Problems;
import org.carrel.web.rest.QueueTickets;
import org.carrel.web.rest.ReplaceableSessions;
import org.carrel.web.rest.SessionAsked;

/// `/app/<app>[/<name>]`: start or return. `/wait/<id>`: how far a start is; never starts anything.
///
/// A GET starts only when the user typed the address or clicked on one of our pages. A link from elsewhere
/// shows what it asks for, with a button; an image, a script or a frame never starts anything.
final class StartPages {
    /// as links named the machine before; it reaches the app as well
    private static final String PLAIN_ON = "on";
    /// below the root of the interface
    private static final String SESSIONS = ApiWords.SESSIONS.substring(ApiWords.ROOT.length());
    private static final String TICKETS = ApiWords.TICKETS.substring(ApiWords.ROOT.length());
    private final PageContext means;
    private final MachinePages machines;

    StartPages(PageContext means) {
        this.means = means;
        this.machines = new MachinePages(means);
    }

    Answer open(Request request, Principal who) throws InterruptedException {
        Optional<Wanted> wanted = wanted(request, who);
        if (wanted.isEmpty()) return means.absent(request);
        View view = means.views().current();
        Optional<Session> live = means.live(wanted.get().key());
        // a link from elsewhere may lead to somebody's session, but not to a place in it that only its sender knows
        boolean ask = !mayStart(request.head(), who) || request.parameters().containsKey(DeepLink.ASK);
        if (live.isPresent()
                && Navigation.wantsPage(request.head())
                && (!ask || landing(request).isFrontDoor())) {
            Optional<Instant> silentSince = view.silentSince(live.get());
            if (silentSince.isEmpty()) return lead(request, live.get());
            boolean anew = !ask && isElsewhere(request, live.get(), view)
                    || DeepLink.ticket(request).isPresent();
            if (!anew) return silent(request, live.get(), silentSince.get());
        }
        if (!Navigation.wantsPage(request.head()))
            return Problems.named(
                    request.head(),
                    403,
                    "not-meant",
                    "this URL only starts a session when a user opens it in a browser");
        return ask || request.proof() != Proof.COOKIE
                ? consent(request, who, wanted.get())
                : wanted.get().begin().answer(request);
    }

    private boolean mayStart(RequestHead head, Principal who) {
        return Navigation.mayStart(head)
                || head.method().equals("GET")
                        && !Navigation.isAhead(head)
                        && means.restartLinks().isValid(Navigation.target(head), who.user());
    }

    /// the button of the consent page
    Answer agreed(Request request, Principal who) throws IOException, InterruptedException {
        Optional<String> objection = means.auth()
                .csrf()
                .objectionToForm(
                        request,
                        FormFields.read(request).map(it -> it.field("csrf")).orElse(""));
        if (objection.isPresent())
            return means.refusal(request, 403, "refused", "The session was not started", objection.get());
        Optional<Wanted> wanted = wanted(request, who);
        return wanted.isPresent() ? wanted.get().begin().answer(request) : means.absent(request);
    }

    Answer waiting(Request request, Principal who) {
        String id = request.head().path().substring("/wait/".length());
        Optional<Session> session = SessionId.isWellFormed(id) ? means.own(new SessionId(id), who) : Optional.empty();
        if (session.isEmpty()) return means.absent(request);
        return switch (session.get().state()) {
            case SessionState.Ready _ -> lead(request, session.get());
            case SessionState.Ended ended -> ended(request, session.get(), ended);
            case SessionState.Reserved _, SessionState.Starting _, SessionState.Draining _ ->
                means.writer().page(request.head(), 200, waitingFacts(request, who, session.get()));
        };
    }

    /// @param title of the app
    /// @param key   of an app with machines too, of which no session has it
    private record Wanted(String title, SessionKey key, Begin begin) {}

    private interface Begin {
        Answer answer(Request request) throws InterruptedException;
    }

    /// @return empty when there is no such app, or not for this user: the same answer
    private Optional<Wanted> wanted(Request request, Principal who) {
        String[] parts = request.head().path().substring("/app/".length()).split("/", -1);
        String name = parts.length > 1 && !parts[1].isEmpty() ? parts[1] : SessionKey.DEFAULT_NAME;
        if (parts.length > 2 && !(parts.length == 3 && parts[2].isEmpty())) return Optional.empty();
        try {
            AppId app = new AppId(parts[0]);
            SessionKey key = new SessionKey(who.user(), app, name);

            Optional<MachineApp> machine =
                    means.catalogue().machine(parts[0], who).filter(_ -> name.equals(SessionKey.DEFAULT_NAME));
            if (machine.isPresent())
                return Optional.of(new Wanted(
                        machine.get().title(), key, asked -> machines.begin(asked, machine.get(), who.person())));
            return means.catalogue()
                    .find(app)
                    .filter(entry -> AccessPolicy.mayStart(who, entry.app()))
                    .map(entry -> new Wanted(entry.app().title(), key, asked -> begin(asked, who, entry, key)));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// Whether to begin anew beside a session whose machine is silent: its user has said so, or it is time.
    private boolean isElsewhere(Request request, Session there, View view) {
        return request.parameters().containsKey(DeepLink.ELSEWHERE)
                || view.silentSince(there)
                        .filter(since -> means.catalogue()
                                .find(there.app())
                                .filter(entry -> means.settings().elsewhere().isDue(entry.app(), since))
                                .isPresent())
                        .isPresent();
    }

    private boolean isGivenUp(NodeName node, App app, View view) {
        return Optional.ofNullable(view.others().get(node))
                .flatMap(OtherNode::silentSince)
                .filter(since -> means.settings().elsewhere().isDue(app, since))
                .isPresent();
    }

    private Answer silent(Request request, Session session, Instant since) {
        String start = PageContext.startPath(session.key());
        SilentFacts facts = new SilentFacts(
                means.title(),
                means.titleOf(session.app()),
                session.node().value(),
                since,
                SESSIONS + "/" + session.id(),
                landing(request).behind(start),
                landing(request).behind(start, DeepLink.ELSEWHERE + "=1"),
                means.catalogue()
                        .find(session.app())
                        .flatMap(entry -> means.settings().elsewhere().when(entry.app(), since))
                        .orElse(null),
                means.catalogue()
                        .find(session.app())
                        .filter(entry ->
                                means.settings().elsewhere().keepsFiles().test(entry.app()))
                        .map(_ -> session.owner().value())
                        .orElse(null));
        return means.writer().everyday(request.head(), 503, facts);
    }

    private Answer begin(Request request, Principal who, Entry entry, SessionKey key) throws InterruptedException {
        Selection selection;
        try {
            selection = entry.app().choices().of(who).named(request.parameters());
        } catch (IllegalArgumentException unknown) {
            return means.refusal(
                    request,
                    400,
                    "no-such-choice",
                    "The app cannot be started with these options",
                    "The link requests an option that is not available to you: " + unknown.getMessage() + ".");
        }
        return begin(request, entry, key, selection);
    }

    private Answer begin(Request request, Entry entry, SessionKey key, Selection selection)
            throws InterruptedException {
        Optional<String> obstacle = entry.obstacle();
        if (obstacle.isPresent())
            return means.notNow(
                    request, "impossible", "This app cannot be started", obstacle.get(), Duration.ofMinutes(1));
        Optional<RequestId> ticket = DeepLink.ticket(request);
        RequestId once = ticket.orElseGet(() -> QueueTickets.of(request.head().id()));
        View view = means.views().current();
        boolean elsewhere = request.parameters().containsKey(DeepLink.ELSEWHERE)
                || view.live(key)
                        .filter(there -> isElsewhere(request, there, view))
                        .isPresent();
        Optional<NodeName> on = on(request);
        Begun begun = means.starts().start(new SessionRequest(key, once, on, selection, elsewhere, true));
        // after a restart this node only knows that a silent machine may have it
        if (begun instanceof Begun.Waiting waits
                && waits.why() instanceof PlacementStage.HolderSilent(var nodes)
                && nodes.stream().allMatch(node -> isGivenUp(node, entry.app(), view)))
            begun = means.starts().start(new SessionRequest(key, once, on, selection, true, true));
        if (ticket.isEmpty() || !(begun instanceof Begun.Waiting))
            means.audit().note(SessionAsked.entry(key, begun).asked(request.head()));
        return switch (begun) {
            case Begun.Granted(var session) -> lead(request, means.answering(session));
            case Begun.Existing(var session) -> lead(request, session);
            case Begun.Full(var shortage, var retryAfter) ->
                means.notNow(request, "full", "All servers are full right now", shortage, retryAfter);
            // under an address that keeps the place when the page is loaded again
            case Begun.Waiting waiting
            when ticket.isEmpty() -> PageWriter.redirect(303, placeKept(request, key, once, on));
            case Begun.Waiting waiting ->
                waits(request, key, placeKept(request, key, once, on), once, selection, waiting);
            case Begun.Limited(var quotaExceeded) -> limited(request, key, quotaExceeded);
            case Begun.Draining() ->
                means.notNow(
                        request,
                        "draining",
                        "New sessions cannot be started right now",
                        "This server is not accepting new sessions; try again later, or contact an administrator.",
                        Duration.ofMinutes(1));
            case Begun.Impossible(var why) ->
                means.notNow(request, "impossible", "This app cannot be started", why, Duration.ofMinutes(1));
        };
    }

    /// to the session when it is ready, else to where one waits
    private Answer lead(Request request, Session session) {
        boolean ready = session.state() instanceof SessionState.Ready;
        int status = request.head().method().equals("POST") ? 303 : 302;
        DeepLink landing = landing(request);
        return PageWriter.redirect(
                status,
                ready
                        ? means.addressOf(session, request.head()) + means.landingIn(session, request.head())
                        : landing.behind(PageContext.waitPath(session.id())));
    }

    private DeepLink landing(Request request) {
        return means.landing(request.head());
    }

    private Answer consent(Request request, Principal who, Wanted wanted) {
        String csrf = means.auth().csrf().tokenFor(request.head());
        ConsentFacts facts = new ConsentFacts(
                means.title(),
                wanted.title(),
                wanted.key().app().value(),
                wanted.key().name(),
                csrf,
                landing(request).behind(PageContext.startPath(wanted.key())),
                means.me(request, who));
        return means.writer().page(request.head(), 200, facts);
    }

    private String placeKept(Request request, SessionKey key, RequestId ticket, Optional<NodeName> on) {
        String kept = DeepLink.TICKET + "=" + ticket
                + on.map(node -> "&" + DeepLink.ON + "=" + node).orElse("");
        return landing(request).behind(PageContext.startPath(key), kept);
    }

    /// The machine the user chose; what can be no machine's name is no choice.
    private Optional<NodeName> on(Request request) {
        Optional<NodeName> chosen = node(request, DeepLink.ON);
        if (chosen.isPresent() || means.settings().wholeLinks()) return chosen;
        return node(request, PLAIN_ON).filter(means.views().current()::knows);
    }

    private static Optional<NodeName> node(Request request, String parameter) {
        try {
            return Optional.ofNullable(request.parameters().get(parameter)).map(NodeName::new);
        } catch (IllegalArgumentException unfit) {
            return Optional.empty();
        }
    }

    /// @param here the address that keeps the place
    private Answer waits(
            Request request,
            SessionKey key,
            String here,
            RequestId ticket,
            Selection selection,
            Begun.Waiting waiting) {
        PlacementStage why = waiting.why();
        boolean mayGoElsewhere = why instanceof PlacementStage.HolderSilent;
        String resource = TICKETS + "/" + key.app() + "/" + key.name() + "/" + ticket;
        NoticeFacts.Waits waits = new NoticeFacts.Waits(
                why.place().orElse(null),
                waiting.expected().map(Problems::fold).orElse(null),
                ApiWords.ROOT + resource + "/events" + asked(on(request), selection),
                mayGoElsewhere ? here + "&" + DeepLink.ELSEWHERE + "=1" : null,
                resource,
                key.owner().value());
        NoticeFacts facts = new NoticeFacts(
                means.title(),
                503,
                why.word(),
                "You are waiting",
                why.sentence(),
                "",
                "",
                Math.max(1, waiting.again().toSeconds()),
                waits,
                List.of());
        return means.writer().everyday(request.head(), 503, facts).with("Retry-After", "2");
    }

    /// What a place in line is for, where it isn't for any session of the app.
    private static String asked(Optional<NodeName> on, Selection selection) {
        String chosen = selection.isEmpty() ? "" : "&chosen=" + selection;
        String all = on.map(node -> "&on=" + node).orElse("") + chosen;
        return all.isEmpty() ? "" : "?" + all.substring(1);
    }

    /// Says what there is to do: end one's own, or wait until it is allowed again.
    private Answer limited(Request request, SessionKey key, QuotaExceeded quotaExceeded) {
        List<NoticeFacts.Own> own = ReplaceableSessions.of(
                        quotaExceeded, key, means.views().current())
                .stream()
                .map(session -> new NoticeFacts.Own(
                        SESSIONS + "/" + session.id(),
                        means.titleOf(new AppId(session.app()))
                                + (session.name().equals(SessionKey.DEFAULT_NAME) ? "" : " · " + session.name()),
                        session.since()))
                .toList();
        NoticeFacts facts = new NoticeFacts(
                means.title(),
                409,
                "limited",
                "You have reached your limit",
                quotaExceeded.sentence(),
                "/",
                "Back to your sessions",
                null,
                null,
                own);
        return means.writer().everyday(request.head(), 409, facts);
    }

    private WaitingFacts waitingFacts(Request request, Principal who, Session session) {
        String resource = ApiWords.SESSIONS + "/" + session.id();
        return new WaitingFacts(
                means.title(),
                session.id().value(),
                means.titleOf(session.app()),
                session.key().name(),
                session.since(),
                means.sessions()
                        .usualStart(session.key())
                        .map(Duration::toMillis)
                        .orElse(null),
                resource + "/events",
                resource,
                landing(request).behind(PageContext.startPath(session.key())),
                means.landingIn(session, request.head()),
                means.appOwners(session),
                means.me(request, who));
    }

    private Answer ended(Request request, Session session, SessionState.Ended ended) {
        SessionKey key = session.key();
        EndedFacts facts = new EndedFacts(
                means.title(),
                means.titleOf(key.app()),
                ended.end().sentence(),
                ended.at(),
                means.lastLines(request, session, ended.end()),
                means.appOwners(session),
                landing(request).behind(PageContext.startPath(key)),
                "/",
                key.owner().value());
        return means.writer().everyday(request.head(), 410, facts);
    }
}
