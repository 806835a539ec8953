package org.carrel.feature.folders;

import java.util.Optional;
import java.util.Set;
import org.carrel.config.OutdatedSettings;
import org.carrel.config.Settings;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.UserId;
import org.carrel.launch.GroupFolder;

/// One entry of the settings section `folders`.
/// @param groups the groups whose members get the folder
/// @param uploaders the users, besides administrators, who may replace the content of a read-only folder
/// @param node the only node that has this writable folder
/// @param protect whether a writable folder is copied like a home. By default, only a new folder is
/// @param maxBytes the size limit of an upload, or empty for the default
public record FolderSettings(
        GroupFolder folder,
        Set<String> groups,
        Set<UserId> uploaders,
        Optional<NodeName> node,
        Optional<Boolean> protect,
        Optional<Long> maxBytes) {
    String name() {
        return folder.name();
    }

    boolean isOn(NodeName name) {
        return node.map(name::equals).orElse(true);
    }

    /// Returns whether each node of a cluster would get its own, unrelated copy of this folder.
    boolean needsSharedStorage(Settings settings) {
        return folder.writable()
                && node.isEmpty()
                && settings.storage().sharedHomes().isEmpty();
    }

    boolean isOutdated(OutdatedSettings outdated) {
        return outdated.covers("folders." + name());
    }

    /// Leaves uploads to administrators if this entry is outdated.
    FolderSettings restrictedBy(OutdatedSettings outdated) {
        return isOutdated(outdated) ? new FolderSettings(folder, groups, Set.of(), node, protect, maxBytes) : this;
    }
}
