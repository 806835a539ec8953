package org.carrel.tools.simulator.state;

import static org.carrel.tools.simulator.state.StateInvariantViolation.Invariant.AGENTS_LIMITED;
import static org.carrel.tools.simulator.state.StateInvariantViolation.Invariant.NOTHING_LOST;
import static org.carrel.tools.simulator.state.StateInvariantViolation.require;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// One random sequence of actions and faults, after which all faults are repaired. The invariants are checked after
/// every step.
final class StateSimulationRun {
    private static final int STEPS = 100;

    private final StateSimulationCluster cluster;
    private final UsersSimulation users;
    private final HomesSimulation homes;
    private final BackupSimulation backups;
    private final List<SimulatedFeature> features;
    /// Each history concentrates on a few features, so that their actions collide often.
    private final List<SimulatedFeature> favored;

    StateSimulationRun(long seed, Path keyDirectory, Consumer<String> log) throws IOException, InterruptedException {
        cluster = new StateSimulationCluster(seed, keyDirectory, log);
        users = new UsersSimulation(cluster);
        homes = new HomesSimulation(cluster, users, seed);
        backups = new BackupSimulation(cluster);
        SimulatedFeature credentials = new CredentialsSimulation(cluster, users);
        SimulatedFeature apps = new AppsSimulation(cluster, users);
        SimulatedFeature courses = new CoursesSimulation(cluster);
        SimulatedFeature links = new ClassLinksSimulation(cluster);
        features = List.of(users, credentials, apps, courses, links, homes);
        favored = cluster.oneOf(List.of(
                features,
                List.of(users, users, credentials, credentials, credentials, links),
                List.of(users, users, apps, apps, apps, courses),
                List.of(users, homes, homes, homes),
                List.of(homes)));
    }

    /// @throws StateInvariantViolation at the first step that breaks an invariant
    void run() throws IOException, InterruptedException {
        users.act(cluster.nodes.getFirst());
        for (int step = 0; step < STEPS; step++) {
            cluster.trueTime.advance(Duration.ofSeconds(cluster.random.nextInt(1, 60)));
            StateSimulationNode node = cluster.oneOf(cluster.nodes);
            int chance = cluster.random.nextInt(100);
            if (chance < 58) act(node);
            else if (chance < 85) replicate(node);
            else fault(node);
            check(node);
        }
        cluster.heal();
        cluster.exchangeAll();
        homes.settle();
        cluster.checkConvergence();
        cluster.nodes.forEach(this::check);
    }

    private void act(StateSimulationNode node) throws InterruptedException {
        SimulatedFeature feature = cluster.oneOf(favored);
        if (!node.isGateway && feature != homes) feature = users;
        int eventsBefore = node.received.cardinality();
        try {
            feature.act(node);
        } catch (IOException | UncheckedIOException refusal) {
            cluster.log(node, "refuses: " + refusal.getMessage());
            require(node.isFull() || !node.isGateway, NOTHING_LOST, () -> node + " refuses without a reason");
        }
        if (node.received.cardinality() == eventsBefore) return;
        require(node.isGateway, AGENTS_LIMITED, () -> node + " accepts a change");
        require(
                !node.isFull()
                        || node.store.save()
                        || !node.store.activeAlerts().isEmpty(),
                NOTHING_LOST,
                () -> node + " would lose a change in a crash, and does not tell administrators");
    }

    private void replicate(StateSimulationNode node) throws IOException, InterruptedException {
        for (StateSimulationNode peer : cluster.peersOf(node))
            if (cluster.oneIn(4)) cluster.deliverPart(peer, node);
            else cluster.deliver(peer, node);
    }

    private void fault(StateSimulationNode node) throws IOException, InterruptedException {
        switch (cluster.random.nextInt(30)) {
            case 0, 1, 2, 3, 4, 5, 6, 7 -> cluster.partition();
            case 8, 9, 10, 11 -> cluster.skewClock(node);
            case 12, 13, 14, 15 -> {
                cluster.log(node, node.isFull() ? "has room on its disk again" : "has a full disk");
                node.setFull(!node.isFull());
            }
            case 16, 17, 18 -> {
                cluster.log(node, "crashes and restarts");
                cluster.start(node, node.image());
            }
            case 19, 20 -> replaceState(() -> cluster.replaceDisk(node));
            case 21, 22, 23 -> replaceState(() -> backups.restore(node));
            case 24 -> replaceState(() -> backups.restoreAllOnto(node));
            default -> backups.take(node);
        }
        homes.acceptLosses();
    }

    private void replaceState(StateSimulationNode.Action fault) throws IOException, InterruptedException {
        fault.run();
        homes.moves.forgetHandOvers();
    }

    private void check(StateSimulationNode node) {
        for (SimulatedFeature feature : features) feature.check(node);
    }
}
