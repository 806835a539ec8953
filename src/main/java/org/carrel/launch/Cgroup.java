package org.carrel.launch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.carrel.base.MachineMemory;
import org.carrel.domain.machine.MemoryUse;
import org.carrel.domain.machine.SwapSpace;
import org.carrel.domain.session.MemoryCounters;
import org.carrel.domain.session.MemoryCounters.Level;

/// Reads the cgroup that accounts for a session's memory. Reading needs no privileges. A cgroup can be removed at any
/// time, so an unreadable file counts as empty.
///
/// Sources: cgroups(7); kernel documentation, "cgroup-v1/memory" and "cgroup-v2".
public record Cgroup(Path directory) {
    private static final String MOUNT = "/sys/fs/cgroup";
    private static final Path V1_MOUNT = Path.of(MOUNT, "memory");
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

    /// Returns whether the path stays inside the cgroup file system, which a path from another process may not.
    public boolean isInCgroupMount() {
        return directory.startsWith(MOUNT) && directory.equals(directory.normalize());
    }

    /// Returns the name by which a container engine knows this cgroup: a systemd slice, or else a path.
    public String engineName() {
        if (isSlice()) return String.valueOf(directory.getFileName());
        return "/" + Path.of(MOUNT, isV1() ? "memory" : "").relativize(directory);
    }

    public boolean isSlice() {
        return directory.toString().endsWith(".slice");
    }

    /// Returns the use of this cgroup and its descendants, or empty if the cgroup is gone.
    public Optional<MemoryUse> use() {
        List<String> stat = stat();
        if (stat.isEmpty()) return Optional.empty();
        // The lists of anonymous pages include tmpfs, and pages that are both in RAM and in swap.
        if (isV1())
            return Optional.of(new MemoryUse(
                    sum(stat, "total_active_anon", "total_inactive_anon", "total_unevictable"),
                    sum(stat, "total_swap")));
        return Optional.of(new MemoryUse(
                sum(stat, "active_anon", "inactive_anon", "unevictable"),
                Math.max(0, number("memory.swap.current") - sum(stat, "swapcached"))));
    }

    /// Returns all RAM that the cgroup is charged for, including cached files.
    public long chargedBytes() {
        return number(isV1() ? "memory.usage_in_bytes" : "memory.current");
    }

    /// Returns the RAM that also has a copy in swap.
    public long swapCachedBytes() {
        return sum(stat(), "swapcached");
    }

    boolean isWriting() {
        return sum(stat(), isV1() ? "writeback" : "file_writeback") > 0;
    }

    /// Returns the memory limit, or 0 if there is none.
    public long limitBytes() {
        long limit = number(isV1() ? "memory.limit_in_bytes" : "memory.max");
        return limit >= V1_UNLIMITED ? 0 : limit;
    }

    public boolean exceedsLimitThroughSwap() {
        if (isV1() || number("memory.swap.current") == 0) return false;
        long limit = limitBytes();
        // The kernel updates its statistics in batches.
        return limit > 0 && use().orElse(MemoryUse.NONE).totalBytes() > limit + limit / 32;
    }

    /// Returns the machine's swap space, as far as the enclosing cgroups allow its use. Swap that the kernel does not
    /// account for is of no use, because it would escape the limits.
    public SwapSpace swapSpace() {
        long total = MachineMemory.CURRENT.meminfoBytes("SwapTotal").orElse(0);
        if (total == 0) return SwapSpace.NONE;
        if (!isV1() && lines(Path.of("/proc/sys/vm/swappiness")).contains("0")) return SwapSpace.NONE;
        if (isV1() && Files.notExists(V1_MOUNT.resolve("memory.memsw.limit_in_bytes"))) return SwapSpace.NONE;
        long free = MachineMemory.CURRENT.meminfoBytes("SwapFree").orElse(0);
        for (Cgroup group = this; group.isInCgroupMount(); group = group.parent()) {
            long allowed = group.allowedSwapBytes();
            if (allowed >= total) continue;
            total = allowed;
            free = Math.clamp(allowed - group.use().orElse(MemoryUse.NONE).swapBytes(), 0, free);
        }
        return new SwapSpace(total, free);
    }

    private long allowedSwapBytes() {
        if (isV1()) {
            long both = number("memory.memsw.limit_in_bytes");
            return both == 0 ? Long.MAX_VALUE : both - limitBytes();
        }
        if (!Files.exists(directory.resolve("memory.max"))) return Long.MAX_VALUE;
        // Linux 5.19 added `memory.reclaim`.
        if (!Files.exists(directory.resolve("memory.reclaim"))) return 0;
        return lines(directory.resolve("memory.swap.max")).contains("max") ? Long.MAX_VALUE : number("memory.swap.max");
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

    /// A cgroup with memory in swap hits the common limit on memory and swap first. Some kernels do not count
    /// those hits, which leaves only the peak usage as evidence.
    private Level v1Level() {
        long limit = limitBytes();
        if (limit == 0) return Level.UNLIMITED;
        long hits = number("memory.failcnt") + number("memory.memsw.failcnt");
        long both = number("memory.memsw.limit_in_bytes");
        boolean hasPeaked = both > 0 && number("memory.memsw.max_usage_in_bytes") >= both;
        return new Level(limit, hasPeaked ? hits + 1 : hits, hasPeaked);
    }

    private Cgroup parent() {
        return new Cgroup(directory.resolve("..").normalize());
    }

    public boolean isV1() {
        return directory.startsWith(V1_MOUNT);
    }

    private boolean hasMemoryController() {
        return Files.exists(directory.resolve("memory.stat"));
    }

    /// Returns 0 for a missing file and for the value `max`.
    private long number(String file) {
        List<String> lines = lines(directory.resolve(file));
        return lines.isEmpty() || lines.getFirst().equals("max") ? 0 : Long.parseLong(lines.getFirst());
    }

    private List<String> stat() {
        return lines(directory.resolve("memory.stat"));
    }

    private static long sum(List<String> lines, String... names) {
        long sum = 0;
        for (String name : names) sum += counter(lines, name).orElse(0);
        return sum;
    }

    private static OptionalLong counter(Path file, String name) {
        return counter(lines(file), name);
    }

    private static OptionalLong counter(List<String> lines, String name) {
        String prefix = name + " ";
        for (String line : lines)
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
