package org.carrel.e2e.faults;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.carrel.e2e.faults.Actions.Kind;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The scenario `random-faults`: users and administrators work at random on three nodes while one fault follows
/// another. After each repair, no file may be lost, no revoked right may work, and all nodes must agree.
///
/// The parameter `minutes` is the duration. `seed` repeats the choices of an earlier run, as long as the nodes give the
/// same responses. `faults` selects some of the faults, such as `faults=PARTITION,FULL_DISK`. The nodes' logs are kept
/// in `target/n1.log`, `n2.log` and `n3.log`.
@LongScenario("random-faults")
@Needs({Thing.NAMESPACES, Thing.IPTABLES, Thing.FAKETIME, Thing.PERL, Thing.RSYNC})
class RandomFaultsTest {
    /// The list is short, so that new users often get the name of a removed user.
    private static final List<String> NAMES = List.of("kim", "lea", "max", "noa", "oli");

    private static final int ACTIONS_PER_FAULT = 16;

    private final long seed = Long.getLong("carrel.seed", System.currentTimeMillis());
    private final Random random = new Random(seed);
    private final Model model = new Model();
    private final Actions actions = new Actions(model, random, NAMES);
    private Cluster cluster;
    private Checks checks;

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void no_file_is_lost_and_no_revoked_right_returns(@TempDir Path directory) throws Exception {
        Log.line("seed=%d", seed);
        try (Cluster opened = new Cluster(directory)) {
            cluster = opened;
            checks = new Checks(cluster, model, random);
            cluster.start(List.of());
            Instant end = Instant.now().plus(Duration.ofMinutes(Integer.getInteger("carrel.minutes")));
            populate();
            int rounds = 0;
            for (List<Fault> due = new ArrayList<>(); Instant.now().isBefore(end); ) {
                if (due.isEmpty()) {
                    due.addAll(shuffledFaults());
                    Log.line("backing up the cluster");
                    cluster.backUp(anyGateway());
                }
                round(++rounds, due.removeFirst());
            }
            finalCheck();
            Log.line(
                    "passed: seed=%d rounds=%d accounts=%d files=%d acknowledged=%s",
                    seed, rounds, model.accounts.size(), model.fileCount(), actions.acknowledged);
        }
    }

    private List<Fault> shuffledFaults() {
        String selected = System.getProperty("carrel.faults", "");
        List<Fault> faults = new ArrayList<>(
                selected.isEmpty()
                        ? List.of(Fault.values())
                        : Stream.of(selected.split(",")).map(Fault::valueOf).toList());
        Collections.shuffle(faults, random);
        return faults;
    }

    private void populate() throws Exception {
        Gateway gateway = anyGateway();
        for (Kind kind : List.of(Kind.ADD_USER, Kind.WRITE_FILE, Kind.PUBLISH, Kind.CHANGE_AUDIENCE))
            checks.await(() -> {
                actions.perform(kind, gateway);
                return actions.acknowledged.getOrDefault(kind, 0) < 3
                        ? List.of("the healthy cluster refuses " + kind)
                        : List.of();
            });
        checks.everything();
    }

    private void round(int number, Fault fault) throws Exception {
        Gateway victim = anyGateway();
        Log.line("---- round %d: %s at %s", number, fault, victim);
        // Ensure that the fault occurs while some files are not yet replicated and a move is in progress.
        for (Kind kind : List.of(Kind.WRITE_FILE, Kind.WRITE_FILE, Kind.MOVE_HOME)) actions.perform(kind, anyGateway());
        List<Gateway> partitions = fault.inject(cluster, victim, model, random);
        Log.line("the fault has struck");
        for (int i = 0; i < ACTIONS_PER_FAULT; i++)
            actions.performAny(partitions.get(random.nextInt(partitions.size())));
        fault.repair(cluster, victim);
        Log.line("the fault is repaired");
        checks.everything();
    }

    /// Enables all users first, because the files of a disabled user cannot be checked through a session.
    private void finalCheck() throws Exception {
        Gateway gateway = anyGateway();
        checks.await(() -> actions.perform(Kind.ENABLE, gateway) ? List.of("a user cannot be enabled") : List.of());
        checks.everything();
        checks.replicas();
    }

    private Gateway anyGateway() {
        return cluster.gateways.get(random.nextInt(cluster.gateways.size()));
    }
}
