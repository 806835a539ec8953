package org.carrel.feature.backup.service;

import java.util.List;
import java.util.Objects;
import org.carrel.feature.backup.model.Completeness;

/// Describes how complete a backup is.
/// @param missing a message for each item that is not in the backup. Whole nodes and parts are listed first
public record BackupOutcome(Completeness completeness, List<String> missing) {
    static final BackupOutcome UNKNOWN = new BackupOutcome(Completeness.UNKNOWN, List.of());

    public BackupOutcome {
        Objects.requireNonNull(completeness);
        missing = List.copyOf(missing);
    }
}
