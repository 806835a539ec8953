package org.carrel.domain.placement;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.FencingToken;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.node.NodeAnswer.Report;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.placement.PlacementState.HeldLock;
import org.carrel.domain.placement.PlacementState.Phase;
import org.carrel.domain.placement.PlacementState.Phase.Finishing;
import org.carrel.domain.placement.PlacementState.Phase.Locking;
import org.carrel.domain.placement.PlacementState.Phase.Pausing;
import org.carrel.domain.placement.PlacementState.Phase.Querying;
import org.carrel.domain.placement.PlacementState.Phase.Reserving;
import org.carrel.domain.placement.PlacementState.Progress;
import org.carrel.domain.placement.PlacementState.Send;
import org.carrel.domain.session.Session;
import org.carrel.domain.text.Message;

/// A mutable working copy of a `PlacementState`, which applies one event and is then discarded.
final class PlacementChange {
    private final PlacementState.Request request;
    private final PlacementRequest placementRequest;
    private final Instant now;
    private final List<Send> sends = new ArrayList<>();
    private final List<NodeName> unconfirmed;
    private final List<NodeName> touched;
    private KnownNodes knownNodes;
    private Phase phase;
    private PlacementStage stage;
    private long lastToken;
    private int attempts;
    private int timeouts;
    private Optional<Instant> queuedSince;
    private boolean ignoreUnresponsive;
    private Instant renewed;

    PlacementChange(PlacementState before, Instant now) {
        this.request = before.request;
        this.placementRequest = before.request.placementRequest();
        this.now = now;
        this.knownNodes = before.knownNodes;
        this.phase = before.phase;
        this.stage = before.stage;
        this.lastToken = before.progress.lastToken();
        this.attempts = before.progress.attempts();
        this.timeouts = before.progress.timeouts();
        this.queuedSince = before.progress.queuedSince();
        this.ignoreUnresponsive = before.progress.ignoreUnresponsive();
        this.unconfirmed = new ArrayList<>(before.progress.unconfirmed());
        this.touched = new ArrayList<>(before.progress.touched());
        this.renewed = before.progress.renewed();
    }

    PlacementState.Step step() {
        Progress notes = new Progress(
                lastToken, attempts, timeouts, queuedSince, ignoreUnresponsive, unconfirmed, touched, renewed);
        return new PlacementState.Step(new PlacementState(request, knownNodes, phase, stage, notes), sends);
    }

    void apply(PlacementEvent event) {
        switch (event) {
            case PlacementEvent.ReplyReceived(var from, var call, var reply) -> onReply(from, call, reply);
            case PlacementEvent.MembersChanged(var newer) -> updateMembers(newer);
            case PlacementEvent.StartElsewhere() -> {
                ignoreUnresponsive = true;
                if (phase instanceof Pausing) phase = new Pausing(now);
            }
            case PlacementEvent.HomeMoving(var progress) -> {
                if (phase instanceof Pausing) {
                    stage = progress;
                    pause(PlacementState.RENEWAL_TIMEOUT);
                }
            }
            case PlacementEvent.HomeSettled() -> {
                if (phase instanceof Pausing) pause(Duration.ZERO);
            }
            case PlacementEvent.Renew() -> renewed = now;
            case PlacementEvent.Leave() ->
                giveUp(Message.of("start.left-queue", "the user left the queue"), NodeEvent.Extent.LINE);
            case PlacementEvent.Cancel() -> giveUp(PlacementOutcome.Abandoned.CANCELED, NodeEvent.Extent.ALL);
            case PlacementEvent.Tick() -> {}
        }
        if (isPast(renewed.plus(PlacementState.RENEWAL_TIMEOUT)))
            giveUp(Message.of("start.abandoned", "the client stopped waiting for the session"), NodeEvent.Extent.LINE);
        runTimers();
    }

    // ---- Responses

    private void onReply(NodeName from, PlacementCall call, PlacementReply reply) {
        if (phase instanceof Finishing finishing) {
            List<Send> pending = finishing.pending().stream()
                    .filter(send -> !send.equals(new Send(from, call)))
                    .toList();
            phase = new Finishing(finishing.outcome(), finishing.until(), finishing.nextSendAt(), pending);
            if (reply instanceof PlacementReply.OfKeyLock(var late)) releaseLateToken(from, late);
            return;
        }
        switch (reply) {
            case PlacementReply.OfKeyLock(var answer) -> onLockReply(from, call, answer);
            case PlacementReply.OfQuota notAsked -> {}
            case PlacementReply.OfAgent(var answer) -> onAgentReply(from, call, answer);
        }
    }

    private void onLockReply(NodeName from, PlacementCall call, KeyLockAnswer answer) {
        if (!(phase instanceof Locking locking) || !call.equals(acquireCall())) {
            releaseLateToken(from, answer);
            return;
        }
        switch (answer) {
            case KeyLockAnswer.Acquired(var token, var left, var holder, var unsettled) -> {
                lastToken = token.number();
                queryNodes(new HeldLock(token, from, holder, unsettled), locking.startedAt());
            }
            case KeyLockAnswer.HeldByOther(var again) ->
                phase = new Locking(locking.lockServer(), now, now.plus(again));
            case KeyLockAnswer.Overloaded(var again) -> phase = new Locking(locking.lockServer(), now, now.plus(again));
            case KeyLockAnswer.Acknowledged() -> {}
        }
    }

    /// Releases a lock that was granted after this placement stopped waiting for it. The lock would otherwise block
    /// other requests.
    private void releaseLateToken(NodeName from, KeyLockAnswer answer) {
        if (!(answer instanceof KeyLockAnswer.Acquired yours)) return;
        // Record the sequence number. Otherwise the lock server would treat the next `Acquire` as a duplicate.
        lastToken = Math.max(lastToken, yours.token().number());
        if (heldLock().map(HeldLock::token).equals(Optional.of(yours.token()))) return;
        releaseToken(new HeldLock(yours.token(), from, yours.holder(), yours.unsettled()));
    }

    private void onAgentReply(NodeName from, PlacementCall call, NodeAnswer answer) {
        switch (phase) {
            case Querying querying -> {
                if (call instanceof PlacementCall.Query(var ask, var _, var _)
                        && ask.token().equals(querying.heldLock().token())) onReport(querying, from, answer);
            }
            case Reserving reserving -> {
                if (call.equals(reserving.call()) && from.equals(reserving.at())) onReservationReply(reserving, answer);
            }
            case Pausing pausing -> {
                // The response arrived after the attempt was abandoned, but the session was still granted to this user.
                if (unconfirmed.contains(from) && answer instanceof NodeAnswer.Granted(var session))
                    placed(from, session, true);
            }
            case Locking locking -> {}
            case Finishing finishing -> {}
        }
    }

    private void onReport(Querying querying, NodeName from, NodeAnswer answer) {
        if (!(answer instanceof Report report) || !querying.queried().contains(from)) return;
        Map<NodeName, Report> reports = new LinkedHashMap<>(querying.reports());
        reports.put(from, report);
        // The node has seen the current token, so a reservation with an earlier token can no longer succeed.
        unconfirmed.remove(from);
        phase = new Querying(
                querying.heldLock(),
                querying.startedAt(),
                querying.queriedAt(),
                querying.nextSendAt(),
                querying.queried(),
                reports);
    }

    private void onReservationReply(Reserving reserving, NodeAnswer answer) {
        NodeName at = reserving.at();
        switch (answer) {
            case NodeAnswer.Granted(var session) -> placed(at, session, true);
            case NodeAnswer.Existing(var session) -> placed(at, session, false);
            case NodeAnswer.Withdrawn() -> giveUp(PlacementOutcome.Abandoned.ALREADY_CANCELED, NodeEvent.Extent.LINE);
            case NodeAnswer.Superseded(var by) -> superseded(at, by, reserving.heldLock());
            case NodeAnswer.Restarted(var epoch) -> retry(at, reserving.heldLock());
            case NodeAnswer.Full full -> reserveAtNextNode(reserving);
            case NodeAnswer.Draining() -> reserveAtNextNode(reserving);
            case NodeAnswer.Impossible(var reason) -> reserveAtNextNode(reserving);
            case NodeAnswer.Report report -> {}
            case NodeAnswer.Current now -> {}
            case NodeAnswer.Nothing nothing -> {}
        }
    }

    private void superseded(NodeName at, FencingToken by, HeldLock heldLock) {
        lastToken = Math.max(lastToken, by.number());
        retry(at, heldLock);
    }

    private void retry(NodeName at, HeldLock heldLock) {
        unconfirmed.remove(at);
        releaseToken(heldLock);
        pause(jitter());
    }

    // ---- A single attempt

    private void lock() {
        attempts++;
        phase = new Locking(knownNodes.lockServer(placementRequest.key(), now), now, now);
    }

    private void queryNodes(HeldLock heldLock, Instant startedAt) {
        Set<NodeName> asked = new LinkedHashSet<>(knownNodes.possibleHolders(placementRequest));
        heldLock.holder().filter(this::isMember).ifPresent(asked::add);
        // A node that has left the cluster may have run the job first.
        unconfirmed.stream()
                .filter(node -> isMember(node) || placementRequest.runsAtMostOnce())
                .forEach(asked::add);
        phase = new Querying(heldLock, startedAt, now, now, asked, Map.of());
    }

    /// Decides the next step after all queried nodes have responded or timed out.
    private void decide(Querying querying) {
        Optional<FencingToken> later = querying.reports().values().stream()
                .flatMap(report -> report.laterToken().stream())
                .max(Comparator.naturalOrder());
        List<NodeName> unresponsive = nodesToWaitFor(querying);
        Optional<CapacitySurvey.ExistingSession> holder = CapacitySurvey.holder(querying.reports());
        if (holder.isPresent()) {
            placed(holder.get().node(), holder.get().session(), false);
        } else if (querying.reports().values().stream().anyMatch(Report::canceled)) {
            giveUp(PlacementOutcome.Abandoned.ALREADY_CANCELED, NodeEvent.Extent.LINE);
        } else if (later.isPresent()) {
            lastToken = Math.max(lastToken, later.get().number());
            releaseToken(querying.heldLock());
            pause(jitter());
        } else if (!unresponsive.isEmpty()) {
            releaseToken(querying.heldLock());
            stage = new PlacementStage.HolderUnresponsive(unresponsive);
            if (unresponsive.stream().anyMatch(knownNodes::isUp)) timeouts++;
            pause(PlacementState.POLL_INTERVAL);
        } else choose(querying);
    }

    /// A job is stricter than other sessions, because it must not run twice (docs/adr/0122). Any node may have run a
    /// repeated job, and even a new job waits for a node that may have received its reservation.
    private List<NodeName> nodesToWaitFor(Querying querying) {
        if (placementRequest.runsAtMostOnce() && !ignoreUnresponsive)
            return querying.queried().stream()
                    .filter(node -> !querying.reports().containsKey(node))
                    .toList();
        if (!placementRequest.runsAtMostOnce() && ignoreUnresponsive) return List.of();
        return CapacitySurvey.unresponsiveHolders(querying, knownNodes, placementRequest, unconfirmed);
    }

    private void choose(Querying querying) {
        List<NodeName> candidates = knownNodes.candidates(placementRequest);
        List<CapacitySurvey.AvailableNode> ranked = new ArrayList<>();
        for (int from = 0; from < candidates.size(); from += KnownNodes.QUERY_BATCH_SIZE) {
            List<NodeName> batch =
                    candidates.subList(from, Math.min(candidates.size(), from + KnownNodes.QUERY_BATCH_SIZE));
            if (!querying.queried().containsAll(batch)) {
                if (ranked.isEmpty()) {
                    queryMoreNodes(querying, batch);
                    return;
                }
                break;
            }
            ranked.addAll(CapacitySurvey.ranked(batch, querying.reports(), placementRequest));
        }
        // Prefer a node with a warm session, because an immediate start matters more than the best placement.
        ranked.sort(Comparator.comparing(room -> !room.warm()));
        if (candidates.isEmpty()) onNoCandidates(querying);
        else if (ranked.isEmpty()) onNoCapacity(querying, candidates);
        else if (isPast(querying.startedAt().plus(KeyLock.TOKEN_TTL).minus(PlacementState.TOKEN_EXPIRY_MARGIN))) {
            releaseToken(querying.heldLock());
            pause(Duration.ZERO);
        } else reserveAt(ranked, querying.heldLock(), querying.startedAt());
    }

    private void queryMoreNodes(Querying querying, List<NodeName> more) {
        Set<NodeName> asked = new LinkedHashSet<>(querying.queried());
        asked.addAll(more);
        phase = new Querying(querying.heldLock(), querying.startedAt(), now, now, asked, querying.reports());
    }

    private void onNoCandidates(Querying querying) {
        if (placementRequest.home() instanceof HomeLocation.Local(var home, var _)
                && home.isPresent()
                && placementRequest.chosen().isEmpty()) {
            releaseToken(querying.heldLock());
            Message reason = knownNodes
                    .member(home.get())
                    .flatMap(member -> Eligibility.of(member, placementRequest))
                    .orElse(Message.of("server.gone", "is no longer in the cluster"));
            stage = new PlacementStage.HomeUnavailable(home.get(), reason);
            pause(PlacementState.POLL_INTERVAL);
        } else
            finish(
                    new PlacementOutcome.Unplaceable(Eligibility.explainNoEligibleNode(knownNodes, placementRequest)),
                    Optional.of(querying.heldLock()),
                    NodeEvent.Extent.LINE);
    }

    private void onNoCapacity(Querying querying, List<NodeName> candidates) {
        Optional<Message> problem = CapacitySurvey.blockingProblem(candidates, querying.reports());
        if (problem.filter(this::endsWithMove).isPresent()) {
            releaseToken(querying.heldLock());
            if (!(stage instanceof PlacementStage.MovingHome)) stage = new PlacementStage.MovingHome(0);
            pause(PlacementState.POLL_INTERVAL);
            return;
        }
        if (problem.isPresent()) {
            finish(
                    new PlacementOutcome.Unplaceable(problem.get()),
                    Optional.of(querying.heldLock()),
                    NodeEvent.Extent.LINE);
            return;
        }
        releaseToken(querying.heldLock());
        if (candidates.stream().noneMatch(querying.reports()::containsKey)) {
            // No candidate responded, so it is not known that the nodes are full.
            timeouts++;
            pause(PlacementState.POLL_INTERVAL);
            return;
        }
        boolean isFirst = queuedSince.isEmpty();
        if (isFirst) queuedSince = Optional.of(now);
        stage = new PlacementStage.Queued(CapacitySurvey.position(candidates, querying.reports()));
        // Query again immediately, because the request joins the nodes' queues only with its second query.
        pause(isFirst ? Duration.ZERO : pollInterval());
    }

    /// The source of a move knows the home's new location a moment before this gateway does.
    private boolean endsWithMove(Message problem) {
        boolean wasWaiting = !(stage instanceof PlacementStage.Looking);
        return placementRequest.chosen().isEmpty()
                && (problem.key().equals(PlacementStage.MovingHome.PROBLEM_KEY)
                        || wasWaiting && problem.key().equals("home.elsewhere"));
    }

    private void reserveAt(List<CapacitySurvey.AvailableNode> ranked, HeldLock heldLock, Instant startedAt) {
        CapacitySurvey.AvailableNode best = ranked.getFirst();
        addIfAbsent(touched, best.node());
        addIfAbsent(unconfirmed, best.node());
        PlacementCall.Reserve call = new PlacementCall.Reserve(
                placementRequest.key(),
                request.requestId(),
                heldLock.token(),
                best.epoch(),
                waited().orElse(Duration.ZERO),
                placementRequest.selection(),
                placementRequest.purpose());
        phase = new Reserving(heldLock, startedAt, now, best.node(), call, ranked.subList(1, ranked.size()));
    }

    private void reserveAtNextNode(Reserving reserving) {
        // The node stays unconfirmed, because a delayed or duplicated reservation may still reach the node and succeed.
        // Such a stray session is stopped later. That is too late for a job, which first needs a new token.
        if (!reserving.next().isEmpty() && !placementRequest.runsAtMostOnce()) {
            reserveAt(reserving.next(), reserving.heldLock(), reserving.startedAt());
            return;
        }
        // The nodes had capacity a moment ago, so retry after only a short delay.
        releaseToken(reserving.heldLock());
        pause(jitter());
    }

    // ---- Completion

    private void placed(NodeName at, Session session, boolean isNew) {
        Optional<HeldLock> heldLock = heldLock();
        unconfirmed.remove(at);
        touched.remove(at);
        finish(new PlacementOutcome.Placed(at, session, isNew), Optional.empty(), NodeEvent.Extent.SERVED);
        heldLock.ifPresent(known -> addPendingCall(known.by(), releaseCall(known, Optional.of(at))));
    }

    private void giveUp(Message reason, NodeEvent.Extent extent) {
        if (phase instanceof Finishing) return;
        Phase before = phase;
        // If a reservation may be in progress, let the token expire instead of releasing it.
        finish(
                new PlacementOutcome.Abandoned(reason),
                heldLock().filter(known -> !(before instanceof Reserving)),
                extent);
        // Keep the lock request pending, so that a token that is still issued is released on arrival.
        if (before instanceof Locking locking)
            locking.lockServer().ifPresent(node -> addPendingCall(node, acquireCall()));
    }

    private void finish(PlacementOutcome outcome, Optional<HeldLock> heldLock, NodeEvent.Extent extent) {
        phase = new Finishing(outcome, now.plus(PlacementState.CLEANUP_TIMEOUT), now, List.of());
        stage = new PlacementStage.Finished(outcome);
        heldLock.ifPresent(known -> addPendingCall(known.by(), releaseCall(known, Optional.empty())));
        for (NodeName node : touched) {
            // Cancel reservations that may still be in progress on nodes other than the session's node.
            boolean isStray = outcome instanceof PlacementOutcome.Placed && unconfirmed.contains(node);
            addPendingCall(node, withdrawCall(isStray ? NodeEvent.Extent.UNREADY : extent));
        }
    }

    private void addPendingCall(NodeName to, PlacementCall call) {
        if (!(phase instanceof Finishing finishing)) return;
        List<Send> pending = new ArrayList<>(finishing.pending());
        pending.add(new Send(to, call));
        phase = new Finishing(finishing.outcome(), finishing.until(), finishing.nextSendAt(), List.copyOf(pending));
    }

    // ---- Timers

    private void runTimers() {
        if (phase instanceof Pausing(var until) && isPast(until)) lock();
        if (phase instanceof Locking locking && isPast(locking.nextSendAt())) sendAcquire(locking);
        if (phase instanceof Querying querying) waitForReports(querying);
        if (phase instanceof Reserving reserving) waitForReservation(reserving);
        if (phase instanceof Finishing finishing && isPast(finishing.nextSendAt())) sendPendingCalls(finishing);
    }

    private void sendAcquire(Locking locking) {
        Optional<NodeName> lockServer = knownNodes.lockServer(placementRequest.key(), now);
        Instant startedAt = lockServer.equals(locking.lockServer()) ? locking.startedAt() : now;
        phase = new Locking(lockServer, startedAt, now.plus(PlacementState.RESEND_INTERVAL));
        lockServer.ifPresent(node -> sends.add(new Send(node, acquireCall())));
    }

    private void waitForReports(Querying querying) {
        if (isPast(querying.nextSendAt())) querying = sendQueries(querying);
        if (isPast(querying.queriedAt().plus(timeoutForMissingReports(querying)))) decide(querying);
    }

    private Duration timeoutForMissingReports(Querying querying) {
        Duration timeout = Duration.ZERO;
        for (NodeName node : querying.queried()) {
            if (querying.reports().containsKey(node)) continue;
            if (knownNodes.isUp(node)) return queryTimeout();
            timeout = PlacementState.UNREACHABLE_QUERY_TIMEOUT;
        }
        return timeout;
    }

    private Duration queryTimeout() {
        Duration longer = PlacementState.QUERY_TIMEOUT.multipliedBy(1L << Math.min(timeouts, 2));
        return longer.compareTo(PlacementState.MAX_QUERY_TIMEOUT) < 0 ? longer : PlacementState.MAX_QUERY_TIMEOUT;
    }

    private Querying sendQueries(Querying querying) {
        Querying sent = new Querying(
                querying.heldLock(),
                querying.startedAt(),
                querying.queriedAt(),
                now.plus(PlacementState.QUERY_RESEND_INTERVAL),
                querying.queried(),
                querying.reports());
        phase = sent;
        Set<NodeName> candidates =
                queuedSince.isEmpty() ? Set.of() : Set.copyOf(knownNodes.candidates(placementRequest));
        for (NodeName node : querying.queried()) {
            if (querying.reports().containsKey(node)) continue;
            boolean isQueued = candidates.contains(node);
            if (isQueued) addIfAbsent(touched, node);
            sends.add(new Send(
                    node,
                    new PlacementCall.Query(
                            new NodeEvent.Query(
                                    placementRequest.key(),
                                    placementRequest.demand(),
                                    request.requestId(),
                                    request.requester(),
                                    querying.heldLock().token(),
                                    isQueued ? waited() : Optional.empty(),
                                    pollInterval()),
                            placementRequest.selection(),
                            placementRequest.purpose())));
        }
        return sent;
    }

    private void waitForReservation(Reserving reserving) {
        boolean isLate =
                isPast(reserving.startedAt().plus(KeyLock.TOKEN_TTL).minus(PlacementState.TOKEN_EXPIRY_MARGIN));
        if (isLate || !knownNodes.isUp(reserving.at())) {
            // The node may have started the session, so no other node may be asked to reserve until that is known. The
            // token is left to expire.
            stage = new PlacementStage.HolderUnresponsive(List.of(reserving.at()));
            pause(PlacementState.POLL_INTERVAL);
            return;
        }
        if (!isPast(reserving.nextSendAt())) return;
        phase = new Reserving(
                reserving.heldLock(),
                reserving.startedAt(),
                now.plus(PlacementState.RESEND_INTERVAL),
                reserving.at(),
                reserving.call(),
                reserving.next());
        sends.add(new Send(reserving.at(), reserving.call()));
    }

    private void sendPendingCalls(Finishing finishing) {
        boolean isOver = isPast(finishing.until());
        List<Send> pending = isOver ? List.of() : finishing.pending();
        phase = new Finishing(
                finishing.outcome(), finishing.until(), now.plus(PlacementState.RESEND_INTERVAL), pending);
        sends.addAll(pending);
    }

    private void updateMembers(KnownNodes newer) {
        boolean roomAppeared =
                queuedSince.isPresent() && CapacitySurvey.roomAppeared(knownNodes, newer, placementRequest);
        knownNodes = newer;
        if (roomAppeared && phase instanceof Pausing) phase = new Pausing(now);
    }

    // ---- Messages

    private PlacementCall acquireCall() {
        return new PlacementCall.ForKeyLock(
                new KeyLockCall.Acquire(placementRequest.key(), request.requester(), lastToken));
    }

    private PlacementCall releaseCall(HeldLock heldLock, Optional<NodeName> at) {
        return new PlacementCall.ForKeyLock(new KeyLockCall.Release(placementRequest.key(), heldLock.token(), at));
    }

    private PlacementCall withdrawCall(NodeEvent.Extent extent) {
        return PlacementCall.Withdraw.of(placementRequest.key(), request.requestId(), extent);
    }

    /// Releases the lock. The call is not retried, because the lock expires anyway.
    private void releaseToken(HeldLock heldLock) {
        sends.add(new Send(heldLock.by(), releaseCall(heldLock, Optional.empty())));
    }

    private Optional<HeldLock> heldLock() {
        return switch (phase) {
            case Querying querying -> Optional.of(querying.heldLock());
            case Reserving reserving -> Optional.of(reserving.heldLock());
            case Locking locking -> Optional.empty();
            case Pausing pausing -> Optional.empty();
            case Finishing finishing -> Optional.empty();
        };
    }

    private void pause(Duration time) {
        phase = new Pausing(now.plus(time));
    }

    private Optional<Duration> waited() {
        return queuedSince.map(since -> Duration.between(since, now));
    }

    private Duration pollInterval() {
        int position = stage instanceof PlacementStage.Queued(var place) ? place : 1;
        Duration again =
                PlacementState.POLL_INTERVAL.multipliedBy(1 + position / PlacementState.POSITIONS_PER_POLL_STEP);
        return again.compareTo(PlacementState.MAX_POLL_INTERVAL) < 0 ? again : PlacementState.MAX_POLL_INTERVAL;
    }

    /// Returns a pseudorandom delay, so that competing requests do not collide again. The delay is 20 to 99 ms at
    /// first and grows with each attempt.
    private Duration jitter() {
        long draw = StableHash.of(List.of(request.requester(), Integer.toString(attempts))) >>> 1;
        return Duration.ofMillis(20 + draw % 80 * Math.min(attempts, 8));
    }

    private static void addIfAbsent(List<NodeName> nodes, NodeName node) {
        if (!nodes.contains(node)) nodes.add(node);
    }

    private boolean isMember(NodeName node) {
        return knownNodes.member(node).isPresent();
    }

    private boolean isPast(Instant moment) {
        return !now.isBefore(moment);
    }
}
