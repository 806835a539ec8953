package org.carrel.feature.files.api;

import java.io.IOException;
import java.util.OptionalLong;
import org.carrel.domain.user.AccountId;

/// Limits what [AccountFiles] adds to a home. At most one feature provides this interface. Its methods are called on
/// the node that requests the operation, and may call `AccountFiles.measure`.
public interface WriteLimits {
    WriteLimits NONE = new WriteLimits() {};

    /// Returns the account's quota for display, or empty if it has none.
    default OptionalLong limitBytes(AccountId account) {
        return OptionalLong.empty();
    }

    /// Returns how much the account may still add. This is asked before each write, added tree and restore.
    default long remainingBytes(AccountId account) throws IOException, InterruptedException {
        return Long.MAX_VALUE;
    }

    /// Returns how many bytes of saved workspaces do not count toward the account's quota.
    default long workspaceAllowanceBytes(AccountId account) {
        return 0;
    }

    /// Reports that files were written or deleted.
    /// @param addedBytes the maximum by which the home has grown; 0 after a deletion
    default void changed(AccountId account, long addedBytes) {}

    /// Reports a measurement of the whole home.
    default void measured(AccountId account, AccountFiles.Usage usage) {}
}
