package org.carrel.launch.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.SessionId;

/// Runs each session in a transient systemd scope outside Carrel's service. The limits then apply to that session
/// alone, and stopping the service does not affect the session. Child groups of the service would prevent systemd from
/// restarting it (docs/adr/0041). Sources: systemd-run(1), systemd.scope(5), systemd.resource-control(5) and systemd's
/// CGROUP_DELEGATION.md.
/// @param group the root cgroup of the systemd manager
/// @param user the runtime directory of a per-user manager, or empty for the system manager
record SystemdScopes(Path group, Optional<Path> user) {
    /// The timeout for creating a scope. That normally takes about 20 ms, but the timeout is long because an
    /// overloaded machine needs the limits most.
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final String RUN = "/usr/bin/systemd-run";
    private static final String SLICE = "carrel.slice";

    /// The targets after which Carrel's service is ordered, in the system manager and in a per-user manager. They
    /// stay active while the manager runs.
    private static final String SYSTEM_TARGET = "remote-fs.target";

    private static final String USER_TARGET = "basic.target";

    /// Returns whether the machine was booted with systemd. Source: sd_booted(3).
    static boolean isBootedWithSystemd(Path run) {
        return Files.isDirectory(run.resolve("systemd/system"));
    }

    /// Returns the systemd manager to use, if there is one. An ordinary user's manager is not used if it would stop
    /// the sessions when that user logs out.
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

    /// Returns a command prefix that runs the command in a new scope. The scope is removed when its last process
    /// exits.
    ///
    /// `Delegate` allows processes that were forked from another session to be moved into the scope. It also keeps
    /// an OOM kill of one process from stopping the whole scope.
    ///
    /// `Before` orders a shutdown so that Carrel stops first, then the target, then the sessions. Carrel therefore
    /// does not see the sessions die. Ordering directly against Carrel's service could deadlock, with a starting
    /// session and a stopping Carrel waiting for each other.
    List<String> commandPrefix(SessionId id, ResourceLimits limits) {
        List<String> arguments = new ArrayList<>();
        user.ifPresent(runtime -> arguments.addAll(List.of("/usr/bin/env", "XDG_RUNTIME_DIR=" + runtime)));
        arguments.add(RUN);
        if (user.isPresent()) arguments.add("--user");
        arguments.addAll(List.of(
                "--scope",
                "--quiet",
                "--collect",
                "--no-ask-password",
                "--slice=" + SLICE,
                "--unit=" + name(id),
                "--description=Carrel session " + id,
                "--property=Delegate=yes",
                "--property=Before=" + (user.isPresent() ? USER_TARGET : SYSTEM_TARGET),
                "--property=TasksMax=" + Cgroups.MAX_PROCESSES));
        if (limits.memoryBytes() > 0)
            arguments.addAll(List.of("--property=MemoryMax=" + limits.memoryBytes(), "--property=MemorySwapMax=0"));
        if (limits.cpuShare() > 0) arguments.add("--property=CPUWeight=" + Cgroups.weight(limits));
        if (limits.cpuMillis() > 0) arguments.add("--property=CPUQuota=" + Math.ceilDiv(limits.cpuMillis(), 10) + "%");
        arguments.add("--");
        return List.copyOf(arguments);
    }

    /// Returns the cgroup that contains the session's processes.
    Path group(SessionId id) {
        return group.resolve(SLICE).resolve(name(id));
    }

    private static String name(SessionId id) {
        return "carrel-" + id + ".scope";
    }

    /// @param uid the uid that starts the sessions
    /// @param run the runtime directory, normally `/run`
    /// @param lingering the file whose existence means that the user's manager keeps running after logout
    record Machine(int uid, Path run, Path lingering) {
        static Machine current() throws IOException {
            Path lingering = Path.of("/var/lib/systemd/linger", System.getProperty("user.name"));
            return new Machine(SessionDirectory.FileOwner.self().uid(), Path.of("/run"), lingering);
        }
    }
}
