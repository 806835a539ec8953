package org.carrel.base;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

/// Reads the size of the machine's memory. Sources: proc_meminfo(5) and cgroups(7).
/// @param root the directory that contains `proc`, `run` and `sys`
public record MachineMemory(Path root) {
    public static final MachineMemory CURRENT = new MachineMemory(Path.of("/"));

    /// Returns the installed memory, or the lowest limit of a cgroup that contains both Carrel and its sessions.
    public long usableBytes() {
        long bytes = meminfoBytes("MemTotal").orElse(Runtime.getRuntime().maxMemory());
        Path mount = root.resolve("sys/fs/cgroup");
        for (String line : lines(root.resolve("proc/self/cgroup"))) {
            String[] parts = line.split(":", 3);
            if (parts.length < 3) continue;
            if (parts[1].equals("memory"))
                bytes = Math.min(bytes, lowestLimit(mount.resolve("memory"), parts[2], "memory.limit_in_bytes"));
            if (parts[1].isEmpty()) bytes = Math.min(bytes, lowestLimit(mount, commonV2Group(parts[2]), "memory.max"));
        }
        return Math.max(1, bytes);
    }

    /// Reads a line such as `MemTotal:  8048576 kB`.
    public OptionalLong meminfoBytes(String name) {
        for (String line : lines(root.resolve("proc/meminfo")))
            if (line.startsWith(name + ":")) return OptionalLong.of(Long.parseLong(line.split(" +")[1]) << 10);
        return OptionalLong.empty();
    }

    /// Returns whether all swap space is compressed memory, which frees much less than swap on a disk.
    public boolean swapsOnlyToZram() {
        List<String> areas = lines(root.resolve("proc/swaps")).stream()
                .filter(line -> line.startsWith("/"))
                .toList();
        return !areas.isEmpty() && areas.stream().allMatch(line -> line.startsWith("/dev/zram"));
    }

    /// With cgroup v2, sessions run in a slice of their own, or else beside Carrel's cgroup (docs/adr/0041).
    private String commonV2Group(String own) {
        return Files.isDirectory(root.resolve("run/systemd/system")) ? "" : own.substring(0, own.lastIndexOf('/'));
    }

    /// Inside a container, only the mount point itself may exist.
    private static long lowestLimit(Path mount, String group, String file) {
        long lowest = Long.MAX_VALUE;
        Path directory = mount;
        for (String name : group.split("/", -1)) {
            directory = directory.resolve(name);
            for (String limit : lines(directory.resolve(file)))
                if (limit.matches("\\d{1,18}")) lowest = Math.min(lowest, Long.parseLong(limit));
        }
        return lowest;
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException _) {
            return List.of();
        }
    }
}
