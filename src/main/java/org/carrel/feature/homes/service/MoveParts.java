package org.carrel.feature.homes.service;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.carrel.base.audit.Audit;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.model.MoveReason;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.storage.HomeFiles;
import org.carrel.launch.storage.StoredCopies;

/// What both ends of a move need. The fields that are not final are set once, while the node starts.
final class MoveParts {
    final LocalHomes homes;
    final HomeRegistry registry;
    final HomeFiles files;
    final StoredCopies copies;
    final Views views;
    final Nodes nodes;
    final InstantSource time;
    volatile Optional<Replicator> replicator = Optional.empty();
    volatile Audit audit = Audit.NONE;
    volatile LongSupplier spareBytes = () -> Long.MAX_VALUE;
    volatile BooleanSupplier isAutomatic = () -> true;

    MoveParts(LocalHomes homes, HomeFiles files, StoredCopies copies, Views views, Nodes nodes, InstantSource time) {
        this.homes = homes;
        this.registry = homes.registry();
        this.files = files;
        this.copies = copies;
        this.views = views;
        this.nodes = nodes;
        this.time = time;
    }

    /// Returns the replicator if this node can send and receive the user's home as a replica. A group folder needs
    /// an archive, because only unpacking gives the files to the folder's members.
    Optional<Replicator> replicatorFor(Owner user) {
        return replicator.filter(it -> it.canSend() && user.hasPersistentHome() && !GroupFolder.isOwner(user));
    }

    /// Returns why this node takes no part in a move for this reason.
    Optional<String> reasonToDecline(Owner user, MoveReason reason) {
        if (reason.isOrdered()) return Optional.empty();
        if (!isAutomatic.getAsBoolean()) return Optional.of("automatic moves are turned off on " + homes.me());
        if (replicatorFor(user).isEmpty()) return Optional.of(homes.me() + " does not replicate home directories");
        return Optional.empty();
    }

    /// Returns the message for a session that is refused during the move.
    static Message movingMessage(Owner user, NodeName to, MoveReason reason) {
        if (reason != MoveReason.MANUAL)
            return Message.of(
                    "home.moving-automatically",
                    "the home directory of {user} is moving to {node}; try again in a moment",
                    user,
                    to);
        return Message.of(
                "home.moving",
                "the home directory of {user} is being moved to {node}; start the session"
                        + " again when the move has finished",
                user,
                to);
    }

    Optional<String> reasonInUse(Owner user) {
        List<String> inUse = HomeSessions.describe(homes, views.current(), user);
        return inUse.isEmpty()
                ? Optional.empty()
                : Optional.of("the home directory of " + user + " is in use by these sessions: "
                        + String.join(", ", inUse) + "; stop them first");
    }
}
