package org.carrel.feature.pools.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.idle.ActivitySignals;
import org.carrel.domain.idle.IdleDecision;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.MachineEngine;
import org.carrel.feature.pools.engine.MachineEngine.Found;
import org.carrel.feature.pools.model.RentedMachine.Notes;
import org.carrel.feature.pools.model.SlotState;
import org.carrel.feature.pools.service.Pools.Place;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the machines that the legacy pool service launched. A user keeps such a machine until the user releases it or
/// it becomes idle. These machines are not replaced and do not count toward the pool's size.
///
/// The machine's tags name its user. No other code writes those tags.
final class AdoptedMachines {
    private static final Logger log = LoggerFactory.getLogger(AdoptedMachines.class);
    private static final Duration REFRESH_INTERVAL = Duration.ofMinutes(1);

    private final MachineEngine engine;
    private final AgentlessMachine agent;
    private final MachineActivity lastUses;
    private final IdlePolicy idle;
    private final InstantSource time;
    private final CountDownLatch known = new CountDownLatch(1);
    private Instant lastRefresh = Instant.MIN;
    private volatile List<Place> places = List.of();

    /// @param lastUses the user activity that the gateway has observed
    AdoptedMachines(MachineEngine engine, MachineActivity lastUses, IdlePolicy idle, InstantSource time) {
        this.engine = engine;
        this.agent = new AgentlessMachine(lastUses, time);
        this.lastUses = lastUses;
        this.idle = idle;
        this.time = time;
    }

    /// Returns whether it is time for the next refresh. Only one thread at a time may call this method.
    boolean isDue() {
        Instant now = time.instant();
        if (lastRefresh.plus(REFRESH_INTERVAL).isAfter(now)) return false;
        lastRefresh = now;
        return true;
    }

    /// Lists the machines and terminates the idle ones. This method blocks.
    void refresh() throws IOException {
        List<Place> found = new ArrayList<>();
        for (Found machine : engine.inherited()) {
            Optional<UserId> user = machine.machine().notes().holder();
            if (user.isEmpty()) continue;
            SlotToken token = machine.machine().token();
            Optional<Instant> seen = lastUses.last(token);
            if (seen.isPresent() && !machine.used().equals(seen)) engine.used(token, seen.get());
            if (machine.ready().isEmpty()) engine.tag(token, new Notes(true, user), time.instant());
            ActivitySignals use = agent.use(machine);
            if (IdleDecision.decide(idle, use, time.instant()) instanceof IdleVerdict.Stop(var reason, var _))
                terminate(token, reason);
            else found.add(place(machine, user.get(), use));
        }
        found.sort(Comparator.comparingInt(Place::number));
        places = List.copyOf(found);
        known.countDown();
    }

    boolean isKnown() {
        return known.getCount() == 0;
    }

    /// Waits until the machines have been listed once, and returns false on timeout.
    boolean isKnown(Duration timeout) throws InterruptedException {
        return known.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// Presents a legacy machine as a pool slot. The slot number never changes and is the same on every pool
    /// manager. A request to retire that slot therefore always reaches this machine.
    private Place place(Found machine, UserId user, ActivitySignals use) {
        Instant now = time.instant();
        int number = machine.machine().token().generation().number();
        SlotState state = new SlotState.Assigned(
                machine.machine().token(), user, now.minus(use.age()), IdleDecision.decide(idle, use, now));
        return new Place(number, state, Optional.of(machine.rented()));
    }

    private void terminate(SlotToken token, String reason) throws IOException {
        log.info(
                "terminated a machine that was launched by the previous pool service token={} reason=\"{}\"",
                token,
                reason);
        engine.terminate(token);
    }

    List<Place> places() {
        return places;
    }

    Optional<Place> of(UserId user) {
        return places.stream()
                .filter(place -> place.state() instanceof SlotState.Assigned assigned
                        && assigned.user().equals(user))
                .findFirst();
    }

    void recordUse(Place place) {
        if (place.state() instanceof SlotState.Assigned assigned) lastUses.saw(assigned.token(), time.instant());
    }

    void terminate(Place place, String reason) throws IOException {
        if (!(place.state() instanceof SlotState.Assigned assigned)) return;
        terminate(assigned.token(), reason);
        places = places.stream().filter(other -> !other.equals(place)).toList();
    }
}
