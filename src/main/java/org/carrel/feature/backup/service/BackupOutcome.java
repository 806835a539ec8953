package org.carrel.feature.backup.service;

import java.util.List;
import java.util.Objects;
import org.carrel.feature.backup.model.Completeness;
import org.carrel.feature.homes.api.AttachedHomes;

/// Describes how complete a backup is.
/// @param missing a message for each item that is not in the backup. Whole nodes and parts are listed first
public record BackupOutcome(Completeness completeness, List<String> missing) {
    static final BackupOutcome UNKNOWN = new BackupOutcome(Completeness.UNKNOWN, List.of());

    public BackupOutcome {
        Objects.requireNonNull(completeness);
        missing = List.copyOf(missing);
    }

    /// Returns the messages that make a backup incomplete. COMPAT(0.10.0): Notes are in the same list, after their
    /// node's name, so that earlier versions pass them on and print them.
    public static List<String> failures(List<String> missing) {
        return missing.stream()
                .filter(it -> !it.startsWith(": " + AttachedHomes.NOTE, it.indexOf(':')))
                .toList();
    }
}
