package org.carrel.feature.backup.model;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Decides which scheduled backups to delete. These backups are kept:
/// * the configured number of newest backups
/// * the newest complete backup
/// * any later backup whose completeness is unknown
/// * the newest backup that contains all nodes and home directories, even if some files are missing
///
/// One permanently unreadable file makes every backup incomplete. Even then, the last rule preserves the final backup
/// of a failed node.
public final class BackupRetention {
    private BackupRetention() {}

    /// Returns the start times of the backups to delete.
    /// @param backups the completeness of each backup, keyed by start time
    /// @param keep the number of newest backups that are always kept
    public static List<Instant> expired(Map<Instant, Completeness> backups, int keep) {
        List<Instant> expired = new ArrayList<>();
        int newer = 0;
        boolean hasComplete = false;
        boolean hasAllParts = false;
        for (Map.Entry<Instant, Completeness> backup :
                new TreeMap<>(backups).descendingMap().entrySet()) {
            Completeness completeness = backup.getValue();
            boolean isNeeded = switch (completeness) {
                case COMPLETE, UNKNOWN -> !hasComplete;
                case FILES_MISSING -> !hasAllParts;
                case PARTS_MISSING -> false;
            };
            if (newer++ >= keep && !isNeeded) expired.add(backup.getKey());
            hasComplete |= completeness == Completeness.COMPLETE;
            hasAllParts |= hasComplete || completeness == Completeness.FILES_MISSING;
        }
        return expired;
    }
}
