package org.carrel.feature.usage.api;

import java.io.IOException;
import java.nio.file.Path;

/// Copies this node's usage ledger to a file while the ledger is in use.
@FunctionalInterface
public interface LedgerSnapshots {
    void copy(Path target) throws IOException;
}
