package org.carrel.tools.simulator;

import java.time.Duration;
import java.time.Instant;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementEvent;
import org.carrel.domain.placement.PlacementOutcome;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.placement.PlacementState;
import org.carrel.domain.placement.PlacementStrategy;

/// One session request at a simulated gateway, with its placement state and timer.
final class SimulatedStartRequest {
    final ClusterInput.Start input;
    final String placementId;
    final SimulatedGateway gateway;
    final long at;
    /// When the request was first queued, on the simulator's clock, or -1 if it never was.
    long queuedSince = -1;
    private final ClusterSimulation world;
    private final PlacementRequest wanted;
    private final PlacementState.Step first;
    private PlacementState placementState;
    private long alarms;
    private boolean left;
    private boolean outcomeReported;

    SimulatedStartRequest(
            ClusterSimulation world,
            SimulatedGateway gateway,
            ClusterInput.Start input,
            String placementId,
            KnownNodes knownNodes) {
        this.world = world;
        this.gateway = gateway;
        this.input = input;
        this.placementId = placementId;
        this.at = world.scheduler.now();
        PlacementRequest anywhere = PlacementRequest.of(
                SimulatedApps.key(input.user(), input.app()),
                SimulatedApps.of(input.app()).demand());
        PlacementRequest here = input.chosen() < 0 ? anywhere : anywhere.on(world.hosts.get(input.chosen()).name);
        this.wanted = here.with(world.homeOf(here.key())).with(PlacementStrategy.SPREAD);
        this.first = PlacementState.start(wanted, input.requestId(), placementId, knownNodes, gateway.now());
        this.placementState = first.next();
    }

    PlacementRequest wanted() {
        return wanted;
    }

    PlacementStage stage() {
        return placementState.stage();
    }

    /// Returns whether the request may still start a session.
    boolean isOpen() {
        return !(placementState.stage() instanceof PlacementStage.Finished);
    }

    /// Returns whether this request created a new session.
    boolean startedNewSession() {
        return placementState.stage() instanceof PlacementStage.Finished(var outcome)
                && outcome instanceof PlacementOutcome.Placed placed
                && placed.isNew();
    }

    void start() {
        apply(first);
        renew();
    }

    void on(PlacementEvent event) {
        apply(placementState.on(event, gateway.now()));
    }

    /// Simulates closing the page, so that the request is no longer renewed.
    void leave() {
        left = true;
    }

    private void renew() {
        if (left || !isOpen()) return;
        on(new PlacementEvent.Renew());
        gateway.process.scheduleAfter(20_000_000, this::renew);
    }

    private void apply(PlacementState.Step step) {
        placementState = step.next();
        for (PlacementState.Send send : step.sends()) gateway.send(this, send);
        if (queuedSince < 0 && placementState.stage() instanceof PlacementStage.Queued) {
            queuedSince = world.scheduler.now();
            world.users.queuedSince(input.requestId());
        }
        if (!isOpen() && !outcomeReported) {
            outcomeReported = true;
            PlacementOutcome outcome = ((PlacementStage.Finished) placementState.stage()).outcome();
            world.note("over", wanted.key(), gateway.number, outcome);
            world.users.onFinished(this, outcome);
        }
        if (placementState.isDone()) gateway.remove(this);
        else setAlarm();
    }

    private void setAlarm() {
        long alarm = ++alarms;
        Instant wake = placementState.nextTickAt();
        long wait = Duration.between(gateway.now(), wake).toNanos() / 1000;
        gateway.process.scheduleAfter(Math.max(1_000, wait + 1), () -> {
            if (alarm == alarms) on(new PlacementEvent.Tick());
        });
    }
}
