package org.carrel.server;

import java.util.List;
import org.carrel.base.Closer;
import org.carrel.config.Settings;
import org.carrel.launch.Launcher;
import org.carrel.launch.docker.DockerLauncher;
import org.carrel.launch.process.ProcessLauncher;

/// Lists the launchers that can run sessions. An app uses the first launcher that supports it.
final class LauncherRegistry {
    private LauncherRegistry() {}

    static List<Launcher> open(ProcessLauncher processes, Settings settings, Closer closer) {
        DockerLauncher docker = closer.add(
                new DockerLauncher(processes, settings.node().docker().login()));
        return List.of(processes, processes.rsessionLauncher(), docker);
    }
}
