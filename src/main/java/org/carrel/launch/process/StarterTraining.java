package org.carrel.launch.process;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.root.StarterCommand;
import org.carrel.launch.root.host.Directories;

/// Runs the privileged starter in training mode to create its AOT cache. Source: JEP 514.
public final class StarterTraining {
    /// Long enough that the time limit of the `carrel` script decides, which reports a timeout and allows a retry.
    private static final Duration CACHE_WRITE_TIMEOUT = Duration.ofMinutes(30);

    private StarterTraining() {}

    /// Performs the training run, which requires root. All started processes exit before this method returns.
    /// @param directory an empty directory that only root can write to
    /// @param cache the cache file to create
    public static void run(Path directory, Path cache) throws IOException, LaunchException, InterruptedException {
        Directories directories = Directories.below(directory.resolve("s"), directory.resolve("r"));
        List<String> options = List.of("-XX:AOTCacheOutput=" + cache);
        StarterProcess starter =
                StarterProcess.start(StarterCommand.program(System.getProperty("java.class.path"), options));
        starter.configure(directories, directory.resolve("uids"), 0, 0);
        try (ProcessLauncher launcher = starter.launcher(directories)) {
            starter.sleep().close();
            launcher.scan();
            launcher.awaitHome(new UserId("training"));
            SessionId id = new SessionId("aaaaaaaaaaaaaaaa");
            Handle handle = launcher.launch(new LaunchSpec(
                    id,
                    new UserId("training"),
                    List.of("/bin/true"),
                    Map.of(),
                    "",
                    new Endpoint.Unix(directories.socketDirectory(id) + "/s"),
                    Map.of(),
                    ResourceLimits.NONE));
            launcher.usage(handle);
            launcher.clean(id, handle);
        } finally {
            starter.close(CACHE_WRITE_TIMEOUT);
        }
    }
}
