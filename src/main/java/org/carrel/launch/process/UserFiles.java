package org.carrel.launch.process;

import java.io.IOException;
import java.util.List;
import org.carrel.launch.LaunchException;
import org.carrel.launch.storage.HomeFiles;
import org.carrel.launch.storage.ReplicaFiles;
import org.carrel.launch.storage.StoredCopies;

/// Users' homes on this machine, and replicas of homes elsewhere: touched by this program (`LocalUserFiles`), or
/// through
/// the privileged starter (`StarterUserFiles`).
interface UserFiles extends HomeFiles, ReplicaFiles, StoredCopies {
    /// As `Launcher.awaitHome`.
    void awaitHome(HomeRequest request) throws LaunchException, InterruptedException;

    /// As `Launcher.hungFiles`.
    List<String> hungFiles() throws IOException;
}
