package org.carrel.launch.protocol;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.base.Alert;
import org.carrel.launch.LaunchException;
import org.carrel.launch.storage.FileWorkers;
import org.carrel.launch.storage.FormerCopies;
import org.carrel.launch.storage.HomeFiles;
import org.carrel.launch.storage.ReplicaFiles;
import org.carrel.launch.storage.StoredCopies;

/// The homes on this machine and the replicas of other nodes' homes. They are accessed either directly
/// (`LocalUserFiles`) or through the privileged starter (`StarterUserFiles`).
public interface UserFiles extends FileWorkers, FormerCopies, HomeFiles, ReplicaFiles, StoredCopies {
    /// Waits until the user's home is accessible; see `UserHomes.awaitHome`.
    void awaitHome(HomeRequest request) throws LaunchException, InterruptedException;

    /// Returns the paths of users' files whose disk or file server is not responding.
    List<String> hungFiles() throws IOException;

    /// Returns why some or all homes are refused, for example because their file system is not mounted.
    Optional<Alert> storageProblem() throws IOException;
}
