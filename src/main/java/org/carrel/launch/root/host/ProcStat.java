package org.carrel.launch.root.host;

import java.util.Optional;
import org.carrel.launch.inside.TerminalCommands;
import org.carrel.launch.protocol.SessionLeader;

/// The fields of `/proc/<pid>/stat` that Carrel uses. Source: proc(5), "/proc/pid/stat".
/// @param state the state letter, where `Z` and `X` mean that the process is dead
/// @param cpuTicks the user and system time of the process and its reaped children, in ticks of 10 ms
/// @param nice the nice value, -20 to 19
/// @param start the start time in ticks since boot
/// @param name the program's name, which the kernel truncates to 15 bytes
/// @param ownTicks the user and system time of the process without its children
/// @param pageFaults the number of minor and major page faults
/// @param residentPages the resident set size in pages
public record ProcStat(
        long pid,
        char state,
        long parent,
        long group,
        long session,
        long cpuTicks,
        int nice,
        long start,
        String name,
        long ownTicks,
        int threads,
        long pageFaults,
        long residentPages,
        boolean hasTerminal)
        implements TerminalCommands.Member {

    public boolean isDead() {
        return state == 'Z' || state == 'X' || state == 'x';
    }

    /// Parses the content of `/proc/<pid>/stat`. The program's name is in parentheses, and can itself contain
    /// spaces and parentheses. The other fields are therefore counted from the last `)`.
    /// @return the fields, or empty if the line is incomplete or malformed
    public static Optional<ProcStat> parse(long pid, String line) {
        int open = line.indexOf('(');
        int close = line.lastIndexOf(')');
        if (open < 0 || close < open || close + 2 >= line.length()) return Optional.empty();
        String[] fields = line.substring(close + 2).trim().split(" ", 23);
        if (fields.length < 22) return Optional.empty();
        try {
            // fields[0] is field 3 of proc(5)
            long cpu = 0;
            for (int i = 11; i <= 14; i++) cpu += Long.parseLong(fields[i]);
            return Optional.of(new ProcStat(
                    pid,
                    fields[0].charAt(0),
                    Long.parseLong(fields[1]),
                    Long.parseLong(fields[2]),
                    Long.parseLong(fields[3]),
                    cpu,
                    Integer.parseInt(fields[16]),
                    Long.parseLong(fields[19]),
                    line.substring(open + 1, close),
                    Long.parseLong(fields[11]) + Long.parseLong(fields[12]),
                    Integer.parseInt(fields[17]),
                    Long.parseLong(fields[7]) + Long.parseLong(fields[9]),
                    Long.parseLong(fields[21]),
                    !fields[4].equals("0")));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    public boolean is(SessionLeader leader) {
        return pid == leader.pid() && start == leader.start();
    }
}
