package org.carrel.feature.pools.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.carrel.base.simulation.Simulation;
import org.carrel.base.simulation.SimulationScenario;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.feature.pools.model.EngineGuarantees;
import org.carrel.feature.pools.model.PoolRules;
import org.carrel.feature.pools.model.PoolRules.Binding;

/// All inputs of a pool simulation. The same scenario always produces the same steps.
/// @param managers the number of concurrent pool managers. Only the first remains after the faults stop
/// @param sameEpoch whether all managers have the same epoch, which simulates faulty epoch assignment
/// @param byTags whether instances are assigned through the cloud provider's tags. Carrel itself never does this
/// @param forgets whether the cloud provider lists terminated instances only briefly
/// @param faultsEnd the time at which the faults stop
public record PoolScenario(
        long seed,
        PoolRules rules,
        int managers,
        boolean sameEpoch,
        boolean byTags,
        boolean forgets,
        List<PoolInput> inputs,
        long faultsEnd,
        long length)
        implements SimulationScenario {
    static final long SECOND = 1_000_000;
    static final long MINUTE = 60 * SECOND;
    /// The hourly price of an instance, in millionths of the currency unit.
    private static final long HOUR_COST = 1_000_000;
    private static final long FAULTS_END = 25 * MINUTE;
    private static final long LENGTH = 50 * MINUTE;

    public PoolScenario {
        inputs = List.copyOf(inputs);
    }

    PoolScenario with(List<PoolInput> fewer) {
        return new PoolScenario(seed, rules, managers, sameEpoch, byTags, forgets, fewer, faultsEnd, length);
    }

    /// Generates a scenario. As in `ScenarioGenerator`, each seed enables only some kinds of fault.
    public static PoolScenario of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        boolean warm = random.nextInt(4) > 0;
        int max = 2 + random.nextInt(5);
        int minFree = warm ? random.nextInt(Math.min(3, max) + 1) : 0;
        int stopped = warm && random.nextInt(3) == 0 ? 1 + random.nextInt(2) : 0;
        List<PoolInput> inputs = new ArrayList<>();
        int users = 3 + random.nextInt(10);
        long rush = random.nextLong(FAULTS_END);
        for (int user = 0; user < users; user++) {
            long at = random.nextInt(3) == 0
                    ? Math.min(FAULTS_END, rush + random.nextLong(5 * SECOND))
                    : random.nextLong(FAULTS_END);
            inputs.add(new PoolInput.Comes(at, user, random.nextLong(MINUTE, 12 * MINUTE), random.nextBoolean()));
        }
        int managers = 1 + (random.nextInt(4) > 0 ? 1 : 0);
        int kinds = random.nextInt(1 << 9);
        for (int i = random.nextInt(12); i > 0; i--)
            randomFault(random, kinds, managers).ifPresent(inputs::add);
        inputs.sort(Comparator.comparingLong(PoolInput::at));
        PoolScenario plain = new PoolScenario(
                seed,
                rules(max, minFree, stopped, warm ? Binding.BY_CLAIM : Binding.AT_LAUNCH),
                managers,
                random.nextInt(3) == 0,
                false,
                random.nextInt(3) == 0,
                inputs,
                FAULTS_END,
                LENGTH);
        return seed % 4 == 2 ? plain.withAdminActions() : plain;
    }

    /// Adds random administrator actions and calendar entries. They use a separate random generator, so the rest of
    /// the scenario stays unchanged.
    private PoolScenario withAdminActions() {
        SplittableRandom random = new SplittableRandom(seed * 31);
        List<PoolInput> more = new ArrayList<>(inputs);
        for (int i = random.nextInt(5); i > 0; i--) more.add(randomAdminAction(random));
        more.sort(Comparator.comparingLong(PoolInput::at));
        List<ExpectedUsers> calendar = new ArrayList<>();
        if (random.nextBoolean()) calendar.add(expected(random));
        Optional<Long> ceiling =
                random.nextInt(4) == 0 ? Optional.of(random.nextLong(2, 7) * HOUR_COST) : Optional.empty();
        PoolRules planned = new PoolRules(
                rules.name(),
                rules.max(),
                rules.minFree(),
                rules.stopped(),
                rules.binding(),
                calendar,
                rules.pace(),
                new PoolRules.Cost(HOUR_COST, ceiling),
                rules.idle(),
                rules.engine());
        return new PoolScenario(seed, planned, managers, sameEpoch, byTags, forgets, more, faultsEnd, length);
    }

    private PoolInput randomAdminAction(SplittableRandom random) {
        long at = random.nextLong(FAULTS_END);
        return switch (random.nextInt(4)) {
            case 0 -> {
                int max = 1 + random.nextInt(7);
                int minFree = rules.binding() == Binding.BY_CLAIM ? random.nextInt(Math.min(3, max) + 1) : 0;
                yield new PoolInput.Resizes(at, minFree, max);
            }
            case 1 -> new PoolInput.Drains(at, random.nextLong(MINUTE, 8 * MINUTE));
            case 2 -> new PoolInput.Retires(at, 1 + random.nextInt(rules.max()));
            default -> new PoolInput.NewImage(at);
        };
    }

    /// Generates a calendar entry that ends before `FAULTS_END`.
    private static ExpectedUsers expected(SplittableRandom random) {
        long from = random.nextLong(5 * MINUTE, 20 * MINUTE);
        long until = random.nextLong(from + MINUTE, FAULTS_END);
        return new ExpectedUsers(
                "a class", PoolSimulation.time(from), PoolSimulation.time(until), 1 + random.nextInt(6));
    }

    /// Creates a fault-free scenario with two pool managers, two users and two warm instances.
    static PoolScenario ofTwoUsers(long seed, boolean byTags) {
        long later = new SplittableRandom(seed).nextLong(20 * SECOND);
        List<PoolInput> inputs = List.of(
                new PoolInput.Comes(10 * MINUTE, 1, 10 * MINUTE, true),
                new PoolInput.Comes(10 * MINUTE + later, 2, 10 * MINUTE, true));
        PoolRules rules = rules(4, 2, 0, Binding.BY_CLAIM);
        return new PoolScenario(seed, rules, 2, true, byTags, false, inputs, FAULTS_END, LENGTH);
    }

    private static Optional<PoolInput> randomFault(SplittableRandom random, int kinds, int managers) {
        long at = random.nextLong(FAULTS_END);
        int kind = random.nextInt(9);
        if ((kinds & 1 << kind) == 0) return Optional.empty();
        int manager = random.nextInt(managers);
        return Optional.of(
                switch (kind) {
                    case 0 -> new PoolInput.Crash(at, manager, random.nextLong(SECOND, 8 * MINUTE));
                    case 1 -> new PoolInput.Pause(at, manager, random.nextLong(SECOND, 8 * MINUTE));
                    case 2 -> new PoolInput.Vanish(at, random.nextInt(6));
                    case 3 -> new PoolInput.Hang(at, random.nextInt(6));
                    default ->
                        new PoolInput.EngineFault(
                                at, PoolInput.Kind.values()[kind - 4], random.nextLong(10 * SECOND, 5 * MINUTE));
                });
    }

    /// Creates pool rules whose timeouts are shorter than in real pools. Only boot times are realistic.
    static PoolRules rules(int max, int minFree, int stopped, Binding binding) {
        PoolRules.Pace pace = new PoolRules.Pace(
                Duration.ofMinutes(4), 60, Duration.ofMinutes(2), Duration.ofMinutes(1), Duration.ofMinutes(3));
        return new PoolRules(
                "p",
                max,
                minFree,
                stopped,
                binding,
                List.of(),
                pace,
                PoolRules.Cost.NONE,
                new IdlePolicy(Optional.of(Duration.ofMinutes(5)), Duration.ofMinutes(1), Optional.empty()),
                new EngineGuarantees(Duration.ofMinutes(15), Duration.ofMinutes(2)));
    }

    @Override
    public Simulation newSimulation() {
        return new PoolSimulation(this);
    }

    /// Removes each input that is not needed for the failure.
    @Override
    public PoolScenario shrink(Predicate<SimulationScenario> stillFails) {
        PoolScenario small = this;
        for (PoolInput input : inputs) {
            List<PoolInput> fewer = new ArrayList<>(small.inputs());
            fewer.remove(input);
            if (stillFails.test(small.with(fewer))) small = small.with(fewer);
        }
        return small;
    }
}
