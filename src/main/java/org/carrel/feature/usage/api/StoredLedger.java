package org.carrel.feature.usage.api;

import java.io.IOException;
import java.nio.file.Path;

/// A usage ledger that no server is using.
public interface StoredLedger {
    /// Moves the ledger, if there is one, to another directory on the same file system.
    void moveLedger(Path directory, Path target) throws IOException;

    /// Copies missing rows from the ledger in `other` to the ledger in `directory`.
    void mergeLedger(Path directory, Path other) throws IOException;
}
