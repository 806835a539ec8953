package org.carrel.domain.node;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.IndexedSessions.Group;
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
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner.Role;

/// Assigns users to seats in shared sessions during one state transition of a node (docs/adr/0040).
final class SeatTransitions {
    private static final End LAST_USER_LEFT =
            new End.Stopped(Message.of("end.last-user-left", "stopped by this node: its last user has gone"));
    private static final End SHARED_SESSION_LOST =
            End.Lost.because(Message.of("end.shared-session-gone", "the shared session no longer exists"));
    private static final int MAX_SHARED_SESSIONS = 1000;

    private final SessionTransitions sessions;
    private final NodeRules rules;
    private final Instant now;

    SeatTransitions(SessionTransitions sessions, NodeRules rules, Instant now) {
        this.sessions = sessions;
        this.rules = rules;
        this.now = now;
    }

    /// Returns whether any shared session of the app has a free seat, even a session that runs an outdated version
    /// of the app.
    boolean anyFree(SessionKey key) {
        return sessionsWithFreeSeat(key).findAny().isPresent();
    }

    /// Finds a shared session with a free seat. Ready sessions are preferred. Among those, the fullest is chosen,
    /// so that the others can become empty and end.
    Optional<Entry> findFreeSeat(NodeEvent.Start start) {
        if (start.shared().isEmpty() || start.warm().isEmpty()) return Optional.empty();
        int seats = start.app().launching().seats();
        return sessionsWithFreeSeat(start.key())
                .filter(entry ->
                        Seats.matches(entry.session().key(), start.warm().get(), seats))
                .min(Comparator.comparing((Entry entry) -> !(entry.state() instanceof Ready))
                        .thenComparing(entry -> -occupiedSeats(entry)));
    }

    /// Returns the app's shared sessions that have a free seat.
    private Stream<Entry> sessionsWithFreeSeat(SessionKey key) {
        return sessions.entries().in(Group.SHARED).stream()
                .filter(entry -> entry.session().app().equals(key.app()))
                .filter(entry -> endReason(entry).isEmpty() && !entry.disconnected())
                .filter(entry ->
                        occupiedSeats(entry) < Seats.seatCount(entry.session().key()));
    }

    private int occupiedSeats(Entry shared) {
        return sessions.entries().seatsOf(shared.session().id()).size();
    }

    /// Assigns a seat to the user. Starts a new shared session if no seat is free.
    Session assignSeat(NodeEvent.Start start) {
        SessionId shared = findFreeSeat(start)
                .map(Entry::session)
                .orElseGet(() -> startSharedSession(start))
                .id();
        App app = start.app();
        Session seat = new Session(
                        sessions.requireUnused(start.newId()),
                        start.key(),
                        app.kind(),
                        Resources.NONE,
                        rules.node(),
                        now,
                        new Starting(now.plus(app.startTimeout()), Optional.empty()))
                .boundTo(start.account())
                .withPublishedApp(app);
        sessions.put(new Entry(
                seat, app.startTimeout(), Optional.empty(), Optional.empty(), Optional.of(new Seat(shared, false))));
        return seat;
    }

    private Session startSharedSession(NodeEvent.Start start) {
        App app = start.app();
        String loaded = start.warm().orElseThrow();
        SessionKey key = IntStream.range(0, MAX_SHARED_SESSIONS)
                .mapToObj(number ->
                        Seats.sharedKey(app.id(), loaded, app.launching().seats(), number))
                .filter(free -> sessions.holderOf(free).isEmpty())
                .findFirst()
                .orElseThrow();
        return sessions.start(
                new NodeEvent.Start(key, app, start.shared().orElseThrow(), start.requestId(), start.warm()));
    }

    /// Updates each seat to match the state of its shared session, and stops shared sessions that have no occupied
    /// seats.
    void settle() {
        for (SessionId shared : sessions.entries().occupiedSessions()) endSeatsIfEnding(shared);
        for (Entry entry : sessions.entries().in(Group.UNSTEADY))
            if (entry.isSeat() && entry.state() instanceof Starting starting)
                advanceStartingSeat(
                        entry,
                        starting,
                        sharedSession(entry.seat().orElseThrow().sharedSession())
                                .orElseThrow());
        for (Entry shared : sessions.entries().in(Group.SHARED))
            if (occupiedSeats(shared) == 0) sessions.stop(shared.session().id(), LAST_USER_LEFT);
    }

    private void endSeatsIfEnding(SessionId shared) {
        Optional<End> end =
                sharedSession(shared).map(SeatTransitions::endReason).orElse(Optional.of(SHARED_SESSION_LOST));
        if (end.isPresent()) for (SessionId seat : sessions.entries().seatsOf(shared)) sessions.stop(seat, end.get());
    }

    private Optional<Entry> sharedSession(SessionId id) {
        // The session may have reverted to a warm session, if Carrel crashed before recording that it is shared.
        return Optional.ofNullable(sessions.entries().get(id))
                .filter(found -> found.session().owner().is(Role.SHARED));
    }

    /// Moves a user's seat in a shared session one step toward ready. Once the shared process runs, the seat is
    /// persisted to survive a crash. Once the shared session is also ready, the seat becomes ready.
    private void advanceStartingSeat(Entry entry, Starting starting, Entry shared) {
        Optional<Workload> running = SessionTransitions.workload(shared.session());
        if (starting.workload().isEmpty() && running.isPresent()) {
            Workload workload = Seats.seat(shared.session().id(), running.get());
            Entry sitting = entry.in(new Starting(now.plus(SessionTransitions.CLAIM_TIMEOUT), Optional.of(workload)));
            sessions.put(sitting);
            sessions.effects().add(new NodeEffect.Claim(sitting.session(), workload));
        } else if (entry.seat().filter(Seat::written).isPresent() && shared.state() instanceof Ready)
            sessions.markReady(entry, starting);
        else if (running.isEmpty()
                && shared.state() instanceof Starting its
                && !its.fetched().equals(starting.fetched()))
            sessions.put(entry.in(new Starting(starting.deadline(), Optional.empty(), its.fetched())));
        else if (entry.seat().filter(Seat::written).isPresent()
                && !shared.state().queue().equals(starting.queue()))
            sessions.put(entry.in(starting.withQueue(shared.state().queue())));
    }

    /// If the shared session is stopping or has ended, returns the reason to report to its users. Log lines are
    /// removed from the reason, because they contain the output of all users.
    private static Optional<End> endReason(Entry shared) {
        return switch (shared.state()) {
            case Draining draining -> Optional.of(draining.because());
            case Ended(End.Exited(var status, var lines, var cause), var at) ->
                Optional.of(new End.Exited(status, List.of(), cause));
            case Ended(var end, var at) -> Optional.of(end);
            case Reserved _, Starting _, Ready _ -> shared.pendingEnd();
        };
    }
}
