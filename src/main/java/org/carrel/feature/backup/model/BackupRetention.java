package org.carrel.feature.backup.model;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Decides which scheduled backups to delete. Besides the newest ones, it keeps:
///
/// - the newest complete backup, and every later backup that may be complete;
/// - the newest backup that contains all nodes and homes. One permanently unreadable file makes every backup
///   incomplete, and the last backup of a failed node must survive in that case too.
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
