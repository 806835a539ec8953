package org.carrel.launch.inside;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// One process in `/proc`. Source: proc_pid_stat(5).
/// @param cpuTicks the CPU time of the process and of the children that it has waited for
/// @param start the start time in ticks, which distinguishes processes that had the same pid
record ProcessEntry(
        long pid,
        long parent,
        long group,
        long session,
        char state,
        String name,
        boolean hasTerminal,
        long cpuTicks,
        long start)
        implements TerminalCommands.Member {
    static List<ProcessEntry> all() {
        List<ProcessEntry> all = new ArrayList<>();
        for (String name : Objects.requireNonNull(new File("/proc").list(), "/proc is not mounted"))
            if (Character.isDigit(name.charAt(0))) of(Long.parseLong(name)).ifPresent(all::add);
        return all;
    }

    static ProcessEntry self() {
        return of(ProcessHandle.current().pid()).orElseThrow();
    }

    private static Optional<ProcessEntry> of(long pid) {
        String stat = read(pid, "stat");
        if (stat.isEmpty()) return Optional.empty();
        // The program's name is in parentheses, and may contain any character.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", 21);
        long cpuTicks = 0;
        for (int i = 11; i <= 14; i++) cpuTicks += Long.parseLong(fields[i]);
        return Optional.of(new ProcessEntry(
                pid,
                Long.parseLong(fields[1]),
                Long.parseLong(fields[2]),
                Long.parseLong(fields[3]),
                fields[0].charAt(0),
                stat.substring(stat.indexOf('(') + 1, stat.lastIndexOf(')')),
                !fields[4].equals("0"),
                cpuTicks,
                Long.parseLong(fields[19])));
    }

    boolean isZombie() {
        return state == 'Z';
    }

    boolean hasVariable(String assignment) {
        return read(pid, "environ").contains(assignment);
    }

    /// Returns the proportional set size, or the resident size if the kernel hides the former.
    long memoryBytes() {
        return 1024
                * Long.parseLong(value("smaps_rollup", "\nPss:")
                        .or(() -> value("status", "\nVmRSS:"))
                        .orElse("0"));
    }

    boolean ignoresSignal(int number) {
        return (Long.parseUnsignedLong(value("status", "\nSigIgn:").orElse("0"), 16) & (1L << (number - 1))) != 0;
    }

    private Optional<String> value(String file, String label) {
        String text = read(pid, file);
        int at = text.indexOf(label);
        if (at < 0) return Optional.empty();
        return Optional.of(text.substring(at + label.length(), text.indexOf('\n', at + 1))
                .replace("kB", "")
                .strip());
    }

    /// Returns an empty string if the process has exited or the file is not readable.
    private static String read(long pid, String file) {
        try (InputStream in = new FileInputStream(String.join("/", "/proc", Long.toString(pid), file))) {
            return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (IOException _) {
            return "";
        }
    }
}
