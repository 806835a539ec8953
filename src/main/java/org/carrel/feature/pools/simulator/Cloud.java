package org.carrel.feature.pools.simulator;

import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.model.PoolEvent.Refusal;
import org.carrel.feature.pools.model.RentedMachine;
import org.carrel.feature.pools.model.RentedMachine.Notes;
import org.carrel.feature.pools.model.RentedMachine.Standing;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.domain.user.UserId;

/// An engine like EC2: the same token gives the same machine, for as long as it remembers; lists and tags are as they
/// were up to half a minute ago, each machine for itself; the last writer of a tag wins.
final class Cloud {
    private static final long LAG = 30 * PoolScenario.SECOND;
    private static final long LISTED = 12 * PoolScenario.MINUTE;
    private static final long LISTED_SHORTLY = 2 * PoolScenario.MINUTE;
    /// A call that was signed longer ago is refused.
    private static final long SIGNED = 60 * PoolScenario.SECOND;

    private record Asked(Optional<UserId> bound, int image) {}

    final PoolWorld world;
    final List<CloudMachine> machines = new ArrayList<>();
    private final Map<SlotToken, CloudMachine> byToken = new LinkedHashMap<>();
    /// what was refused for want of capacity
    private final Map<SlotToken, Asked> inVain = new LinkedHashMap<>();
    private final Map<PoolInput.Kind, Long> moods = new EnumMap<>(PoolInput.Kind.class);
    private int image;

    Cloud(PoolWorld world) {
        this.world = world;
    }

    long now() {
        return world.agenda.now();
    }

    Instant time() {
        return PoolWorld.time(now());
    }

    void mood(PoolInput.Kind kind, long until) {
        moods.merge(kind, until, Math::max);
    }

    boolean is(PoolInput.Kind kind) {
        return now() < moods.getOrDefault(kind, 0L);
    }

    void calm() {
        moods.clear();
    }

    void newImage() {
        image++;
    }

    /// as the settings name it now
    int image() {
        return image;
    }

    /// @param signed by the clock of whoever calls
    PoolEvent launch(SlotToken token, Optional<UserId> bound, Instant signed) {
        if (signed.plusNanos(SIGNED * 1000).isBefore(time())) return new PoolEvent.Refused(token, Refusal.UNANSWERED);
        if (is(PoolInput.Kind.THROTTLES) && world.random.nextBoolean())
            return new PoolEvent.Refused(token, Refusal.THROTTLED);
        CloudMachine before = byToken.get(token);
        if (before != null && isRemembered(before)) {
            if (!before.bound.equals(bound) || before.isOutdated())
                return new PoolEvent.Refused(token, Refusal.OTHERWISE);
            // what it says of a machine that was launched before may be as old as its lists
            return new PoolEvent.Launched(
                    token, before.isThere() || world.random.nextInt(4) == 0 ? Standing.RUNNING : Standing.ENDED);
        }
        // a token is bound to what was asked for by it first, whatever came of that
        Asked asked = new Asked(bound, image);
        if (!inVain.getOrDefault(token, asked).equals(asked)) return new PoolEvent.Refused(token, Refusal.OTHERWISE);
        if (is(PoolInput.Kind.SOLD_OUT)) {
            inVain.put(token, asked);
            return new PoolEvent.Refused(token, Refusal.CAPACITY);
        }
        CloudMachine machine = new CloudMachine(this, token, bound, is(PoolInput.Kind.BAD_IMAGE));
        machines.add(machine);
        byToken.put(token, machine);
        world.invariants.launched();
        return new PoolEvent.Launched(token, Standing.RUNNING);
    }

    /// For a little longer than a round after its end, as `Engine` asks for.
    private boolean isRemembered(CloudMachine machine) {
        long round = world.scenario.rules().engine().round().toSeconds() * PoolScenario.SECOND;
        return machine.shown(now(), round + PoolScenario.MINUTE).isPresent();
    }

    void start(SlotToken token) {
        CloudMachine machine = byToken.get(token);
        if (machine != null) machine.start();
    }

    void terminate(SlotToken token) {
        CloudMachine machine = byToken.get(token);
        if (machine == null || !machine.isThere()) return;
        world.invariants.ending(machine);
        machine.end();
    }

    void write(SlotToken token, Notes notes) {
        CloudMachine machine = byToken.get(token);
        if (machine != null) machine.write(notes);
    }

    List<RentedMachine> list() {
        List<RentedMachine> listed = new ArrayList<>();
        long remembered = world.scenario.forgets() ? LISTED_SHORTLY : LISTED;
        for (CloudMachine machine : machines)
            machine.shown(now() - world.random.nextLong(LAG), remembered).ifPresent(listed::add);
        return listed;
    }

    Optional<CloudMachine> machine(SlotToken token) {
        return Optional.ofNullable(byToken.get(token));
    }

    /// What is written on it, as somebody reads it now.
    Notes read(SlotToken token) {
        return machine(token)
                .flatMap(machine -> machine.shown(now() - world.random.nextLong(LAG), LISTED))
                .map(RentedMachine::notes)
                .orElse(Notes.NONE);
    }
}
