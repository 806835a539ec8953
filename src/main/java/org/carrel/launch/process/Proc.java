package org.carrel.launch.process;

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

/// Reads `/proc`. Processes come and go while one reads, so everything that can't be read is empty, never an error.
final class Proc {
    /// what `sysconf(_SC_CLK_TCK)` gives on every Linux
    static final long NANOS_PER_TICK = 10_000_000;

    private static final Path ROOT = Path.of("/proc");
    private static final int USUAL_BYTES = 2048;
    private static final String SOCKET = "socket:[";

    private Proc() {}

    /// Changes with every start of the machine.
    static String bootId() throws IOException {
        return Files.readString(ROOT.resolve("sys/kernel/random/boot_id")).strip();
    }

    /// Since the machine's start, asleep or awake: what start times of processes are counted from.
    static Optional<Duration> uptime() {
        try {
            String seconds = Files.readString(ROOT.resolve("uptime")).split(" ", 2)[0];
            return Optional.of(Duration.ofMillis((long) (Double.parseDouble(seconds) * 1000)));
        } catch (IOException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    /// To about a second.
    /// @param ticks since the machine's start
    static Instant startedAt(long ticks) throws IOException {
        Duration up = uptime().orElseThrow(() -> new IOException("could not read /proc/uptime"));
        return Instant.now().minus(up.minusNanos(ticks * NANOS_PER_TICK)).truncatedTo(ChronoUnit.SECONDS);
    }

    static List<Long> pids() throws IOException {
        List<Long> pids = new ArrayList<>(256);
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(ROOT, "[0-9]*")) {
            for (Path entry : entries)
                pids.add(Long.parseLong(entry.getFileName().toString()));
        }
        return pids;
    }

    static Optional<ProcStat> stat(long pid) {
        return read(pid, "stat").flatMap(line -> ProcStat.parse(pid, line));
    }

    /// The real uid. (The owner of `/proc/<pid>` says root for programs that can't be dumped.)
    static OptionalInt uid(long pid) {
        OptionalLong uid = number(pid, "status", "Uid:");
        return uid.isPresent() ? OptionalInt.of((int) uid.getAsLong()) : OptionalInt.empty();
    }

    /// A variable of the environment the process was started with.
    static Optional<String> variable(long pid, String name) {
        String wanted = name + "=";
        return read(pid, "environ").flatMap(all -> {
            for (String entry : all.split("\0"))
                if (entry.startsWith(wanted)) return Optional.of(entry.substring(wanted.length()));
            return Optional.empty();
        });
    }

    /// Proportional set size; where that may not be read, resident size.
    static long memoryBytes(long pid) {
        long kilobytes = number(pid, "smaps_rollup", "Pss:")
                .orElseGet(() -> number(pid, "status", "VmRSS:").orElse(0));
        return kilobytes * 1024;
    }

    /// Its command line, cut at `most` bytes; empty for what has none.
    static List<String> words(long pid, int most) {
        Optional<byte[]> all = bytes(pid, "cmdline", most);
        if (all.isEmpty()) return List.of();
        return Arrays.stream(new String(all.get(), StandardCharsets.UTF_8).split("\0"))
                .filter(word -> !word.isEmpty())
                .toList();
    }

    /// What the link `cwd`, `exe` or `ns/mnt` leads to; empty where it may not be read.
    static Optional<String> link(long pid, String name) {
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

    /// What is mounted where it looks, as in proc_pid_mountinfo(5).
    static Optional<String> mounts(long pid) {
        return read(pid, "mountinfo");
    }

    /// The inodes of the sockets it holds; none where its descriptors may not be seen.
    static Set<Long> sockets(long pid) {
        Set<Long> inodes = new HashSet<>();
        try (DirectoryStream<Path> descriptors =
                Files.newDirectoryStream(ROOT.resolve(Long.toString(pid)).resolve("fd"))) {
            for (Path descriptor : descriptors) socket(descriptor).ifPresent(inodes::add);
        } catch (IOException | DirectoryIteratorException gone) {
            // with what was seen before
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

    /// Pages of `/proc/<pid>/statm`: size, resident, shared, text, lib, data, dirty.
    static Optional<long[]> pages(long pid) {
        return read(pid, "statm").flatMap(line -> {
            String[] fields = line.strip().split(" ");
            if (fields.length < 6) return Optional.empty();
            return Optional.of(Arrays.stream(fields).mapToLong(Long::parseLong).toArray());
        });
    }

    private static Optional<byte[]> bytes(long pid, String file, int most) {
        try (InputStream in =
                Files.newInputStream(ROOT.resolve(Long.toString(pid)).resolve(file))) {
            return Optional.of(in.readNBytes(most));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /// The first number of the line that begins so. Never the first line: that of `status` is the name that a process
    /// gives itself, with its line feeds escaped.
    private static OptionalLong number(long pid, String file, String key) {
        String text = read(pid, file).orElse("");
        int line = text.indexOf("\n" + key);
        if (line < 0) return OptionalLong.empty();
        int from = line + 1 + key.length();
        while (from < text.length() && Character.isWhitespace(text.charAt(from))) from++;
        int to = from;
        while (to < text.length() && Character.isDigit(text.charAt(to))) to++;
        return to == from ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(text, from, to, 10));
    }

    private static Optional<String> read(long pid, String file) {
        // each session's are read every second: `Files.readAllBytes` asks for a size that they don't have, and then
        // begins with a single byte
        try (InputStream in = new FileInputStream(ROOT + "/" + pid + "/" + file)) {
            byte[] bytes = new byte[USUAL_BYTES];
            int length = in.readNBytes(bytes, 0, bytes.length);
            String text = new String(bytes, 0, length, StandardCharsets.ISO_8859_1);
            return Optional.of(
                    length < bytes.length ? text : text + new String(in.readAllBytes(), StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
