package org.carrel.launch.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.carrel.launch.HostCpuSampler;
import org.carrel.launch.OsHost;
import org.carrel.launch.OsMonitor;
import org.carrel.launch.OsProcess;
import org.carrel.launch.protocol.ProcessControl;
import org.carrel.launch.protocol.RSession;
import org.carrel.launch.root.host.NativeCalls;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.ProcStat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads information about any user's processes from `/proc`. This class is not thread-safe.
///
/// The kernel reports a process's start time relative to boot. This class computes the boot time from the uptime,
/// because `/proc/stat` truncates the boot time to whole seconds. Each process's start time is cached, so that clock
/// adjustments do not change it. Sources: proc(5), "/proc/uptime", "/proc/pid/stat" and "/proc/meminfo".
///
/// Only root can see the working directory of another user's process. For verified `rsession` processes, the privileged
/// starter supplies that directory.
final class ProcWatch implements OsMonitor {
    private static final int MAX_KERNEL_NAME_LENGTH = 15;
    private static final int MAX_COMMAND_LINE_BYTES = 4 << 10;
    private static final double TICKS_PER_SECOND = 1e9 / Proc.NANOS_PER_TICK;

    /// The previous sample of a process.
    private record Sample(long start, Instant created, long ticks, long nanos) {}

    private static final Logger log = LoggerFactory.getLogger(ProcWatch.class);

    private final InstantSource time;
    private final ProcessControl processControl;
    private final UserNames users = new UserNames();
    private final HostCpuSampler cpu = new HostCpuSampler();
    private final long page = NativeCalls.pageBytes();
    private Map<Long, Sample> previousSamples = new HashMap<>();

    ProcWatch(InstantSource time, ProcessControl processControl) {
        this.time = time;
        this.processControl = processControl;
    }

    @Override
    public List<OsProcess> named(String name) throws IOException {
        Instant boot = boot();
        List<OsProcess> found = new ArrayList<>();
        Map<Long, Sample> now = new HashMap<>();
        List<Long> pids = Proc.pids();
        pids.sort(null);
        for (long pid : pids) {
            if (found.size() == MAX_PROCESSES) break;
            Optional<ProcStat> stat = Proc.stat(pid);
            if (stat.isEmpty()
                    || stat.get().isDead()
                    || !mayMatch(name, stat.get().name())) continue;
            process(stat.get(), name, boot, now).ifPresent(found::add);
        }
        previousSamples = now;
        return found.stream().allMatch(it -> it.cwd().isPresent()) ? found : withWorkingDirectory(found);
    }

    private List<OsProcess> withWorkingDirectory(List<OsProcess> found) {
        Map<Long, RSession.Location> places = new HashMap<>();
        try {
            for (RSession.Location at : processControl.rsessionLocations())
                places.put(at.session().pid(), at);
        } catch (IOException failure) {
            log.warn("could not read the working directories of rsession processes cause={}", failure.toString());
            return found;
        }
        return found.stream()
                .map(it -> withWorkingDirectory(it, places.get(it.pid())))
                .toList();
    }

    private OsProcess withWorkingDirectory(OsProcess process, RSession.@Nullable Location at) {
        Sample seen = previousSamples.get(process.pid());
        return at == null || seen == null || seen.start() != at.session().start()
                ? process
                : process.withPaths(at.directory(), at.program());
    }

    private static boolean mayMatch(String wanted, String name) {
        return name.equals(wanted) || name.length() == MAX_KERNEL_NAME_LENGTH && wanted.startsWith(name);
    }

    private Optional<OsProcess> process(ProcStat stat, String wanted, Instant boot, Map<Long, Sample> now) {
        long pid = stat.pid();
        List<String> arguments = Proc.commandLine(pid, MAX_COMMAND_LINE_BYTES);
        String name = fullName(stat.name(), arguments);
        OptionalInt uid = Proc.uid(pid);
        Optional<long[]> pages = Proc.pages(pid);
        // The process exited while it was being read.
        if (!name.equals(wanted) || uid.isEmpty() || pages.isEmpty()) return Optional.empty();
        long nanos = System.nanoTime();
        Sample known = previousSamples.get(pid);
        Sample last = known != null && known.start() == stat.start()
                ? known
                : new Sample(
                        stat.start(),
                        boot.plusNanos(Math.multiplyExact(stat.start(), Proc.NANOS_PER_TICK)),
                        stat.ownTicks(),
                        nanos);
        double seconds = (nanos - last.nanos()) / 1e9;
        double percent =
                seconds <= 0 ? 0 : 100.0 * Math.max(0, stat.ownTicks() - last.ticks()) / TICKS_PER_SECOND / seconds;
        now.put(pid, new Sample(stat.start(), last.created(), stat.ownTicks(), nanos));
        long[] counted = pages.get();
        return Optional.of(new OsProcess(
                pid,
                stat.parent(),
                users.of(uid.getAsInt()),
                name,
                last.created(),
                percent,
                new OsProcess.Memory(
                        counted[1] * page, counted[0] * page, counted[2] * page, counted[3] * page, counted[5] * page),
                stat.threads(),
                arguments,
                Proc.link(pid, "cwd"),
                Proc.link(pid, "exe")));
    }

    /// Returns the full name of a process whose name the kernel may have truncated. If the program name on the
    /// command line starts with `truncated`, that program name is the result.
    private static String fullName(String truncated, List<String> arguments) {
        if (truncated.length() < MAX_KERNEL_NAME_LENGTH || arguments.isEmpty()) return truncated;
        String first = arguments.getFirst();
        String whole = first.substring(first.lastIndexOf('/') + 1);
        return whole.startsWith(truncated) ? whole : truncated;
    }

    private Instant boot() throws IOException {
        String[] fields = text("uptime").split(" ");
        return time.instant().minusNanos(Math.round(Double.parseDouble(fields[0]) * 1e9));
    }

    @Override
    public OsHost host() throws IOException {
        Map<String, Long> bytes = new HashMap<>();
        for (String line : text("meminfo").split("\n")) {
            String[] fields = line.split("[:\\s]+");
            if (fields.length >= 2) bytes.put(fields[0], Long.parseLong(fields[1]) << 10);
        }
        long total = bytes.getOrDefault("MemTotal", 0L);
        long free = bytes.getOrDefault("MemFree", 0L);
        long cached = bytes.getOrDefault("Cached", 0L) + bytes.getOrDefault("SReclaimable", 0L);
        long used = total - free - bytes.getOrDefault("Buffers", 0L) - cached;
        return new OsHost(
                cpu.percent(text("stat")),
                Runtime.getRuntime().availableProcessors(),
                total,
                used < 0 ? total - free : used,
                free,
                bytes.getOrDefault("MemAvailable", free),
                bytes.getOrDefault("SwapTotal", 0L),
                bytes.getOrDefault("SwapFree", 0L));
    }

    private static String text(String file) throws IOException {
        return Files.readString(Path.of("/proc", file), StandardCharsets.ISO_8859_1);
    }
}
