package org.carrel.server;

import java.io.IOException;
import java.util.Optional;
import org.carrel.base.BackgroundTask;
import org.carrel.gateway.Gateway;
import org.carrel.launch.process.StarterProcess;
import org.carrel.server.host.NativeLibraries;
import org.carrel.server.host.Privileges;
import org.slf4j.LoggerFactory;

/// Starts the work that every start as root needs, regardless of the settings: launching the privileged starter, and
/// loading what must be read before root is dropped. It runs while the arguments and settings are parsed, which would
/// otherwise use only one core. Unused resources end with the process.
public final class RootPreloader {
    static {
        // Initialize logging first, because concurrent initialization from two threads loses or delays log lines.
        LoggerFactory.getLogger(RootPreloader.class);
    }

    private final BackgroundTask<StarterProcess> starter = BackgroundTask.start("starter-ahead", StarterProcess::start);
    private final BackgroundTask<Boolean> preloaded = BackgroundTask.start("root-ahead", RootPreloader::preload);

    private RootPreloader() {}

    /// @return empty if the process is not running as root
    public static Optional<RootPreloader> start() throws IOException {
        NativeLibraries.selectDirectory(); // This must precede any use of Netty.
        return Privileges.isRoot() ? Optional.of(new RootPreloader()) : Optional.empty();
    }

    private static boolean preload() {
        Privileges.prepare();
        Gateway.preload();
        return true;
    }

    /// Returns the starter, which is running but not yet configured.
    StarterProcess starter() throws IOException, InterruptedException {
        return starter.result();
    }

    /// Waits for preloading to finish, after which root privileges may be dropped.
    public void await() throws IOException, InterruptedException {
        preloaded.result();
    }
}
