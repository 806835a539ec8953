package org.carrel.launch.storage;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.Require;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.launch.GroupFolder;

/// Runs the program `files.pl`, which performs one file operation with a user's own uid.
public interface FileWorkers {
    /// A worker is killed if it neither receives nor sends anything for this long.
    Duration IDLE_TIMEOUT = Duration.ofMinutes(2);

    /// Determines the directory that a worker gets, and the operations that it accepts.
    enum Access {
        READ,
        MEASURE,
        CHANGE,
        RESTORE,
        REPLICA,
        SNAPSHOT,
        VERSIONS;

        public boolean usesHome() {
            return this == READ || this == MEASURE || changesHome();
        }

        public boolean changesHome() {
            return this == CHANGE || this == RESTORE;
        }
    }

    /// @param version the time of the snapshot, which matters only for `SNAPSHOT`
    /// @param folder the group folder that the worker gets instead of the home. The caller checks the membership
    record Spec(Owner user, AccountId account, Access access, Instant version, Optional<GroupFolder> folder) {
        public Spec {
            Require.require(
                    folder.isEmpty()
                            || access == Access.READ
                            || access.changesHome() && folder.get().writable(),
                    "the group folder does not allow this operation");
        }
    }

    /// Connects a worker to the streams until it exits. The end of `from` cancels the worker. The user can tamper
    /// with the worker, so its output is untrusted.
    /// @return false if no worker was started, because the directory does not exist
    boolean runWorker(Spec spec, InputStream from, OutputStream to) throws IOException, InterruptedException;
}
