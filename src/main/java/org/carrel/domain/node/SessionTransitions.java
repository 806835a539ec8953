package org.carrel.domain.node;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.carrel.domain.DurationFormat;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.IndexedSessions.Group;
import org.carrel.domain.node.NodeState.Adopted;
import org.carrel.domain.node.NodeState.Entry;
import org.carrel.domain.node.NodeState.Seat;
import org.carrel.domain.session.End;
import org.carrel.domain.session.JobKeys;
import org.carrel.domain.session.MemoryKill;
import org.carrel.domain.session.PreloadedSessionKeys;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.QueueStatus;
import org.carrel.domain.session.Seats;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionSpec;
import org.carrel.domain.session.SessionState.Draining;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.session.SessionState.Reserved;
import org.carrel.domain.session.SessionState.Starting;
import org.carrel.domain.session.Sleep;
import org.carrel.domain.session.Workload;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner.Role;

/// Launches and stops a node's sessions, and enforces their deadlines and the limit on concurrent launches. An instance
/// is a mutable working copy for one state transition.
final class SessionTransitions {
    /// How long an image download may run without reporting progress.
    private static final Duration FETCH_PROGRESS_TIMEOUT = Duration.ofMinutes(5);
    /// The time allowed for persisting the owner of a claimed warm session.
    static final Duration CLAIM_TIMEOUT = Duration.ofSeconds(10);

    private static final End NOT_OPENED =
            End.Idle.because(Message.of("end.unopened", "the session was started for a class, but was not opened"));

    private final NodeRules rules;
    private final Instant now;
    private Guests guests;
    private Optional<Overcommit> overcommit;

    private IndexedSessions entries;

    private final List<NodeEffect> effects = new ArrayList<>();

    SessionTransitions(NodeState before, Instant now) {
        this.rules = before.rules;
        this.now = now;
        this.entries = before.entries;
        this.guests = before.guests;
        this.overcommit = before.overcommit;
    }

    IndexedSessions entries() {
        return entries;
    }

    List<NodeEffect> effects() {
        return effects;
    }

    Guests guests() {
        return guests;
    }

    void guests(Guests measured) {
        guests = measured;
    }

    Optional<Overcommit> overcommit() {
        return overcommit;
    }

    /// Updates the charges, and stops warm sessions if the node is now over its capacity. Queued sessions get the
    /// new estimates, so a crowd that was admitted on a low estimate starts only as far as it fits.
    void onUseMeasured(NodeEvent.UseMeasured measured) {
        overcommit = Optional.of(measured.overcommit());
        NodeLoad load = usersLoad();
        for (Entry entry : entries.in(Group.UNSTEADY))
            if (entry.state() instanceof Reserved && entry.app().isPresent())
                entries = entries.withCharge(
                        entry.session().id(), load.charge(entry.app().get()));
        measured.charges().forEach((id, charge) -> entries = entries.withCharge(id, charge));
        stopWarmUntil(it -> !it.exceedsCapacity());
    }

    Optional<Session> session(SessionId id) {
        return Optional.ofNullable(entries.get(id)).map(Entry::session);
    }

    /// Returns the session that prevents another start with this key. A job does so even after it has ended.
    Optional<Session> holderOf(SessionKey key) {
        Optional<Session> live = entries.liveOf(key).map(Entry::session);
        if (live.isPresent() || !JobKeys.hasJobName(key)) return live;
        return entries.in(Group.ENDED).stream()
                .map(Entry::session)
                .filter(it -> it.purpose().runsAtMostOnce() && it.key().equals(key))
                .findFirst();
    }

    /// Returns the load that a new session competes with. Warm sessions do not count against a user's
    /// session, because they can be evicted.
    NodeLoad load(boolean isUnclaimed) {
        return isUnclaimed ? load(_ -> true, guests).with(overcommit).withIdleAwake() : usersLoad();
    }

    NodeLoad usersLoad() {
        NodeLoad users = load(NodeState::isInUse, guests);
        return users.with(overcommit.map(
                it -> it.withWarm(load(NodeState::stays, guests).committed().minus(users.committed()))));
    }

    /// @param counted selects among the unsteady sessions. Sessions that are ready and in use always count
    private NodeLoad load(Predicate<Entry> counted, Guests beside) {
        Resources committed = beside.usage()
                .plus(new Resources(0, overcommit.map(Overcommit::leftoverBytes).orElse(0L)))
                .plus(rules.capacity().counted(entries.steady().charge()));
        int live = beside.number() + entries.steady().count() - entries.steady().asleep();
        int starting = 0;
        int queued = 0;
        for (Entry entry : entries.in(Group.UNSTEADY)) {
            if (entry.isSeat() || !counted.test(entry)) continue;
            live++;
            committed = committed.plus(rules.capacity().counted(entries.chargeOf(entry)));
            if (entry.holdsStartSlot()) starting++;
            if (entry.state() instanceof Reserved) queued++;
        }
        return new NodeLoad(rules.capacity(), committed, live, starting, queued);
    }

    /// Returns the app's ready warm sessions, oldest first.
    Stream<Entry> warm(AppId app) {
        return entries.in(Group.UNSTEADY).stream()
                .filter(entry -> entry.state() instanceof Ready && !entry.disconnected())
                .filter(entry -> entry.session().owner().is(Role.WARM)
                        && entry.session().app().equals(app));
    }

    /// Claims a warm session if possible, and otherwise reserves a new session.
    Session start(NodeEvent.Start start) {
        return claim(start).orElseGet(() -> reserve(start));
    }

    /// Permanently assigns a warm session to a user. The session counts as starting until the assignment is
    /// persisted.
    private Optional<Session> claim(NodeEvent.Start start) {
        Optional<Entry> warm = start.warm()
                .flatMap(loaded -> warm(start.key().app())
                        .filter(entry -> PreloadedSessionKeys.match(
                                Role.WARM, entry.session().key(), loaded))
                        .findFirst());
        if (warm.isEmpty() || !(warm.get().state() instanceof Ready ready)) return Optional.empty();
        Session session = warm.get()
                .session()
                .claimed(start.key(), now, ready.claimed(now.plus(CLAIM_TIMEOUT)))
                .boundTo(start.account());
        put(new Entry(session, CLAIM_TIMEOUT, Optional.empty(), Optional.empty()));
        effects.add(new NodeEffect.Claim(session, ready.workload()));
        return Optional.of(session);
    }

    /// Turns an unopened session into an ordinary one, which counts as started now.
    void onOpened(SessionId id) {
        Entry entry = entries.get(id);
        if (entry == null || !entry.session().isUnopened() || !(entry.state() instanceof Ready ready)) return;
        Session session = entry.session();
        Session opened = session.claimed(session.key(), now, ready)
                .boundTo(session.account())
                .withSharing(session.sharing());
        put(new Entry(opened, entry.startTimeout(), entry.app(), Optional.empty()));
    }

    void onResumed(SessionId id, App app) {
        Entry entry = entries.get(id);
        if (entry != null && entry.state() instanceof Reserved)
            put(new Entry(entry.session(), app.startTimeout(), Optional.of(app), Optional.empty()));
    }

    void stopUnopened() {
        for (Entry entry : entries.in(Group.UNSTEADY))
            if (entry.session().isUnopened()) stop(entry.session().id(), NOT_OPENED);
    }

    /// Stops unclaimed sessions, newest first, until the load is low enough. A new session waits until the stopped
    /// sessions have exited.
    private void stopWarmUntil(Predicate<NodeLoad> isLowEnough) {
        for (Entry entry : List.copyOf(entries.in(Group.UNSTEADY)).reversed()) {
            if (NodeState.isInUse(entry) || !NodeState.stays(entry)) continue;
            if (isLowEnough.test(load(NodeState::stays, guests))) return;
            stop(entry.session().id(), NodeEvent.Retire.EVICTED);
        }
    }

    /// Reserves capacity for a new session and adds the session to the start queue.
    private Session reserve(NodeEvent.Start start) {
        SessionId id = requireUnused(start.newId());
        Resources charge = usersLoad().charge(start.app());
        stopWarmUntil(load -> load.fits(charge));
        Reserved reserved = new Reserved(now.plus(rules.reservationTimeout()), 0);
        App app = start.app();
        SessionSpec spec = SessionSpec.of(start.purpose(), app);
        Session session =
                new Session(id, start.key(), spec, rules.node(), now, reserved, Sharing.NONE, start.account());
        put(new Entry(session, app.startTimeout(), Optional.of(app), Optional.empty()));
        entries = entries.withCharge(id, charge);
        settle();
        return session(id).orElseThrow();
    }

    SessionId requireUnused(SessionId id) {
        if (entries.get(id) != null)
            throw new IllegalStateException("internal error: session ID " + id + " was issued twice");
        return id;
    }

    /// Starts queued sessions where possible, updates the queue positions, and removes excess ended sessions.
    void settle() {
        if (load(_ -> true, guests).queued() > 0) {
            startQueued();
            updateQueuePositions();
        }
        forgetSurplus();
    }

    void adopt(Adopted adopted) {
        Session session = adopted.session();
        Optional<Seat> shared =
                workload(session).flatMap(Seats::sharedSessionOf).map(in -> new Seat(in, false));
        if (shared.isPresent()) {
            // A seat that was still starting repeats its assignment.
            Session seat = session.state() instanceof Starting(var deadline, var workload, var fetched, var _)
                    ? session.withState(new Starting(deadline, Optional.empty()))
                    : session;
            put(new Entry(seat, adopted.startTimeout(), Optional.empty(), Optional.empty(), shared));
            return;
        }
        put(new Entry(session, adopted.startTimeout(), Optional.empty(), Optional.empty()));
        switch (session.state()) {
            case Starting(var deadline, var workload, var fetched, var _) ->
                workload.ifPresent(found -> effects.add(new NodeEffect.Probe(session, found)));
            case Draining(var workload, var deadline, var reason) ->
                effects.add(new NodeEffect.Stop(session, workload, false));
            case Ended ended -> effects.add(new NodeEffect.Clean(session, Optional.empty()));
            case Ready ready -> {}
            case Reserved reserved -> {}
        }
    }

    /// Records the progress of a container image download. A download can take minutes. Meanwhile, the session's
    /// start timeout does not run, and the session does not count toward the limit on concurrent starts.
    void fetching(SessionId id, OptionalInt percent) {
        Entry entry = entries.get(id);
        if (entry == null
                || entry.pendingEnd().isPresent()
                || !(entry.state() instanceof Starting starting)
                || starting.workload().isPresent()) return;
        Instant deadline = now.plus(percent.isPresent() ? FETCH_PROGRESS_TIMEOUT : entry.startTimeout());
        put(entry.in(new Starting(deadline, Optional.empty(), percent)));
    }

    void awaitsFiles(SessionId id, boolean waiting) {
        Entry entry = entries.get(id);
        if (entry != null
                && entry.state() instanceof Starting starting
                && starting.workload().isEmpty()) put(entry.withSlotReleased(waiting));
    }

    /// Records why a session waits for its engine. The start timeout begins when the wait ends. The session does not
    /// take a start slot again, because its start puts no load on this machine.
    void onQueued(SessionId id, Optional<QueueStatus> status) {
        Entry entry = entries.get(id);
        if (entry == null || entry.pendingEnd().isPresent() || !(entry.state() instanceof Starting starting)) return;
        Starting next = new Starting(now.plus(entry.startTimeout()), starting.workload()).withQueue(status);
        put(entry.withSlotReleased(true).in(next));
    }

    void onConnected(SessionId id, boolean isConnected) {
        Entry entry = entries.get(id);
        if (entry != null && entry.disconnected() == isConnected) put(entry.withConnection(isConnected));
    }

    void onLaunched(SessionId id, Workload workload) {
        Entry entry = entries.get(id);
        if (entry == null
                || !(entry.state() instanceof Starting starting)
                || starting.workload().isPresent()) {
            effects.add(new NodeEffect.Discard(id, workload));
            return;
        }
        Entry running = entry.withSlotReleased(false).in(starting.launched(workload));
        if (entry.pendingEnd().isPresent())
            drain(running, workload, entry.pendingEnd().get());
        else {
            put(running);
            effects.add(new NodeEffect.Probe(running.session(), workload));
        }
    }

    void onLaunchFailed(SessionId id, End reason) {
        Entry entry = entries.get(id);
        if (entry != null
                && entry.state() instanceof Starting starting
                && starting.workload().isEmpty()) end(entry, entry.pendingEnd().orElse(reason), Optional.empty());
    }

    void onProbeSucceeded(SessionId id) {
        Entry entry = entries.get(id);
        if (entry == null || !(entry.state() instanceof Starting starting)) return;
        if (entry.seat().isPresent()) put(entry.written());
        else markReady(entry, starting);
    }

    void markReady(Entry entry, Starting starting) {
        starting.workload().ifPresent(workload -> {
            Entry ready = entry.in(starting.answered(workload));
            put(ready);
            effects.add(new NodeEffect.PersistReady(ready.session()));
        });
    }

    void stop(SessionId id, End reason) {
        Entry entry = entries.get(id);
        if (entry == null) return;
        switch (entry.state()) {
            case Reserved reserved -> end(entry, reason, Optional.empty());
            // A seat has no process of its own to stop.
            case Starting _, Ready _, Draining _ when entry.isSeat() -> end(entry, reason, Optional.empty());
            case Starting starting
            when starting.workload().isPresent() ->
                drain(entry, starting.workload().get(), reason);
            // The workload is not known yet, so it is stopped when the launch completes.
            case Starting starting -> stopAfterLaunch(entry, reason);
            case Ready(var workload) -> drain(entry, workload, reason);
            case Draining draining -> {}
            case Ended ended -> {}
        }
    }

    void onExited(SessionId id, End how) {
        Entry entry = entries.get(id);
        if (entry == null) return;
        switch (entry.state()) {
            case Draining(var workload, var deadline, var reason) ->
                // The result of a suspension is known only now, and comes with the completed reason.
                end(entry, how.workspace().isPresent() ? how : reason, Optional.of(workload));
            case Starting(var deadline, var workload, var fetched, var _)
            when workload.isPresent() -> end(entry, how, workload);
            case Ready(var workload) -> end(entry, how, Optional.of(workload));
            case Starting starting -> {}
            case Reserved reserved -> {}
            case Ended ended -> {}
        }
    }

    private void stopAfterLaunch(Entry entry, End reason) {
        if (entry.pendingEnd().isPresent()) return;
        Starting waiting = new Starting(now.plus(rules.launchGrace()), Optional.empty());
        Session session = entry.session().withState(waiting);
        put(new Entry(session, entry.startTimeout(), entry.app(), Optional.of(reason))
                .withSlotReleased(entry.slotReleased()));
    }

    private void drain(Entry entry, Workload workload, End reason) {
        Entry draining = entry.in(new Draining(workload, now.plus(rules.stopTimeout()), reason));
        put(draining);
        effects.add(new NodeEffect.Stop(draining.session(), workload, false));
    }

    private void end(Entry entry, End end, Optional<Workload> workload) {
        Entry ended = entry.in(new Ended(end, now));
        put(ended);
        effects.add(new NodeEffect.Clean(ended.session(), workload));
    }

    void checkDeadlines() {
        for (Entry entry : entries.in(Group.WITH_SHARING))
            share(entry.session().id(), entry.session().sharing().withoutExpired(now));
        forgetExpired();
        for (Entry entry : entries.in(Group.UNSTEADY)) {
            switch (entry.state()) {
                case Reserved(var expires, var ahead) -> {
                    if (isPast(expires)) end(entry, expired(entry, ahead), Optional.empty());
                }
                case Starting(var deadline, var workload, var fetched, var _) when entry.waitsForShared() -> {
                    // The seat is waiting for its shared session, whose deadline applies instead.
                }
                case Starting starting when starting.queue().isPresent() -> {
                    // The launcher enforces the engine's queue timeout.
                }
                case Starting(var deadline, var workload, var fetched, var _) -> {
                    // The prober reports a more precise reason, so it gets extra time. This timeout covers a prober
                    // that never reports.
                    boolean prober = workload.isPresent();
                    if (isPast(prober ? deadline.plus(rules.launchGrace()) : deadline)) onStartTimeout(entry, workload);
                }
                case Ready ready -> {
                    if (entry.session().purpose() instanceof Purpose.Early(var until) && isPast(until))
                        stop(entry.session().id(), NOT_OPENED);
                }
                case Draining(var workload, var deadline, var reason) -> {
                    if (isPast(deadline)) forceStop(entry, workload, reason);
                }
                case Ended ended -> {}
            }
        }
    }

    private End expired(Entry entry, int ahead) {
        if (!isThereRoom(entries.chargeOf(entry)))
            return new End.Failed(
                    Message.of(
                            "start.stayed-full",
                            "the session could not start, because the server stayed full; try again later"),
                    List.of());
        Message time = DurationFormat.message(rules.reservationTimeout());
        return new End.Failed(
                ahead == 0
                        ? Message.of(
                                "start.timed-out",
                                "the session timed out after {time} in the start queue: earlier sessions took"
                                        + " too long to start; try again later",
                                time)
                        : Message.of(
                                "start.timed-out-behind",
                                "the session timed out after {time} in the start queue: {count} other sessions"
                                        + " were still ahead of it; try again later",
                                time,
                                ahead),
                List.of());
    }

    private void onStartTimeout(Entry entry, Optional<Workload> workload) {
        End late = new End.Failed(
                Message.of(
                        "end.not-ready",
                        "the app was not ready within {time}",
                        DurationFormat.message(entry.startTimeout())),
                List.of());
        if (workload.isPresent() || entry.isSeat()) stop(entry.session().id(), late);
        else if (entry.pendingEnd().isPresent()) end(entry, entry.pendingEnd().get(), Optional.empty());
        else stopAfterLaunch(entry, late);
    }

    /// Forces a session to stop. The session counts as live until its exit is confirmed, because releasing its
    /// capacity earlier would overcommit the node.
    private void forceStop(Entry entry, Workload workload, End reason) {
        Entry again = entry.in(new Draining(workload, now.plus(rules.stopTimeout()), reason));
        put(again);
        effects.add(new NodeEffect.Stop(again.session(), workload, true));
    }

    private void startQueued() {
        int free = rules.capacity().starts() - load(_ -> true, guests).starting();
        for (Entry entry : entries.in(Group.UNSTEADY)) {
            if (free <= 0) return;
            if (!(entry.state() instanceof Reserved reserved) || entry.app().isEmpty()) continue;
            if (!isThereRoom(entries.chargeOf(entry))) return;
            Entry starting = entry.in(reserved.start(now.plus(entry.startTimeout())))
                    .with(GpuAssignment.choose(
                            entry.session().demand().gpus(), rules.gpus(), entries.in(Group.WITH_GPUS)));
            put(starting);
            effects.add(new NodeEffect.Launch(starting.session(), entry.app().get()));
            free--;
        }
    }

    /// Returns whether the demand fits now. Evicted warm sessions use capacity until they have exited, and idle
    /// sessions until their memory is in swap.
    private boolean isThereRoom(Resources demand) {
        return load(entry -> !(entry.state() instanceof Reserved), Guests.NONE).fits(demand);
    }

    private void updateQueuePositions() {
        int ahead = 0;
        for (Entry entry : entries.in(Group.UNSTEADY)) {
            if (!(entry.state() instanceof Reserved(var expires, var recordedAhead))) continue;
            if (recordedAhead != ahead) put(entry.in(new Reserved(expires, ahead)));
            ahead++;
        }
    }

    private void forgetExpired() {
        for (Entry oldest : entries.in(Group.ENDED)) {
            if (oldest.state() instanceof Ended ended && !isPast(ended.at().plus(rules.endedRetention()))) return;
            forget(oldest.session().id());
        }
    }

    private void forgetSurplus() {
        for (Entry oldest : entries.in(Group.ENDED)) {
            if (entries.in(Group.ENDED).size() <= rules.maxEndedSessions()) return;
            forget(oldest.session().id());
        }
    }

    private void forget(SessionId id) {
        entries = entries.without(id);
        effects.add(new NodeEffect.Forget(id));
    }

    /// Sets who may use a session besides its owner.
    void share(SessionId id, Sharing sharing) {
        Entry entry = entries.get(id);
        if (entry != null && entry.session().sharing() != sharing) put(entry.shared(sharing));
    }

    void recordMemoryKill(SessionId id, MemoryKill kill) {
        Entry entry = entries.get(id);
        if (entry != null) put(entry.with(kill));
    }

    void recordSleep(SessionId id, Optional<Sleep> sleep) {
        Entry entry = entries.get(id);
        if (entry != null && entry.state() instanceof Ready && !entry.isSeat()) put(entry.withSleep(sleep));
    }

    void put(Entry entry) {
        entries = entries.with(entry);
    }

    static Optional<Workload> workload(Session session) {
        return switch (session.state()) {
            case Starting starting -> starting.workload();
            case Ready(var workload) -> Optional.of(workload);
            case Draining draining -> Optional.of(draining.workload());
            case Reserved _, Ended _ -> Optional.empty();
        };
    }

    private boolean isPast(Instant moment) {
        return !now.isBefore(moment);
    }
}
