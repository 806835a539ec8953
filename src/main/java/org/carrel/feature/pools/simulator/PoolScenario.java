package org.carrel.feature.pools.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.feature.pools.model.EngineGuarantees;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.feature.pools.model.PoolRules;
import org.carrel.feature.pools.model.PoolRules.Binding;

/// All that is given to a simulated pool from outside; with the program it determines every step.
/// @param managers at work at once until it is calm; then the first is alone
/// @param twins    all managers have the same epoch: whatever gives them out is broken
/// @param byTags   machines are given away by the engine's tags: what the program doesn't do
/// @param forgets  the engine lists ended machines for a short time only
/// @param calm     from then on nothing goes wrong any more
record PoolScenario(
        long seed,
        PoolRules rules,
        int managers,
        boolean twins,
        boolean byTags,
        boolean forgets,
        List<PoolInput> inputs,
        long calm,
        long length) {
    static final long SECOND = 1_000_000;
    static final long MINUTE = 60 * SECOND;
    /// of one machine, in millionths
    private static final long HOUR_COST = 1_000_000;
    private static final long CALM = 25 * MINUTE;
    private static final long LENGTH = 50 * MINUTE;

    PoolScenario {
        inputs = List.copyOf(inputs);
    }

    PoolScenario with(List<PoolInput> fewer) {
        return new PoolScenario(seed, rules, managers, twins, byTags, forgets, fewer, calm, length);
    }

    /// Each seed picks some kinds of trouble and leaves others out, as `Scenarios` does.
    static PoolScenario of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        boolean warm = random.nextInt(4) > 0;
        int max = 2 + random.nextInt(5);
        int minFree = warm ? random.nextInt(Math.min(3, max) + 1) : 0;
        int stopped = warm && random.nextInt(3) == 0 ? 1 + random.nextInt(2) : 0;
        List<PoolInput> inputs = new ArrayList<>();
        int users = 3 + random.nextInt(10);
        long rush = random.nextLong(CALM);
        for (int user = 0; user < users; user++) {
            long at =
                    random.nextInt(3) == 0 ? Math.min(CALM, rush + random.nextLong(5 * SECOND)) : random.nextLong(CALM);
            inputs.add(new PoolInput.Comes(at, user, random.nextLong(MINUTE, 12 * MINUTE), random.nextBoolean()));
        }
        int managers = 1 + (random.nextInt(4) > 0 ? 1 : 0);
        int kinds = random.nextInt(1 << 9);
        for (int i = random.nextInt(12); i > 0; i--)
            trouble(random, kinds, managers).ifPresent(inputs::add);
        inputs.sort(Comparator.comparingLong(PoolInput::at));
        PoolScenario plain = new PoolScenario(
                seed,
                rules(max, minFree, stopped, warm ? Binding.BY_CLAIM : Binding.AT_LAUNCH),
                managers,
                random.nextInt(3) == 0,
                false,
                random.nextInt(3) == 0,
                inputs,
                CALM,
                LENGTH);
        return seed % 4 == 2 ? plain.administered() : plain;
    }

    /// Somebody plans and changes the pool, too. By dice of its own, so that all else is as it would be without.
    private PoolScenario administered() {
        SplittableRandom random = new SplittableRandom(seed * 31);
        List<PoolInput> more = new ArrayList<>(inputs);
        for (int i = random.nextInt(5); i > 0; i--) more.add(choice(random));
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
        return new PoolScenario(seed, planned, managers, twins, byTags, forgets, more, calm, length);
    }

    private PoolInput choice(SplittableRandom random) {
        long at = random.nextLong(CALM);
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

    /// It is over when the calm begins.
    private static ExpectedUsers expected(SplittableRandom random) {
        long from = random.nextLong(5 * MINUTE, 20 * MINUTE);
        long until = random.nextLong(from + MINUTE, CALM);
        return new ExpectedUsers("a class", PoolWorld.time(from), PoolWorld.time(until), 1 + random.nextInt(6));
    }

    /// Two managers, two users, a warm machine for each, and nothing that goes wrong.
    static PoolScenario ofTwoUsers(long seed, boolean byTags) {
        long later = new SplittableRandom(seed).nextLong(20 * SECOND);
        List<PoolInput> inputs = List.of(
                new PoolInput.Comes(10 * MINUTE, 1, 10 * MINUTE, true),
                new PoolInput.Comes(10 * MINUTE + later, 2, 10 * MINUTE, true));
        PoolRules rules = rules(4, 2, 0, Binding.BY_CLAIM);
        return new PoolScenario(seed, rules, 2, true, byTags, false, inputs, CALM, LENGTH);
    }

    private static Optional<PoolInput> trouble(SplittableRandom random, int kinds, int managers) {
        long at = random.nextLong(CALM);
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
                        new PoolInput.Mood(
                                at, PoolInput.Kind.values()[kind - 4], random.nextLong(10 * SECOND, 5 * MINUTE));
                });
    }

    /// Everything passes faster than in real pools, except boots.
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
}
