package org.carrel.feature.homes.service;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.user.Owner;

/// Recognizes the directories on this node that are or were homes, although an earlier version left them without a
/// lineage. Only a directory that existed when the node started can be one. A later directory without a lineage was
/// created for an app without files.
final class FormerHomes {
    private final Set<Owner> recordedAtStart = new HashSet<>();
    private final Set<Owner> unlabeledAtStart = new HashSet<>();
    private final Set<Owner> restoredElsewhere = new HashSet<>();
    private boolean hasSeenDisk;

    synchronized void noteRecordedAtStart(Owner user) {
        recordedAtStart.add(user);
    }

    /// Records that the user's home was restored on another node. That node may report this long after the former
    /// home is gone.
    synchronized void noteRestoredElsewhere(Owner user) {
        restoredElsewhere.add(user);
    }

    /// Call this with all copies on the disk, before any of them is labeled.
    synchronized void update(List<StoredCopy> onDisk) {
        Set<Owner> withoutLineage = new HashSet<>();
        for (StoredCopy copy : onDisk) {
            if (copy.kind() != StoredCopy.Kind.HOME || !copy.exists()) continue;
            if (copy.label().lineage().isEmpty()) withoutLineage.add(copy.user());
            if (!hasSeenDisk && copy.label().equals(HomeLabel.NONE)) unlabeledAtStart.add(copy.user());
        }
        hasSeenDisk = true;
        recordedAtStart.retainAll(withoutLineage);
        unlabeledAtStart.retainAll(withoutLineage);
    }

    synchronized boolean contains(Owner user) {
        return recordedAtStart.contains(user) || unlabeledAtStart.contains(user) && restoredElsewhere.contains(user);
    }

    synchronized void remove(Owner user) {
        recordedAtStart.remove(user);
        unlabeledAtStart.remove(user);
    }
}
