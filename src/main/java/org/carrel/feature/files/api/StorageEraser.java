package org.carrel.feature.files.api;

import java.io.IOException;
import org.carrel.domain.user.AccountId;

/// Deletes the copies of a storage that moves and failovers have set aside, on all nodes and also in the future.
@FunctionalInterface
public interface StorageEraser {
    /// @param storage must never be used again
    void eraseFormerCopies(AccountId storage) throws IOException;
}
