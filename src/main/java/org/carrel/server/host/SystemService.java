package org.carrel.server.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.api.NodeInfo;
import org.carrel.base.child.ChildProgram;
import org.carrel.base.child.ChildProgram.Result;
import org.carrel.base.child.ChildTimeoutException;
import org.carrel.base.http.client.ServerAddress;

/// Controls a systemd unit or an init script, by default Carrel's. Sessions keep running when Carrel's service stops.
public final class SystemService {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    /// Longer than the timeouts of the unit and the init script, which give better messages.
    private static final Duration TIMEOUT = Duration.ofMinutes(11);
    private static final int MAX_OUTPUT_BYTES = 4096;
    private static final String PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private static final String CARREL = "carrel";

    private final String name;
    private final Path program;
    private final boolean isSystemd;

    private SystemService(String name, Path program, boolean isSystemd) {
        this.name = name;
        this.program = program;
        this.isSystemd = isSystemd;
    }

    /// @return empty if neither the package nor `carrel service install` has installed a service that can run here
    public static Optional<SystemService> ofThisMachine() {
        return find(Path.of("/"));
    }

    /// @param root the root of the file system
    public static Optional<SystemService> find(Path root) {
        return find(root, CARREL);
    }

    public static Optional<SystemService> find(Path root, String name) {
        // The directory exists only while systemd is the init system; see sd_booted(3).
        boolean hasUnit = Files.isDirectory(root.resolve("run/systemd/system"))
                && Stream.of("etc", "usr/lib", "lib")
                        .anyMatch(it -> Files.exists(root.resolve(it + "/systemd/system/" + name + ".service")));
        return (hasUnit ? Stream.of("usr/bin/systemctl", "bin/systemctl") : Stream.of("etc/init.d/" + name))
                .map(root::resolve)
                .filter(Files::isExecutable)
                .findFirst()
                .map(program -> new SystemService(name, program, hasUnit));
    }

    public boolean isRunning() throws IOException, InterruptedException {
        return run(isSystemd ? "is-active" : "status").status() == 0;
    }

    /// Starts the service unless it is running, and waits until Carrel responds on its local socket.
    public void start(Path localSocket) throws IOException, InterruptedException {
        if (!isRunning()) require("start");
        if (!awaitStartup(localSocket))
            throw new IOException(
                    "Carrel did not start; to find the cause, run `carrel check` and `" + logCommand() + "`");
    }

    /// Makes Carrel run with the current settings, and waits until it is ready. If a reload fails, the old process
    /// keeps running.
    public void startOrReload(Path localSocket) throws IOException, InterruptedException {
        boolean wasRunning = isRunning();
        // A service that is still starting cannot be reloaded, and may have read the old settings.
        start(localSocket);
        if (!wasRunning) return;
        require("reload");
        start(localSocket);
    }

    /// Waits while the service is starting.
    /// @return whether Carrel responds on its local socket, even if it was started by hand
    public boolean awaitStartup(Path localSocket) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!responds(localSocket)) {
            // Between two attempts to start a failing service, systemd reports the service as not active.
            if (!isRunning() || System.nanoTime() - deadline > 0) return false;
            Thread.sleep(POLL_INTERVAL);
        }
        return true;
    }

    private static boolean responds(Path localSocket) {
        try {
            ApiClient.anonymous(new ServerAddress.Local(localSocket)).list(ApiProtocol.NODES, NodeInfo.class);
            return true;
        } catch (IOException notReady) {
            return false;
        }
    }

    public void stop() throws IOException, InterruptedException {
        require("stop");
    }

    /// Makes systemd start the service at boot. An init script is left alone, because each distribution enables it
    /// differently.
    public void enable() throws IOException, InterruptedException {
        if (isSystemd) require("enable");
    }

    /// Returns whether systemd starts the service at boot.
    public boolean isEnabled() throws IOException, InterruptedException {
        return isSystemd && run("is-enabled").status() == 0;
    }

    /// Prevents the start at boot.
    /// @return false for an init script, which is left alone as in [#enable]
    public boolean disable() throws IOException, InterruptedException {
        if (isSystemd) require("disable");
        return isSystemd;
    }

    /// Prevents every start, also by a package's upgrade.
    /// @return false for an init script, or for a unit file in `/etc`, which systemd cannot mask
    public boolean mask() throws IOException, InterruptedException {
        return isSystemd && run("mask").status() == 0;
    }

    /// Returns the command that an administrator would type for an action such as `restart`.
    public String command(String action) {
        return isSystemd ? "systemctl " + action + " " + name : program + " " + action;
    }

    /// Returns the command that shows the service's log.
    public String logCommand() {
        if (isSystemd) return "journalctl -u " + name;
        return name.equals(CARREL) ? "tail /var/log/carrel.log" : command("status");
    }

    private void require(String action) throws IOException, InterruptedException {
        Result result = run(action);
        if (result.status() != 0)
            throw new IOException("`" + command(action) + "` failed with status " + result.status() + " ("
                    + result.output().strip() + "); to find the cause, run: " + logCommand());
    }

    private Result run(String action) throws IOException, InterruptedException {
        List<String> command = isSystemd
                ? List.of(program.toString(), action, name + ".service")
                : List.of(program.toString(), action);
        try {
            // The service must start as it does at boot, without the administrator's variables.
            return ChildProgram.isolated(command)
                    .variable("PATH", PATH)
                    .mergeErrors()
                    // The service itself can be a descendant of its init script.
                    .stopGracefully()
                    .maxOutputBytes(MAX_OUTPUT_BYTES)
                    .run(TIMEOUT);
        } catch (ChildTimeoutException late) {
            throw new IOException("`" + command(action) + "` timed out; to find the cause, run: " + logCommand(), late);
        }
    }
}
