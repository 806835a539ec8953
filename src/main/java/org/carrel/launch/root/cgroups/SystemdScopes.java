package org.carrel.launch.root.cgroups;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.base.child.ChildProgram;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.MemoryRules;
import org.carrel.launch.root.host.SessionDirectory;

/// Runs each session in its own transient systemd scope, outside Carrel's systemd service. Each session then has its
/// own resource limits, and keeps running when the service stops. If the sessions' cgroups were inside the service,
/// systemd could not restart the service (docs/adr/0041).
///
/// Sources: systemd-run(1), systemd.scope(5), systemd.resource-control(5) and systemd's CGROUP_DELEGATION.md.
/// @param group the root cgroup of the systemd manager
/// @param user the runtime directory of a per-user systemd manager, or empty for the system manager
record SystemdScopes(Path group, Optional<Path> user) {
    /// The timeout for creating a systemd scope, which normally takes about 20 ms. After a timeout, the session
    /// runs without resource limits. An overloaded machine is slow but needs the limits most, so the timeout is
    /// long.
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final String RUN = "/usr/bin/systemd-run";
    private static final String SLICE = "carrel.slice";

    /// A systemd target that starts before Carrel's service and stays active while systemd runs. `USER_TARGET` is
    /// the equivalent for a per-user systemd manager.
    private static final String SYSTEM_TARGET = "remote-fs.target";

    private static final String USER_TARGET = "basic.target";

    /// Returns whether the machine was booted with systemd. Source: sd_booted(3).
    static boolean isBootedWithSystemd(Path run) {
        return Files.isDirectory(run.resolve("systemd/system"));
    }

    /// Finds a systemd manager that can create scopes for sessions. Root uses the system manager. Any other user
    /// needs a per-user manager that keeps the sessions running after that user logs out.
    static Optional<SystemdScopes> find(Path mount, Path own, Machine machine) {
        if (!Files.isExecutable(Path.of(RUN))) return Optional.empty();
        if (machine.uid() == 0) return Optional.of(new SystemdScopes(mount, Optional.empty()));
        String manager = "user@" + machine.uid() + ".service";
        Path runtime = machine.run().resolve("user/" + machine.uid());
        boolean survivesLogout = Files.exists(machine.lingering())
                || mount.relativize(own).toString().contains(manager + "/");
        if (!survivesLogout || !Files.exists(runtime.resolve("systemd/private"))) return Optional.empty();
        Path group =
                mount.resolve("user.slice/user-" + machine.uid() + ".slice").resolve(manager);
        return Optional.of(new SystemdScopes(group, Optional.of(runtime)));
    }

    /// Returns a command prefix that runs a command in a new systemd scope. The scope is removed when its last
    /// process exits.
    ///
    /// The property `Delegate` lets Carrel move a process into the scope after another session has forked that
    /// process. It also keeps the scope running if the OOM killer kills one process.
    ///
    /// The property `Before` names a systemd target. When the machine shuts down, systemd stops Carrel, then that
    /// target, and then the sessions. Carrel therefore does not see the sessions die. Naming Carrel's service
    /// instead could cause a deadlock between a session that is starting and a service that is stopping.
    /// @param slice the cgroup that contains the scope
    /// @param unitsToKeep the system units that a shutdown stops only after the session
    List<String> commandPrefix(SessionId id, Path slice, ResourceLimits limits, List<String> unitsToKeep) {
        List<String> arguments = command(RUN);
        arguments.addAll(List.of(
                "--scope",
                "--quiet",
                "--collect",
                "--no-ask-password",
                "--slice=" + slice.getFileName(),
                "--unit=" + name(id),
                "--description=Carrel session " + id,
                "--property=Delegate=yes",
                "--property=Before=" + (user.isPresent() ? USER_TARGET : SYSTEM_TARGET),
                "--property=TasksMax=" + Cgroups.MAX_PROCESSES));
        // systemd-run removes one level of backslashes.
        if (user.isEmpty())
            for (String unit : unitsToKeep) arguments.add("--property=After=" + unit.replace("\\", "\\\\"));
        MemoryRules rules = MemoryRules.of(limits, false);
        if (rules.protectedBytes() > 0) arguments.add("--property=MemoryLow=" + rules.protectedBytes());
        if (limits.memoryBytes() > 0)
            arguments.addAll(List.of(
                    "--property=MemoryMax=" + limits.memoryBytes(), "--property=MemorySwapMax=" + rules.swapBytes()));
        if (limits.cpuShare() > 0) arguments.add("--property=CPUWeight=" + Cgroups.weight(limits));
        if (limits.cpuMillis() > 0) arguments.add("--property=CPUQuota=" + Math.ceilDiv(limits.cpuMillis(), 10) + "%");
        arguments.add("--");
        return List.copyOf(arguments);
    }

    /// Sets a slice's memory limit until the next boot. The slice does not have to exist yet.
    void limitSlice(String slice, long bytes) throws IOException {
        List<String> arguments = command("systemctl");
        arguments.addAll(List.of("set-property", "--runtime", "--no-ask-password", slice, "MemoryMax=" + bytes));
        int status = ChildProgram.isolated(arguments)
                .named("limiting " + slice)
                .runAsIo(TIMEOUT)
                .status();
        if (status != 0) throw new IOException("`systemctl set-property` failed with status " + status);
    }

    private List<String> command(String program) {
        return new ArrayList<>(
                user.map(runtime -> List.of("/usr/bin/env", "XDG_RUNTIME_DIR=" + runtime, program, "--user"))
                        .orElse(List.of(program)));
    }

    /// Returns the cgroup that contains the sessions of all nodes.
    Path slice() {
        return group.resolve(SLICE);
    }

    static String name(SessionId id) {
        return "carrel-" + id + ".scope";
    }

    /// @param uid the uid that starts the sessions
    /// @param run the runtime directory, normally `/run`
    /// @param lingering the user's linger file. If this file exists, the user's systemd manager keeps running after
    ///     logout.
    record Machine(int uid, Path run, Path lingering) {
        static Machine current() throws IOException {
            Path lingering = Path.of("/var/lib/systemd/linger", System.getProperty("user.name"));
            return new Machine(SessionDirectory.FileOwner.self().uid(), Path.of("/run"), lingering);
        }
    }
}
