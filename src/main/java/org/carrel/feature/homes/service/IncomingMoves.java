package org.carrel.feature.homes.service;

import static org.carrel.domain.Require.require;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.carrel.base.Loop;
import org.carrel.base.audit.Audit;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.model.MoveReason;
import org.carrel.feature.homes.service.HomeService.Answer;
import org.carrel.feature.homes.service.HomeService.Move;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts the moves of homes to this node, limits how many run at once, and remembers their results.
final class IncomingMoves implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(IncomingMoves.class);
    private static final int MAX_CONCURRENT_MOVES = 4;
    private static final int MAX_WAITING_MOVES = 500;
    private static final int MAX_REMEMBERED_MOVES = 1000;

    /// A move that takes longer gives up its turn, so that a few large homes do not delay a class.
    private static final Duration MAX_TURN = Duration.ofSeconds(15);

    private static final int MAX_LONG_MOVES = 8;
    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(500);

    private final MoveParts parts;
    private final LocalHomes homes;
    private final Predicate<Owner> isLeaving;
    private final Map<Owner, Move> moves = new LinkedHashMap<>();
    private final Set<Owner> manual = new HashSet<>();
    private final TransferQueue queue = new TransferQueue(MAX_CONCURRENT_MOVES, MAX_LONG_MOVES, MAX_TURN);

    IncomingMoves(MoveParts parts, Predicate<Owner> isLeaving) {
        this.parts = parts;
        this.homes = parts.homes;
        this.isLeaving = isLeaving;
    }

    Answer<Move> startManual(Owner user, boolean withFiles) throws IOException, InterruptedException {
        Optional<String> refusal = reasonNotToStore(user);
        if (refusal.isPresent()) return new Answer.Refused<>(refusal.get());
        // The home may have been created or moved a moment ago, and this node may not know that yet.
        Set<NodeName> unreachable =
                LocationRefresh.from(nodesWithHomes(), parts.registry, parts.views.current(), parts.nodes);
        Optional<NodeName> from = parts.registry.of(user);
        if (from.isEmpty() && withFiles && !unreachable.isEmpty())
            return new Answer.Refused<>("could not find out whether " + user + " has a home directory on "
                    + unreachable.iterator().next()
                    + ", which is not responding; try again later, or use --without-files");
        if (parts.registry.isHere(user)
                && (withFiles || parts.copies.find(user, StoredCopy.Kind.HOME).exists()))
            return new Answer.Refused<>(homes.alreadyHere(user));
        refusal = parts.reasonInUse(user);
        if (refusal.isPresent()) return new Answer.Refused<>(refusal.get());
        synchronized (moves) {
            if (manual.size() >= MAX_CONCURRENT_MOVES) return tooMany();
            Optional<Move> present = running(user);
            // An automatic move would neither keep the old directory nor stay for a week.
            if (present.isPresent() && !manual.contains(user))
                return new Answer.Refused<>("the home directory of " + user + " is already moving to " + homes.me());
            if (present.isPresent()) return new Answer.Done<>(present.get());
            Move move = rememberStart(user, from);
            manual.add(user);
            Arrival arrival =
                    new Arrival(parts, user, from.filter(_ -> withFiles), MoveReason.MANUAL, Optional.empty());
            Thread.ofVirtual().name("home-fetch").start(() -> run(move, arrival));
            return new Answer.Done<>(move);
        }
    }

    Answer<Move> start(Owner user, MoveReason reason, Optional<Duration> timeLimit) {
        require(reason != MoveReason.MANUAL, "a manual move needs the checks of its own call");
        Optional<NodeName> from = parts.registry.of(user);
        synchronized (moves) {
            Optional<Move> present = running(user);
            if (present.isPresent()) return new Answer.Done<>(present.get());
            Optional<String> refusal = reasonNotToStore(user).or(() -> parts.reasonToDecline(user, reason));
            if (refusal.isPresent()) return new Answer.Refused<>(refusal.get());
            if (parts.views.current().nodes().stream().anyMatch(NodeFacts::draining))
                return new Answer.Refused<>(homes.me() + " is being drained");
            if (from.isEmpty())
                return new Answer.Refused<>(homes.me() + " does not know the home directory of " + user + " yet");
            if (parts.registry.isHere(user)) return new Answer.Refused<>(homes.alreadyHere(user));
            if (queue.size() >= MAX_WAITING_MOVES || queue.isUnderWay(user)) return tooMany();
            Move move = rememberStart(user, from);
            queue.add(user, () -> run(move, new Arrival(parts, user, from, reason, timeLimit)));
            return new Answer.Done<>(move);
        }
    }

    private Optional<String> reasonNotToStore(Owner user) {
        if (parts.views.current().nodes().stream().anyMatch(NodeFacts::hasEngine))
            return Optional.of(
                    homes.me() + " runs its sessions on an engine and stores no home directories; choose another node");
        if (isLeaving.test(user))
            return Optional.of("the previous move of " + user + " is still making a replica on " + homes.me()
                    + "; try again later");
        return Optional.empty();
    }

    private Answer<Move> tooMany() {
        return new Answer.Refused<>(
                "too many home directories are being moved to " + homes.me() + "; wait until a move has finished");
    }

    private Set<NodeName> nodesWithHomes() {
        return parts.views.current().others().values().stream()
                .filter(other -> !other.name().equals(homes.me()) && ReplicaSurvey.mayStoreHomes(other))
                .map(OtherNode::name)
                .collect(Collectors.toSet());
    }

    private void run(Move move, Arrival arrival) {
        Loop progress = Loop.every(
                        "home-progress", PROGRESS_INTERVAL, () -> update(move, Move.State.COPYING, arrival, ""))
                .start();
        try {
            HomeLocations.Entry entry = arrival.run();
            log.info(
                    "home moved user={} from={} to={} bytes={} files={} reason={} took_ms={}",
                    move.user(),
                    move.from().map(NodeName::value).orElse("none"),
                    move.to(),
                    arrival.bytes(),
                    arrival.hasFiles(),
                    arrival.reason().word(),
                    Duration.between(move.since(), parts.time.instant()).toMillis());
            recordInHistory(move, arrival, entry);
            update(move, Move.State.DONE, arrival, "");
        } catch (IOException | RuntimeException failed) {
            log.warn(
                    "could not move a home directory user={} to={} bytes={} cause={}",
                    move.user(),
                    move.to(),
                    arrival.bytes(),
                    failed.toString());
            update(move, Move.State.FAILED, arrival, String.valueOf(failed.getMessage()));
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            update(move, Move.State.FAILED, arrival, "this node was shut down");
        } finally {
            progress.stop();
        }
    }

    private void recordInHistory(Move move, Arrival arrival, HomeLocations.Entry entry) {
        if (arrival.reason() != MoveReason.MANUAL)
            parts.audit.note(Audit.Entry.of(Audit.EventType.HOME_MOVE, "carrel", Audit.Entry.OK)
                    .with("owner", move.user())
                    .with("source", move.from().map(NodeName::value).orElse("none"))
                    .with("node", move.to())
                    .with("reason", arrival.reason().word()));
        try {
            parts.registry
                    .history()
                    .record(move, arrival.reason(), entry.version(), arrival.bytes(), arrival.formerLocation());
        } catch (IOException refused) {
            log.warn("could not record the move of a home directory user={} cause={}", move.user(), refused.toString());
        }
    }

    private void update(Move move, Move.State state, Arrival arrival, String reason) {
        synchronized (moves) {
            if (running(move.user())
                    .filter(it -> it.since().equals(move.since()))
                    .isEmpty()) return;
            remember(new Move(
                    move.user(),
                    move.from(),
                    move.to(),
                    state,
                    arrival.bytes(),
                    arrival.percent(),
                    reason,
                    move.since()));
            if (state != Move.State.COPYING) manual.remove(move.user());
        }
    }

    private Move rememberStart(Owner user, Optional<NodeName> from) {
        Move move = new Move(user, from, homes.me(), Move.State.COPYING, 0, "", parts.time.instant());
        remember(move);
        return move;
    }

    private void remember(Move move) {
        moves.remove(move.user());
        moves.put(move.user(), move);
        if (moves.size() > MAX_REMEMBERED_MOVES)
            moves.values().stream()
                    .filter(one -> one.state() != Move.State.COPYING)
                    .findFirst()
                    .ifPresent(oldest -> moves.remove(oldest.user()));
    }

    private Optional<Move> running(Owner user) {
        return latest(user).filter(move -> move.state() == Move.State.COPYING);
    }

    Optional<Move> latest(Owner user) {
        synchronized (moves) {
            return Optional.ofNullable(moves.get(user));
        }
    }

    /// Returns the running moves, and then the failed moves. The latest updates come first, so that the limit leaves
    /// out moves that still wait for their turn.
    List<Move> unfinished() {
        List<Move> all;
        synchronized (moves) {
            all = List.copyOf(moves.values());
        }
        return all.reversed().stream()
                .filter(move -> move.state() != Move.State.DONE)
                .sorted(Comparator.comparing((Move move) -> move.state() == Move.State.FAILED))
                .limit(HomeService.Overview.MAX_MOVES)
                .toList();
    }

    @Override
    public void close() {
        queue.close();
    }
}
