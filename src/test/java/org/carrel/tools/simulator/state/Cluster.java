package org.carrel.tools.simulator.state;

import static org.carrel.tools.simulator.state.Violation.Invariant.AGENTS_LIMITED;
import static org.carrel.tools.simulator.state.Violation.Invariant.CONVERGENCE;
import static org.carrel.tools.simulator.state.Violation.require;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.carrel.domain.machine.NodeName;
import org.carrel.tools.simulator.state.Model.Carrier;
import org.carrel.cluster.store.Batch;
import org.carrel.cluster.store.Change;
import org.carrel.cluster.store.Cursor;
import org.carrel.support.TestClock;

/// Three nodes, the network between them, and the only source of chance. In every fourth cluster, n3 is only an agent.
final class Cluster {
    // The model's own statement of what agents may do.
    private static final Set<String> AGENTS_READ = Set.of("users", "hand-overs", "published-apps", "courses", "homes");
    private static final Set<String> AGENTS_WRITE = Set.of("homes");
    private static final int MAX_ROUNDS = 10;

    final SplittableRandom random;
    final TestClock trueTime = new TestClock();
    final Model model = new Model();
    final List<Node> nodes = new ArrayList<>();

    private final Consumer<String> log;
    private int lastNumber;

    Cluster(long seed, Path keyDirectory, Consumer<String> log) throws IOException, InterruptedException {
        this.random = new SplittableRandom(seed);
        this.log = log;
        for (int number = 1; number <= 3; number++) {
            Node node = new Node(new NodeName("n" + number), number < 3 || seed % 4 != 0, trueTime, keyDirectory);
            nodes.add(node);
            if (!node.isGateway) log(node, "is only an agent");
            start(node, Node.Image.EMPTY);
        }
    }

    void log(Node node, String what) {
        log.accept(node + " " + what);
    }

    /// For values that must differ from all earlier ones.
    int nextNumber() {
        return ++lastNumber;
    }

    boolean oneIn(int times) {
        return random.nextInt(times) == 0;
    }

    <T> Optional<T> any(List<T> choices) {
        return choices.isEmpty() ? Optional.empty() : Optional.of(oneOf(choices));
    }

    <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    Node node(NodeName name) {
        return nodes.stream().filter(node -> node.name.equals(name)).findFirst().orElseThrow();
    }

    /// The other nodes that this node can reach.
    List<Node> peersOf(Node node) {
        return nodes.stream().filter(it -> it != node && it.side == node.side).toList();
    }

    /// The names of the runs have no order, as in a real cluster.
    void start(Node node, Node.Image image) throws IOException, InterruptedException {
        node.start(image, "%08x".formatted(random.nextInt()));
        tidyApps(node);
    }

    void replaceDisk(Node node) throws IOException, InterruptedException {
        log(node, "gets a new disk");
        node.setFull(false);
        node.homeDisk.erase();
        start(node, Node.Image.EMPTY);
    }

    void partition() {
        int sides = random.nextInt(nodes.size()) + 1;
        for (Node node : nodes) node.side = random.nextInt(sides);
        log.accept("the network changes: "
                + nodes.stream().map(node -> node + " reaches " + peersOf(node)).toList());
    }

    /// Up to 20 minutes in either direction. The milliseconds keep two clocks from ever showing the same time.
    void skewClock(Node node) {
        node.skew = Duration.ofSeconds(random.nextInt(-1200, 1200)).plusMillis(nextNumber());
        log(node, "has a clock error of " + node.skew.toSeconds() + " s");
    }

    /// @return whether there were any changes
    boolean deliver(Node from, Node to) throws IOException, InterruptedException {
        Batch<Change> batch = from.changes(to.isGateway, to.cursors.getOrDefault(from, Cursor.START));
        to.cursors.put(from, batch.next());
        receive(from, to, batch.changes(), _ -> true);
        if (!batch.changes().isEmpty()) log(to, "receives all changes from " + from);
        return !batch.changes().isEmpty();
    }

    /// Delivers the first part of a batch.
    void deliverPart(Node from, Node to) throws IOException, InterruptedException {
        List<Change> all = from.changes(to.isGateway, to.cursors.getOrDefault(from, Cursor.START))
                .changes();
        int end = random.nextInt(all.size() + 1);
        // Sign-outs have random keys, so their order does not follow from the seed.
        while (end < all.size() && all.get(end).type().equals("sign-outs")) end++;
        List<Change> part = all.subList(0, end);
        List<Carrier> carriers =
                part.stream().map(it -> new Carrier(it.type(), it.key())).toList();
        receive(from, to, part, carriers::contains);
        if (end > 0) log(to, "receives " + end + " of " + all.size() + " changes from " + from);
    }

    private void receive(Node from, Node to, List<Change> changes, Predicate<Carrier> arrives)
            throws IOException, InterruptedException {
        for (Change change : changes)
            require(
                    to.isGateway || AGENTS_READ.contains(change.type()),
                    AGENTS_LIMITED,
                    () -> to + " receives " + change.type());
        to.store.receive(changes, from.isGateway);
        model.deliver(
                from,
                to,
                arrives.and(it -> to.isGateway || AGENTS_READ.contains(it.type()))
                        .and(it -> from.isGateway || AGENTS_WRITE.contains(it.type())));
        if (changes.stream().anyMatch(it -> it.type().equals("published-apps"))) tidyApps(to);
    }

    /// A gateway stores the new address of an app that has lost a conflict. That is a change like any other.
    private void tidyApps(Node node) throws IOException, InterruptedException {
        for (Carrier app : node.changedBy(() -> node.apps.store().tidy(node.isGateway)))
            model.add(node, app, app.key() + " moved", "");
    }

    /// Ends all faults except for the clock errors.
    void heal() {
        log.accept("the network heals, and all disks have room");
        for (Node node : nodes) {
            node.side = 0;
            node.setFull(false);
        }
    }

    /// Lets the nodes that reach each other exchange changes until there are none left.
    void exchangeAll() throws IOException, InterruptedException {
        for (int round = 0; round < MAX_ROUNDS; round++) {
            boolean hasChanged = false;
            for (Node to : nodes) for (Node from : peersOf(to)) hasChanged |= deliver(from, to);
            if (!hasChanged) return;
        }
        throw new Violation(CONVERGENCE, "the nodes never stop sending changes");
    }

    /// Whether the node can agree with the gateways. An agent cannot if it has a change that all gateways have lost
    /// with their disks, because gateways accept no such record from an agent.
    boolean canConverge(Node node) {
        return node.isGateway || !model.isAhead(node, nodes.getFirst());
    }

    void checkConvergence() throws InterruptedException {
        Node first = nodes.getFirst();
        for (Node node : peersOf(first)) {
            if (!canConverge(node)) continue;
            Map<Carrier, JsonNode> expected = records(first, node.isGateway);
            Map<Carrier, JsonNode> actual = records(node, node.isGateway);
            Set<Carrier> all = new HashSet<>(expected.keySet());
            all.addAll(actual.keySet());
            for (Carrier key : all)
                require(
                        Objects.equals(expected.get(key), actual.get(key)),
                        CONVERGENCE,
                        () -> first + " has " + expected.get(key) + ", but " + node + " has " + actual.get(key));
        }
    }

    private static Map<Carrier, JsonNode> records(Node node, boolean withSecrets) throws InterruptedException {
        Map<Carrier, JsonNode> records = new HashMap<>();
        for (Change change : node.changes(withSecrets, Cursor.START).changes())
            records.put(new Carrier(change.type(), change.key()), change.value());
        return records;
    }
}
