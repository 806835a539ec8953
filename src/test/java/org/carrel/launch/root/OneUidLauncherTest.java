package org.carrel.launch.root;

import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.root.cgroups.Cgroups;
import org.carrel.launch.root.host.Directories;

class OneUidLauncherTest extends ProcessContract {
    @Override
    ProcessLauncher open(Directories directories) throws Exception {
        return ProcessLauncher.of(directories, LocalProcessControl.ofOneUid(directories, Cgroups.none()));
    }
}
