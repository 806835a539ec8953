package org.carrel.feature.backup.model;

/// How much of the cluster a backup contains.
public enum Completeness {
    COMPLETE,
    /// Every node and every home is included, but some files could not be read.
    FILES_MISSING,
    /// A whole node, home or other part is missing.
    PARTS_MISSING,
    /// The result was not recorded, because an older version made the backup or the record was lost.
    UNKNOWN
}
