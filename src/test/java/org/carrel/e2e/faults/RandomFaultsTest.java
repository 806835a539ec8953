package org.carrel.e2e.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.TemporarySwap;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The scenario `random-faults`: users and administrators work at random on three nodes while one fault follows
/// another. After each repair, no file may be lost, no revoked right may work, and all nodes must agree.
///
/// The run continues after a violation, and lists all violations at the end. The output has the action log, followed
/// by the nodes' logs. The parameters are:
///
/// - `minutes`: the duration. The run continues until every fault has struck once.
/// - `actions`: the number of random actions at each gateway during a fault.
/// - `moves`: the number of automatic moves that are interrupted at the start. 15 moves meet every phase with every
///   strike. Use 0 for a version without automatic moves.
/// - `seed`: repeats the faults of an earlier run, and its actions as long as the nodes give the same responses.
/// - `faults`: some of the faults, such as `PARTITION,FULL_DISK`. `MOVES` stands for the interrupted moves, so
///   `faults=MOVES moves=5` is a short trial of those alone.
/// - `from`: a built checkout of another version to test, 0.10.0 or later.
/// - `sleep`: `false` for a version without sleeping sessions, or for a machine that cannot turn on swap.
/// - `timeout`: the seconds that the nodes get to reach the right state.
/// - `planted`: `all`, or the name of a patch in `src/test/sim/mutants/faults`. The runner plants each bug,
///   and sets `expect` to a part of the violation that the run must find.
@LongScenario("random-faults")
@Needs({Thing.NAMESPACES, Thing.IPTABLES, Thing.FAKETIME, Thing.PERL, Thing.RSYNC, Thing.LOOP_DEVICE, Thing.PYTHON})
class RandomFaultsTest {
    private static final long SWAP_BYTES = 1L << 30;
    private static final String MOVES = "MOVES";
    private static final String SELECTED = System.getProperty("carrel.faults", "");

    private final long seed = Long.getLong("carrel.seed", System.currentTimeMillis());
    /// Chooses the faults. The actions have their own generator, because their choices depend on the responses.
    private final Random random = new Random(seed);

    private final List<Fault> faults = selectedFaults();

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void no_file_is_lost_and_no_revoked_right_returns(@TempDir Path directory) throws Exception {
        Log.line("seed=%d", seed);
        String from = System.getProperty("carrel.from", "");
        try (var _ = SleepingSessions.IS_ENABLED ? TemporarySwap.of(SWAP_BYTES) : null;
                Cluster cluster = new Cluster(directory)) {
            Scenario scenario = new Scenario(cluster, new Random(random.nextLong()));
            cluster.start(from.isEmpty() ? List.of() : List.of(from + "/carrel"), scenario.settings.state.text());
            try {
                play(cluster, scenario, Duration.ofMinutes(Integer.getInteger("carrel.minutes")));
            } finally {
                Log.line("seed=%d rounds=%d acknowledged=%s", seed, scenario.model.round, scenario.acknowledged);
                Log.line("%d violations", scenario.checks.violations().size());
                for (String violation : scenario.checks.violations()) Log.line("%s", violation);
            }
            assertThat(scenario.struck).as("the faults that have struck").containsAll(faults);
            var violations = assertThat(scenario.checks.violations()).as("the violations with seed=%d", seed);
            String expected = System.getProperty("carrel.expect", "");
            if (expected.isEmpty()) violations.isEmpty();
            else violations.anyMatch(it -> it.contains(expected), expected);
        }
    }

    private void play(Cluster cluster, Scenario scenario, Duration duration) throws Exception {
        Instant end = Instant.now().plus(duration);
        int moves = Integer.getInteger("carrel.moves", 15);
        if (moves > 0 && (SELECTED.isEmpty() || SELECTED.contains(MOVES)))
            new InterruptedMoves(cluster, scenario).play(moves);
        if (faults.isEmpty()) return;
        scenario.populate();
        List<Fault> due = new ArrayList<>();
        while (scenario.model.round < faults.size() || Instant.now().isBefore(end)) {
            if (due.isEmpty()) {
                due.addAll(faults);
                Collections.shuffle(due, random);
                Gateway at = scenario.anyGateway();
                if (due.contains(Fault.OLDER_BACKUP))
                    scenario.checks.retry(() -> {
                        cluster.backUp(at);
                        return "backed up the cluster";
                    });
            }
            scenario.round(due.removeFirst(), cluster.gateways.get(random.nextInt(cluster.gateways.size())));
            if (random.nextInt(3) == 0) scenario.settings.usesRevisions = true;
        }
        scenario.finish();
    }

    private static List<Fault> selectedFaults() {
        return SELECTED.isEmpty()
                ? List.of(Fault.values())
                : Stream.of(SELECTED.split(","))
                        .filter(name -> !name.equals(MOVES))
                        .map(Fault::valueOf)
                        .toList();
    }
}
