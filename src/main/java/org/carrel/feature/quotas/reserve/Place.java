package org.carrel.feature.quotas.reserve;

import java.nio.file.Path;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.launch.SharedTmp;

/// The files in one directory whose growth is attributed to one owner.
sealed interface Place {
    Owner owner();

    Path directory();

    default boolean isInMyFiles() {
        return this instanceof Home || this instanceof InFolder;
    }

    record Home(Owner owner, Path directory) implements Place {}

    record SessionTmp(Owner owner, Path directory, SessionId session) implements Place {}

    /// The files of one uid in a directory that several users can write to.
    sealed interface Shared extends Place {
        int uid();
    }

    record InSharedTmp(Owner owner, SharedTmp tmp, int uid) implements Shared {
        @Override
        public Path directory() {
            return tmp.directory();
        }
    }

    /// The deleted files that are still open. They use space, but no directory lists them.
    record Deleted(Owner owner, int uid) implements Shared {
        @Override
        public Path directory() {
            return Path.of("/proc/*/fd");
        }
    }

    /// @param folder the owner under whose name the group folder is stored
    record InFolder(Owner owner, Path directory, Owner folder, int uid) implements Shared {}
}
