package org.carrel.feature.files.api;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.base.Closer;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.AccountId;
import org.carrel.launch.GroupFolder;

/// The group folders that users can open without a session.
public interface GroupFolders {
    GroupFolders NONE = new GroupFolders() {};

    /// Returns the folders of the account's groups. Does not block.
    default List<GroupFolder> of(AccountId member) {
        return List.of();
    }

    /// Returns the only node that has the folder, or empty if every node with homes has it.
    default Optional<NodeName> nodeOf(GroupFolder folder) {
        return Optional.empty();
    }

    /// Prepares the folder on this node, and keeps it from moving until `uses` is closed.
    /// @throws IOException if the account is not a member, or the folder is not available on this node
    default void open(AccountId member, GroupFolder folder, Closer uses) throws IOException, InterruptedException {
        throw new FileFailure(FileFailure.Reason.NOT_FOUND);
    }
}
