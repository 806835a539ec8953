package org.carrel.feature.files.service;

import org.carrel.base.KeyedPermits;
import org.carrel.domain.user.Owner;
import org.carrel.launch.storage.FileWorkers;

/// Limits a node's file operations, for each home and in total. A user decides how long a transfer takes, so every
/// other
/// kind of operation has its own permits.
final class OperationPermits {
    static final int MAX_TRANSFERS_PER_HOME = 4;

    private final KeyedPermits<Owner> transfers = new KeyedPermits<>(MAX_TRANSFERS_PER_HOME, 40);
    private final KeyedPermits<Owner> listings = new KeyedPermits<>(2, 8);
    private final KeyedPermits<Owner> measurements = new KeyedPermits<>(2, 8);
    private final KeyedPermits<Owner> deadlineReads = new KeyedPermits<>(4, 16);

    /// An archive stays open while the students' folders are read. With shared permits, archives could take them all.
    private final KeyedPermits<Owner> deadlineWrites = new KeyedPermits<>(16, 16);

    KeyedPermits<Owner> of(NodeFiles.Start request) {
        if (request.access() == FileWorkers.Access.MEASURE) return measurements;
        if (request.isFor(NodeFiles.Purpose.DEADLINE))
            return request.access().changesHome() ? deadlineWrites : deadlineReads;
        return request.isFor(NodeFiles.Purpose.LISTING) ? listings : transfers;
    }
}
