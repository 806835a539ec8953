package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.api.DrainItem;
import org.carrel.base.Alert;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.MinimumVersion;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.service.ReplicaService.Inventory;
import org.carrel.feature.homes.service.ReplicaService.Replica;
import org.carrel.launch.storage.StoredCopies;
import org.jspecify.annotations.Nullable;

/// Finds the replicas and set-aside files that would be missed if this machine were removed. The home nodes
/// replace the replicas (`ReplicaSurvey.needsNewHolder`), and `HeldCopies` returns the files.
public record RemainingCopies(
        LocalHomes homes, Optional<LocalReplicaService> local, StoredCopies copies, Views views, Nodes nodes) {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// Returns the other nodes that may store homes and replicas, even if they are not responding.
    static Set<NodeName> partners(View view, NodeName me) {
        Set<NodeName> partners = new HashSet<>(view.absent());
        view.others().values().stream().filter(ReplicaSurvey::mayStoreHomes).forEach(it -> partners.add(it.name()));
        partners.remove(me);
        return partners;
    }

    /// @param departed the homes that have left this node. After a move by archive, such a home has no replica here,
    ///     and its set-aside directory is its only other copy
    EvacuationProgress replicas(Set<Owner> departed) throws IOException, InterruptedException {
        if (local.isEmpty()) return EvacuationProgress.DONE;
        View view = views.current();
        Map<NodeName, Inventory> responses = new HashMap<>(ClusterReplicas.inventories(nodes, view, TIMEOUT));
        responses.remove(homes.me());
        Set<NodeName> staying = partners(view, homes.me());
        staying.removeIf(node -> responses.getOrDefault(node, Inventory.EMPTY).isEvacuating());
        Map<NodeName, Map<Owner, Replica>> elsewhere = new HashMap<>();
        responses.forEach((node, inventory) -> {
            Map<Owner, Replica> byUser = new HashMap<>();
            inventory.replicas().forEach(it -> byUser.put(it.user(), it));
            if (staying.contains(node)) elsewhere.put(node, byUser);
        });
        List<NodeName> withRoom = responses.entrySet().stream()
                .filter(each -> each.getValue().full().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
        // COMPAT(0.17.0): An older home node replaces a replica only at its next update.
        List<NodeName> older = MinimumVersion.V0_18.nodesInDoubt(view);
        List<Owner> orphaned = new ArrayList<>();
        List<Owner> unplaced = new ArrayList<>();
        List<Owner> slow = new ArrayList<>();
        List<Owner> endangered = new ArrayList<>();
        Map<Owner, Replica> here = new HashMap<>();
        local.get().stored().replicas().forEach(it -> here.put(it.user(), it));
        Set<Owner> owners = new HashSet<>(departed);
        owners.addAll(here.keySet());
        Map<Owner, Lineage> lastNodesHomes =
                staying.size() == 1 ? homesOn(staying.iterator().next()) : Map.of();
        int underWay = 0;
        for (Owner user : owners) {
            if (homes.registry().isHere(user)) continue;
            Optional<NodeName> home = homes.registry().of(user);
            // A former home has the files that other replicas exclude, so it must stay while the home may be lost.
            boolean mayBeLost = home.filter(it -> !responses.containsKey(it)).isPresent();
            if (!mayBeLost && isCovered(user, Optional.ofNullable(here.get(user)), home, elsewhere)) continue;
            if (mayBeLost || home.isEmpty()) orphaned.add(user);
            else if (staying.equals(Set.of(home.get()))) {
                // No node could take the replica, as the note below says.
                if (reportsError(responses.getOrDefault(home.get(), Inventory.EMPTY))
                        || !isIntact(Optional.ofNullable(here.get(user)), lastNodesHomes.get(user)))
                    endangered.add(user);
            } else if (withRoom.stream().allMatch(home.get()::equals)) unplaced.add(user);
            else if (older.contains(home.get())) slow.add(user);
            else underWay++;
        }
        List<DrainItem> left = List.of(
                DrainItem.of(
                        "replicas",
                        orphaned,
                        "the home's node is not responding, or does not replicate homes",
                        "Start that node. If it is lost, run `carrel home restore USER`."),
                DrainItem.of(
                        "replicas",
                        endangered,
                        "the only other node could not confirm that it has the current home directory",
                        "Check the disk and the version of that node, and fix the errors that the Administration page shows."),
                DrainItem.of(
                        "replicas",
                        unplaced,
                        "no other node accepts replicas",
                        "Start the nodes that are not responding, and check their free disk space and rsync."),
                DrainItem.of(
                        "replicas",
                        slow,
                        "the home's node runs an earlier version of Carrel",
                        "Upgrade that node, or wait up to a day."));
        List<String> notes = new ArrayList<>();
        if (staying.size() == 1)
            notes.add("Without " + homes.me() + ", the homes will have no replica, because only "
                    + staying.iterator().next() + " remains. Add a node, or make backups.");
        notes.add("The earlier versions of files that are stored on " + homes.me() + " go with the machine.");
        int count = underWay + left.stream().mapToInt(DrainItem::count).sum();
        return new EvacuationProgress(count, underWay > 0, left, notes);
    }

    /// A home can have a current label and still lack files, as after a failed recovery. An error about sending
    /// replicas says nothing about the homes, and this node's full disk may be its cause.
    private static boolean reportsError(Inventory homeNode) {
        return homeNode.problems().stream()
                .anyMatch(
                        it -> it.severity() == Alert.Severity.ERROR && !it.key().contains("replica"));
    }

    /// The node's disk may be new or unmounted, which its records and alerts may not show yet.
    private Map<Owner, Lineage> homesOn(NodeName node) throws InterruptedException {
        try {
            return nodes.at(node).api(HomeService.class).homesOnDisk();
        } catch (IOException unknown) {
            return Map.of();
        }
    }

    /// @param own this node's replica, if any
    /// @param home null if the home is missing or empty
    private static boolean isIntact(Optional<Replica> own, @Nullable Lineage home) {
        if (own.filter(Replica::isEmpty).isPresent()) return true;
        return home != null
                && own.flatMap(it -> it.label().lineage()).map(home::includes).orElse(true);
    }

    /// A copy on the home's own disk is no protection.
    /// @param own this node's replica. Without one, any replica is enough
    private static boolean isCovered(
            Owner user, Optional<Replica> own, Optional<NodeName> home, Map<NodeName, Map<Owner, Replica>> elsewhere) {
        return elsewhere.entrySet().stream()
                .filter(each -> !home.equals(Optional.of(each.getKey())))
                .flatMap(each -> Optional.ofNullable(each.getValue().get(user)).stream())
                .anyMatch(other -> own.isEmpty() || other.isAsNewAs(own.get()));
    }

    /// Reads the disk, and reports the files that have not reached their owner's current home.
    EvacuationProgress setAside() throws IOException {
        Set<Owner> waiting = new HashSet<>();
        boolean hasOwnerless = false;
        for (StoredCopy copy : copies.all()) {
            if (!copy.exists()) continue;
            Optional<Owner> recipient = homes.registry().owners().recipientOf(copy);
            if (recipient.isEmpty()) hasOwnerless |= copy.kind() == StoredCopy.Kind.HELD;
            else if (mustBeReturned(copy)) waiting.add(recipient.get());
        }
        DrainItem item = DrainItem.of(
                "copies",
                waiting,
                "files from a former home directory have not been returned yet",
                "Carrel returns them when the user's home node responds. The Administration page shows failures.");
        List<String> notes = hasOwnerless
                ? List.of("The set-aside files of removed users on " + homes.me() + " go with the machine.")
                : List.of();
        // The source of a move sets its directory aside only after the destination has finished.
        boolean isBusy = waiting.stream().anyMatch(homes::isChanging);
        return new EvacuationProgress(waiting.size(), isBusy, List.of(item), notes);
    }

    private boolean mustBeReturned(StoredCopy copy) {
        return switch (copy.kind()) {
            case HOME -> copy.label().lineage().isPresent() && !homes.registry().isHere(copy.user());
            case REPLICA -> copy.label().isOfFormerHome();
            case HELD -> !HeldCopies.isLocalSnapshot(copy.label(), homes.me());
        };
    }
}
