package org.carrel.feature.backup.service;

import java.util.List;
import java.util.Objects;
import org.carrel.feature.backup.model.Completeness;

/// @param missing a message for everything that is not in the backup, with whole nodes and parts first
public record BackupOutcome(Completeness completeness, List<String> missing) {
    static final BackupOutcome UNKNOWN = new BackupOutcome(Completeness.UNKNOWN, List.of());

    public BackupOutcome {
        Objects.requireNonNull(completeness);
        missing = List.copyOf(missing);
    }
}
