package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.base.Loop;
import org.carrel.base.Threads;
import org.carrel.cluster.view.OtherNode;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.model.MoveReason;
import org.carrel.feature.homes.service.HomeService.Answer;
import org.carrel.feature.homes.service.HomeService.Opened;
import org.carrel.feature.homes.service.HomeService.Order;
import org.carrel.feature.homes.service.HomeService.Progress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides whether a home may leave this node, and keeps track of the homes that are leaving.
final class OutgoingMoves implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(OutgoingMoves.class);
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration UNREACHABLE_TIMEOUT = Duration.ofSeconds(5);

    /// How long a move waits for the former home to be set aside. It is shorter than the timeout of that call.
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration SHORT_USE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final String UNKNOWN_MOVE = "the source node has abandoned the move; start the move again";

    private final MoveParts parts;
    private final LocalHomes homes;
    private final Map<String, Departure> departures = new ConcurrentHashMap<>();
    private final Loop checks = Loop.onDemand("home-moves", Duration.ofSeconds(5), () -> {
        cancelAbandonedMoves();
        return !departures.isEmpty();
    });

    /// The users whose homes have arrived on another node, and are not yet set aside here.
    private final Set<Owner> leaving = ConcurrentHashMap.newKeySet();

    OutgoingMoves(MoveParts parts) {
        this.parts = parts;
        this.homes = parts.homes;
    }

    Answer<Opened> open(Order order) throws IOException, InterruptedException {
        Owner user = order.user();
        Optional<String> refusal = parts.reasonToDecline(user, order.reason());
        if (refusal.isEmpty()) refusal = reasonNotToSend(user);
        if (refusal.isPresent()) return new Answer.Refused<>(refusal.get());
        if (!homes.close(user, MoveParts.movingMessage(user, order.to(), order.reason())))
            return new Answer.Refused<>("the home directory of " + user + " is already being moved");
        Departure departure = new Departure(parts, order);
        boolean isStarted = false;
        try {
            if (order.reason() != MoveReason.MANUAL) awaitShortUses(user);
            refusal = reasonInUse(order);
            if (refusal.isEmpty()) refusal = departure.start();
            if (refusal.isPresent()) return new Answer.Refused<>(refusal.get());
            isStarted = true;
        } finally {
            if (!isStarted) departure.end();
        }
        String id = UUID.randomUUID().toString();
        departures.put(id, departure);
        checks.request();
        log.info(
                "sending a home directory to another node user={} to={} reason={}",
                user,
                order.to(),
                order.reason().word());
        return new Answer.Done<>(new Opened(id, departure.isViaReplica(), true));
    }

    /// Checks that this node's copy of the home directory has the user's current files. If that is in doubt,
    /// returns the reason.
    private Optional<String> reasonNotToSend(Owner user) throws IOException, InterruptedException {
        if (!parts.registry.isHere(user))
            return Optional.of("the home directory of " + user + " is not on " + homes.me()
                    + "; run carrel home to see where it is");
        if (homes.isPinned(user))
            return Optional.of("the settings of " + homes.me() + " keep " + user
                    + " on that node; change the folder's `node` instead");
        if (!homes.gate().awaitChecked(user)
                || parts.replicator.filter(it -> it.isInDoubt(user)).isPresent())
            return Optional.of(
                    "the home directory of " + user + " is being compared with its replica; try again in a minute");
        StoredCopy home = parts.copies.find(user, StoredCopy.Kind.HOME);
        boolean isMissing = !home.exists() && !home.label().equals(HomeLabel.NONE);
        if (isMissing || !parts.registry.owners().owns(user, home.label()))
            return Optional.of("the home directory of " + user + " is missing on " + homes.me()
                    + "; wait until it has been recovered from its replica, or use --without-files");
        return homes.gate().problem(user);
    }

    /// A listing or a measurement must not cost a start its move. The home is closed, so no new use starts.
    private void awaitShortUses(Owner user) throws InterruptedException {
        long deadline = System.nanoTime() + SHORT_USE_TIMEOUT.toNanos();
        while ((homes.isBeingRead(user) || homes.isBeingWritten(user)) && System.nanoTime() < deadline)
            Thread.sleep(POLL_INTERVAL);
    }

    private Optional<String> reasonInUse(Order order) {
        Owner user = order.user();
        Optional<String> sessions = parts.reasonInUse(user);
        if (sessions.isPresent()) return sessions;
        if (homes.isBeingWritten(user))
            return Optional.of("files are being written to the home directory of " + user + "; try again later");
        if (order.reason() != MoveReason.MANUAL && homes.isBeingRead(user))
            return Optional.of("a download, a collection or a backup is reading the home directory of " + user);
        return Optional.empty();
    }

    Departure find(String id) throws IOException {
        Departure departure = departures.get(id);
        if (departure == null) throw new IOException(UNKNOWN_MOVE);
        return departure;
    }

    Progress progress(String id) throws InterruptedException {
        Departure departure = departures.get(id);
        return departure == null ? new Progress.Failed(0, UNKNOWN_MOVE, false) : departure.progress();
    }

    void cancel(String id) {
        Departure departure = departures.remove(id);
        if (departure != null) departure.end();
    }

    /// If this node has abandoned the move, the user may have changed files since. `HomeReconciler` returns those.
    void arrived(Owner user, HomeLocations.Entry home) throws InterruptedException {
        parts.registry.merge(HomeLocations.EMPTY.with(user, home));
        for (Map.Entry<String, Departure> each : departures.entrySet()) {
            Departure departure = each.getValue();
            if (!departure.goesTo(user, home.node()) || !departures.remove(each.getKey(), departure)) continue;
            if (!departure.isOpen()) continue;
            leaving.add(user);
            Threads.start("home-leave", () -> {
                        try {
                            departure.setAside();
                        } finally {
                            leaving.remove(user);
                        }
                    })
                    .join(LEAVE_TIMEOUT);
        }
    }

    boolean isLeaving(Owner user) {
        return leaving.contains(user);
    }

    private void cancelAbandonedMoves() {
        departures.forEach((id, departure) -> {
            if (departure.idleTime().compareTo(timeoutOf(departure.order())) < 0) return;
            if (departure.isOpen())
                log.warn(
                        "canceled the move of a home directory because the receiving node stopped responding user={} to={}",
                        departure.order().user(),
                        departure.order().to());
            cancel(id);
        });
    }

    /// COMPAT(0.17.0): A manual move may go to a node of 0.17.0, which takes the home without asking again.
    private Duration timeoutOf(Order order) {
        OtherNode destination = parts.views.current().others().get(order.to());
        boolean isGone = destination == null || destination.state() == OtherNode.State.UNREACHABLE;
        return isGone && order.reason() != MoveReason.MANUAL ? UNREACHABLE_TIMEOUT : IDLE_TIMEOUT;
    }

    @Override
    public void close() {
        checks.close();
        departures.values().forEach(Departure::stopTransfer);
    }
}
