package org.carrel.feature.folders;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.domain.home.StoredCopy;
import org.carrel.feature.files.api.StorageEraser;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.storage.StoredCopies;
import org.carrel.server.NodeContext;

/// Deletes writable folders. Each node sets its copies aside, and the `StorageEraser` erases them (docs/adr/0069).
final class DeletedFolders implements AlertSource {
    private static final AlertType IN_SETTINGS = AlertType.error(
                    "folder.deleted",
                    "the group folder {folder} is in the settings, but an administrator has deleted it",
                    "remove `folders.{folder}`, or give the new folder another name")
            .per("folder")
            .clusterWide();

    private final NodeContext node;
    private final WritableFolders folders;
    private final Set<GroupFolder> setAside = new HashSet<>();

    DeletedFolders(NodeContext node, WritableFolders folders) {
        this.node = node;
        this.folders = folders;
    }

    boolean contains(GroupFolder folder) {
        return folder.writable() && node.users.registry.isDeletedStorage(folder.owner());
    }

    /// @return false if the folder has never existed
    boolean delete(GroupFolder folder) throws IOException {
        if (!folders.created().contains(folder)) return false;
        if (node.apps.configured.outdated().covers("folders." + folder.name()))
            throw new IOException("this node's settings for the folder are outdated; use another node");
        StorageEraser eraser = node.extensions
                .find(StorageEraser.class)
                .orElseThrow(() -> new IOException("this node cannot erase files without the quotas feature"));
        node.users.registry.deleteStorage(folder.owner());
        eraser.eraseFormerCopies(node.users.registry.ofHome(folder.owner()).orElseThrow());
        return true;
    }

    /// Sets aside the deleted folders that were not protected, because the homes feature sees only those with a label.
    /// Only one thread at a time may call this method.
    /// @return whether the method must run again
    boolean setAsideUnprotected() throws IOException {
        StoredCopies copies = node.apps.processLauncher.copies();
        for (GroupFolder folder : folders.created())
            if (contains(folder) && !setAside.contains(folder)) {
                StoredCopy copy = copies.find(folder.owner(), StoredCopy.Kind.HOME);
                if (copy.label().account().isEmpty() && !copies.hold(copy, true)) return true;
                setAside.add(folder);
            }
        return false;
    }

    @Override
    public List<Alert> activeAlerts() {
        return node.apps.configured.settings().of(FoldersSection.SECTION).stream()
                .filter(it -> contains(it.folder()))
                .map(it -> IN_SETTINGS.with("folder", it.name()))
                .limit(MAX_ALERTS)
                .toList();
    }
}
