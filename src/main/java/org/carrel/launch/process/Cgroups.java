package org.carrel.launch.process;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.SessionId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Control groups, where there are any; never required. In version 1 they lie *below* the group this program is in,
/// so that a limit on Carrel as a whole (a container's) holds for its sessions too. In version 2 a group with
/// processes has no limited groups below it. There systemd makes them (`SystemdScopes`); where it doesn't run the
/// machine they lie *beside* this program's. Sources: cgroups(7), kernel documentation "cgroup-v1/memory",
/// "cgroup-v2".
final class Cgroups {
    /// more processes than any sane session has, fewer than a fork bomb needs
    static final int MAX_PROCESSES = 2048;

    /// for how long a group is asked to go that still has a dying process in it
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private static final Duration BETWEEN_TRIES = Duration.ofMillis(5);
    private static final List<String> CONTROLLERS = List.of("memory", "pids", "cpu");
    private static final int MOST_MOVED = 10_000;
    /// microseconds, as the kernel counts by itself
    private static final int QUOTA_PERIOD = 100_000;
    /// of a thousandth of a core in that time
    private static final long QUOTA_OF_ONE_MILLI = QUOTA_PERIOD / 1000;

    private static final String OUT_OF_REACH = "Carrel has no permission to write to control groups (cgroups); start"
            + " Carrel as root, or set limits on the container that Carrel runs in";

    private static final Logger log = LoggerFactory.getLogger(Cgroups.class);

    private final Path mount;
    private final boolean unified;
    private final Optional<SystemdScopes> scopes;
    private final List<Hierarchy> hierarchies;

    private Cgroups(Path mount, boolean unified, Optional<SystemdScopes> scopes, List<Hierarchy> hierarchies) {
        this.mount = mount;
        this.unified = unified;
        this.scopes = scopes;
        this.hierarchies = List.copyOf(hierarchies);
    }

    /// How a session's first process gets to where its limits hold.
    /// @param through  words before its command: a program that goes there and becomes the command
    /// @param patience for how long that program is waited for
    /// @param joins    files it writes its pid into
    record Way(List<String> through, Duration patience, List<Path> joins) {
        static final Way NONE = joining(List.of());

        Way {
            through = List.copyOf(through);
            joins = List.copyOf(joins);
        }

        static Way joining(List<Path> joins) {
            return new Way(List.of(), Duration.ZERO, joins);
        }
    }

    static Cgroups ofThisMachine() throws IOException {
        return find(
                Path.of("/sys/fs/cgroup"),
                Files.readAllLines(Path.of("/proc/self/cgroup")),
                SystemdScopes.Machine.here());
    }

    /// Looks only, and makes nothing.
    static Optional<String> obstacleOnThisMachine() throws IOException {
        return obstacle(
                Path.of("/sys/fs/cgroup"),
                Files.readAllLines(Path.of("/proc/self/cgroup")),
                SystemdScopes.Machine.here());
    }

    /// @param root normally `/sys/fs/cgroup`
    /// @param own  lines of `/proc/self/cgroup`
    static Cgroups find(Path root, List<String> own, SystemdScopes.Machine machine) {
        obstacle(root, own, machine).ifPresent(Cgroups::unlimited);
        if (!isUnified(root)) return new Cgroups(root, false, Optional.empty(), first(root, own));
        Path base = below(root, own, "");
        if (SystemdScopes.runsMachine(machine.run()))
            return new Cgroups(root, true, SystemdScopes.find(root, base, machine), List.of());
        return new Cgroups(root, true, Optional.empty(), beside(root, base));
    }

    /// Why the memory of sessions has no limit, with the next step.
    static Optional<String> obstacle(Path root, List<String> own, SystemdScopes.Machine machine) {
        if (!isUnified(root))
            return Files.isWritable(below(root.resolve("memory"), own, "memory"))
                    ? Optional.empty()
                    : Optional.of(OUT_OF_REACH);
        Path base = below(root, own, "");
        if (!SystemdScopes.runsMachine(machine.run()))
            return upwards(root, base).stream().anyMatch(Files::isWritable)
                    ? withoutMemory(root)
                    : Optional.of(OUT_OF_REACH);
        Optional<SystemdScopes> scopes = SystemdScopes.find(root, base, machine);
        if (scopes.isPresent()) return withoutMemory(scopes.get().group());
        return Optional.of("systemd enforces resource limits only for root and for users"
                + " who have lingering enabled; run `loginctl enable-linger "
                + machine.lingering().getFileName() + "` as root, then restart Carrel");
    }

    private static boolean isUnified(Path root) {
        return Files.exists(root.resolve("cgroup.controllers"));
    }

    private static Optional<String> withoutMemory(Path group) {
        try {
            return controllers(group).contains("memory")
                    ? Optional.empty()
                    : Optional.of("the kernel's memory controller is disabled; add"
                            + " `cgroup_enable=memory` to the kernel command line and reboot");
        } catch (IOException unknown) {
            return Optional.empty(); // of a user's systemd that has yet to begin
        }
    }

    private static List<Hierarchy> first(Path root, List<String> own) {
        List<Hierarchy> found = new ArrayList<>();
        for (String controller : CONTROLLERS) {
            Path base = below(root.resolve(controller), own, controller).resolve("carrel");
            try {
                if (!Files.isDirectory(root.resolve(controller))) continue;
                Files.createDirectories(base);
                if (Files.isWritable(base)) found.add(new Hierarchy(controller, base));
            } catch (IOException e) {
                log.info("could not create cgroups for sessions controller={} because={}", controller, e.toString());
            }
        }
        return found;
    }

    private static List<Hierarchy> beside(Path mount, Path own) {
        if (upwards(mount, own).stream().noneMatch(Files::isWritable)) return List.of();
        try {
            Path ground = ground(mount, own);
            Path carrel = ground.resolve("carrel");
            List<String> controllers = controllers(ground);
            String all = controllers.stream().map(name -> "+" + name).collect(Collectors.joining(" "));
            Files.createDirectories(carrel);
            for (Path parent : List.of(ground, carrel))
                Files.writeString(parent.resolve("cgroup.subtree_control"), all);
            return List.of(new Hierarchy("", carrel));
        } catch (IOException | UnsupportedOperationException e) {
            unlimited("could not create control groups (" + e
                    + "); if Carrel runs in a container, set limits on that container");
            return List.of();
        }
    }

    /// @return the nearest group from this program's upwards that may have limited groups: it has no processes of its
    ///     own, or is the machine's root. A container has neither: there all that runs moves one group down.
    private static Path ground(Path mount, Path own) throws IOException {
        for (Path group : upwards(mount, own))
            if (Files.notExists(group.resolve("cgroup.type"))
                    || processes(group).isEmpty()) return group;
        Path rest = Files.createDirectories(mount.resolve("carrel-rest")).resolve("cgroup.procs");
        for (int moved = 0; moved < MOST_MOVED; moved++) {
            List<String> left = processes(mount);
            if (left.isEmpty()) return mount;
            Files.writeString(rest, left.getFirst());
        }
        throw new IOException("could not move some of the processes out of the cgroup " + mount);
    }

    /// This group and all above it, the nearest first.
    private static List<Path> upwards(Path mount, Path own) {
        List<Path> groups = new ArrayList<>();
        for (int names = own.getNameCount(); names >= mount.getNameCount(); names--)
            groups.add(own.getRoot().resolve(own.subpath(0, names)));
        return groups;
    }

    private static List<String> processes(Path group) throws IOException {
        return Files.readAllLines(group.resolve("cgroup.procs"));
    }

    /// @return those of ours that it has
    private static List<String> controllers(Path group) throws IOException {
        List<String> here = List.of(
                Files.readString(group.resolve("cgroup.controllers")).strip().split(" "));
        return CONTROLLERS.stream().filter(here::contains).toList();
    }

    /// @param why with the next step
    private static void unlimited(String why) {
        log.warn("session limits are not enforced, so a single session can use all of this machine's memory: {}", why);
    }

    static Cgroups none() {
        return new Cgroups(Path.of("/"), false, Optional.empty(), List.of());
    }

    private static Path below(Path mount, List<String> own, String controller) {
        for (String line : own) {
            String[] parts = line.split(":", 3);
            if (parts.length == 3 && List.of(parts[1].split(",")).contains(controller)) {
                Path inside = mount.resolve(parts[2].substring(1)).normalize();
                if (inside.startsWith(mount) && Files.isDirectory(inside)) return inside;
            }
        }
        return mount;
    }

    Way make(SessionId id, ResourceLimits limits) {
        if (scopes.isPresent())
            return new Way(
                    scopes.get().words(id, limits),
                    SystemdScopes.PATIENCE,
                    List.of(scopes.get().group(id).resolve("cgroup.procs")));
        List<Path> joins = new ArrayList<>();
        for (Hierarchy hierarchy : hierarchies) {
            Path group = hierarchy.base().resolve(id.value());
            try {
                Files.createDirectories(group);
                limit(hierarchy.controller(), group, limits);
                joins.add(group.resolve("cgroup.procs"));
            } catch (IOException e) {
                log.warn(
                        "could not create the session's cgroup session={} group={} because={}",
                        id,
                        group,
                        e.toString());
            }
        }
        return Way.joining(joins);
    }

    private void limit(String controller, Path group, ResourceLimits limits) throws IOException {
        boolean memory = limits.memoryBytes() > 0;
        boolean share = limits.cpuShare() > 0;
        boolean quota = limits.cpuMillis() > 0;
        if (unified) {
            if (memory) {
                set(group, "memory.max", limits.memoryBytes());
                set(group, "memory.swap.max", 0);
            }
            set(group, "pids.max", MAX_PROCESSES);
            if (share) set(group, "cpu.weight", weight(limits));
            if (quota) set(group, "cpu.max", limits.cpuMillis() * QUOTA_OF_ONE_MILLI + " " + QUOTA_PERIOD);
            return;
        }
        switch (controller) {
            case "memory" -> {
                if (memory)
                    Files.writeString(group.resolve("memory.limit_in_bytes"), Long.toString(limits.memoryBytes()));
            }
            case "pids" -> Files.writeString(group.resolve("pids.max"), Integer.toString(MAX_PROCESSES));
            default -> {
                if (quota) {
                    set(group, "cpu.cfs_period_us", QUOTA_PERIOD);
                    set(group, "cpu.cfs_quota_us", limits.cpuMillis() * QUOTA_OF_ONE_MILLI);
                }
                if (share)
                    Files.writeString(group.resolve("cpu.shares"), Long.toString(share(limits, 1024, 2, 262_144)));
            }
        }
    }

    /// Where the kernel has that controller; one without swap has no limit of it.
    private static void set(Path group, String file, Object value) throws IOException {
        if (Files.exists(group.resolve(file))) Files.writeString(group.resolve(file), value.toString());
    }

    /// In version 2: how much of the cores it gets when others want them too.
    static long weight(ResourceLimits limits) {
        return share(limits, 100, 1, 10_000);
    }

    private static long share(ResourceLimits limits, long ofOneCore, long least, long most) {
        return Math.clamp(limits.cpuShare() * ofOneCore / 1000, least, most);
    }

    /// Puts a running process into its session's groups, where there are any.
    void take(Identity leader, long pid) {
        List<Path> groups = unified
                ? own(leader.id()).stream().toList()
                : hierarchies.stream()
                        .map(hierarchy -> hierarchy.base().resolve(leader.id().value()))
                        .toList();
        for (Path group : groups)
            try {
                if (Files.isDirectory(group)) Files.writeString(group.resolve("cgroup.procs"), Long.toString(pid));
            } catch (IOException e) {
                log.warn(
                        "could not move a process into the session's cgroup session={} pid={} because={}",
                        leader.id(),
                        pid,
                        e.toString());
            }
    }

    /// Kills all of a session at once, however quickly it forks; nothing where it has no group that can do it.
    void kill(SessionId id) {
        Optional<Path> kill = own(id).map(group -> group.resolve("cgroup.kill")).filter(Files::exists);
        try {
            if (kill.isPresent()) Files.writeString(kill.get(), "1");
        } catch (IOException e) {
            log.warn("could not kill the processes in the session's cgroup session={} because={}", id, e.toString());
        }
    }

    /// Its group of version 2.
    private Optional<Path> own(SessionId id) {
        if (!unified) return Optional.empty();
        return scopes.map(systemd -> systemd.group(id))
                .or(() -> hierarchies.stream()
                        .findFirst()
                        .map(hierarchy -> hierarchy.base().resolve(id.value())));
    }

    /// Nothing happens to a group that is not there; one that stays is logged, and may be asked to go again.
    void remove(SessionId id) {
        for (Hierarchy hierarchy : hierarchies)
            try {
                removeOnceEmpty(hierarchy.base().resolve(id.value()));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                log.warn("could not remove the session's cgroup session={} because=interrupted", id);
                return;
            } catch (IOException e) {
                log.warn("could not remove the session's cgroup session={} because={}", id, e.toString());
            }
    }

    /// That a process has ended is seen by others before it is out of its group: Linux 6.18 takes it out after its
    /// last turn on a core. Until then the group is busy.
    private static void removeOnceEmpty(Path group) throws IOException, InterruptedException {
        long began = System.nanoTime();
        while (true)
            try {
                Files.deleteIfExists(group);
                return;
            } catch (FileSystemException e) {
                if (System.nanoTime() - began > PATIENCE.toNanos()) throw e;
                Thread.sleep(BETWEEN_TRIES);
            }
    }

    boolean limitsMemory() {
        return scopes.isPresent()
                || hierarchies.stream().anyMatch(h -> unified || h.controller().equals("memory"));
    }

    private record Hierarchy(String controller, Path base) {}
}
