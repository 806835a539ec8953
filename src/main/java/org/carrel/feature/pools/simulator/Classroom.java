package org.carrel.feature.pools.simulator;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.feature.pools.model.EngineGuarantees;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.feature.pools.model.PoolRules;

/// A class of sixty comes in within a minute, to a pool whose machines take one to three minutes to boot: who finds one
/// that waits, and what does it cost?
public final class Classroom {
    private static final int USERS = 60;
    private static final long BEGINS = 40 * PoolScenario.MINUTE;
    private static final long LASTS = 90 * PoolScenario.MINUTE;
    /// Who waits no longer found a warm one.
    private static final long AT_ONCE = 2 * PoolScenario.SECOND;

    /// @param warm     share of the users who found a machine that waited for them
    /// @param longest  seconds until the last had one
    /// @param overhead machine hours nobody worked in, by those in which somebody did
    /// @param before   what the pool's page said a minute before the first came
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

    public static final String HEAD =
            "| 60 users in 60 s       | warm    | last served | overhead | the page a minute before |\n"
                    + "|---|---|---|---|---|";

    private Classroom() {}

    public static List<Row> table(long seed) {
        Instant begins = PoolWorld.DAWN.plusNanos(BEGINS * 1000);
        ExpectedUsers expectedUsers =
                new ExpectedUsers("Statistics 1", begins, begins.plus(Duration.ofMinutes(20)), USERS);
        return List.of(
                run("in the calendar", seed, 3, List.of(expectedUsers)),
                run("3 always free", seed, 3, List.of()),
                run("60 always free", seed, USERS, List.of()));
    }

    private static Row run(String name, long seed, int minFree, List<ExpectedUsers> expectedUsers) {
        SplittableRandom random = new SplittableRandom(seed);
        List<PoolInput> inputs = new ArrayList<>();
        for (int user = 0; user < USERS; user++)
            inputs.add(new PoolInput.Comes(BEGINS + random.nextLong(PoolScenario.MINUTE), user, LASTS, true));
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
        long length = BEGINS + LASTS + 60 * PoolScenario.MINUTE;
        PoolWorld world = new PoolWorld(new PoolScenario(seed, rules, 1, false, false, false, inputs, 0, length));
        List<String> said = new ArrayList<>();
        world.agenda.at(
                BEGINS - PoolScenario.MINUTE,
                () -> said.add(world.managers.getFirst().state().plan().sentence()));
        world.run();
        return row(name, world, said.getFirst());
    }

    private static Row row(String name, PoolWorld world, String said) {
        List<Long> waits = world.users.people.values().stream()
                .map(person -> person.servedAfter)
                .toList();
        double warm =
                waits.stream().filter(wait -> wait >= 0 && wait <= AT_ONCE).count() / (double) USERS;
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
        double used = USERS * LASTS / 3.6e9;
        return new Row(name, warm, longest, machines / used - 1, said);
    }
}
