package org.carrel.session.placement;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.carrel.cluster.JoinWait;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.placement.Eligibility;
import org.carrel.domain.placement.ExpectedWait;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementEvent;
import org.carrel.domain.placement.PlacementOutcome;
import org.carrel.domain.placement.PlacementReply;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.placement.PlacementState;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.session.Homes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Finds a node for one session request by running a `PlacementState` state machine. This class provides the event
/// queue, the timer and the calls to other nodes.
///
/// If no client polls the placement for `PlacementState.RENEWAL_TIMEOUT`, the placement ends.
final class Placement {
    private static final Logger log = LoggerFactory.getLogger(Placement.class);
    /// How often the placement checks for changes in the known nodes.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private final PlacementRequest request;
    private final String ticket;
    private final String placementId;
    private final Context context;
    private final BlockingQueue<PlacementEvent> events = new LinkedBlockingQueue<>();
    /// The calls to nodes that are still waiting for a response. Such a call is not sent again, because the
    /// connection between nodes is reliable.
    private final Set<PlacementState.Send> inFlight = ConcurrentHashMap.newKeySet();
    /// The nodes that have responded to a query without reporting a problem with the app.
    private final Set<NodeName> willingNodes = ConcurrentHashMap.newKeySet();
    private final ConcurrencyLimiter.Permit permit;
    private final long startNanos = System.nanoTime();
    /// The end of all waits for joining nodes and announcements. It counts from the arrival of the request.
    private final Instant joinDeadline;
    /// The events that arrived while this placement was waiting for a permit from the `ConcurrencyLimiter`.
    private final List<PlacementEvent> deferred = new ArrayList<>();
    private PlacementStage stage = new PlacementStage.Looking();
    private boolean isReported;
    private int attempts;
    private int timeouts;
    private volatile boolean startsElsewhere;
    private volatile @Nullable Thread thread;

    /// The dependencies that all placements of a gateway share.
    /// @param waits estimates the wait at a position in the queue
    /// @param completion called when a placement finishes
    /// @param limiter limits how many placements query nodes concurrently
    record Context(
            NodeTracker nodeTracker,
            Homes homes,
            Placements.CallSender calls,
            ConcurrencyLimiter limiter,
            PlacementReadiness ready,
            InstantSource time,
            BiFunction<Integer, PlacementRequest, Optional<ExpectedWait>> waits,
            Consumer<Placement> completion) {}

    Placement(PlacementRequest request, String ticket, String placementId, Context context) {
        this.request = request;
        this.ticket = ticket;
        this.placementId = placementId;
        this.context = context;
        this.joinDeadline = context.time().instant().plus(JoinWait.TIMEOUT);
        this.permit = context.limiter().newPermit(() -> events.add(new PlacementEvent.Tick()));
    }

    void start() {
        thread = Thread.ofVirtual().name("placement-" + placementId).start(this::run);
    }

    /// Aborts the placement because Carrel is shutting down. A waiting client must send its request again, to
    /// another gateway or to the restarted Carrel.
    void close() {
        Thread running = thread;
        if (running != null) running.interrupt();
    }

    PlacementRequest request() {
        return request;
    }

    synchronized boolean isInLine() {
        return stage instanceof PlacementStage.Queued;
    }

    String ticket() {
        return ticket;
    }

    /// Returns the session if this placement created a new one.
    synchronized Optional<SessionId> startedSession() {
        return stage instanceof PlacementStage.Finished(var placementOutcome)
                        && placementOutcome instanceof PlacementOutcome.Placed(var node, var session, var isNew)
                        && isNew
                ? Optional.of(session.id())
                : Optional.empty();
    }

    /// Returns the result if the placement has succeeded, and `awaitResult` has not yet returned it to any client.
    synchronized Optional<PlacementOutcome.Placed> unreportedResult() {
        return !isReported && stage instanceof PlacementStage.Finished(PlacementOutcome.Placed placed)
                ? Optional.of(placed)
                : Optional.empty();
    }

    void submit(PlacementEvent event) {
        if (event instanceof PlacementEvent.StartElsewhere) startsElsewhere = true;
        events.add(event);
    }

    /// Waits until there is a result to report, and returns the current stage.
    /// @param timeout the maximum time to wait
    /// @param isResult selects the unfinished stages that also count as a result
    synchronized PlacementStage awaitResult(Duration timeout, Predicate<PlacementStage> isResult)
            throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!(stage instanceof PlacementStage.Finished || isResult.test(stage))) {
            long left = deadline - System.nanoTime();
            if (left <= 0) break;
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        if (stage instanceof PlacementStage.Finished) isReported = true;
        return stage;
    }

    private void run() {
        try {
            if (!awaitTurn()) return;
            boolean mayRepeat = true;
            HomeMoveWatch homeMove = new HomeMoveWatch(request, context);
            KnownNodes knownNodes = context.nodeTracker().current();
            PlacementState.Step step = firstStep(homeMove, placementId, knownNodes);
            while (true) {
                PlacementState placementState =
                        step.next().withCurrentHome(context.homes().of(request.key()));
                updateLimiter(placementState);
                step.sends().forEach(this::send);
                if (mayRepeat && hasFoundNoNode(placementState) && isTooEarly(knownNodes)) {
                    mayRepeat = false;
                    permit.release();
                    if (!awaitTurn()) return;
                    if (startsElsewhere) events.add(new PlacementEvent.StartElsewhere());
                    knownNodes = context.nodeTracker().current();
                    step = firstStep(homeMove, placementId + ".2", knownNodes);
                    continue;
                }
                publish(homeMove.explain(placementState.stage()));
                if (placementState.isDone()) return;
                if (placementState.isPaused() && !permit.isWaiting()) permit.release();
                Optional<PlacementEvent> moved = homeMove.poll(placementState);
                if (moved.isPresent()) {
                    // The home's new location must be known before the next attempt.
                    step = placementState
                            .withCurrentHome(context.homes().of(request.key()))
                            .on(moved.get(), now());
                    continue;
                }
                PlacementEvent event = events.poll(pollTimeout(placementState).toNanos(), TimeUnit.NANOSECONDS);
                KnownNodes newer = context.nodeTracker().current();
                boolean nodesChanged = newer != knownNodes;
                if (mayEndRest(placementState, event, nodesChanged) && !permit.acquireOrEnqueue()) {
                    if (event != null && !(event instanceof PlacementEvent.Tick)) deferred.add(event);
                    step = new PlacementState.Step(placementState, List.of());
                    continue;
                }
                if (!deferred.isEmpty() && !permit.isWaiting()) {
                    // Process the client's renewal first, so that the other events do not find the ticket expired.
                    if (event != null) deferred.add(event);
                    event = deferred.removeIf(PlacementEvent.Renew.class::isInstance)
                            ? new PlacementEvent.Renew()
                            : deferred.removeFirst();
                    events.addAll(deferred);
                    deferred.clear();
                } else if (nodesChanged && !permit.isWaiting()) {
                    knownNodes = newer;
                    if (event != null) events.add(event); // Process the node change first.
                    event = new PlacementEvent.MembersChanged(newer);
                }
                step = placementState.on(event == null ? new PlacementEvent.Tick() : event, now());
            }
        } catch (InterruptedException closing) {
            publish(new PlacementStage.Finished(
                    new PlacementOutcome.Abandoned(Message.of("start.shutting-down", "this server is shutting down"))));
            Thread.currentThread().interrupt();
        } catch (RuntimeException broken) {
            log.error("session placement failed unexpectedly key={} ticket={}", request.key(), ticket, broken);
            publish(new PlacementStage.Finished(new PlacementOutcome.Unplaceable(Message.of(
                    "start.internal-error", "an internal error occurred while choosing a server; try again"))));
        } finally {
            permit.release();
            context.completion().accept(this);
        }
    }

    private PlacementState.Step firstStep(HomeMoveWatch homeMove, String requester, KnownNodes knownNodes)
            throws InterruptedException {
        PlacementEvent first = homeMove.firstEvent();
        return PlacementState.start(homeMove.withCurrentHome(), ticket, requester, knownNodes, first, now());
    }

    /// Waits until this node has joined, the request is no longer too early, and the placement has a permit.
    /// @return false if the client has canceled the request
    private boolean awaitTurn() throws InterruptedException {
        while (!context.ready().isReady()) if (!pause()) return false;
        JoinWait joinWait = context.ready().joinWait();
        if (mustWait() && joinWait.tryAddWaiter()) {
            try {
                while (mustWait()) if (!pause()) return false;
            } finally {
                joinWait.removeWaiter();
            }
        }
        while (!permit.acquireOrEnqueue()) if (!pause()) return false;
        return true;
    }

    private boolean mustWait() {
        return now().isBefore(joinDeadline) && isTooEarly(context.nodeTracker().current());
    }

    private boolean pause() throws InterruptedException {
        return !finishIfCanceled(events.poll(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
    }

    /// An unavailable home counts only as the first result, because starting over would lose a place in the queue.
    private boolean hasFoundNoNode(PlacementState placementState) {
        return placementState.stage() instanceof PlacementStage.Finished(PlacementOutcome.Unplaceable _)
                || placementState.stage() instanceof PlacementStage.HomeUnavailable
                        && stage instanceof PlacementStage.Looking;
    }

    private boolean isTooEarly(KnownNodes knownNodes) {
        return context.ready().needsJoiningNode(request) || lacksAnnouncement(knownNodes);
    }

    /// Returns whether a node has responded that it can start the app, and is ineligible only because its announced
    /// status does not list the app yet. This happens for a few seconds after an app was published or installed.
    private boolean lacksAnnouncement(KnownNodes knownNodes) {
        return willingNodes.stream()
                .flatMap(name -> knownNodes.member(name).stream())
                .anyMatch(node -> Eligibility.lacksOnlyApp(node, request));
    }

    /// Reports timeouts and successes to the concurrency limiter.
    private void updateLimiter(PlacementState placementState) {
        boolean isOver = placementState.stage() instanceof PlacementStage.Finished
                && !(stage instanceof PlacementStage.Finished);
        if (placementState.timeouts() > timeouts) context.limiter().onTimeout();
        else if (isOver || placementState.attempts() > Math.max(1, attempts))
            context.limiter().onSuccess();
        attempts = placementState.attempts();
        timeouts = placementState.timeouts();
    }

    private boolean finishIfCanceled(@Nullable PlacementEvent event) {
        if (event instanceof PlacementEvent.StartElsewhere && !deferred.contains(event)) deferred.add(event);
        if (!isCancellation(event)) return false;
        publish(new PlacementStage.Finished(new PlacementOutcome.Abandoned(PlacementOutcome.Abandoned.CANCELED)));
        return true;
    }

    private static boolean isCancellation(@Nullable PlacementEvent event) {
        return event instanceof PlacementEvent.Cancel || event instanceof PlacementEvent.Leave;
    }

    /// Returns whether the event reports that a node has accepted the requested session.
    private static boolean isGrant(@Nullable PlacementEvent event) {
        return event instanceof PlacementEvent.ReplyReceived(var from, var call, PlacementReply.OfAgent(var answer))
                && answer instanceof NodeAnswer.Granted;
    }

    /// Returns whether a paused placement is about to query nodes again. If so, the placement first needs a permit
    /// from the `ConcurrencyLimiter`.
    private boolean mayEndRest(PlacementState placementState, @Nullable PlacementEvent event, boolean nodesChanged) {
        if (!placementState.isPaused() || isCancellation(event) || isGrant(event)) return false;
        return nodesChanged
                || event instanceof PlacementEvent.StartElsewhere
                || !now().isBefore(placementState.nextTickAt());
    }

    /// Returns how long to wait for the next event. While the placement waits for a `ConcurrencyLimiter` permit, no
    /// earlier wake-up is needed, because granting the permit sends an event.
    private Duration pollTimeout(PlacementState placementState) {
        return permit.isWaiting() ? POLL_INTERVAL : untilWake(placementState);
    }

    private Duration untilWake(PlacementState placementState) {
        Duration wait = Duration.between(now(), placementState.nextTickAt());
        if (wait.isNegative()) return Duration.ZERO;
        return wait.compareTo(POLL_INTERVAL) < 0 ? wait.plusMillis(1) : POLL_INTERVAL;
    }

    private synchronized void publish(PlacementStage next) {
        if (next.equals(stage)) return;
        stage = next;
        if (next instanceof PlacementStage.Finished(var placementOutcome))
            log.atLevel(levelOf(placementOutcome))
                    .log(
                            "placement finished user={} app={} name={} ticket={} outcome=\"{}\" attempts={} took_ms={}",
                            request.key().owner(),
                            request.key().app(),
                            request.key().name(),
                            ticket,
                            describe(placementOutcome),
                            attempts,
                            (System.nanoTime() - startNanos) / 1_000_000);
        notifyAll();
    }

    /// A course repeats the early start of each student's editor until there is room.
    private Level levelOf(PlacementOutcome outcome) {
        return request.purpose().isUnclaimed() && !(outcome instanceof PlacementOutcome.Placed)
                ? Level.DEBUG
                : Level.INFO;
    }

    private static String describe(PlacementOutcome placementOutcome) {
        return switch (placementOutcome) {
            case PlacementOutcome.Placed(var node, var session, var isNew) ->
                (isNew ? "started " : "found ") + session.id() + " on " + node;
            case PlacementOutcome.Unplaceable(var reason) -> "not placed: " + reason;
            case PlacementOutcome.Abandoned(var reason) -> "abandoned: " + reason;
        };
    }

    private void send(PlacementState.Send send) {
        if (!inFlight.add(send)) return;
        Thread.ofVirtual().name("place-call-" + send.to()).start(() -> {
            try {
                PlacementReply reply = context.calls().call(send.to(), send.call());
                if (reply instanceof PlacementReply.OfAgent(NodeAnswer.Report report)
                        && report.problem().isEmpty()) willingNodes.add(send.to());
                events.add(new PlacementEvent.ReplyReceived(send.to(), send.call(), reply));
            } catch (IOException unanswered) {
                log.debug("no answer node={} key={} cause=\"{}\"", send.to(), request.key(), unanswered.getMessage());
            } catch (RuntimeException invalid) {
                log.warn("invalid placement response node={} key={}", send.to(), request.key(), invalid);
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            } finally {
                inFlight.remove(send);
            }
        });
    }

    private Instant now() {
        return context.time().instant();
    }
}
