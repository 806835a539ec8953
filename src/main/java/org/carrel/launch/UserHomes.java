package org.carrel.launch;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.carrel.base.Alert;
import org.carrel.domain.user.Owner;

/// The capability of a launcher whose users' homes are directories on this machine.
public interface UserHomes {
    /// What an administrator can do about storage that is missing or was replaced.
    String STORAGE_ADVICE = "mount the file system, or copy the home directories there together with `.labels`."
            + " If you have replaced the storage on purpose, run `carrel storage --accept` on this node";

    /// The same for a writable group folder.
    String FOLDER_ADVICE = "mount the file system, or restore the folder. If you have replaced or deleted the folder"
            + " on purpose, run `carrel storage --accept` on its node";

    /// Returns the user's home directory, which is created with the user's first workload.
    Path home(Owner user);

    /// Waits until the user's home directory is accessible, and creates the directory if it is missing. A disk may
    /// have to spin up first. The wait does not count toward the session's startup time.
    /// @throws LaunchException if the home directory is not accessible
    void awaitHome(Owner user) throws LaunchException, InterruptedException;

    /// Returns the paths of users' files whose disk or file server is not responding.
    List<String> hungFiles() throws IOException;

    /// Returns why some or all homes are refused, for example because their file system is not mounted.
    Optional<Alert> storageProblem() throws IOException;
}
