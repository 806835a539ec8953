package org.carrel.tools.simulator.state;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.HomeLabel.Transfer;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.home.StoredCopy.Content;
import org.carrel.domain.home.StoredCopy.Kind;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.model.HomeCheck;
import org.carrel.feature.homes.model.HomeCheck.Verdict;
import org.carrel.feature.homes.model.MoveReason;
import org.carrel.feature.homes.model.ReplicaHolders;
import org.carrel.feature.homes.model.StoredCopyDecision.Ownership;
import org.carrel.tools.simulator.state.HomeDisk.Directory;

/// Moves files between simulated disks as `Replicator`, `LocalReplicaService` and `LocalHomeService` do between real
/// ones. Those classes need threads and rsync, so this class repeats their steps and calls the same decisions. Each
/// transfer is atomic.
final class HomeTransfers {
    private final StateSimulationCluster cluster;

    HomeTransfers(StateSimulationCluster cluster) {
        this.cluster = cluster;
    }

    /// Runs one round of the replicator and the caretaker. A step that fails on a full disk is retried in a later
    /// round.
    void round(StateSimulationNode node) throws InterruptedException {
        refreshLocations(node);
        List<Owner> users =
                node.homes.registry.all().entries().keySet().stream().sorted().toList();
        for (Owner user : users)
            attempt(() -> {
                if (node.homes.isClosed(user)) return;
                if (node.homes.registry.isHere(user) && check(node, user) instanceof Verdict.Good) send(node, user);
                if (node.homes.registry.isHere(user)) retireReplicaBesideHome(node, user);
            });
        attempt(node.homes::runCaretaker);
        for (StoredCopy copy : node.homeDisk.all()) if (copy.kind() == Kind.HELD) attempt(() -> sendBack(node, copy));
    }

    private static void attempt(StateSimulationNode.Action action) throws InterruptedException {
        try {
            action.run();
        } catch (IOException _) {
            // The next round tries again.
        }
    }

    /// A node reads the locations of the other nodes once after its start.
    void refreshLocations(StateSimulationNode node) {
        for (StateSimulationNode peer : cluster.peersOf(node))
            if (node.askedForLocations.add(peer)) node.homes.registry.merge(peer.homes.registry.all());
    }

    /// Compares a home with its replicas, and starts a recovery if the verdict calls for it.
    Verdict check(StateSimulationNode node, Owner user) throws IOException, InterruptedException {
        StoredCopy home = node.homeDisk.find(user, Kind.HOME);
        if (!node.homes.owns(user, home.label())) return new Verdict.Wait();
        List<HomeCheck.Replica> replicas = new ArrayList<>();
        for (StateSimulationNode holder : cluster.nodes)
            if (holder.partition == node.partition)
                replicaAt(holder, user)
                        .filter(replica -> node.homes.owns(user, replica.label()))
                        .ifPresent(replicas::add);
        boolean allResponded = cluster.peersOf(node).size() == cluster.nodes.size() - 1;
        Verdict verdict = new HomeCheck(node.name, home, replicas, false, allResponded).verdict();
        if (verdict instanceof Verdict.Recover(var name)) {
            StateSimulationNode holder = cluster.node(name);
            if (isHomeOn(node, holder, user)) promote(holder, user);
            node.homes.registry.merge(holder.homes.registry.all());
        }
        return verdict;
    }

    Optional<HomeCheck.Replica> replicaAt(StateSimulationNode holder, Owner user) {
        StoredCopy copy = holder.homeDisk.find(user, Kind.REPLICA);
        return copy.label()
                .transfer()
                .filter(_ -> copy.exists() && holder.homes.owns(user, copy.label()))
                .map(last -> new HomeCheck.Replica(
                        holder.name, last.from(), last.at(), copy.label(), copy.content() == Content.EMPTY));
    }

    void promote(StateSimulationNode holder, Owner user) throws IOException, InterruptedException {
        StoredCopy replica = holder.homeDisk.find(user, Kind.REPLICA);
        holder.homes.replaceDirectory(user, () -> {
            holder.homeDisk.install(user, holder.homeDisk.read(replica));
            retire(holder, replica);
        });
        cluster.log(holder, "makes its replica the home of " + user);
    }

    private void send(StateSimulationNode node, Owner user) throws IOException {
        StoredCopy home = node.homeDisk.find(user, Kind.HOME);
        Optional<StateSimulationNode> holder = cluster.peersOf(node).stream()
                .filter(peer -> replicaAt(peer, user)
                        .filter(it -> it.label().divergesFrom(home.label()))
                        .isPresent())
                .findFirst()
                .or(() -> chooseHolder(node, user));
        HomeLabel label = advance(node, home);
        if (holder.isPresent()) copy(node, holder.get(), user, label);
    }

    /// @return false if the receiver refuses the replica
    boolean copy(StateSimulationNode node, StateSimulationNode to, Owner user, HomeLabel label) throws IOException {
        if (!to.homes.owns(user, label) || !isHomeOn(node, to, user) || !makeRoom(to, user, label)) return false;
        Transfer transfer = new Transfer(node.name, to.clock.instant(), to.clock.instant(), "");
        Set<Integer> files = node.homeDisk.home(user).files();
        to.homeDisk.write(
                to.homeDisk.find(user, Kind.REPLICA),
                new Directory(label.with(to.registry.idOf((UserId) user)).with(transfer), files));
        cluster.log(node, "replicates the home of " + user + " to " + to + ": " + HomesSimulation.sorted(files));
        return true;
    }

    /// Makes the directory of a home that has moved away its replica. After a failure, the caretaker returns it.
    void demote(StateSimulationNode node, UserId user, StateSimulationNode newHome) throws IOException {
        StoredCopy former = node.homeDisk.find(user, Kind.HOME);
        if (!former.exists() || node.isFull() || !node.homes.owns(user, former.label())) return;
        if (!makeRoom(node, user, former.label())) return;
        Transfer transfer = new Transfer(newHome.name, node.clock.instant(), node.clock.instant(), "");
        HomeLabel label = former.label().with(node.registry.idOf(user)).with(transfer);
        node.homeDisk.write(
                node.homeDisk.find(user, Kind.REPLICA),
                node.homeDisk.read(former).with(label));
        node.homeDisk.write(former, Directory.NONE);
    }

    private Optional<StateSimulationNode> chooseHolder(StateSimulationNode node, Owner user) {
        List<ReplicaHolders.Candidate> candidates = cluster.peersOf(node).stream()
                .map(peer -> new ReplicaHolders.Candidate(
                        peer.name, true, !peer.isFull(), replicaAt(peer, user).map(HomeCheck.Replica::at)))
                .toList();
        return ReplicaHolders.choose(user, candidates).map(cluster::node);
    }

    HomeLabel advance(StateSimulationNode node, StoredCopy home) throws IOException {
        String writer = node.run + "."
                + node.homes.registry.entry(home.user()).orElseThrow().version();
        Lineage lineage = home.label().lineage().orElseGet(this::newLineage);
        if (node.isFull() && home.label().lineage().isPresent()) {
            node.unrecordedHomes.add(home.user());
            return home.label().with(lineage.unrecorded(writer));
        }
        if (node.unrecordedHomes.remove(home.user())) lineage = lineage.unrecorded(writer);
        HomeLabel next = home.label().with(lineage.next(writer));
        if (next.account().isEmpty()) next = next.with(node.registry.idOf((UserId) home.user()));
        node.homeDisk.relabel(home, next);
        return next;
    }

    Lineage newLineage() {
        return Lineage.start(new UUID(0, cluster.nextNumber()));
    }

    /// @return whether a home with this label may now replace the node's replica
    private static boolean makeRoom(StateSimulationNode node, Owner user, HomeLabel offered) throws IOException {
        StoredCopy replica = node.homeDisk.find(user, Kind.REPLICA);
        Ownership ownership = node.homes.ownershipOf(replica);
        if (ownership == Ownership.UNKNOWN) return false;
        if (ownership == Ownership.GONE) return node.homeDisk.hold(replica, true);
        if (!replica.exists()) return true;
        if (replica.label().isNewerThan(offered)) return false;
        return !replica.label().divergesFrom(offered) || node.homeDisk.hold(replica, false);
    }

    private void retireReplicaBesideHome(StateSimulationNode node, Owner user) throws IOException {
        StoredCopy home = node.homeDisk.find(user, Kind.HOME);
        Optional<HomeCheck.Replica> replica = replicaAt(node, user);
        if (replica.isEmpty()
                || !home.exists()
                || home.content() == Content.EMPTY && !replica.get().isEmpty()) return;
        if (makeRoom(node, user, home.label())) retire(node, node.homeDisk.find(user, Kind.REPLICA));
    }

    private static void retire(StateSimulationNode node, StoredCopy replica) throws IOException {
        node.homeDisk.write(replica, Directory.NONE.with(replica.label().accountOnly()));
    }

    private void sendBack(StateSimulationNode node, StoredCopy held) throws IOException {
        Optional<UserId> heir = node.homes.heirOf(held);
        Optional<StateSimulationNode> home =
                heir.flatMap(node.homes.registry::of).map(cluster::node);
        if (home.filter(cluster.peersOf(node)::contains).isEmpty()) return;
        UserId user = heir.get();
        StateSimulationNode to = home.get();
        Directory target = to.homeDisk.home(user);
        if (!to.homes.owns(user, held.label().with(node.registry.idOf(user)))
                || !to.homes.registry.isHere(user)
                || to.homes.isClosed(user)
                || !to.homes.owns(user, target.label())
                || !target.exists()) return;
        Set<Integer> files = node.homeDisk.read(held).files();
        to.homeDisk.addToHome(user, files);
        cluster.log(node, "returns " + HomesSimulation.sorted(files) + " to the home of " + user + " on " + to);
        node.homeDisk.relabel(held, HomeLabel.NONE);
    }

    /// Simulates `carrel home move`.
    void move(StateSimulationNode to, UserId user, boolean withFiles) throws IOException, InterruptedException {
        cluster.peersOf(to).forEach(peer -> to.homes.registry.merge(peer.homes.registry.all()));
        Optional<StateSimulationNode> home =
                to.homes.registry.of(user).map(cluster::node).filter(it -> it != to);
        if (home.isEmpty()) return;
        StateSimulationNode from = home.get();
        if (!withFiles) {
            HomeLabel label = HomeLabel.NONE.with(to.registry.idOf(user)).with(newLineage());
            to.homes.replaceDirectory(user, () -> to.homeDisk.install(user, new Directory(label, Set.of())));
        } else {
            if (from.partition != to.partition || !from.homes.registry.isHere(user)) return;
            if (from.homes.isClosed(user)) return;
            Verdict verdict = check(from, user);
            if (!(verdict instanceof Verdict.Good || verdict instanceof Verdict.DoNotReplicate)) return;
            to.homes.replaceDirectory(user, () -> to.homeDisk.install(user, from.homeDisk.home(user)));
            from.homes.registry.merge(to.homes.registry.all());
            if (!from.homes.registry.isHere(user) && !from.isFull())
                from.homeDisk.write(from.homeDisk.find(user, Kind.HOME), Directory.NONE);
        }
        Optional<HomeLocations.Entry> location = to.homes.registry.entry(user);
        if (location.isPresent()) to.homes.recordMove(user, location.get(), MoveReason.MANUAL);
        cluster.log(to, "takes the home of " + user + " from " + from + (withFiles ? "" : " without files"));
    }

    private static boolean isHomeOn(StateSimulationNode home, StateSimulationNode accordingTo, Owner user) {
        Optional<NodeName> recorded = accordingTo.homes.registry.of(user);
        return recorded.equals(Optional.of(home.name));
    }
}
