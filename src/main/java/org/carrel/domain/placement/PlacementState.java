package org.carrel.domain.placement;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.FencingToken;
import org.carrel.domain.node.NodeAnswer.Report;
import org.carrel.domain.user.Owner;

/// The state machine for one start request, which finds the key's existing session or a node for a new session. The
/// gateway that received the request keeps the state.
///
/// The state is immutable. An event and the current time produce the next state and the calls to send. Calls are
/// idempotent and are resent until they are answered.
/// ```
///         Acquired          all responded, capacity found          Granted, Existing
/// Locking -------> Querying ---------------------------> Reserving ----------------> Finishing -> done
///    ^               | a report contains the session -----------------------------------^
///    |               | full, or a possible holder is down     | all refused, or no response
///    +---- Pausing <-+----------------------------------------+
/// ```
/// Invariants:
///
/// - No `Reserve` is sent until every node that may hold the key has responded to the current token, unless the user
///   chose to start elsewhere.
/// - After an unanswered reservation, no other reservation is sent until that node has responded to a later token.
/// - No session is started after `Cancel`.
public final class PlacementState {
    /// The interval at which unanswered calls are resent.
    static final Duration RESEND_INTERVAL = Duration.ofMillis(200);
    /// The interval at which unanswered queries are resent. It is shorter than `RESEND_INTERVAL`, because all
    /// further steps wait for the queries.
    static final Duration QUERY_RESEND_INTERVAL = Duration.ofMillis(150);
    /// The initial timeout for a query. It doubles after each attempt that times out, so that busy nodes are not
    /// queried faster than they can respond.
    static final Duration QUERY_TIMEOUT = Duration.ofMillis(600);
    /// The maximum timeout for a query. It leaves enough time to reserve a session before the lock on the session
    /// key expires.
    static final Duration MAX_QUERY_TIMEOUT = Duration.ofMillis(1_800);
    /// The query timeout that applies once only unreachable nodes have yet to respond.
    static final Duration UNREACHABLE_QUERY_TIMEOUT = Duration.ofMillis(100);
    /// A placement gives up its lock this long before the lock expires.
    static final Duration TOKEN_EXPIRY_MARGIN = Duration.ofMillis(500);
    /// The interval between the queries of a queued request. Requests further back in the queue use a multiple of
    /// this interval.
    static final Duration POLL_INTERVAL = Duration.ofMillis(400);
    /// A queued request adds one `POLL_INTERVAL` to its polling interval for every this many positions in the
    /// queue.
    static final int POSITIONS_PER_POLL_STEP = 16;
    /// The maximum interval between the queries of a queued request.
    static final Duration MAX_POLL_INTERVAL = Duration.ofSeconds(4);
    /// A request is abandoned if the waiting user does not renew it within this time.
    public static final Duration RENEWAL_TIMEOUT = Duration.ofSeconds(60);
    /// How long a finished placement keeps trying to release its lock and leave the nodes' queues. After this time,
    /// the nodes have expired the request themselves.
    static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(10);

    /// The values that stay constant during a placement.
    /// @param requestId the idempotency key, which stays the same if the user retries at another gateway
    /// @param requester the unique ID of this placement, made of the gateway's name and a random part
    record Request(PlacementRequest placementRequest, String requestId, String requester) {}

    sealed interface Phase {
        /// The placement is waiting for the lock on the session key.
        /// @param startedAt the earliest time at which the lock may have been granted
        record Locking(Optional<NodeName> lockServer, Instant startedAt, Instant nextSendAt) implements Phase {}

        /// The placement holds the lock and is querying the nodes.
        /// @param startedAt the earliest time at which the lock may have been granted
        /// @param queriedAt when the latest batch of nodes was queried
        /// @param queried the queried nodes, in order
        /// @param reports the responses in the current attempt
        record Querying(
                HeldLock heldLock,
                Instant startedAt,
                Instant queriedAt,
                Instant nextSendAt,
                Set<NodeName> queried,
                Map<NodeName, Report> reports)
                implements Phase {}

        /// @param next the nodes to try, in order, if the node `at` refuses the reservation
        record Reserving(
                HeldLock heldLock,
                Instant startedAt,
                Instant nextSendAt,
                NodeName at,
                PlacementCall.Reserve call,
                List<CapacitySurvey.AvailableNode> next)
                implements Phase {}

        record Pausing(Instant until) implements Phase {}

        /// @param pending the calls that have not been answered yet
        record Finishing(PlacementOutcome outcome, Instant until, Instant nextSendAt, List<Send> pending)
                implements Phase {}
    }

    /// @param by the lock server that issued the token
    record HeldLock(FencingToken token, NodeName by, Optional<NodeName> holder, boolean unsettled) {}

    /// A call to send to a node. The response is reported as `PlacementEvent.ReplyReceived`.
    public record Send(NodeName to, PlacementCall call) {}

    public record Step(PlacementState next, List<Send> sends) {
        public Step {
            sends = List.copyOf(sends);
        }
    }

    /// The state that a placement keeps across attempts. The lists are ordered and have no duplicates, so that the
    /// same events always produce the same calls.
    /// @param lastToken the sequence number of the latest fencing token
    /// @param timeouts how many attempts failed because a supposedly reachable node did not respond
    /// @param queuedSince when the user started waiting for capacity
    /// @param ignoreUnresponsive whether the user chose not to wait for unresponsive nodes
    /// @param unconfirmed the nodes on which an earlier reservation may still succeed. A node leaves this list when
    ///     it answers a query with a later token
    /// @param touched the nodes that may have stored state for this request
    /// @param renewed when the user last renewed the request
    record Progress(
            long lastToken,
            int attempts,
            int timeouts,
            Optional<Instant> queuedSince,
            boolean ignoreUnresponsive,
            List<NodeName> unconfirmed,
            List<NodeName> touched,
            Instant renewed) {
        Progress {
            unconfirmed = List.copyOf(unconfirmed);
            touched = List.copyOf(touched);
        }
    }

    final Request request;
    final KnownNodes knownNodes;
    final Phase phase;
    final PlacementStage stage;
    final Progress progress;

    PlacementState(Request request, KnownNodes knownNodes, Phase phase, PlacementStage stage, Progress progress) {
        this.request = request;
        this.knownNodes = knownNodes;
        this.phase = phase;
        this.stage = stage;
        this.progress = progress;
    }

    /// @param requestId the idempotency key of the request
    /// @param requester the unique ID of this placement
    public static Step start(
            PlacementRequest placementRequest, String requestId, String requester, KnownNodes knownNodes, Instant now) {
        return start(placementRequest, requestId, requester, knownNodes, new PlacementEvent.Tick(), now);
    }

    /// @param first the event that comes before the first attempt
    public static Step start(
            PlacementRequest placementRequest,
            String requestId,
            String requester,
            KnownNodes knownNodes,
            PlacementEvent first,
            Instant now) {
        PlacementRequest settled = withHome(placementRequest, knownNodes);
        Progress progress = new Progress(0, 0, 0, Optional.empty(), false, List.of(), List.of(), now);
        PlacementState fresh = new PlacementState(
                new Request(settled, requestId, requester),
                knownNodes,
                new Phase.Pausing(now),
                new PlacementStage.Looking(),
                progress);
        return fresh.on(first, now);
    }

    /// @param now the current time, always from the same monotonic clock
    public Step on(PlacementEvent event, Instant now) {
        PlacementChange change = new PlacementChange(this, now);
        change.apply(event);
        return change.step();
    }

    /// Updates the location of the user's home directory. The directory can move while the user waits, for example
    /// when its replica is promoted. If a placement attempt is in progress, this method changes nothing.
    public PlacementState withCurrentHome(HomeLocation home) {
        if (!isPaused() || !(home instanceof HomeLocation.Local(var recorded, var storage))) return this;
        Optional<NodeName> node = recorded.isEmpty() && storage.isEmpty() ? betterNewHome() : recorded;
        if (node.isEmpty()) return this;
        PlacementRequest current = request.placementRequest().with(new HomeLocation.Local(node, storage));
        Request moved = new Request(current, request.requestId(), request.requester());
        return new PlacementState(moved, knownNodes, phase, stage, progress);
    }

    /// Returns another node for a user without a home, if the selected node has become full or unsuitable. The
    /// selection stays if a session may have created the home on that node.
    private Optional<NodeName> betterNewHome() {
        PlacementRequest current = request.placementRequest();
        if (!(current.home() instanceof HomeLocation.Local local)
                || !progress.unconfirmed().isEmpty()) return Optional.empty();
        Optional<KnownNode> selected = local.node().flatMap(knownNodes::member).filter(KnownNode::isUp);
        if (selected.isEmpty()) return Optional.empty();
        boolean isEligible = Eligibility.of(selected.get(), current).isEmpty();
        if (isEligible && current.fitsIn(selected.get().load())) return Optional.empty();
        Owner user = current.key().owner();
        return knownNodes
                .newHome(current)
                .flatMap(knownNodes::member)
                .filter(other -> !isEligible || current.fitsIn(other.load()))
                .filter(_ -> selected.get()
                        .keys()
                        .filter(keys ->
                                keys.stream().noneMatch(key -> key.owner().equals(user)))
                        .isPresent())
                .map(KnownNode::name);
    }

    public PlacementStage stage() {
        return stage;
    }

    /// Returns the latest time at which the next tick must be delivered.
    public Instant nextTickAt() {
        return switch (phase) {
            case Phase.Locking locking -> locking.nextSendAt();
            case Phase.Querying querying -> querying.nextSendAt();
            case Phase.Reserving reserving -> reserving.nextSendAt();
            case Phase.Pausing(var until) -> until;
            case Phase.Finishing finishing -> finishing.nextSendAt();
        };
    }

    /// Returns whether the placement is paused until a timer expires or an event arrives.
    public boolean isPaused() {
        return phase instanceof Phase.Pausing;
    }

    /// Returns the number of attempts so far.
    public int attempts() {
        return progress.attempts();
    }

    /// Returns the number of attempts that failed because a supposedly reachable node did not respond in time.
    public int timeouts() {
        return progress.timeouts();
    }

    /// Returns whether the placement has finished and has no calls left to send.
    public boolean isDone() {
        return phase instanceof Phase.Finishing finishing && finishing.pending().isEmpty();
    }

    private static PlacementRequest withHome(PlacementRequest placementRequest, KnownNodes knownNodes) {
        if (placementRequest.home() instanceof HomeLocation.Local(var node, var storage) && node.isEmpty())
            return placementRequest.with(new HomeLocation.Local(knownNodes.newHome(placementRequest), storage));
        return placementRequest;
    }
}
