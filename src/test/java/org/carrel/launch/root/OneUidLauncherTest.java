package org.carrel.launch.root;

import org.carrel.launch.process.ProcessLauncher;

class OneUidLauncherTest extends ProcessContract {
    @Override
    ProcessLauncher open(Directories directories) throws Exception {
        return ProcessLauncher.of(directories, LocalProcessControl.ofOneUid(directories, Cgroups.none()));
    }
}
