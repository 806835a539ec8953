package org.carrel.launch.root.host;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.carrel.launch.Usage;
import org.carrel.launch.inside.TerminalCommands;
import org.carrel.launch.protocol.SessionLeader;

/// Reads process information from `/proc`. A process can exit at any time, so unreadable data yields an empty result
/// instead of an error.
public final class Proc {
    /// The length of a clock tick, which `sysconf(_SC_CLK_TCK)` reports identically on every Linux system.
    public static final long NANOS_PER_TICK = 10_000_000;

    private static final Path ROOT = Path.of("/proc");
    private static final int INITIAL_BUFFER_BYTES = 2048;
    private static final String SOCKET = "socket:[";

    private Proc() {}

    /// Returns the boot ID, which changes each time the machine boots.
    public static String bootId() throws IOException {
        return Files.readString(ROOT.resolve("sys/kernel/random/boot_id")).strip();
    }

    /// Returns the time since boot, including time spent suspended. Process start times use the same clock.
    public static Optional<Duration> uptime() {
        try {
            String seconds = Files.readString(ROOT.resolve("uptime")).split(" ", 2)[0];
            return Optional.of(Duration.ofMillis((long) (Double.parseDouble(seconds) * 1000)));
        } catch (IOException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    /// Converts a process start time to an instant, accurate to about a second.
    /// @param ticks the clock ticks since boot
    public static Instant startedAt(long ticks) throws IOException {
        Duration up = uptime().orElseThrow(() -> new IOException("could not read /proc/uptime"));
        return Instant.now().minus(up.minusNanos(ticks * NANOS_PER_TICK)).truncatedTo(ChronoUnit.SECONDS);
    }

    public static List<Long> pids() throws IOException {
        List<Long> pids = new ArrayList<>(256);
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(ROOT, "[0-9]*")) {
            for (Path entry : entries)
                pids.add(Long.parseLong(entry.getFileName().toString()));
        }
        return pids;
    }

    public static Optional<ProcStat> stat(long pid) {
        return read(pid, "stat").flatMap(line -> ProcStat.parse(pid, line));
    }

    /// Omits the kernel's threads, which are most of the processes on an idle machine. They are the children of
    /// process 2, except inside a container. If the kernel does not list children, nothing is omitted.
    public static List<Long> userSpacePids() throws IOException {
        List<Long> pids = pids();
        if (!hasName(2, "kthreadd")) return pids;
        Set<String> kernelThreads = new HashSet<>(
                Arrays.asList(read(2, "task/2/children").orElse("").split(" ")));
        pids.removeIf(pid -> kernelThreads.contains(pid.toString()));
        return pids;
    }

    public static boolean hasName(long pid, String name) {
        return read(pid, "comm").orElse("").strip().equals(name);
    }

    /// Returns the real uid of a process. The owner of the directory `/proc/<pid>` would be unreliable, because
    /// root owns that directory if the process is non-dumpable.
    public static OptionalInt uid(long pid) {
        OptionalLong uid = number(pid, "status", "Uid:");
        return uid.isPresent() ? OptionalInt.of((int) uid.getAsLong()) : OptionalInt.empty();
    }

    /// Returns a variable from the environment with which the process was started.
    public static Optional<String> variable(long pid, String name) {
        String wanted = name + "=";
        return read(pid, "environ").flatMap(all -> {
            for (String entry : all.split("\0"))
                if (entry.startsWith(wanted)) return Optional.of(entry.substring(wanted.length()));
            return Optional.empty();
        });
    }

    /// Returns the process's proportional set size (PSS), including its share of swap. If the PSS is not readable,
    /// returns the resident set size.
    public static long memoryBytes(long pid) {
        String rollup = read(pid, "smaps_rollup").orElse("");
        long kilobytes = number(rollup, "Pss:")
                .orElseGet(() -> number(pid, "status", "VmRSS:").orElse(0));
        return (kilobytes + number(rollup, "SwapPss:").orElse(0)) * 1024;
    }

    /// Returns how much the process and its reaped children have written to disks, or 0 if that is unknown.
    /// Source: proc_pid_io(5).
    public static long writtenBytes(long pid) {
        return number(pid, "io", "write_bytes:").orElse(0);
    }

    /// Returns the command line, truncated to `maxBytes` bytes. The list is empty if the process has no command
    /// line.
    public static List<String> commandLine(long pid, int maxBytes) {
        Optional<byte[]> all = bytes(pid, "cmdline", maxBytes);
        if (all.isEmpty()) return List.of();
        return Arrays.stream(new String(all.get(), StandardCharsets.UTF_8).split("\0"))
                .filter(argument -> !argument.isEmpty())
                .toList();
    }

    /// Returns the target of a link such as `cwd`, `exe` or `ns/mnt`, or empty if the link is not readable.
    public static Optional<String> link(long pid, String name) {
        try {
            String target = Files.readSymbolicLink(
                            ROOT.resolve(Long.toString(pid)).resolve(name))
                    .toString();
            String gone = " (deleted)";
            return Optional.of(target.endsWith(gone) ? target.substring(0, target.length() - gone.length()) : target);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /// Returns the process's cgroup in each hierarchy, as lines in the format of cgroups(7).
    public static List<String> cgroups(long pid) {
        return read(pid, "cgroup").orElse("").lines().toList();
    }

    /// Returns the mounts in the process's mount namespace, in the format of proc_pid_mountinfo(5).
    public static Optional<String> mounts(long pid) {
        return read(pid, "mountinfo");
    }

    /// Returns the inodes of the process's open sockets, or an empty set if its descriptors are not readable.
    public static Set<Long> sockets(long pid) {
        Set<Long> inodes = new HashSet<>();
        try (DirectoryStream<Path> descriptors =
                Files.newDirectoryStream(ROOT.resolve(Long.toString(pid)).resolve("fd"))) {
            for (Path descriptor : descriptors) socket(descriptor).ifPresent(inodes::add);
        } catch (IOException | DirectoryIteratorException gone) {
            // Return the inodes that were found before the error.
        }
        return inodes;
    }

    private static OptionalLong socket(Path descriptor) {
        try {
            String target = Files.readSymbolicLink(descriptor).toString();
            return target.startsWith(SOCKET) && target.endsWith("]")
                    ? OptionalLong.of(Long.parseLong(target, SOCKET.length(), target.length() - 1, 10))
                    : OptionalLong.empty();
        } catch (IOException closed) {
            return OptionalLong.empty();
        }
    }

    /// Returns the page counts from `/proc/<pid>/statm`: size, resident, shared, text, lib, data and dirty.
    public static Optional<long[]> pages(long pid) {
        return read(pid, "statm").flatMap(line -> {
            String[] fields = line.strip().split(" ");
            if (fields.length < 6) return Optional.empty();
            return Optional.of(Arrays.stream(fields).mapToLong(Long::parseLong).toArray());
        });
    }

    private static Optional<byte[]> bytes(long pid, String file, int maxBytes) {
        try (InputStream in =
                Files.newInputStream(ROOT.resolve(Long.toString(pid)).resolve(file))) {
            return Optional.of(in.readNBytes(maxBytes));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /// Returns the number that follows `key` at the start of a line in `/proc/<pid>/<file>`.
    ///
    /// The search skips the first line. In the `status` file, that line contains a name that the process can choose
    /// freely. The kernel escapes line feeds in the name, so the name cannot fake another line.
    private static OptionalLong number(long pid, String file, String key) {
        return number(read(pid, file).orElse(""), key);
    }

    private static OptionalLong number(String text, String key) {
        int line = text.indexOf("\n" + key);
        if (line < 0) return OptionalLong.empty();
        int from = line + 1 + key.length();
        while (from < text.length() && Character.isWhitespace(text.charAt(from))) from++;
        int to = from;
        while (to < text.length() && Character.isDigit(text.charAt(to))) to++;
        return to == from ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(text, from, to, 10));
    }

    private static Optional<String> read(long pid, String file) {
        // These files are read often, and for each process. They report no size, so `Files.readAllBytes` would start
        // by reading a single byte, which is slow.
        try (InputStream in = new FileInputStream(ROOT + "/" + pid + "/" + file)) {
            byte[] bytes = new byte[INITIAL_BUFFER_BYTES];
            int length = in.readNBytes(bytes, 0, bytes.length);
            String text = new String(bytes, 0, length, StandardCharsets.ISO_8859_1);
            return Optional.of(
                    length < bytes.length ? text : text + new String(in.readAllBytes(), StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /// Adds up the CPU time and the memory of the processes.
    public static Usage usage(List<ProcStat> processes) {
        long cpu = 0;
        long memory = 0;
        for (ProcStat process : processes) {
            cpu += process.cpuTicks() * NANOS_PER_TICK;
            memory += memoryBytes(process.pid());
        }
        return new Usage(cpu, memory, processes.size(), TerminalCommands.anyRunning(processes));
    }

    public static boolean runsAs(long pid, int uid) {
        return uid(pid).equals(OptionalInt.of(uid));
    }

    /// Returns a mask of the signals that the process ignores. The lowest bit stands for signal 1.
    public static long ignoredSignals(long pid) {
        String key = "SigIgn:";
        return read(pid, "status")
                .orElse("")
                .lines()
                .filter(line -> line.startsWith(key))
                .mapToLong(line ->
                        Long.parseUnsignedLong(line.substring(key.length()).strip(), 16))
                .findFirst()
                .orElse(0);
    }

    /// Returns whether this exact process still exists and is not a zombie.
    public static boolean isAlive(SessionLeader leader, String bootNow) {
        return leader.boot().equals(bootNow)
                && leader.start() != 0
                && stat(leader.pid())
                        .filter(it -> it.is(leader) && !it.isDead())
                        .isPresent()
                && runsAs(leader.pid(), leader.uid());
    }
}
