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
import org.carrel.domain.idle.IdleDecision;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.idle.UseSignals;
import org.carrel.feature.pools.model.RentedMachine.Notes;
import org.carrel.feature.pools.model.SlotState;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.MachineEngine;
import org.carrel.feature.pools.engine.MachineEngine.Found;
import org.carrel.feature.pools.service.Pools.Place;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Machines that the older pool service launched. Each stays its user's until it is given back or unused; there are
/// fewer and fewer, and none counts among the pool's own. Whose one is stands on it, and nobody else writes there.
final class AdoptedMachines {
    private static final Logger log = LoggerFactory.getLogger(AdoptedMachines.class);
    private static final Duration BETWEEN = Duration.ofMinutes(1);

    private final MachineEngine engine;
    private final AgentlessMachine inside;
    private final LastUses lastUses;
    private final IdlePolicy idle;
    private final InstantSource time;
    private final CountDownLatch known = new CountDownLatch(1);
    private Instant looked = Instant.MIN;
    private volatile List<Place> places = List.of();

    /// @param uses what gateways carried there
    AdoptedMachines(MachineEngine engine, LastUses lastUses, IdlePolicy idle, InstantSource time) {
        this.engine = engine;
        this.inside = new AgentlessMachine(lastUses, time);
        this.lastUses = lastUses;
        this.idle = idle;
        this.time = time;
    }

    /// By one thread at a time.
    boolean isDue() {
        Instant now = time.instant();
        if (looked.equals(Instant.MIN) || !looked.plus(BETWEEN).isAfter(now)) {
            looked = now;
            return true;
        }
        return false;
    }

    /// Looks which there are, and ends those that are unused. Blocks.
    void look() throws IOException {
        List<Place> found = new ArrayList<>();
        for (Found machine : engine.inherited()) {
            Optional<UserId> user = machine.machine().notes().holder();
            if (user.isEmpty()) continue;
            SlotToken token = machine.machine().token();
            Optional<Instant> seen = lastUses.last(token);
            if (seen.isPresent() && !machine.used().equals(seen)) engine.used(token, seen.get());
            if (machine.ready().isEmpty()) engine.note(token, new Notes(true, user), time.instant());
            UseSignals use = inside.use(machine);
            if (IdleDecision.judge(idle, use, time.instant()) instanceof IdleVerdict.Stop(var why)) end(token, why);
            else found.add(place(machine, user.get(), use));
        }
        found.sort(Comparator.comparingInt(Place::number));
        places = List.copyOf(found);
        known.countDown();
    }

    boolean isKnown() {
        return known.getCount() == 0;
    }

    /// Whether it is known which there are; waits for it.
    boolean isKnown(Duration patience) throws InterruptedException {
        return known.await(patience.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// Its number is its own for every manager and for as long as it lives, so that nobody ends another one by it.
    private Place place(Found machine, UserId user, UseSignals use) {
        Instant now = time.instant();
        int number = machine.machine().token().generation().number();
        SlotState state = new SlotState.Assigned(
                machine.machine().token(), user, now.minus(use.age()), IdleDecision.judge(idle, use, now));
        return new Place(number, state, Optional.of(machine.rented()));
    }

    private void end(SlotToken token, String why) throws IOException {
        log.info("terminated a machine that was launched by the previous pool service token={} why=\"{}\"", token, why);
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

    void used(Place place) {
        if (place.state() instanceof SlotState.Assigned assigned) lastUses.saw(assigned.token(), time.instant());
    }

    void end(Place place, String why) throws IOException {
        if (!(place.state() instanceof SlotState.Assigned assigned)) return;
        end(assigned.token(), why);
        places = places.stream().filter(other -> !other.equals(place)).toList();
    }
}
