package org.carrel.feature.pools.simulator;

import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.model.PoolEvent.Refusal;
import org.carrel.feature.pools.model.RentedMachine;
import org.carrel.feature.pools.model.RentedMachine.Notes;
import org.carrel.feature.pools.model.RentedMachine.Status;

/// Simulates a cloud provider such as EC2.
/// * While the provider remembers a launch token, the token always yields the same instance.
/// * An instance's listed state and tags may be up to 30 seconds out of date.
/// * The last write to a tag wins.
final class SimulatedCloud {
    private static final long LAG = 30 * PoolScenario.SECOND;
    private static final long LISTED = 12 * PoolScenario.MINUTE;
    private static final long LISTED_SHORTLY = 2 * PoolScenario.MINUTE;
    /// A request whose signature is older than this is rejected.
    private static final long MAX_SIGNATURE_AGE = 60 * PoolScenario.SECOND;

    private record LaunchParameters(Optional<UserId> bound, int image) {}

    final PoolSimulation world;
    final List<SimulatedCloudMachine> machines = new ArrayList<>();
    private final Map<SlotToken, SimulatedCloudMachine> byToken = new LinkedHashMap<>();
    /// The launch requests that were rejected for lack of capacity.
    private final Map<SlotToken, LaunchParameters> rejectedLaunches = new LinkedHashMap<>();
    private final Map<PoolInput.Kind, Long> faults = new EnumMap<>(PoolInput.Kind.class);
    private int image;

    SimulatedCloud(PoolSimulation world) {
        this.world = world;
    }

    long now() {
        return world.scheduler.now();
    }

    Instant time() {
        return PoolSimulation.time(now());
    }

    void injectFault(PoolInput.Kind kind, long until) {
        faults.merge(kind, until, Math::max);
    }

    boolean hasFault(PoolInput.Kind kind) {
        return now() < faults.getOrDefault(kind, 0L);
    }

    void clearFaults() {
        faults.clear();
    }

    void newImage() {
        image++;
    }

    /// Returns the currently configured machine image.
    int image() {
        return image;
    }

    /// @param signed the time of the request's signature, on the caller's clock
    PoolEvent launch(SlotToken token, Optional<UserId> bound, Instant signed) {
        if (signed.plusNanos(MAX_SIGNATURE_AGE * 1000).isBefore(time()))
            return new PoolEvent.Refused(token, Refusal.UNANSWERED);
        if (hasFault(PoolInput.Kind.THROTTLES) && world.random.nextBoolean())
            return new PoolEvent.Refused(token, Refusal.THROTTLED);
        SimulatedCloudMachine before = byToken.get(token);
        if (before != null && isRemembered(before)) {
            if (!before.bound.equals(bound) || before.isOutdated())
                return new PoolEvent.Refused(token, Refusal.OTHERWISE);
            // The status of an instance that was launched earlier may be as out of date as the listings.
            return new PoolEvent.Launched(
                    token, before.exists() || world.random.nextInt(4) == 0 ? Status.RUNNING : Status.ENDED);
        }
        // A token is bound to the parameters of its first request, even if that request failed.
        LaunchParameters parameters = new LaunchParameters(bound, image);
        if (!rejectedLaunches.getOrDefault(token, parameters).equals(parameters))
            return new PoolEvent.Refused(token, Refusal.OTHERWISE);
        if (hasFault(PoolInput.Kind.SOLD_OUT)) {
            rejectedLaunches.put(token, parameters);
            return new PoolEvent.Refused(token, Refusal.CAPACITY);
        }
        SimulatedCloudMachine machine =
                new SimulatedCloudMachine(this, token, bound, hasFault(PoolInput.Kind.BAD_IMAGE));
        machines.add(machine);
        byToken.put(token, machine);
        world.invariants.launched();
        return new PoolEvent.Launched(token, Status.RUNNING);
    }

    /// Returns whether the simulated provider still remembers the instance's launch token. After a termination, the
    /// token is remembered slightly longer than `EngineGuarantees.round` requires.
    private boolean isRemembered(SimulatedCloudMachine machine) {
        long round = world.scenario.rules().engine().round().toSeconds() * PoolScenario.SECOND;
        return machine.stateAt(now(), round + PoolScenario.MINUTE).isPresent();
    }

    void start(SlotToken token) {
        SimulatedCloudMachine machine = byToken.get(token);
        if (machine != null) machine.start();
    }

    void terminate(SlotToken token) {
        SimulatedCloudMachine machine = byToken.get(token);
        if (machine == null || !machine.exists()) return;
        world.invariants.ending(machine);
        machine.end();
    }

    void write(SlotToken token, Notes notes) {
        SimulatedCloudMachine machine = byToken.get(token);
        if (machine != null) machine.write(notes);
    }

    List<RentedMachine> list() {
        List<RentedMachine> listed = new ArrayList<>();
        long remembered = world.scenario.forgets() ? LISTED_SHORTLY : LISTED;
        for (SimulatedCloudMachine machine : machines)
            machine.stateAt(now() - world.random.nextLong(LAG), remembered).ifPresent(listed::add);
        return listed;
    }

    Optional<SimulatedCloudMachine> machine(SlotToken token) {
        return Optional.ofNullable(byToken.get(token));
    }

    /// Returns the instance's tags, which may be out of date.
    Notes read(SlotToken token) {
        return machine(token)
                .flatMap(machine -> machine.stateAt(now() - world.random.nextLong(LAG), LISTED))
                .map(RentedMachine::notes)
                .orElse(Notes.NONE);
    }
}
