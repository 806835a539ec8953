package org.carrel.tools.simulator.state;

import static org.carrel.tools.simulator.state.StateInvariantViolation.Invariant.NOTHING_INHERITED;
import static org.carrel.tools.simulator.state.StateInvariantViolation.Invariant.NOTHING_LOST;
import static org.carrel.tools.simulator.state.StateInvariantViolation.require;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.home.StoredCopy.Kind;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.model.HomeCheck.Verdict;
import org.carrel.tools.simulator.state.HomeDisk.Directory;
import org.carrel.tools.simulator.state.UsersSimulation.Person;
import org.carrel.tools.simulator.state.UsersSimulation.User;

/// Simulates users who write files, administrators who move and restore homes, and nodes that replicate homes. No user
/// deletes a file, so a file may disappear only in a step that destroys a directory on purpose.
final class HomesSimulation implements SimulatedFeature {
    private static final int ROUNDS_TO_SETTLE = 5;

    final HomeMoves moves;

    private final StateSimulationCluster cluster;
    private final UsersSimulation users;
    private final HomeTransfers transfers;
    private final Map<Integer, Person> authors = new HashMap<>();
    private Set<Integer> surviving = new HashSet<>();

    HomesSimulation(StateSimulationCluster cluster, UsersSimulation users, long seed) {
        this.cluster = cluster;
        this.users = users;
        this.transfers = new HomeTransfers(cluster);
        this.moves = new HomeMoves(cluster, transfers, seed);
    }

    @Override
    public void act(StateSimulationNode node) throws InterruptedException {
        Optional<User> chosen = cluster.any(users.at(node));
        if (chosen.isEmpty()) return;
        UserId name = chosen.get().name();
        try {
            switch (cluster.random.nextInt(16)) {
                case 0, 1, 2, 3, 4, 5 -> work(node, chosen.get());
                case 6, 7 -> transfers.move(node, name, !cluster.oneIn(3));
                case 8 -> restoreFromReplica(node, name);
                case 9 -> loseDirectory(node, name);
                default -> transfers.round(node);
            }
        } catch (IOException refusal) {
            cluster.log(node, "refuses: " + refusal.getMessage());
        }
        moves.act(node, name);
    }

    /// Simulates a short session that writes one file, following the same steps as `LocalHomes` and
    /// `LocalHomeFiles`.
    private void work(StateSimulationNode node, User user) throws IOException, InterruptedException {
        UserId name = user.name();
        transfers.refreshLocations(node);
        if (node.homes.isClosed(name)) return;
        if (node.homes.registry.of(name).isPresent()) {
            if (!node.homes.registry.isHere(name)) return;
            Verdict verdict = transfers.check(node, name);
            if (verdict instanceof Verdict.Recover || verdict instanceof Verdict.Wait) return;
        }
        node.homes.startSession(name);
        AccountId account = node.registry.idOf(name);
        for (Kind kind : List.of(Kind.HOME, Kind.REPLICA))
            if (node.homeDisk.find(name, kind).label().isOfOtherAccountThan(Optional.of(account))) return;
        Directory home = node.homeDisk.home(name);
        HomeLabel label = (home.exists() ? home.label() : HomeLabel.NONE).with(account);
        node.homeDisk.install(name, home.with(label.with(label.lineage().orElseGet(transfers::newLineage))));
        for (int file : sorted(home.files()))
            require(
                    users.wasEverHandedOver(authors.get(file), user.person()),
                    NOTHING_INHERITED,
                    () -> user + " finds file " + file + " of " + authors.get(file) + " on " + node);
        moves.checkWriter(node, name);
        int file = cluster.nextNumber();
        node.homeDisk.addToHome(name, Set.of(file));
        cluster.log(node, "stores file " + file + " of " + user);
        authors.put(file, user.person());
        surviving.add(file);
    }

    /// Simulates `carrel home restore`.
    private void restoreFromReplica(StateSimulationNode node, UserId name) throws IOException, InterruptedException {
        boolean isReachable = node.homes
                .registry
                .of(name)
                .filter(it -> cluster.node(it).partition == node.partition)
                .isPresent();
        if (!isReachable && transfers.replicaAt(node, name).isPresent()) transfers.promote(node, name);
    }

    private void loseDirectory(StateSimulationNode node, UserId name) {
        StoredCopy home = node.homeDisk.find(name, Kind.HOME);
        if (!home.exists()) return;
        cluster.log(node, "loses the home directory of " + name);
        node.homeDisk.lose(home);
        acceptLosses();
    }

    /// Call this method after a step that has destroyed or restored directories.
    void acceptLosses() {
        surviving = filesOnDisks();
    }

    @Override
    public void check(StateSimulationNode node) {
        Set<Integer> lost = new HashSet<>(surviving);
        lost.removeAll(filesOnDisks());
        require(lost.isEmpty(), NOTHING_LOST, () -> "no node has the files " + sorted(lost) + " any more");
    }

    /// Lets every user work again in the healed cluster. Each surviving file must then be in its owner's home.
    void settle() throws IOException, InterruptedException {
        moves.abandon();
        if (surviving.isEmpty() || !cluster.nodes.stream().allMatch(cluster::canConverge)) return;
        StateSimulationNode first = cluster.nodes.getFirst();
        for (int round = 0; round < ROUNDS_TO_SETTLE; round++) {
            cluster.trueTime.advance(Duration.ofMinutes(3));
            for (StateSimulationNode node : cluster.nodes) {
                transfers.round(node);
                if (round == 2) for (User user : users.at(node)) work(node, user);
                cluster.exchangeAll();
            }
        }
        check(first);
        Set<Integer> inHomes = new HashSet<>();
        for (User user : users.at(first))
            for (int file : filesOf(first, user.name()))
                if (users.wasEverHandedOver(authors.get(file), user.person())) inHomes.add(file);
        for (int file : sorted(surviving))
            require(
                    inHomes.contains(file) || !users.hasOwnerAfterEveryHandOver(first, authors.get(file)),
                    NOTHING_LOST,
                    () -> "file " + file + " of " + authors.get(file) + " never reaches its owner's home");
    }

    private Set<Integer> filesOf(StateSimulationNode asked, UserId name) {
        return asked.homes
                .registry
                .of(name)
                .map(it -> cluster.node(it).homeDisk.home(name).files())
                .orElse(Set.of());
    }

    private Set<Integer> filesOnDisks() {
        Set<Integer> files = new HashSet<>();
        cluster.nodes.forEach(node -> node.homeDisk.collectFiles(files));
        return files;
    }

    static List<Integer> sorted(Set<Integer> files) {
        return files.stream().sorted().toList();
    }
}
