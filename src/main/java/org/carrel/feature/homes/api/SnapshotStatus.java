package org.carrel.feature.homes.api;

import org.carrel.domain.user.Owner;

/// Reports on the earlier versions that a single node keeps on its own disk.
@FunctionalInterface
public interface SnapshotStatus {
    SnapshotStatus NONE = _ -> false;

    /// Returns whether a lack of disk space or a failure prevents new versions of the user's files.
    boolean isPaused(Owner user);
}
