package org.carrel.session.placement;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.placement.ExpectedWait;
import org.carrel.domain.placement.HomeLocation;
import org.carrel.domain.placement.PlacementEvent;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.placement.PlacementState;
import org.carrel.domain.text.Message;
import org.carrel.session.Homes;

/// Asks whether the home of one placement moves, and turns the answers into the placement's events. Only the
/// placement's thread uses this class.
final class HomeMoveWatch {
    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(400);
    private static final Duration WAITING_INTERVAL = Duration.ofSeconds(1);

    /// The wait that is assumed while too few sessions have ended for an estimate.
    private static final Duration DEFAULT_WAIT = Duration.ofMinutes(5);

    private final PlacementRequest request;
    private final Placement.Context context;
    private final Instant startedAt;
    private Homes.Advice advice = Homes.Advice.STAY;
    private Instant nextAt = Instant.MIN;

    HomeMoveWatch(PlacementRequest request, Placement.Context context) {
        this.request = request;
        this.context = context;
        this.startedAt = context.time().instant();
    }

    /// Returns the event with which the placement starts.
    PlacementEvent firstEvent() throws InterruptedException {
        return ask(1).orElseGet(PlacementEvent.Tick::new);
    }

    /// Returns an event if the placement waits, and its home is moving or has just stopped moving.
    Optional<PlacementEvent> poll(PlacementState state) throws InterruptedException {
        PlacementStage stage = state.stage();
        boolean waitsForHome = stage instanceof PlacementStage.Queued
                || stage instanceof PlacementStage.HomeUnavailable
                || stage instanceof PlacementStage.MovingHome;
        if (!waitsForHome || !state.isPaused() || context.time().instant().isBefore(nextAt)) return Optional.empty();
        return ask(stage.queuePosition().orElse(1));
    }

    private Optional<PlacementEvent> ask(int position) throws InterruptedException {
        if (!(request.home() instanceof HomeLocation.Local) || request.chosen().isPresent()) return Optional.empty();
        boolean wasMoving = advice instanceof Homes.Advice.Moving;
        PlacementRequest current = withCurrentHome();
        // A request that has outlasted its estimate will probably wait as long again.
        Duration waited = Duration.between(startedAt, context.time().instant());
        Duration estimate = context.waits()
                .apply(position, current)
                .map(ExpectedWait::likely)
                .orElse(DEFAULT_WAIT);
        advice = context.homes().advise(current, estimate.compareTo(waited) > 0 ? estimate : waited);
        if (advice instanceof Homes.Advice.Moving(var percent)) {
            nextAt = context.time().instant().plus(PROGRESS_INTERVAL);
            return Optional.of(new PlacementEvent.HomeMoving(new PlacementStage.MovingHome(percent)));
        }
        // A long queue asks less often, as it does when it queries the nodes.
        nextAt = context.time().instant().plus(WAITING_INTERVAL.multipliedBy(1 + Math.min(position / 16, 4)));
        return wasMoving ? Optional.of(new PlacementEvent.HomeSettled()) : Optional.empty();
    }

    PlacementRequest withCurrentHome() {
        return context.homes().of(request.key()) instanceof HomeLocation.Local local
                        && local.node().isPresent()
                ? request.with(local)
                : request;
    }

    /// Adds the reason why the home does not move away from an unavailable node.
    PlacementStage explain(PlacementStage stage) {
        if (!(stage instanceof PlacementStage.HomeUnavailable(var node, var reason))
                || !(advice instanceof Homes.Advice.Stay(var obstacle))
                || obstacle.isEmpty()) return stage;
        return new PlacementStage.HomeUnavailable(
                node,
                Message.of(
                        "start.home-stays",
                        "{why}, and they cannot move to another server ({obstacle})",
                        reason,
                        obstacle.get()));
    }
}
