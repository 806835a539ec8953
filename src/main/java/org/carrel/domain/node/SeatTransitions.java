package org.carrel.domain.node;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeState.Entry;
import org.carrel.domain.node.NodeState.Seat;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Seats;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState.Draining;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.session.SessionState.Reserved;
import org.carrel.domain.session.SessionState.Starting;
import org.carrel.domain.session.Workload;
import org.carrel.domain.user.Owner.Role;

/// Who sits where, in one step of a node: users who share a session of their app (docs/adr/0040).
final class SeatTransitions {
    private static final End LEFT = new End.Stopped("this node: its last user has gone");
    private static final End UNKNOWN = new End.Lost("the shared session no longer exists");
    private static final int NUMBERS = 1000;

    private final SessionTransitions sessions;
    private final NodeRules rules;
    private final Instant now;

    SeatTransitions(SessionTransitions sessions, NodeRules rules, Instant now) {
        this.sessions = sessions;
        this.rules = rules;
        this.now = now;
    }

    /// Whether somebody who wants a session of this app may find a seat: what it must have loaded isn't known here.
    boolean anyFree(SessionKey key) {
        return shared(key).findAny().isPresent();
    }

    /// Where there is a seat for this one: where one is ready, then where the fewest are free, so that others end.
    Optional<Entry> free(NodeEvent.Begin begin) {
        if (begin.shared().isEmpty() || begin.warm().isEmpty()) return Optional.empty();
        int seats = begin.app().launching().seats();
        Map<SessionId, Integer> taken = taken();
        return shared(begin.key())
                .filter(entry -> Seats.suits(entry.session().key(), begin.warm().get(), seats))
                .min(Comparator.comparing((Entry entry) -> !(entry.state() instanceof Ready))
                        .thenComparing(
                                entry -> -taken.getOrDefault(entry.session().id(), 0)));
    }

    /// Those of the app that take one more.
    private Stream<Entry> shared(SessionKey key) {
        Map<SessionId, Integer> taken = taken();
        return sessions.entries().values().stream()
                .filter(entry -> entry.session().owner().is(Role.SHARED)
                        && entry.session().app().equals(key.app()))
                .filter(entry -> end(entry).isEmpty())
                .filter(entry -> taken.getOrDefault(entry.session().id(), 0)
                        < Seats.of(entry.session().key()));
    }

    private Map<SessionId, Integer> taken() {
        Map<SessionId, Integer> taken = new HashMap<>();
        for (Entry entry : sessions.entries().values())
            if (entry.state().isLive()) entry.seat().ifPresent(seat -> taken.merge(seat.in(), 1, Integer::sum));
        return taken;
    }

    /// Gives its user a seat; where none is free, in a session that begins for that.
    Session take(NodeEvent.Begin begin) {
        SessionId shared =
                free(begin).map(Entry::session).orElseGet(() -> share(begin)).id();
        App app = begin.app();
        Session seat = new Session(
                        sessions.unused(begin.fresh()),
                        begin.key(),
                        app.kind(),
                        Resources.NONE,
                        rules.node(),
                        now,
                        new Starting(now.plus(app.startTimeout()), Optional.empty()))
                .boundTo(begin.account())
                .of(app);
        sessions.put(new Entry(
                seat, app.startTimeout(), Optional.empty(), Optional.empty(), Optional.of(new Seat(shared, false))));
        return seat;
    }

    private Session share(NodeEvent.Begin begin) {
        App app = begin.app();
        String loaded = begin.warm().orElseThrow();
        SessionKey key = IntStream.range(0, NUMBERS)
                .mapToObj(
                        number -> Seats.shared(app.id(), loaded, app.launching().seats(), number))
                .filter(free -> sessions.liveOf(free).isEmpty())
                .findFirst()
                .orElseThrow();
        return sessions.begin(new NodeEvent.Begin(key, app, begin.shared().orElseThrow(), begin.once(), begin.warm()));
    }

    /// Seats do as the session they are in; that one goes when nobody sits there any more.
    void settle() {
        if (sessions.entries().values().stream()
                .noneMatch(entry -> entry.isSeat() || entry.session().owner().is(Role.SHARED))) return;
        for (Entry entry : List.copyOf(sessions.entries().values()))
            if (entry.isSeat() && entry.state().isLive()) follow(entry);
        Map<SessionId, Integer> taken = taken();
        for (Entry entry : List.copyOf(sessions.entries().values()))
            if (entry.session().owner().is(Role.SHARED)
                    && !taken.containsKey(entry.session().id()))
                sessions.stop(entry.session().id(), LEFT);
    }

    private void follow(Entry entry) {
        // it may be warm again, where the program died before it was written down that it is shared
        Optional<Entry> shared = entry.seat()
                .map(seat -> sessions.entries().get(seat.in()))
                .filter(found -> found.session().owner().is(Role.SHARED));
        Optional<End> end = shared.map(SeatTransitions::end).orElse(Optional.of(UNKNOWN));
        if (end.isPresent()) sessions.stop(entry.session().id(), end.get());
        else if (entry.state() instanceof Starting starting) sit(entry, starting, shared.orElseThrow());
    }

    /// It is written down who sits where as soon as something runs, so that a crash sends nobody away; they enter when
    /// that and the shared session are done.
    private void sit(Entry entry, Starting starting, Entry shared) {
        Optional<Workload> running = SessionTransitions.workload(shared.session());
        if (starting.workload().isEmpty() && running.isPresent()) {
            Workload workload = Seats.seat(shared.session().id(), running.get());
            Entry sitting = entry.in(new Starting(now.plus(SessionTransitions.CLAIM_PATIENCE), Optional.of(workload)));
            sessions.put(sitting);
            sessions.effects().add(new NodeEffect.Claim(sitting.session(), workload));
        } else if (entry.seat().filter(Seat::written).isPresent() && shared.state() instanceof Ready)
            sessions.ready(entry, starting);
        else if (running.isEmpty()
                && shared.state() instanceof Starting its
                && !its.fetched().equals(starting.fetched()))
            sessions.put(entry.in(new Starting(starting.deadline(), Optional.empty(), its.fetched())));
    }

    /// Of what the seats in it end; its log is of all who sat there, and nobody's to read.
    private static Optional<End> end(Entry shared) {
        return switch (shared.state()) {
            case Draining draining -> Optional.of(draining.because());
            case Ended(End.Exited(var status, var lines), var at) -> Optional.of(new End.Exited(status, List.of()));
            case Ended(var end, var at) -> Optional.of(end);
            case Reserved _, Starting _, Ready _ -> shared.doomed();
        };
    }
}
