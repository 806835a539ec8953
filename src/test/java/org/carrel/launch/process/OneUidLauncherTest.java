package org.carrel.launch.process;

class OneUidLauncherTest extends ProcessContract {
    @Override
    ProcessLauncher open(Directories directories) throws Exception {
        return ProcessLauncher.of(directories, LocalProcessControl.ofOneUid(directories, Cgroups.none()));
    }
}
