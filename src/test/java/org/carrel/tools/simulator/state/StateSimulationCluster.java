package org.carrel.tools.simulator.state;

import static org.carrel.tools.simulator.state.StateInvariantViolation.Invariant.AGENTS_LIMITED;
import static org.carrel.tools.simulator.state.StateInvariantViolation.Invariant.CONVERGENCE;
import static org.carrel.tools.simulator.state.StateInvariantViolation.require;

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
import org.carrel.cluster.store.Batch;
import org.carrel.cluster.store.Change;
import org.carrel.cluster.store.Cursor;
import org.carrel.domain.machine.NodeName;
import org.carrel.support.TestClock;
import org.carrel.tools.simulator.state.StateReferenceModel.Carrier;

/// A simulated cluster of three nodes, with its network and the simulation's only random number generator. For every
/// fourth seed, n3 has only the agent role.
final class StateSimulationCluster {
    // The model defines the record types that agents may read and write independently of the production code.
    private static final Set<String> AGENTS_READ =
            Set.of("users", "hand-overs", "published-apps", "courses", "homes", "home-moves");
    private static final Set<String> AGENTS_WRITE = Set.of("homes", "home-moves");
    private static final int MAX_ROUNDS = 10;

    final SplittableRandom random;
    final TestClock trueTime = new TestClock();
    final StateReferenceModel model = new StateReferenceModel();
    final List<StateSimulationNode> nodes = new ArrayList<>();

    private final Consumer<String> log;
    private int lastNumber;

    StateSimulationCluster(long seed, Path keyDirectory, Consumer<String> log)
            throws IOException, InterruptedException {
        this.random = new SplittableRandom(seed);
        this.log = log;
        for (int number = 1; number <= 3; number++) {
            StateSimulationNode node = new StateSimulationNode(
                    new NodeName("n" + number), number < 3 || seed % 4 != 0, trueTime, keyDirectory);
            nodes.add(node);
            if (!node.isGateway) log(node, "is only an agent");
            start(node, StateSimulationNode.Image.EMPTY);
        }
    }

    void log(StateSimulationNode node, String what) {
        log.accept(node + " " + what);
    }

    /// Returns a number that has not been returned before.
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

    StateSimulationNode node(NodeName name) {
        return nodes.stream().filter(node -> node.name.equals(name)).findFirst().orElseThrow();
    }

    /// Returns the other nodes that the given node can reach.
    List<StateSimulationNode> peersOf(StateSimulationNode node) {
        return nodes.stream()
                .filter(it -> it != node && it.partition == node.partition)
                .toList();
    }

    /// Starts the node with a random run ID, because run IDs are not ordered in a real cluster either.
    void start(StateSimulationNode node, StateSimulationNode.Image image) throws IOException, InterruptedException {
        node.start(image, "%08x".formatted(random.nextInt()));
        tidyApps(node);
    }

    void replaceDisk(StateSimulationNode node) throws IOException, InterruptedException {
        log(node, "gets a new disk");
        node.setFull(false);
        node.homeDisk.erase();
        start(node, StateSimulationNode.Image.EMPTY);
    }

    void partition() {
        int partitions = random.nextInt(nodes.size()) + 1;
        for (StateSimulationNode node : nodes) node.partition = random.nextInt(partitions);
        log.accept("the network changes: "
                + nodes.stream().map(node -> node + " reaches " + peersOf(node)).toList());
    }

    /// Skews the node's clock by up to 20 minutes in either direction. A unique number of milliseconds is added, so
    /// that no two clocks show the same time.
    void skewClock(StateSimulationNode node) {
        node.skew = Duration.ofSeconds(random.nextInt(-1200, 1200)).plusMillis(nextNumber());
        log(node, "has a clock error of " + node.skew.toSeconds() + " s");
    }

    /// Delivers all pending changes, and returns whether there were any.
    boolean deliver(StateSimulationNode from, StateSimulationNode to) throws IOException, InterruptedException {
        Batch<Change> batch = from.changes(to.isGateway, to.cursors.getOrDefault(from, Cursor.START));
        to.cursors.put(from, batch.next());
        receive(from, to, batch.changes(), _ -> true);
        if (!batch.changes().isEmpty()) log(to, "receives all changes from " + from);
        return !batch.changes().isEmpty();
    }

    /// Delivers the first part of a batch.
    void deliverPart(StateSimulationNode from, StateSimulationNode to) throws IOException, InterruptedException {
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

    private void receive(
            StateSimulationNode from, StateSimulationNode to, List<Change> changes, Predicate<Carrier> arrives)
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

    /// Lets a gateway store the new address of an app that lost a name conflict, and records this change in the
    /// model.
    private void tidyApps(StateSimulationNode node) throws IOException, InterruptedException {
        for (Carrier app : node.changedBy(() -> node.apps.store().tidy(node.isGateway)))
            model.add(node, app, app.key() + " moved", "");
    }

    /// Ends all faults except for the clock errors.
    void heal() {
        log.accept("the network heals, and all disks have room");
        for (StateSimulationNode node : nodes) {
            node.partition = 0;
            node.setFull(false);
        }
    }

    /// Lets the nodes that reach each other exchange changes until there are none left.
    void exchangeAll() throws IOException, InterruptedException {
        for (int round = 0; round < MAX_ROUNDS; round++) {
            boolean hasChanged = false;
            for (StateSimulationNode to : nodes)
                for (StateSimulationNode from : peersOf(to)) hasChanged |= deliver(from, to);
            if (!hasChanged) return;
        }
        throw new StateInvariantViolation(CONVERGENCE, "the nodes never stop sending changes");
    }

    /// Returns whether the node can converge with the gateways. An agent cannot converge if it has a change that
    /// all gateways have lost with their disks, because gateways accept no such record from an agent.
    boolean canConverge(StateSimulationNode node) {
        return node.isGateway || !model.isAhead(node, nodes.getFirst());
    }

    void checkConvergence() throws InterruptedException {
        StateSimulationNode first = nodes.getFirst();
        for (StateSimulationNode node : peersOf(first)) {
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

    private static Map<Carrier, JsonNode> records(StateSimulationNode node, boolean withSecrets)
            throws InterruptedException {
        Map<Carrier, JsonNode> records = new HashMap<>();
        for (Change change : node.changes(withSecrets, Cursor.START).changes())
            records.put(new Carrier(change.type(), change.key()), change.value());
        return records;
    }
}
