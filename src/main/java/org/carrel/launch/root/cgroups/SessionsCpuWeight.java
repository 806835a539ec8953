package org.carrel.launch.root.cgroups;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sets the CPU weight of the cgroup that contains all sessions (docs/adr/0041). By default, the kernel gives that
/// whole group the weight of one process, so a few busy programs can starve every session.
///
/// The weight depends only on the machine, and not on the number of sessions. All nodes on a machine therefore agree
/// on it, and no number of busy sessions can starve Carrel or sshd.
final class SessionsCpuWeight {
    /// With this weight, a process that shares a core with busy sessions keeps at least a fifth of that core.
    private static final int MIN_PROCESSES = 4;
    /// A single busy session carries the whole weight to one core, where the kernel's threads must still run.
    private static final int MAX_PROCESSES = 16;

    private static final Logger log = LoggerFactory.getLogger(SessionsCpuWeight.class);

    private SessionsCpuWeight() {}

    /// Raises the weight, unless an administrator or another node has already changed it. A failure is only logged.
    /// @param file the group's `cpu.shares` or `cpu.weight`, which is missing if the kernel has no CPU controller
    /// @param ofOneProcess the default value of that file
    static void raise(Path file, long ofOneProcess) {
        try {
            if (!Files.isWritable(file) || !Files.readString(file).strip().equals(Long.toString(ofOneProcess))) return;
            int processes = inProcesses(Runtime.getRuntime().availableProcessors());
            Files.writeString(file, Long.toString(processes * ofOneProcess));
        } catch (IOException e) {
            log.warn("could not set the CPU weight of sessions file={} reason={}", file, e.toString());
        }
    }

    /// Returns the weight as a number of ordinary processes. The kernel divides a group's weight among the cores.
    static int inProcesses(int cores) {
        return Math.clamp(cores, MIN_PROCESSES, MAX_PROCESSES);
    }
}
