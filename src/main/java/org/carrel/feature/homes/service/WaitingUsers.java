package org.carrel.feature.homes.service;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.carrel.api.DrainInfo;
import org.carrel.api.DrainItem;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;

/// Finds the users whose homes do not leave a drained node by themselves.
/// @param reasonNotToMove supplies why no home moves automatically, if none does
public record WaitingUsers(
        LocalHomes homes, Supplier<Optional<String>> reasonNotToMove, Predicate<Owner> hasSystemAccount, Views views) {
    /// @param node this node, or another node that is too old to report on itself
    public DrainInfo of(NodeName node) {
        boolean hasDestination =
                !EvacuationMoves.destinations(views.current(), node).isEmpty();
        Optional<String> obstacle = reasonNotToMove.get();
        List<Owner> members = new ArrayList<>();
        List<Owner> systemUsers = new ArrayList<>();
        List<Owner> others = new ArrayList<>();
        homes.registry().all().entries().forEach((owner, home) -> {
            if (!(owner instanceof UserId) || !home.node().equals(node)) return;
            if (homes.folderNodesOf(owner).contains(node)) members.add(owner);
            else if (hasSystemAccount.test(owner)) systemUsers.add(owner);
            else others.add(owner);
        });
        String move = node.equals(homes.me())
                ? "To move their homes, run `carrel drain " + node + " --evacuate`."
                : "To move a home, run `carrel home move USER NODE`.";
        List<DrainItem> waiting = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        // This note comes first, because the command has just said that the node can be shut down.
        if (storesHomes(node))
            notes.add("Warning: " + node + " still stores homes. Their users cannot work while " + node
                    + " is off. To prevent this, " + (node.equals(homes.me()) ? "" : "upgrade the node and ")
                    + "run `carrel drain " + node + " --evacuate` before you shut it down.");
        if (node.equals(homes.me()) && !hasDestination)
            waiting.add(DrainItem.of(
                    "users",
                    others,
                    "no other node can take their homes",
                    "Undrain " + node + ", or start, upgrade or undrain another node."));
        else if (obstacle.isPresent()) waiting.add(DrainItem.of("users", others, obstacle.get(), move));
        else if (!others.isEmpty())
            notes.add("While " + node + " is running, users continue on other nodes. Each home moves when its user next"
                    + " starts an app.");
        waiting.add(DrainItem.of("users", systemUsers, "the home of a system account does not move by itself", move));
        waiting.add(DrainItem.of(
                "users",
                members,
                "they have a writable group folder on " + node,
                "Set `folders.NAME.node` to another node."));
        waiting.removeIf(item -> item.count() == 0);
        return DrainInfo.ofDrain(node.value(), waiting, notes);
    }

    private boolean storesHomes(NodeName node) {
        return homes.registry().all().entries().entrySet().stream()
                .anyMatch(home -> home.getKey().hasPersistentHome()
                        && home.getValue().node().equals(node));
    }
}
