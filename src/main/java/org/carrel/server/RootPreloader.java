package org.carrel.server;

import java.io.IOException;
import java.util.Optional;
import org.carrel.base.BackgroundTask;
import org.carrel.gateway.Gateway;
import org.carrel.launch.process.StarterProcess;
import org.carrel.server.host.NativeLibraries;
import org.carrel.server.host.Privileges;
import org.slf4j.LoggerFactory;

/// Runs the startup work that Carrel always needs as root, regardless of the settings. It launches the privileged
/// starter, and loads whatever must be read before root privileges are dropped.
///
/// The work runs in parallel with the parsing of arguments and settings, because parsing uses only one core. Resources
/// that remain unused are released when the process exits.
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
        if (NativeLibraries.usesOtherDirectory()) Gateway.preloadTls();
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
