package org.carrel.session.agent;

import java.util.Optional;
import java.util.stream.IntStream;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Selection;
import org.carrel.domain.app.Service;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.session.ServiceKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.Visitor;
import org.carrel.base.http.RequestId;
import org.carrel.session.kind.KindDriver;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.session.Begun;
import org.carrel.cluster.view.ViewBoard;

/// Begins sessions of this node: says what stands in the way, else has the authority reserve one.
final class NewSessions {
    private static final String BUSY = "the request timed out because this server is busy; try again in a moment";

    private final AgentParts agentParts;
    private final ViewBoard board;
    private final AppCatalog appCatalog;
    private final Authority authority;
    private final GuestMonitor guests;
    private final SessionMonitor sessionMonitor;
    private final WarmKeeper warm;

    NewSessions(
            AgentParts agentParts,
            ViewBoard board,
            AppCatalog appCatalog,
            Authority authority,
            GuestMonitor guests,
            SessionMonitor sessionMonitor,
            WarmKeeper warm) {
        this.agentParts = agentParts;
        this.board = board;
        this.appCatalog = appCatalog;
        this.authority = authority;
        this.guests = guests;
        this.sessionMonitor = sessionMonitor;
        this.warm = warm;
    }

    /// See `Agent.begin`.
    Begun begin(SessionKey key, RequestId once) throws InterruptedException {
        Optional<AppCatalog.Entry> entry = appCatalog.find(key);
        Optional<String> obstacle = obstacle(key, entry, Selection.NONE);
        if (entry.isEmpty() || obstacle.isPresent()) {
            // what keeps new sessions from starting is no reason to hide a running one
            Optional<Session> live = liveOf(key);
            return live.isPresent() ? new Begun.Existing(live.get()) : new Begun.Impossible(obstacle.orElseThrow());
        }
        App app = entry.get().app().chosen(Selection.NONE);
        return begin(key, app, once, loaded(app));
    }

    /// As in `NodeEvent.Begin.warm`, after the node has heard which of them still live.
    private Optional<String> loaded(App app) throws InterruptedException {
        Optional<String> loaded = warm.loaded(app);
        if (loaded.isPresent()) sessionMonitor.lookAtWarm(app.id());
        return loaded;
    }

    private Optional<String> obstacle(SessionKey key, Optional<AppCatalog.Entry> entry, Selection selection) {
        AppId app = key.app();
        if (entry.isEmpty())
            return Optional.of(
                    "app " + app + " was not found on " + agentParts.settings().node() + "; check the list of apps");
        boolean service = entry.get().app().service().isPresent();
        if (service && !isOwnCopy(key, entry.get().app()))
            return Optional.of(app + " is a service; only an administrator can start it, by running `carrel launch`");
        if (key.owner() instanceof Visitor
                && entry.get().app().audience().visitors().isEmpty())
            return Optional.of(app + " is not open to anonymous visitors");
        if (!service && !(key.owner() instanceof UserId || key.owner() instanceof Visitor))
            return Optional.of(app + " is not a service");
        App wanted = entry.get().app();
        Optional<KindDriver> kind = Optional.ofNullable(agentParts.kinds().get(wanted.kind()));
        return entry.get()
                .obstacle()
                .or(agentParts.disk()::obstacle)
                .or(() -> wanted.choices()
                        .objection(selection)
                        .map(no -> "on " + agentParts.settings().node() + " " + no))
                .or(() -> AttachedSessions.obstacle(key, wanted, kind, board.current()));
    }

    private boolean isOwnCopy(SessionKey key, App app) {
        int most = Math.max(1, app.service().map(Service::perNode).orElse(0));
        return IntStream.rangeClosed(1, most)
                .anyMatch(number -> key.equals(
                        ServiceKeys.of(app.id(), agentParts.settings().node(), number)));
    }

    /// See `Reservations`.
    Optional<NodeAnswer> answer(PlacementCall call) throws InterruptedException {
        return switch (call) {
            case PlacementCall.Look(var ask, var selection) -> {
                Optional<AppCatalog.Entry> entry = appCatalog.find(ask.key());
                Optional<String> obstacle = obstacle(ask.key(), entry, selection);
                if (entry.isPresent())
                    guests.expect(ask.key().owner(), entry.get().app());
                // warm sessions have what counts where nobody chooses
                boolean isUsual = entry.filter(
                                it -> !it.app().choices().unusual(selection).isEmpty())
                        .isEmpty();
                yield authority
                        .ask(ask)
                        .map(answer -> answer instanceof NodeAnswer.Report report
                                ? (isUsual ? report : report.withoutWarm()).hinderedBy(obstacle)
                                : answer);
            }
            case PlacementCall.Reserve reserve -> reserve(reserve);
            case PlacementCall.Withdraw(var withdraw) -> authority.ask(withdraw);
            case PlacementCall.ForKeyLock other ->
                throw new IllegalArgumentException(
                        "internal error: the agent received a lock request, which agents do not handle: " + other);
            case PlacementCall.ForQuota other ->
                throw new IllegalArgumentException(
                        "internal error: the agent received a quota request, which agents do not handle: " + other);
        };
    }

    private Optional<NodeAnswer> reserve(PlacementCall.Reserve reserve) throws InterruptedException {
        SessionKey key = reserve.key();
        Optional<AppCatalog.Entry> entry = appCatalog.find(key);
        Optional<String> obstacle = obstacle(key, entry, reserve.selection());
        if (entry.isPresent() && obstacle.isEmpty()) {
            guests.expect(key.owner(), entry.get().app());
            App app = entry.get().app().chosen(reserve.selection());
            Optional<String> loaded = loaded(app);
            return authority.ask(reserve.event(
                    app,
                    AgentParts.newId(),
                    loaded,
                    shared(app, loaded),
                    agentParts.users().accountOf(key.owner())));
        }
        return Optional.of(liveOf(key)
                .<NodeAnswer>map(NodeAnswer.Existing::new)
                .orElseGet(() -> new NodeAnswer.Impossible(obstacle.orElseThrow())));
    }

    /// @param loaded as in `NodeEvent.Begin.warm`
    Begun begin(SessionKey key, App app, RequestId once, Optional<String> loaded) throws InterruptedException {
        guests.expect(key.owner(), app);
        NodeEvent event = new NodeEvent.Begin(
                key,
                app,
                AgentParts.newId(),
                once.value(),
                loaded,
                shared(app, loaded),
                agentParts.users().accountOf(key.owner()));
        return authority.ask(event).map(NewSessions::begun).orElseGet(() -> new Begun.Impossible(BUSY));
    }

    /// As in `NodeEvent.Begin`.
    private static Optional<SessionId> shared(App app, Optional<String> loaded) {
        return loaded.filter(_ -> app.launching().seats() > 1).map(_ -> AgentParts.newId());
    }

    private static Begun begun(NodeAnswer answer) {
        return switch (answer) {
            case NodeAnswer.Granted(var session) -> new Begun.Granted(session);
            case NodeAnswer.Existing(var session) -> new Begun.Existing(session);
            case NodeAnswer.Full(var shortage, var retryAfter) -> new Begun.Full(shortage, retryAfter);
            case NodeAnswer.Draining() -> new Begun.Draining();
            case NodeAnswer.Impossible(var why) -> new Begun.Impossible(why);
            // a begin of this node has no token, and nobody withdraws it
            case NodeAnswer.Superseded superseded ->
                throw new IllegalStateException(
                        "internal error: a start request without a fencing token received an unexpected response: "
                                + superseded);
            case NodeAnswer.Restarted restarted ->
                throw new IllegalStateException(
                        "internal error: a start request without an epoch received an unexpected response: "
                                + restarted);
            case NodeAnswer.Withdrawn withdrawn ->
                new Begun.Impossible("this request was canceled; start the session again");
            case NodeAnswer.Report report ->
                throw new IllegalStateException("unexpected response to a start request: " + report);
            case NodeAnswer.Now now ->
                throw new IllegalStateException("unexpected response to a start request: " + now);
            case NodeAnswer.Nothing nothing -> throw new IllegalStateException("no response to a start request");
        };
    }

    private Optional<Session> liveOf(SessionKey key) {
        return board.current().sessions().values().stream()
                .filter(session -> session.key().equals(key) && session.state().isLive())
                .findFirst();
    }
}
