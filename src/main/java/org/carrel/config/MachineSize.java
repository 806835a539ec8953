package org.carrel.config;

import static org.carrel.domain.Require.require;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.carrel.base.MachineMemory;

/// The name and resources of a machine, on which defaults and percentages in the settings are based.
/// @param hostName the machine's host name, converted to a valid node name
/// @param memoryBytes the installed memory, or the cgroup limit if that is lower
/// @param cores the number of cores, at least 1
/// @param gpus the number of GPUs that the NVIDIA driver has detected
public record MachineSize(String hostName, long memoryBytes, int cores, int gpus) {
    /// What the system and Carrel need.
    private static final long RESERVE_BYTES = 256L << 20;

    public MachineSize {
        require(memoryBytes > 0 && cores > 0, "the machine's memory size and core count must both be greater than 0");
        hostName = toNodeName(hostName);
    }

    /// Describes a machine without GPUs.
    public MachineSize(String hostName, long memoryBytes, int cores) {
        this(hostName, memoryBytes, cores, 0);
    }

    /// Detects this machine's resources. A cgroup memory limit applies if it is lower than the installed memory.
    public static MachineSize detect() {
        return new MachineSize(
                firstLine(Path.of("/proc/sys/kernel/hostname")),
                MachineMemory.CURRENT.usableBytes(),
                Runtime.getRuntime().availableProcessors(),
                NvidiaGpus.ofThisMachine().count());
    }

    /// Returns the default memory for all sessions together. With `node.overcommit`, sessions really fill it, and a
    /// tenth of a small machine is too little for everything else.
    public long defaultCapacityBytes(boolean overcommits) {
        long reserve = overcommits ? Math.min(RESERVE_BYTES, memoryBytes / 4) : 0;
        return Math.min(memoryBytes / 10 * 9, memoryBytes - reserve);
    }

    private static String firstLine(Path file) {
        try (var lines = Files.lines(file)) {
            return lines.findFirst().orElse("");
        } catch (IOException | java.io.UncheckedIOException unreadable) {
            return "";
        }
    }

    private static String toNodeName(String name) {
        String label =
                name.strip().toLowerCase(Locale.ROOT).replaceFirst("\\..*", "").replaceAll("[^a-z0-9-]", "-");
        label = label.replaceFirst("^-+", "");
        label = label.substring(0, Math.min(63, label.length())).replaceFirst("-+$", "");
        return label.isEmpty() ? "node" : label;
    }
}
