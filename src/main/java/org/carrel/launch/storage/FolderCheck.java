package org.carrel.launch.storage;

import java.util.Optional;
import org.carrel.domain.Require;
import org.carrel.domain.user.AccountId;
import org.carrel.launch.GroupFolder;

/// A request to compare a writable group folder with its recorded identity.
/// @param isExpected whether the cluster knows that the folder has existed, even if this disk has no record of it
/// @param protectAs the account with which to label the folder, so that it is copied like any home from now on
public record FolderCheck(GroupFolder folder, boolean isExpected, Optional<AccountId> protectAs) {
    public FolderCheck {
        Require.require(folder.writable(), "only a writable folder has an identity");
    }

    public enum Result {
        /// The folder has yet to be created.
        ABSENT,
        UNPROTECTED,
        PROTECTED
    }
}
