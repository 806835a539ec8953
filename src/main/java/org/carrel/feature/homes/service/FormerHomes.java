package org.carrel.feature.homes.service;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.user.Owner;

/// COMPAT(c597d6f5): Recognizes the current and former home directories that an earlier Carrel version left on this
/// node.
///
/// Those directories have no `Lineage`. Neither do the directories of apps that keep no files. To tell them apart, this
/// class considers only directories that existed when Carrel started.
final class FormerHomes {
    private final Set<Owner> recordedAtStart = new HashSet<>();
    private final Set<Owner> unlabeledAtStart = new HashSet<>();
    private final Set<Owner> restoredElsewhere = new HashSet<>();
    private boolean hasSeenDisk;

    synchronized void noteRecordedAtStart(Owner user) {
        recordedAtStart.add(user);
    }

    /// Records that another node has restored the user's home directory from a replica. That report can arrive long
    /// after the old directory on this node is gone.
    synchronized void noteRestoredElsewhere(Owner user) {
        restoredElsewhere.add(user);
    }

    /// Records which home directories have no `Lineage`. Call this method before labeling any directory.
    /// @param onDisk all home directories and replicas on this node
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
