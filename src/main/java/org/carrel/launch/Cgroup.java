package org.carrel.launch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.carrel.domain.session.MemoryCounters;
import org.carrel.domain.session.MemoryCounters.Level;

/// Reads the cgroup that accounts for a session's memory. Reading needs no privileges. A cgroup can be removed at any
/// time, so an unreadable file counts as empty.
///
/// Sources: cgroups(7); kernel documentation, "cgroup-v1/memory" and "cgroup-v2".
public record Cgroup(Path directory) {
    private static final String MOUNT = "/sys/fs/cgroup";
    /// Cgroup v1 shows the absence of a limit as a number close to 2^63.
    private static final long V1_UNLIMITED = 1L << 62;

    /// Returns the cgroup of a running process.
    /// @param name a part of the cgroup's path, which guards against a reused pid or one from another namespace
    public static Optional<Cgroup> ofProcess(long pid, String name) {
        // The kernel lists cgroup v1 first.
        for (String line : lines(Path.of("/proc/" + pid + "/cgroup"))) {
            String[] parts = line.split(":", 3);
            if (parts.length == 3 && (parts[1].isEmpty() || parts[1].equals("memory")) && parts[2].contains(name))
                return Optional.of(new Cgroup(Path.of(MOUNT, parts[1], parts[2])))
                        .filter(it -> Files.isDirectory(it.directory));
        }
        return Optional.empty();
    }

    public List<Long> pids() {
        return lines(directory.resolve("cgroup.procs")).stream()
                .map(Long::valueOf)
                .toList();
    }

    /// Returns how many processes the kernel has killed for lack of memory since the boot, in any cgroup.
    public static long killsOnMachine() {
        return counter(Path.of("/proc/vmstat"), "oom_kill").orElse(0);
    }

    /// Returns the counters, or empty if the cgroup is gone or has no memory controller.
    public Optional<MemoryCounters> counters() {
        // The kernel counts a hit before the kill. Reading in the opposite order never shows a kill without its hit.
        OptionalLong kills = counter(directory.resolve(isV1() ? "memory.oom_control" : "memory.events"), "oom_kill");
        Level own = level();
        return kills.isPresent() && hasMemoryController()
                ? Optional.of(new MemoryCounters(kills.getAsLong(), own, enclosing()))
                : Optional.empty();
    }

    /// Reads the cgroups above this one, nearest first. They outlive this cgroup.
    public List<Level> enclosing() {
        List<Level> levels = new ArrayList<>();
        for (Cgroup group = parent(); group.hasMemoryController(); group = group.parent()) levels.add(group.level());
        return levels;
    }

    /// Returns the hits of this cgroup and its siblings, including removed ones. Only cgroup v2 keeps this sum.
    public OptionalLong hitsWithSiblings() {
        OptionalLong all = counter(directory.resolveSibling("memory.events"), "oom");
        return all.isEmpty()
                ? all
                : OptionalLong.of(all.getAsLong()
                        - counter(directory.resolveSibling("memory.events.local"), "oom")
                                .orElse(0));
    }

    private Level level() {
        if (isV1()) return v1Level();
        long limit = number("memory.max");
        return limit == 0
                ? Level.UNLIMITED
                : new Level(
                        limit,
                        counter(directory.resolve("memory.events.local"), "oom").orElse(0));
    }

    /// If memory and swap have a common limit, as in Docker, that limit is hit first. Some kernels do not count
    /// its hits, which leaves only the peak usage as evidence.
    private Level v1Level() {
        long limit = number("memory.limit_in_bytes");
        if (limit == 0 || limit >= V1_UNLIMITED) return Level.UNLIMITED;
        long hits = number("memory.failcnt") + number("memory.memsw.failcnt");
        return new Level(limit, hits, hits == 0 && number("memory.max_usage_in_bytes") >= limit);
    }

    private Cgroup parent() {
        return new Cgroup(directory.resolve("..").normalize());
    }

    private boolean isV1() {
        return Files.exists(directory.resolve("memory.limit_in_bytes"));
    }

    private boolean hasMemoryController() {
        return Files.exists(directory.resolve("memory.stat"));
    }

    /// Returns 0 for a missing file and for the value `max`.
    private long number(String file) {
        List<String> lines = lines(directory.resolve(file));
        return lines.isEmpty() || lines.getFirst().equals("max") ? 0 : Long.parseLong(lines.getFirst());
    }

    private static OptionalLong counter(Path file, String name) {
        String prefix = name + " ";
        for (String line : lines(file))
            if (line.startsWith(prefix)) return OptionalLong.of(Long.parseLong(line.substring(prefix.length())));
        return OptionalLong.empty();
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException _) {
            return List.of();
        }
    }
}
