package org.carrel.launch.root.cgroups;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.carrel.base.file.MountPoints;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.Cgroup;
import org.carrel.launch.MemoryRules;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.root.host.SessionDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Limits sessions with control groups (cgroups), if the machine provides them.
///
/// With cgroup v1, the sessions' cgroups are children of Carrel's cgroup. A limit on Carrel as a whole, such as a
/// container's limit, therefore also covers the sessions.
///
/// With cgroup v2, a cgroup that contains processes cannot have children with limits, so Carrel's cgroup cannot be the
/// parent. If the machine has systemd, systemd creates the sessions' cgroups (`SystemdScopes`). Otherwise Carrel
/// creates them next to its own cgroup.
///
/// Sources: cgroups(7); kernel documentation, "cgroup-v1/memory" and "cgroup-v2".
public final class Cgroups {
    /// The process limit per session, which is high enough for normal use and low enough to stop a fork bomb.
    static final int MAX_PROCESSES = 2048;

    /// How long to retry the removal of a group that still contains an exiting process.
    private static final Duration REMOVE_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(5);
    private static final List<String> CONTROLLERS = List.of("memory", "pids", "cpu");
    private static final String V1_SWAP_LIMIT = "memory.memsw.limit_in_bytes";
    private static final int MAX_MOVED_PROCESSES = 10_000;
    /// Matches the path of a session's cgroup, whether Carrel or systemd created it.
    private static final Pattern SESSION_GROUP = Pattern.compile("/carrel[/-](\\w+)(?:\\.scope)?$");
    /// The period of the CPU quota in microseconds, which is the kernel's default.
    private static final int QUOTA_PERIOD = 100_000;
    /// The CPU quota that corresponds to one thousandth of a core, in microseconds per `QUOTA_PERIOD`.
    private static final long QUOTA_OF_ONE_MILLI = QUOTA_PERIOD / 1000;

    /// The CPU weight of an ordinary process and of a new group, in the units of cgroup v1 and v2.
    private static final long DEFAULT_V1_SHARES = 1024;

    private static final long DEFAULT_V2_WEIGHT = 100;

    private static final String NO_PERMISSION = "Carrel has no permission to write to control groups (cgroups); start"
            + " Carrel as root, or set limits on the container that Carrel runs in";

    private static final Logger log = LoggerFactory.getLogger(Cgroups.class);

    private final boolean unified;
    private final Optional<SystemdScopes> scopes;
    private final List<Hierarchy> hierarchies;
    private final Optional<MemoryCap> cap;

    private Cgroups(boolean unified, Optional<SystemdScopes> scopes, List<Hierarchy> hierarchies) {
        this(unified, scopes, hierarchies, Optional.empty());
    }

    private Cgroups(
            boolean unified, Optional<SystemdScopes> scopes, List<Hierarchy> hierarchies, Optional<MemoryCap> cap) {
        this.unified = unified;
        this.scopes = scopes;
        this.hierarchies = List.copyOf(hierarchies);
        this.cap = cap;
    }

    /// Describes how a session's first process enters its control groups.
    /// @param commandPrefix a wrapper that enters the control group and then executes the session's command
    /// @param timeout how long to wait for the wrapper
    /// @param procsFiles the `cgroup.procs` files to which the process writes its pid
    public record Enrollment(List<String> commandPrefix, Duration timeout, List<Path> procsFiles) {
        static final Enrollment NONE = joining(List.of());

        public Enrollment {
            commandPrefix = List.copyOf(commandPrefix);
            procsFiles = List.copyOf(procsFiles);
        }

        static Enrollment joining(List<Path> procsFiles) {
            return new Enrollment(List.of(), Duration.ZERO, procsFiles);
        }
    }

    public static Cgroups ofThisMachine() throws IOException {
        return find(
                Path.of("/sys/fs/cgroup"),
                Files.readAllLines(Path.of("/proc/self/cgroup")),
                SystemdScopes.Machine.current());
    }

    /// Uses only systemd's scopes, which vanish with their processes. Without systemd, limits would need lasting
    /// changes to the machine's cgroups.
    public static Cgroups transientOnly() throws IOException {
        boolean hasScopes = isUnified(Path.of("/sys/fs/cgroup"))
                && SystemdScopes.isBootedWithSystemd(
                        SystemdScopes.Machine.current().run());
        return hasScopes && problemOnThisMachine().isEmpty() ? ofThisMachine() : none();
    }

    /// Returns the reason why memory limits cannot be enforced on this machine, if any. The check creates no
    /// cgroups.
    public static Optional<String> problemOnThisMachine() throws IOException {
        return problem(
                Path.of("/sys/fs/cgroup"),
                Files.readAllLines(Path.of("/proc/self/cgroup")),
                SystemdScopes.Machine.current());
    }

    /// @param root the cgroup mount point, normally `/sys/fs/cgroup`
    /// @param own the lines of `/proc/self/cgroup`
    static Cgroups find(Path root, List<String> own, SystemdScopes.Machine machine) {
        problem(root, own, machine).ifPresent(Cgroups::warnUnlimited);
        if (!isUnified(root)) return new Cgroups(false, Optional.empty(), createV1Hierarchies(root, own));
        Path base = currentGroup(root, own, "");
        if (SystemdScopes.isBootedWithSystemd(machine.run()))
            return new Cgroups(true, SystemdScopes.find(root, base, machine), List.of());
        return new Cgroups(true, Optional.empty(), createV2Hierarchy(root, base));
    }

    /// Returns the reason why memory limits cannot be enforced and what to do, or empty if they can be.
    static Optional<String> problem(Path root, List<String> own, SystemdScopes.Machine machine) {
        if (!isUnified(root))
            return Files.isWritable(currentGroup(root.resolve("memory"), own, "memory"))
                    ? Optional.empty()
                    : Optional.of(NO_PERMISSION);
        Path base = currentGroup(root, own, "");
        if (!SystemdScopes.isBootedWithSystemd(machine.run()))
            return selfAndAncestors(root, base).stream().anyMatch(Files::isWritable)
                    ? memoryControllerProblem(root)
                    : Optional.of(NO_PERMISSION);
        Optional<SystemdScopes> scopes = SystemdScopes.find(root, base, machine);
        if (scopes.isPresent()) return memoryControllerProblem(scopes.get().group());
        return Optional.of("systemd enforces resource limits only for root and for users"
                + " who have lingering enabled; run `loginctl enable-linger "
                + machine.lingering().getFileName() + "` as root, then restart Carrel");
    }

    private static boolean isUnified(Path root) {
        return Files.exists(root.resolve("cgroup.controllers"));
    }

    private static Optional<String> memoryControllerProblem(Path group) {
        try {
            return controllers(group).contains("memory")
                    ? Optional.empty()
                    : Optional.of("the kernel's memory controller is disabled; add"
                            + " `cgroup_enable=memory` to the kernel command line and reboot");
        } catch (IOException unknown) {
            return Optional.empty(); // The user's systemd instance has not started yet.
        }
    }

    private static List<Hierarchy> createV1Hierarchies(Path root, List<String> own) {
        List<Hierarchy> found = new ArrayList<>();
        for (String controller : CONTROLLERS) {
            Path parent = currentGroup(root.resolve(controller), own, controller);
            Path base = parent.resolve("carrel");
            try {
                if (!Files.isDirectory(root.resolve(controller))) continue;
                Files.createDirectories(base);
                if (Files.isWritable(base)) found.add(new Hierarchy(controller, base));
                // Inside a systemd service, a higher weight would only take CPU time from Carrel itself.
                if (controller.equals("cpu") && !parent.toString().endsWith(".service"))
                    SessionsCpuWeight.raise(base.resolve("cpu.shares"), DEFAULT_V1_SHARES);
            } catch (IOException e) {
                log.info("could not create cgroups for sessions controller={} reason={}", controller, e.toString());
            }
        }
        return found;
    }

    private static List<Hierarchy> createV2Hierarchy(Path mount, Path own) {
        if (selfAndAncestors(mount, own).stream().noneMatch(Files::isWritable)) return List.of();
        try {
            Path parentGroup = findParentGroup(mount, own);
            Path carrel = parentGroup.resolve("carrel");
            List<String> controllers = controllers(parentGroup);
            Files.createDirectories(carrel);
            for (Path parent : List.of(parentGroup, carrel)) enableControllers(parent, controllers);
            // Only the root has processes beside groups. Elsewhere, the sessions are one group among equals.
            if (isMachineRoot(parentGroup)) SessionsCpuWeight.raise(carrel.resolve("cpu.weight"), DEFAULT_V2_WEIGHT);
            return List.of(new Hierarchy("", carrel));
        } catch (IOException | UnsupportedOperationException e) {
            warnUnlimited("could not create control groups (" + e
                    + "); if Carrel runs in a container, set limits on that container");
            return List.of();
        }
    }

    static void enableControllers(Path parent, List<String> controllers) throws IOException {
        String all = controllers.stream().map(name -> "+" + name).collect(Collectors.joining(" "));
        Files.writeString(parent.resolve("cgroup.subtree_control"), all);
    }

    /// Returns the cgroup under which to create the sessions' cgroups. The search starts at Carrel's own cgroup and
    /// goes up. Only an empty cgroup or the machine's root cgroup qualifies, because no other cgroup can have
    /// children with limits.
    ///
    /// Inside a container, no cgroup qualifies. The method then empties the container's top cgroup by moving all of
    /// its processes into a child.
    private static Path findParentGroup(Path mount, Path own) throws IOException {
        for (Path group : selfAndAncestors(mount, own))
            if (isMachineRoot(group) || processes(group).isEmpty()) return group;
        Path rest = Files.createDirectories(mount.resolve("carrel-rest")).resolve("cgroup.procs");
        for (int moved = 0; moved < MAX_MOVED_PROCESSES; moved++) {
            List<String> left = processes(mount);
            if (left.isEmpty()) return mount;
            Files.writeString(rest, left.getFirst());
        }
        throw new IOException("could not move some of the processes out of the cgroup " + mount);
    }

    private static boolean isMachineRoot(Path group) {
        return Files.notExists(group.resolve("cgroup.type"));
    }

    /// Returns the group and its ancestors, nearest first.
    private static List<Path> selfAndAncestors(Path mount, Path own) {
        List<Path> groups = new ArrayList<>();
        for (int names = own.getNameCount(); names >= mount.getNameCount(); names--)
            groups.add(own.getRoot().resolve(own.subpath(0, names)));
        return groups;
    }

    private static List<String> processes(Path group) throws IOException {
        return Files.readAllLines(group.resolve("cgroup.procs"));
    }

    /// Returns those of `CONTROLLERS` that are available in the group.
    static List<String> controllers(Path group) throws IOException {
        List<String> here = List.of(
                Files.readString(group.resolve("cgroup.controllers")).strip().split(" "));
        return CONTROLLERS.stream().filter(here::contains).toList();
    }

    /// @param reason the reason, including what to do
    private static void warnUnlimited(String reason) {
        log.warn(
                "session limits are not enforced, so a single session can use all of this machine's memory: {}",
                reason);
    }

    /// Returns the session in whose cgroup a process runs. Only the end of the path counts, because an earlier Carrel
    /// process may have created the cgroup elsewhere.
    /// @param groups the lines of `/proc/<pid>/cgroup`
    public static Optional<SessionId> sessionOf(List<String> groups) {
        for (String group : groups) {
            Matcher name = SESSION_GROUP.matcher(group);
            if (name.find() && SessionId.isWellFormed(name.group(1))) return Optional.of(new SessionId(name.group(1)));
        }
        return Optional.empty();
    }

    public static Cgroups none() {
        return new Cgroups(false, Optional.empty(), List.of());
    }

    private static Path currentGroup(Path mount, List<String> own, String controller) {
        for (String line : own) {
            String[] parts = line.split(":", 3);
            if (parts.length == 3 && List.of(parts[1].split(",")).contains(controller)) {
                Path inside = mount.resolve(parts[2].substring(1)).normalize();
                if (inside.startsWith(mount) && Files.isDirectory(inside)) return inside;
            }
        }
        return mount;
    }

    /// Adds the cgroup for a node's cap. Its name is derived from the node's directory, because nodes may share a
    /// machine.
    public Cgroups ofNode(Path directory) {
        String name = "node" + HexFormat.of().toHexDigits(directory.toString().hashCode());
        Optional<Path> group = scopes.map(systemd -> systemd.slice().resolve("carrel-" + name + ".slice"))
                .or(() -> hierarchies.stream()
                        .filter(Hierarchy::hasMemory)
                        .findFirst()
                        .map(it -> it.base().resolve(name)));
        return new Cgroups(
                unified, scopes, hierarchies, group.filter(_ -> limitsMemory()).map(it -> new MemoryCap(it, scopes)));
    }

    Optional<Cgroup> capGroup() {
        return cap.map(MemoryCap::group);
    }

    /// See `MemoryCap.prepare`. A failure is only logged, and the next start tries again.
    void prepareCap(SessionId id, long bytes) {
        try {
            if (cap.isPresent()) cap.get().prepare(id, bytes);
        } catch (IOException e) {
            log.warn("could not limit the memory of all sessions together session={} reason={}", id, e.toString());
        }
    }

    public Enrollment create(SessionId id, ResourceLimits limits, Path home) throws IOException {
        if (limits.isCapped()) prepareCap(id, limits.capBytes());
        if (scopes.isPresent()) {
            Path slice = capGroup()
                    .filter(_ -> limits.isCapped())
                    .map(Cgroup::directory)
                    .orElse(scopes.get().slice());
            List<String> unitsToKeep = ShutdownOrder.unitsToKeep(MountPoints.types(), home.toString());
            return new Enrollment(
                    scopes.get().commandPrefix(id, slice, limits, unitsToKeep),
                    SystemdScopes.TIMEOUT,
                    List.of(slice.resolve(SystemdScopes.name(id), "cgroup.procs")));
        }
        List<Path> procsFiles = new ArrayList<>();
        for (Hierarchy hierarchy : hierarchies) {
            Path group = groupOf(id, hierarchy);
            try {
                Files.createDirectories(group);
                limit(hierarchy.controller(), group, limits);
                procsFiles.add(group.resolve("cgroup.procs"));
                allowEntering(hierarchy.base());
                allowEntering(group);
            } catch (IOException e) {
                log.warn(
                        "could not create the session's cgroup session={} group={} reason={}", id, group, e.toString());
            }
        }
        return Enrollment.joining(procsFiles);
    }

    /// The unprivileged part of Carrel reads the memory counters, which a strict umask of root would prevent.
    static void allowEntering(Path group) throws IOException {
        SessionDirectory.chmod(group, ((int) Files.getAttribute(group, "unix:mode") & 07777) | 0111);
    }

    private void limit(String controller, Path group, ResourceLimits limits) throws IOException {
        boolean memory = limits.memoryBytes() > 0;
        boolean share = limits.cpuShare() > 0;
        boolean quota = limits.cpuMillis() > 0;
        MemoryRules rules = MemoryRules.of(limits, !unified);
        if (unified) {
            set(group, "memory.low", rules.protectedBytes());
            if (memory) {
                set(group, "memory.max", limits.memoryBytes());
                set(group, "memory.swap.max", rules.swapBytes());
            }
            set(group, "pids.max", MAX_PROCESSES);
            if (share) set(group, "cpu.weight", weight(limits));
            if (quota) set(group, "cpu.max", limits.cpuMillis() * QUOTA_OF_ONE_MILLI + " " + QUOTA_PERIOD);
            return;
        }
        switch (controller) {
            case "memory" -> {
                if (rules.swappiness().isPresent())
                    set(group, "memory.swappiness", rules.swappiness().getAsInt());
                if (!memory) return;
                Files.writeString(group.resolve("memory.limit_in_bytes"), Long.toString(limits.memoryBytes()));
                set(group, V1_SWAP_LIMIT, limits.memoryBytes() + rules.swapBytes());
                // If the kernel does not account for swap, swapped memory would escape the limit.
                if (Files.notExists(group.resolve(V1_SWAP_LIMIT))) set(group, "memory.swappiness", 0);
            }
            case "pids" -> Files.writeString(group.resolve("pids.max"), Integer.toString(MAX_PROCESSES));
            default -> {
                if (quota) {
                    set(group, "cpu.cfs_period_us", QUOTA_PERIOD);
                    set(group, "cpu.cfs_quota_us", limits.cpuMillis() * QUOTA_OF_ONE_MILLI);
                }
                if (share)
                    Files.writeString(
                            group.resolve("cpu.shares"), Long.toString(share(limits, DEFAULT_V1_SHARES, 2, 262_144)));
            }
        }
    }

    /// Writes a value to a cgroup file, unless the file does not exist. For example, a kernel without swap support
    /// has no file for the swap limit.
    private static void set(Path group, String file, Object value) throws IOException {
        if (Files.exists(group.resolve(file))) Files.writeString(group.resolve(file), value.toString());
    }

    /// Returns the cgroup v2 CPU weight, which determines the session's share under contention.
    static long weight(ResourceLimits limits) {
        return share(limits, DEFAULT_V2_WEIGHT, 1, 10_000);
    }

    private static long share(ResourceLimits limits, long ofOneCore, long min, long max) {
        return Math.clamp(limits.cpuShare() * ofOneCore / 1000, min, max);
    }

    /// Moves a running process into its session's cgroups, if they exist.
    /// @return false if a cgroup refused the process
    public boolean addProcess(SessionLeader leader, long pid) {
        boolean isMoved = true;
        for (Path group : groupsOf(leader.id()))
            try {
                if (Files.isDirectory(group)) Files.writeString(group.resolve("cgroup.procs"), Long.toString(pid));
            } catch (IOException e) {
                log.warn(
                        "could not move a process into the session's cgroup session={} pid={} reason={}",
                        leader.id(),
                        pid,
                        e.toString());
                isMoved = false;
            }
        return isMoved;
    }

    /// Kills all processes of a session at once, even if they are forking. If the session has no cgroup with a
    /// `cgroup.kill` file, nothing happens.
    public void kill(SessionId id) {
        Optional<Path> kill = groupsOf(id).stream()
                .map(group -> group.resolve("cgroup.kill"))
                .filter(Files::exists)
                .findFirst();
        try {
            if (kill.isPresent()) Files.writeString(kill.get(), "1");
        } catch (IOException e) {
            log.warn("could not kill the processes in the session's cgroup session={} reason={}", id, e.toString());
        }
    }

    /// Returns the session's cgroup in each hierarchy. The cgroups may not exist.
    private List<Path> groupsOf(SessionId id) {
        if (scopes.isEmpty())
            return hierarchies.stream().map(it -> groupOf(id, it)).toList();
        return List.of(cappedGroupOf(id).orElse(scopes.get().slice().resolve(SystemdScopes.name(id))));
    }

    private Path groupOf(SessionId id, Hierarchy hierarchy) {
        return cappedGroupOf(id)
                .filter(_ -> hierarchy.hasMemory())
                .orElse(hierarchy.base().resolve(id.value()));
    }

    private Optional<Path> cappedGroupOf(SessionId id) {
        return cap.map(it -> it.groupOf(id)).filter(Files::isDirectory);
    }

    /// Removes those of the session's cgroups that exist. A failure is only logged, and the caller may try again.
    public void remove(SessionId id) {
        for (Hierarchy hierarchy : hierarchies)
            try {
                removeOnceEmpty(groupOf(id, hierarchy));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                log.warn("could not remove the session's cgroup session={} reason=interrupted", id);
                return;
            } catch (IOException e) {
                log.warn("could not remove the session's cgroup session={} reason={}", id, e.toString());
            }
        cap.ifPresent(MemoryCap::removeIfUnused);
    }

    /// Removes a cgroup, and retries while the cgroup is busy. A process that appears to have exited can still keep
    /// its cgroup busy. Linux 6.18 takes a process out of its cgroup only after the process has been scheduled for
    /// the last time.
    private static void removeOnceEmpty(Path group) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        while (true)
            try {
                Files.deleteIfExists(group);
                return;
            } catch (FileSystemException e) {
                if (System.nanoTime() - startNanos > REMOVE_TIMEOUT.toNanos()) throw e;
                Thread.sleep(RETRY_INTERVAL);
            }
    }

    boolean limitsMemory() {
        return scopes.map(SystemdScopes::group)
                .or(() -> hierarchies.stream()
                        .filter(Hierarchy::hasMemory)
                        .findFirst()
                        .map(Hierarchy::base))
                .filter(group -> !unified || memoryControllerProblem(group).isEmpty())
                .isPresent();
    }

    /// @param controller empty for cgroup v2
    private record Hierarchy(String controller, Path base) {
        boolean hasMemory() {
            return controller.isEmpty() || controller.equals("memory");
        }
    }
}
