package org.carrel.feature.pools.simulator;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.feature.pools.model.EngineGuarantees;
import org.carrel.feature.pools.model.PoolRules;

/// Simulates 60 users arriving within a minute at a pool whose instances take one to three minutes to boot. It measures
/// how many users get a warm instance, and at what cost.
public final class ClassroomPoolBenchmark {
    private static final int USERS = 60;
    private static final long CLASS_START = 40 * PoolScenario.MINUTE;
    private static final long CLASS_DURATION = 90 * PoolScenario.MINUTE;
    /// If a user waits at most this long, the benchmark counts the user's instance as warm.
    private static final long WARM_THRESHOLD = 2 * PoolScenario.SECOND;

    /// The results of one pool configuration.
    /// @param warm the fraction of users who received a warm instance
    /// @param longest the longest wait, in seconds
    /// @param overhead the unused instance hours divided by the used hours
    /// @param before the plan that the pool's page showed a minute before the first arrival
    public record Row(String rule, double warm, double longest, double overhead, String before) {
        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "| %-22s | %5.1f %% | %7.1f s | %+5.0f %% | %s |",
                    rule,
                    warm * 100,
                    longest,
                    overhead * 100,
                    before);
        }
    }

    public static final String TABLE_HEADER =
            "| 60 users in 60 s       | warm    | last served | overhead | the page a minute before |\n"
                    + "|---|---|---|---|---|";

    private ClassroomPoolBenchmark() {}

    public static List<Row> table(long seed) {
        Instant start = PoolSimulation.START_TIME.plusNanos(CLASS_START * 1000);
        ExpectedUsers expectedUsers =
                new ExpectedUsers("Statistics 1", start, start.plus(Duration.ofMinutes(20)), USERS);
        return List.of(
                run("in the calendar", seed, 3, List.of(expectedUsers)),
                run("3 always free", seed, 3, List.of()),
                run("60 always free", seed, USERS, List.of()));
    }

    private static Row run(String name, long seed, int minFree, List<ExpectedUsers> expectedUsers) {
        SplittableRandom random = new SplittableRandom(seed);
        List<PoolInput> inputs = new ArrayList<>();
        for (int user = 0; user < USERS; user++)
            inputs.add(new PoolInput.Comes(
                    CLASS_START + random.nextLong(PoolScenario.MINUTE), user, CLASS_DURATION, true));
        PoolRules rules = new PoolRules(
                "class",
                2 * USERS + 10,
                minFree,
                0,
                PoolRules.Binding.BY_CLAIM,
                expectedUsers,
                PoolRules.Pace.DEFAULT,
                PoolRules.Cost.NONE,
                IdlePolicy.DEFAULT,
                EngineGuarantees.EC2);
        long length = CLASS_START + CLASS_DURATION + 60 * PoolScenario.MINUTE;
        PoolSimulation world =
                new PoolSimulation(new PoolScenario(seed, rules, 1, false, false, false, inputs, 0, length));
        List<String> planText = new ArrayList<>();
        world.scheduler.scheduleAt(
                CLASS_START - PoolScenario.MINUTE,
                () -> planText.add(world.managers.getFirst().state().plan().sentence()));
        world.run();
        return row(name, world, planText.getFirst());
    }

    private static Row row(String name, PoolSimulation world, String planText) {
        List<Long> waits = world.users.people.values().stream()
                .map(person -> person.servedAfter)
                .toList();
        double warm = waits.stream()
                        .filter(wait -> wait >= 0 && wait <= WARM_THRESHOLD)
                        .count()
                / (double) USERS;
        double longest = waits.stream().mapToLong(wait -> wait).max().orElse(0) / 1e6;
        double machines = world.cloud.machines.stream()
                .mapToDouble(machine -> Duration.between(
                                        machine.machine().began(),
                                        Optional.of(machine.machine())
                                                .flatMap(shown -> shown.until())
                                                .orElse(world.cloud.time()))
                                .toSeconds()
                        / 3600.0)
                .sum();
        double used = USERS * CLASS_DURATION / 3.6e9;
        return new Row(name, warm, longest, machines / used - 1, planText);
    }
}
