package org.carrel.feature.files.api;

import org.carrel.domain.user.Owner;

/// Watches what [AccountFiles] writes to the homes and group folders. Unlike [WriteLimits], it is called on the
/// node that stores the files, so it sees the requests of all gateways. No method blocks.
public interface DiskWrites {
    DiskWrites NONE = (_, _) -> Write.UNWATCHED;

    /// @param user the owner of the home, or the member who writes to a group folder
    /// @param isUrgent whether the operation must happen on time; see `AccountFiles.forDeadline`
    Write startWrite(Owner user, boolean isUrgent);

    /// One operation that changes files.
    interface Write {
        Write UNWATCHED = _ -> true;

        /// Returns whether the next part of the content may be written. Deleting and renaming need no space.
        boolean admit(long bytes);

        /// Reports that the operation has stopped writing, whether or not it has succeeded.
        default void end() {}
    }
}
