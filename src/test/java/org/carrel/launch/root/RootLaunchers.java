package org.carrel.launch.root;

import java.io.IOException;
import java.nio.file.Files;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.cgroups.Cgroups;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;

/// Opens a launcher with separate uids and real cgroups, where a second JVM for the starter would be too slow.
public final class RootLaunchers {
    private RootLaunchers() {}

    public static ProcessLauncher open(Directories directories) throws IOException {
        Uids uids = new Uids(Files.createDirectories(directories.state()).resolve("uids"));
        return ProcessLauncher.of(
                directories, LocalProcessControl.ofRoot(directories, FileOwner.self(), uids, Cgroups.ofThisMachine()));
    }
}
