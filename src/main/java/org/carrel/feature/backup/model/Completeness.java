package org.carrel.feature.backup.model;

/// How much of the cluster a backup contains.
public enum Completeness {
    COMPLETE,
    /// Every node and every home is included, but some files could not be read.
    FILES_MISSING,
    /// A whole node, home directory or other part of the backup is missing.
    PARTS_MISSING,
    /// No result is recorded. COMPAT(c597d6f5): Either an older Carrel version made the backup, or the record was lost.
    UNKNOWN
}
