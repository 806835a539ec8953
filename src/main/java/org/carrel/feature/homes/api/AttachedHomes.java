package org.carrel.feature.homes.api;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.launch.GroupFolder;

/// The homes that sessions use in addition to their own: the writable group folders.
public interface AttachedHomes {
    /// Starts a message about a home that backups are not yet meant to include.
    String NOTE = "note: ";

    /// Returns the sessions on this node that can write to each home. Must not block.
    Map<Owner, Set<SessionId>> writers();

    /// Returns whether the settings keep the home on this node.
    boolean isPinned(Owner owner);

    /// Returns the writable folders that depend on this node, including those that are not protected.
    List<GroupFolder> foldersHere();

    long measureBytes(Owner owner) throws IOException, InterruptedException;

    /// Returns the home's directory on this node, or empty if the home is not in the settings. Must not block.
    Optional<Path> directoryOf(Owner owner);

    /// Returns the bytes that each uid's files use in the home.
    Map<Integer, Long> measureByUid(Owner owner) throws IOException, InterruptedException;

    /// Returns a message for each of this node's homes that a backup cannot include.
    List<String> missingFromBackup() throws InterruptedException;

    /// Returns the nodes that have a writable folder of one of the user's groups. Must not block.
    Set<NodeName> folderNodesOf(UserId user);
}
