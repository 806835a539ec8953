package org.carrel.domain.node;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.carrel.domain.LinkedTrie;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.IndexedSessions.Group;
import org.carrel.domain.session.End;
import org.carrel.domain.session.FairQueue;
import org.carrel.domain.session.IdempotencyKey;
import org.carrel.domain.session.MemoryKill;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.session.SessionState.Draining;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Reserved;
import org.carrel.domain.session.SessionState.Starting;
import org.carrel.domain.session.Sleep;
import org.carrel.domain.sharing.Sharing;

/// The state machine for the sessions of one node. It enforces capacity and unique session keys, queues starts, and
/// ends sessions.
///
/// The state is immutable. An event and the current time produce the next state, a response and the effects to perform.
/// ```
///          start slot free         Launched, ProbeSucceeded        Stop, ProbeFailed            Gone
/// Reserved -------------> Starting -----------------------> Ready ------------------> Draining ----> Ended -> removed
///    +-- Stop, expired ------+-- LaunchFailed, Gone ----------+-- Gone --------------------------------^
/// ```
/// These invariants hold after every event (see `NodeStateTest`):
///
/// - The reserved, starting, ready and draining sessions that this node granted fit within its capacity. Guests use
///   part of the remainder. Sessions that are charged by their use can outgrow the capacity, and then none starts.
/// - No key has two live sessions.
/// - At most `capacity.starts()` sessions start concurrently, in order of arrival.
/// - An ended session never becomes live again.
///
/// Other nodes place a session in two steps: a query (`NodeEvent.Query`) and a reservation (`NodeEvent.Reserve`). If
/// the state changed between the two steps, the response to the reservation reports the change.
public final class NodeState {
    /// The maximum size of `grantedRequests` and of `withdrawn`. Each collection uses about 250 KB.
    static final int MAX_REQUEST_IDS = 1024;
    private static final int MAX_WAITERS = 512;

    /// @param sharedSession the shared session that contains the seat
    /// @param written whether the seat's user has been saved to disk
    record Seat(SessionId sharedSession, boolean written) {}

    /// A session, with the data that the node needs to manage it.
    /// @param startTimeout the time allowed from the launch to the first successful probe
    /// @param app the app to launch, or empty if the session is older than this Carrel process
    /// @param pendingEnd if present, the session is stopped for this reason as soon as its launch completes
    /// @param seat the user's seat, if the user is in a shared session. A seat uses no capacity of its own
    /// @param slotReleased whether the session is exempt from the limit on concurrent starts, because it is waiting
    ///     for the user's files or is starting on an engine's machine
    /// @param disconnected whether the workload runs on an engine and has lost its connection to this node
    record Entry(
            Session session,
            Duration startTimeout,
            Optional<App> app,
            Optional<End> pendingEnd,
            Optional<Seat> seat,
            boolean slotReleased,
            boolean disconnected) {
        Entry(
                Session session,
                Duration startTimeout,
                Optional<App> app,
                Optional<End> pendingEnd,
                Optional<Seat> seat) {
            this(session, startTimeout, app, pendingEnd, seat, false, false);
        }

        Entry(Session session, Duration startTimeout, Optional<App> app, Optional<End> pendingEnd) {
            this(session, startTimeout, app, pendingEnd, Optional.empty());
        }

        Entry in(SessionState state) {
            return new Entry(session.withState(state), startTimeout, app, pendingEnd, seat, slotReleased, disconnected);
        }

        Entry shared(Sharing sharing) {
            return new Entry(
                    session.withSharing(sharing), startTimeout, app, pendingEnd, seat, slotReleased, disconnected);
        }

        Entry with(List<String> gpus) {
            return new Entry(session.withGpus(gpus), startTimeout, app, pendingEnd, seat, slotReleased, disconnected);
        }

        Entry with(MemoryKill kill) {
            return new Entry(
                    session.withMemoryKill(Optional.of(kill)),
                    startTimeout,
                    app,
                    pendingEnd,
                    seat,
                    slotReleased,
                    disconnected);
        }

        Entry withSleep(Optional<Sleep> sleep) {
            return new Entry(session.withSleep(sleep), startTimeout, app, pendingEnd, seat, slotReleased, disconnected);
        }

        Entry withSlotReleased(boolean isReleased) {
            return new Entry(session, startTimeout, app, pendingEnd, seat, isReleased, disconnected);
        }

        Entry withConnection(boolean isConnected) {
            return new Entry(session, startTimeout, app, pendingEnd, seat, slotReleased, !isConnected);
        }

        boolean holdsStartSlot() {
            return session.state() instanceof Starting starting
                    && starting.fetched().isEmpty()
                    && starting.queue().isEmpty()
                    && !slotReleased;
        }

        /// Returns this entry with its seat marked as saved to disk.
        Entry written() {
            return new Entry(
                    session, startTimeout, app, pendingEnd, seat.map(it -> new Seat(it.sharedSession(), true)));
        }

        /// Returns whether this entry is a seat that is waiting for its shared session to start.
        boolean waitsForShared() {
            return seat.isPresent()
                    && (seat.get().written()
                            || session.state() instanceof Starting starting
                                    && starting.workload().isEmpty());
        }

        boolean isSeat() {
            return seat.isPresent();
        }

        SessionState state() {
            return session.state();
        }
    }

    /// An existing session that Carrel found at startup.
    public record Adopted(Session session, Duration startTimeout) {}

    /// @param answer the response to the sender of the event
    public record Step(NodeState next, NodeAnswer answer, List<NodeEffect> effects) {
        public Step {
            effects = List.copyOf(effects);
        }
    }

    final NodeRules rules;

    final IndexedSessions entries;
    final LinkedTrie<IdempotencyKey, SessionId> grantedRequests;
    /// The canceled requests, which must not start a session on this node.
    final LinkedTrie<IdempotencyKey, Boolean> withdrawn;
    final FencingTokens tokens;
    /// The requests that are waiting for capacity. A later request gets only capacity that no earlier request can
    /// use.
    final FairQueue<Resources> queue;
    final Guests guests;
    final Optional<Overcommit> overcommit;
    private final long epoch;
    private final boolean draining;

    NodeState(
            NodeRules rules,
            long epoch,
            IndexedSessions entries,
            LinkedTrie<IdempotencyKey, SessionId> grantedRequests,
            LinkedTrie<IdempotencyKey, Boolean> withdrawn,
            FencingTokens tokens,
            FairQueue<Resources> queue,
            Guests guests,
            Optional<Overcommit> overcommit,
            boolean draining) {
        this.rules = rules;
        this.epoch = epoch;
        this.entries = entries;
        this.grantedRequests = grantedRequests;
        this.withdrawn = withdrawn;
        this.tokens = tokens;
        this.queue = queue;
        this.guests = guests;
        this.overcommit = overcommit;
        this.draining = draining;
    }

    /// @param epoch a number that increases each time the node starts. The node rejects reservations that carry an
    ///     earlier epoch
    public static NodeState empty(NodeRules rules, long epoch) {
        return new NodeState(
                rules,
                epoch,
                IndexedSessions.EMPTY,
                LinkedTrie.empty(),
                LinkedTrie.empty(),
                FencingTokens.NONE,
                new FairQueue<>(MAX_WAITERS, Duration.ofMillis(600)),
                Guests.NONE,
                Optional.empty(),
                false);
    }

    /// Builds the initial state from the sessions that Carrel found at startup. The returned effects resume any
    /// unfinished probes, stops and cleanups. Running sessions are kept even if they exceed the node's capacity.
    public static Step adopting(NodeRules rules, long epoch, List<Adopted> found, Instant now) {
        NodeChange change = new NodeChange(empty(rules, epoch), now);
        // Ended sessions are removed in the order in which they were added, so the oldest must come first.
        found.stream()
                .sorted(Comparator.comparing(
                        it -> it.session().state() instanceof Ended ended ? ended.at() : Instant.MIN))
                .forEach(change::adopt);
        return change.step();
    }

    public Step on(NodeEvent event, Instant now) {
        NodeChange change = new NodeChange(this, now);
        change.apply(event);
        return change.step();
    }

    public Optional<Session> session(SessionId id) {
        return Optional.ofNullable(entries.get(id)).map(Entry::session);
    }

    /// Returns the live and recently ended sessions, oldest first.
    public List<Session> sessions() {
        return entries.values().stream().map(Entry::session).toList();
    }

    /// Returns the IDs of the sessions that were added, removed or changed.
    public List<SessionId> changedSince(NodeState before) {
        if (entries == before.entries) return List.of();
        return entries.changedSince(before.entries).stream()
                .filter(id -> !session(id).equals(before.session(id)))
                .toList();
    }

    /// Returns false for warm and unopened sessions, which are evicted when other sessions need their capacity.
    static boolean isInUse(Entry entry) {
        return !entry.session().isUnclaimed();
    }

    /// Returns false only for an unclaimed warm session that is stopping or has ended.
    static boolean stays(Entry entry) {
        return isInUse(entry)
                || entry.state().isLive()
                        && !(entry.state() instanceof Draining)
                        && entry.pendingEnd().isEmpty();
    }

    /// Returns the total resource demand of all live sessions.
    public Resources committed() {
        return entries.values().stream()
                .map(Entry::session)
                .filter(session -> session.state().isLive())
                .map(Session::demand)
                .reduce(Resources.NONE, Resources::plus);
    }

    /// Returns whether a live session or its sharing can time out.
    public boolean hasDeadlines() {
        return entries.in(Group.UNSTEADY).stream().anyMatch(it -> !(it.state() instanceof SessionState.Ready))
                || entries.in(Group.WITH_SHARING).stream()
                        .anyMatch(it -> it.state().isLive());
    }

    public int live() {
        return entries.values().size() - ended();
    }

    /// Returns the number of live sessions, excluding unclaimed warm sessions. A shared session counts once,
    /// regardless of its seats.
    public int inUse() {
        return entries.steady().count() + countUnsteady(NodeState::isInUse);
    }

    /// Returns how many of the sessions in use sleep.
    public int asleep() {
        return entries.steady().asleep();
    }

    public int starting() {
        return countUnsteady(entry ->
                entry.state() instanceof Starting && entry.state().queue().isEmpty());
    }

    /// Returns the number of sessions that are waiting to start, in this node's queue or in an engine's.
    public int queued() {
        return countUnsteady(entry ->
                entry.state() instanceof Reserved || entry.state().queue().isPresent());
    }

    public int ended() {
        return entries.in(Group.ENDED).size();
    }

    /// Returns the load with which a user's new session competes. People who work on the node without Carrel count
    /// toward this load. Warm sessions do not count, because they can be evicted.
    public NodeLoad load() {
        return new SessionTransitions(this, Instant.EPOCH).usersLoad();
    }

    /// Returns the part of the load that is background work; see [BackgroundPlan].
    public long backgroundBytes() {
        return guests.backgroundBytes();
    }

    public long guestBytes() {
        return guests.usage().memoryBytes() - backgroundBytes();
    }

    public NodeLoad loadWithoutBackground() {
        return load().minus(0, new Resources(0, backgroundBytes()));
    }

    /// Returns the charges of the users' sessions that are granted but not yet starting, oldest first.
    public List<Resources> reservedCharges() {
        return entries.in(Group.UNSTEADY).stream()
                .filter(it -> it.state() instanceof Reserved && !it.isSeat() && isInUse(it))
                .map(entries::chargeOf)
                .toList();
    }

    /// Returns the charges of the sessions that wait for capacity and have no reservation yet, oldest first.
    public List<Resources> waitingCharges(Instant now) {
        Set<SessionKey> seen = new HashSet<>();
        return queue.withoutExpired(now).waiters().stream()
                .filter(it -> seen.add(it.request().key()))
                .map(FairQueue.Waiter::wants)
                .toList();
    }

    public long epoch() {
        return epoch;
    }

    public boolean draining() {
        return draining;
    }

    private int countUnsteady(Predicate<Entry> counted) {
        return (int) entries.in(Group.UNSTEADY).stream()
                .filter(entry -> !entry.isSeat() && counted.test(entry))
                .count();
    }
}
