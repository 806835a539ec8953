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

/// Each session in a transient scope of systemd, beside the service that Carrel is: limits hold for it alone, and
/// nothing that happens to the service happens to it. Groups below the service's own would keep systemd from
/// starting it again (docs/adr/0041). Sources: systemd-run(1), systemd.scope(5), systemd.resource-control(5),
/// systemd's CGROUP_DELEGATION.md.
/// @param group where its manager's groups lie
/// @param user  the runtime directory of the user whose manager it is; empty: the machine's
record SystemdScopes(Path group, Optional<Path> user) {
    /// It takes some 20 ms, but a machine without a breath left needs the limits most.
    static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final String RUN = "/usr/bin/systemd-run";
    private static final String SLICE = "carrel.slice";

    /// What Carrel's own service is after, of the machine's manager and of a user's; active for as long as that runs.
    private static final String MACHINE_IS_UP = "remote-fs.target";

    private static final String USER_IS_UP = "basic.target";

    /// sd_booted(3)
    static boolean runsMachine(Path run) {
        return Files.isDirectory(run.resolve("systemd/system"));
    }

    /// @param machine what there is of it
    /// @return nothing where an ordinary user's sessions would end when the user signs out
    static Optional<SystemdScopes> find(Path mount, Path own, Machine machine) {
        if (!Files.isExecutable(Path.of(RUN))) return Optional.empty();
        if (machine.uid() == 0) return Optional.of(new SystemdScopes(mount, Optional.empty()));
        String manager = "user@" + machine.uid() + ".service";
        Path runtime = machine.run().resolve("user/" + machine.uid());
        boolean lasts = Files.exists(machine.lingering())
                || mount.relativize(own).toString().contains(manager + "/");
        if (!lasts || !Files.exists(runtime.resolve("systemd/private"))) return Optional.empty();
        Path group =
                mount.resolve("user.slice/user-" + machine.uid() + ".slice").resolve(manager);
        return Optional.of(new SystemdScopes(group, Optional.of(runtime)));
    }

    /// What becomes the command that stands behind these words, in a scope that goes with its last process.
    ///
    /// `Delegate`: what was forked from another session's process may be brought here, and one process that is
    /// killed for its memory isn't the end of all. `Before`: while the machine stops, Carrel ends first, then that
    /// target, then sessions, whose death it so doesn't see. Not before Carrel itself: systemd would let a session
    /// that starts wait for the end of a Carrel that stops, which waits for the session.
    List<String> words(SessionId id, ResourceLimits limits) {
        List<String> words = new ArrayList<>();
        user.ifPresent(runtime -> words.addAll(List.of("/usr/bin/env", "XDG_RUNTIME_DIR=" + runtime)));
        words.add(RUN);
        if (user.isPresent()) words.add("--user");
        words.addAll(List.of(
                "--scope",
                "--quiet",
                "--collect",
                "--no-ask-password",
                "--slice=" + SLICE,
                "--unit=" + name(id),
                "--description=Carrel session " + id,
                "--property=Delegate=yes",
                "--property=Before=" + (user.isPresent() ? USER_IS_UP : MACHINE_IS_UP),
                "--property=TasksMax=" + Cgroups.MAX_PROCESSES));
        if (limits.memoryBytes() > 0)
            words.addAll(List.of("--property=MemoryMax=" + limits.memoryBytes(), "--property=MemorySwapMax=0"));
        if (limits.cpuShare() > 0) words.add("--property=CPUWeight=" + Cgroups.weight(limits));
        if (limits.cpuMillis() > 0) words.add("--property=CPUQuota=" + Math.ceilDiv(limits.cpuMillis(), 10) + "%");
        words.add("--");
        return List.copyOf(words);
    }

    /// Where the session's processes are.
    Path group(SessionId id) {
        return group.resolve(SLICE).resolve(name(id));
    }

    private static String name(SessionId id) {
        return "carrel-" + id + ".scope";
    }

    /// @param uid       whose sessions these are to be
    /// @param run       normally `/run`
    /// @param lingering the file that says that this user's manager runs without them
    record Machine(int uid, Path run, Path lingering) {
        static Machine here() throws IOException {
            Path lingering = Path.of("/var/lib/systemd/linger", System.getProperty("user.name"));
            return new Machine(SessionDirectory.FileOwner.self().uid(), Path.of("/run"), lingering);
        }
    }
}
