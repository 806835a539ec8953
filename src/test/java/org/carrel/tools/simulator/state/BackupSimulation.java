package org.carrel.tools.simulator.state;

import static org.carrel.tools.simulator.state.StateInvariantViolation.Invariant.NOTHING_LOST;
import static org.carrel.tools.simulator.state.StateInvariantViolation.require;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.placement.HomeLocations.Entry;
import org.carrel.domain.user.Owner;
import org.carrel.feature.backup.model.BackupRetention;
import org.carrel.feature.backup.model.Completeness;
import org.carrel.feature.backup.model.HomeChoice;
import org.carrel.tools.simulator.state.HomeDisk.Directory;

/// Takes backups of the reachable nodes, deletes old ones, and restores them.
final class BackupSimulation {
    private static final int KEEP = 2;

    private final StateSimulationCluster cluster;
    private final List<Backup> kept = new ArrayList<>();
    private Optional<Backup> lastComplete = Optional.empty();

    private record Part(StateSimulationNode.Image state, Map<Owner, Directory> homes) {}

    private record Backup(int number, Instant at, Completeness completeness, Map<NodeName, Part> parts) {}

    BackupSimulation(StateSimulationCluster cluster) {
        this.cluster = cluster;
    }

    void take(StateSimulationNode at) {
        Map<NodeName, Part> parts = new LinkedHashMap<>();
        for (StateSimulationNode node : cluster.nodes)
            if (node.partition == at.partition) parts.put(node.name, partOf(node));
        Completeness completeness = cluster.oneIn(4) ? Completeness.FILES_MISSING : Completeness.COMPLETE;
        if (parts.size() < cluster.nodes.size()) completeness = Completeness.PARTS_MISSING;
        Backup backup = new Backup(cluster.nextNumber(), cluster.trueTime.instant(), completeness, parts);
        cluster.log(at, "takes backup " + backup.number() + " of " + parts.keySet() + ": " + completeness);
        kept.add(backup);
        if (completeness == Completeness.COMPLETE) lastComplete = Optional.of(backup);
        List<Instant> expired = BackupRetention.expired(
                kept.stream().collect(Collectors.toMap(Backup::at, Backup::completeness)), KEEP);
        kept.removeIf(it -> expired.contains(it.at()));
        require(
                kept.contains(backup) && lastComplete.map(kept::contains).orElse(true),
                NOTHING_LOST,
                () -> "the newest backup or the last complete backup was deleted");
    }

    private static Part partOf(StateSimulationNode node) {
        Map<Owner, Directory> homes = new TreeMap<>();
        for (StoredCopy copy : node.homeDisk.all())
            if (copy.kind() == StoredCopy.Kind.HOME && copy.exists()) homes.put(copy.user(), node.homeDisk.read(copy));
        return new Part(node.image(), homes);
    }

    /// Restores one node while the others keep running.
    void restore(StateSimulationNode node) throws IOException, InterruptedException {
        Optional<Backup> backup = cluster.any(kept).filter(it -> it.parts().containsKey(node.name));
        if (backup.isEmpty()) return;
        if (cluster.oneIn(2)) cluster.replaceDisk(node);
        cluster.log(node, "is restored from backup " + backup.get().number());
        Part part = backup.get().parts().get(node.name);
        node.setFull(false);
        for (Map.Entry<Owner, Directory> home : part.homes().entrySet())
            node.homeDisk.install(home.getKey(), home.getValue());
        cluster.start(node, part.state());
    }

    /// Simulates the loss of all disks, after which `carrel restore --also` puts all homes on one gateway.
    void restoreAllOnto(StateSimulationNode node) throws IOException, InterruptedException {
        if (lastComplete.isEmpty() || !node.isGateway) return;
        Map<NodeName, Part> parts = lastComplete.get().parts();
        for (StateSimulationNode each : cluster.nodes) cluster.replaceDisk(each);
        cluster.log(node, "is restored from backup " + lastComplete.get().number() + ", with the homes of all nodes");
        cluster.start(node, parts.get(node.name).state());
        HomeLocations locations = node.homes.registry.stored();
        Map<Owner, List<HomeChoice.Directory>> found = new TreeMap<>();
        parts.forEach((name, part) -> part.homes()
                .forEach((user, home) -> found.computeIfAbsent(user, _ -> new ArrayList<>())
                        .add(new HomeChoice.Directory(name, home.files().size()))));
        for (Owner user : found.keySet()) {
            HomeChoice choice = HomeChoice.of(found.get(user), locations.of(user));
            node.homeDisk.install(user, parts.get(choice.current()).homes().get(user));
            Optional<Directory> recorded =
                    locations.of(user).map(it -> parts.get(it).homes().get(user));
            require(
                    recorded.map(it ->
                                    it.files().equals(node.homeDisk.home(user).files()))
                            .orElse(true),
                    NOTHING_LOST,
                    () -> "the restore gives " + user + " the directory of " + choice.current());
        }
        Map<Owner, Entry> takenOver = new TreeMap<>(locations.entries());
        takenOver.values().removeIf(entry -> entry.node().equals(node.name));
        takenOver.replaceAll((_, entry) -> new Entry(node.name, entry.version() + 1, entry.account()));
        node.homes.registry.merge(new HomeLocations(takenOver));
    }
}
