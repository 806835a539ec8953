package org.carrel.simulate.state;

import static org.carrel.simulate.state.Violation.Invariant.AGENTS_LIMITED;
import static org.carrel.simulate.state.Violation.Invariant.NOTHING_LOST;
import static org.carrel.simulate.state.Violation.require;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// One random sequence of actions and faults, followed by a healing. The invariants are checked after every step.
final class History {
    private static final int STEPS = 120;

    private final Cluster cluster;
    private final Users users;
    private final List<Feature> features;
    /// Each history concentrates on a few features, so that their actions collide often.
    private final List<Feature> favored = new ArrayList<>();
    private final List<Node.Image> images = new ArrayList<>();

    History(long seed, Path keyDirectory, Consumer<String> log) throws IOException {
        cluster = new Cluster(seed, keyDirectory, log);
        users = new Users(cluster);
        Feature credentials = new Credentials(cluster, users);
        Feature apps = new Apps(cluster, users);
        features = List.of(users, credentials, apps, new Courses(cluster), new ClassLinks(cluster));
        favored.addAll(List.of(users, users, credentials, apps));
        for (int i = 0; i < 3; i++) favored.add(cluster.oneOf(features));
    }

    /// @throws Violation at the first step that breaks an invariant
    void run() throws IOException, InterruptedException {
        for (int step = 0; step < STEPS; step++) {
            cluster.trueTime.advance(Duration.ofSeconds(cluster.random.nextInt(1, 60)));
            Node node = cluster.oneOf(cluster.nodes);
            int chance = cluster.random.nextInt(100);
            if (chance < 55) act(node);
            else if (chance < 85) replicate(node);
            else fault(node);
            check(node);
        }
        cluster.heal();
        cluster.exchangeAll();
        cluster.checkConvergence();
        cluster.nodes.forEach(this::check);
    }

    private void act(Node node) throws InterruptedException {
        int before = node.received.cardinality();
        try {
            (node.isGateway ? cluster.oneOf(favored) : users).act(node);
        } catch (IOException | UncheckedIOException refusal) {
            cluster.log(node, "refuses: " + refusal.getMessage());
            require(node.isFull() || !node.isGateway, NOTHING_LOST, () -> node + " refuses without a reason");
        }
        if (node.received.cardinality() == before) return;
        require(node.isGateway, AGENTS_LIMITED, () -> node + " accepts a change");
    }

    private void replicate(Node node) throws IOException, InterruptedException {
        for (Node peer : cluster.peersOf(node))
            if (cluster.oneIn(4)) cluster.deliverPart(peer, node);
            else cluster.deliver(peer, node);
    }

    private void fault(Node node) throws IOException {
        switch (cluster.random.nextInt(12)) {
            case 0, 1, 2 -> cluster.partition();
            case 3, 4 -> cluster.skewClock(node);
            case 5, 6 -> {
                cluster.log(node, node.isFull() ? "has room on its disk again" : "has a full disk");
                node.setFull(!node.isFull());
            }
            case 7, 8 -> {
                cluster.log(node, "crashes and restarts");
                cluster.start(node, node.image());
            }
            case 9 -> {
                cluster.log(node, "gets a new disk");
                node.setFull(false);
                cluster.start(node, Node.Image.EMPTY);
            }
            case 10 -> {
                images.clear();
                cluster.nodes.forEach(it -> images.add(it.image()));
            }
            default -> {
                if (images.isEmpty()) return;
                cluster.log(node, "is restored");
                cluster.start(node, images.get(cluster.nodes.indexOf(node)));
            }
        }
    }

    private void check(Node node) {
        for (Feature feature : features) feature.check(node);
    }
}
