package org.carrel.tools.simulator;

import java.time.Duration;
import java.time.Instant;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementEvent;
import org.carrel.domain.placement.PlacementOutcome;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.placement.PlacementState;
import org.carrel.domain.placement.Strategy;

/// One request at one gateway: a placement and its alarm clock.
final class Click {
    final Input.Begin begin;
    final String asker;
    final SimulatedGateway gateway;
    final long at;
    /// since when it waits for room, by the true time; -1 when it never did
    long inLineSince = -1;
    private final World world;
    private final PlacementRequest wanted;
    private final PlacementState.Step first;
    private PlacementState placementState;
    private long alarms;
    private boolean left;
    private boolean told;

    Click(World world, SimulatedGateway gateway, Input.Begin begin, String asker, KnownNodes knownNodes) {
        this.world = world;
        this.gateway = gateway;
        this.begin = begin;
        this.asker = asker;
        this.at = world.agenda.now();
        PlacementRequest anywhere = PlacementRequest.of(
                Apps.key(begin.user(), begin.app()), Apps.of(begin.app()).demand());
        PlacementRequest here = begin.chosen() < 0 ? anywhere : anywhere.on(world.hosts.get(begin.chosen()).name);
        this.wanted = here.with(world.homeOf(here.key())).with(Strategy.SPREAD);
        this.first = PlacementState.begin(wanted, begin.once(), asker, knownNodes, gateway.now());
        this.placementState = first.next();
    }

    PlacementRequest wanted() {
        return wanted;
    }

    PlacementStage stage() {
        return placementState.stage();
    }

    /// Whether it may still begin something.
    boolean isOpen() {
        return !(placementState.stage() instanceof PlacementStage.Over);
    }

    /// Whether this very request has begun its session.
    boolean wasPlacedAnew() {
        return placementState.stage() instanceof PlacementStage.Over(var outcome)
                && outcome instanceof PlacementOutcome.Placed placed
                && placed.isNew();
    }

    void begin() {
        follow(first);
        renew();
    }

    void on(PlacementEvent event) {
        follow(placementState.on(event, gateway.now()));
    }

    /// Nobody looks at the page any more.
    void leave() {
        left = true;
    }

    private void renew() {
        if (left || !isOpen()) return;
        on(new PlacementEvent.Renew());
        gateway.life.in(20_000_000, this::renew);
    }

    private void follow(PlacementState.Step step) {
        placementState = step.next();
        for (PlacementState.Send send : step.sends()) gateway.send(this, send);
        if (inLineSince < 0 && placementState.stage() instanceof PlacementStage.InLine) {
            inLineSince = world.agenda.now();
            world.users.inLineSince(begin.once());
        }
        if (!isOpen() && !told) {
            told = true;
            PlacementOutcome outcome = ((PlacementStage.Over) placementState.stage()).outcome();
            world.note("over", wanted.key(), gateway.number, outcome);
            world.users.over(this, outcome);
        }
        if (placementState.isDone()) gateway.remove(this);
        else setAlarm();
    }

    private void setAlarm() {
        long alarm = ++alarms;
        Instant wake = placementState.wake();
        long wait = Duration.between(gateway.now(), wake).toNanos() / 1000;
        gateway.life.in(Math.max(1_000, wait + 1), () -> {
            if (alarm == alarms) on(new PlacementEvent.Tick());
        });
    }
}
