package org.carrel.launch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Reads the cgroup that accounts for a session's memory. Reading needs no privileges. A cgroup can be removed at any
/// time, so an unreadable file counts as empty.
///
/// Sources: cgroups(7); kernel documentation, "cgroup-v1/memory" and "cgroup-v2".
public record Cgroup(Path directory) {
    private static final String MOUNT = "/sys/fs/cgroup";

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

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException _) {
            return List.of();
        }
    }
}
