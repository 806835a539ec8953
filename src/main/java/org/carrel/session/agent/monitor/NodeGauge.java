package org.carrel.session.agent.monitor;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.carrel.cluster.view.MachineReading;
import org.carrel.launch.HostCpuSampler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the machine's CPU usage, memory usage and load from /proc. If the memory limit of Carrel's cgroup is less than
/// the machine's memory, the gauge reports that limit as the total. This class is not thread-safe.
final class NodeGauge {
    private static final Logger log = LoggerFactory.getLogger(NodeGauge.class);
    /// In cgroup v1, a number close to 2^63 means that there is no limit.
    private static final long NO_LIMIT = 1L << 60;

    private static final int MAX_FILE_BYTES = 64 << 10;
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,19}");

    private record Memory(long used, long total) {}

    private final Path proc = Path.of("/proc");
    private final Path cgroup = Path.of("/sys/fs/cgroup");
    private final HostCpuSampler cpu = new HostCpuSampler();
    private boolean hasLoggedFailure;

    MachineReading read() {
        try {
            Memory memory = memory();
            return new MachineReading(cpu.percent(text(proc.resolve("stat"))), memory.used(), memory.total(), load1());
        } catch (IOException | RuntimeException e) {
            if (!hasLoggedFailure) log.warn("could not read the node's resource usage cause={}", e.toString());
            hasLoggedFailure = true;
            return MachineReading.NONE;
        }
    }

    private double load1() throws IOException {
        return Double.parseDouble(text(proc.resolve("loadavg")).split(" ")[0]);
    }

    private Memory memory() throws IOException {
        String meminfo = text(proc.resolve("meminfo"));
        long total = bytesOf("MemTotal:", meminfo).orElse(0);
        long available = bytesOf("MemAvailable:", meminfo)
                .orElseGet(() -> bytesOf("MemFree:", meminfo).orElse(0));
        return applyCgroupLimit(new Memory(total - available, total));
    }

    /// Reads a line such as `MemTotal:  8048576 kB`. An idle node runs this code too, so it parses no other lines.
    private static OptionalLong bytesOf(String label, String meminfo) {
        int start = meminfo.indexOf(label);
        if (start < 0) return OptionalLong.empty();
        String kib = meminfo.substring(start + label.length(), meminfo.indexOf("kB", start));
        return OptionalLong.of(Long.parseLong(kib.trim()) << 10);
    }

    private Memory applyCgroupLimit(Memory machine) throws IOException {
        Memory lowest = machine;
        for (Cgroup group : cgroups()) {
            OptionalLong limit = number(group.directory().resolve(group.limitFile()));
            if (limit.isEmpty() || limit.getAsLong() >= Math.min(NO_LIMIT, lowest.total())) continue;
            OptionalLong used = number(group.directory().resolve(group.usedFile()));
            if (used.isEmpty()) continue;
            long reclaimable = inactiveFile(group.directory().resolve("memory.stat"));
            lowest = new Memory(Math.max(0, used.getAsLong() - reclaimable), limit.getAsLong());
        }
        return lowest;
    }

    private record Cgroup(Path directory, String limitFile, String usedFile) {}

    /// Returns Carrel's own cgroup and the root cgroup, for both cgroup v1 and v2. The root is included because the
    /// path of Carrel's own cgroup is not visible inside a container.
    private List<Cgroup> cgroups() throws IOException {
        List<Cgroup> groups = new ArrayList<>();
        Path file = proc.resolve("self/cgroup");
        String lines = Files.exists(file) ? text(file) : "";
        for (String line : lines.lines().toList()) {
            String[] parts = line.split(":", 3);
            if (parts.length < 3 || parts[2].contains("..")) continue;
            String path = parts[2].substring(1);
            if (parts[0].equals("0")) groups.add(cgroupV2(cgroup.resolve(path)));
            else if (List.of(parts[1].split(",")).contains("memory"))
                groups.add(cgroupV1(cgroup.resolve("memory").resolve(path)));
        }
        groups.add(cgroupV2(cgroup));
        groups.add(cgroupV1(cgroup.resolve("memory")));
        return groups;
    }

    private static Cgroup cgroupV1(Path directory) {
        return new Cgroup(directory, "memory.limit_in_bytes", "memory.usage_in_bytes");
    }

    private static Cgroup cgroupV2(Path directory) {
        return new Cgroup(directory, "memory.max", "memory.current");
    }

    private static long inactiveFile(Path stat) throws IOException {
        if (!Files.exists(stat)) return 0;
        return text(stat)
                .lines()
                .filter(line -> line.startsWith("inactive_file "))
                .mapToLong(line -> Long.parseLong(line.substring("inactive_file ".length())))
                .findFirst()
                .orElse(0);
    }

    private static OptionalLong number(Path file) throws IOException {
        if (!Files.isReadable(file)) return OptionalLong.empty();
        String text = text(file).trim();
        return NUMBER.matcher(text).matches() ? OptionalLong.of(Long.parseLong(text)) : OptionalLong.empty();
    }

    private static String text(Path file) throws IOException {
        // This runs too rarely to be compiled, and a stream needs much less code than the channel of `Files`.
        try (InputStream in = new FileInputStream(file.toFile())) {
            return new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.US_ASCII);
        }
    }
}
