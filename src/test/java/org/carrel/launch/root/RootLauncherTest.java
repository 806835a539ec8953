package org.carrel.launch.root;

import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.cgroups.Cgroups;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.support.Needs;

@Needs(Needs.Thing.ROOT)
class RootLauncherTest extends ProcessContract {
    @Override
    ProcessLauncher open(Directories directories) throws Exception {
        java.nio.file.Files.createDirectories(directories.sessions().getParent());
        return ProcessLauncher.of(
                directories,
                LocalProcessControl.ofRoot(
                        directories,
                        SessionDirectory.FileOwner.self(),
                        new Uids(directories.sessions().getParent().resolve("uids")),
                        Cgroups.none()));
    }
}
