package org.carrel.launch;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A process on this machine, whether or not Carrel started it.
/// @param user the name of the process's real user, or the numeric uid if that user has no name
/// @param created the start time, accurate to about 20 ms
/// @param cpuPercent the usage since the previous sample as a percentage of one core, or 0 for a newly seen process
/// @param threads the number of threads
/// @param arguments the command line, truncated to 4 KiB
/// @param cwd the working directory, or empty if it is inaccessible. Only root can read this value for other users'
///     processes.
/// @param exe the executable, or empty if it is inaccessible
public record OsProcess(
        long pid,
        long parent,
        String user,
        String name,
        Instant created,
        double cpuPercent,
        Memory memory,
        int threads,
        List<String> arguments,
        Optional<String> cwd,
        Optional<String> exe) {
    public OsProcess {
        arguments = List.copyOf(arguments);
    }

    public OsProcess withPaths(String cwd, String exe) {
        return new OsProcess(
                pid,
                parent,
                user,
                name,
                created,
                cpuPercent,
                memory,
                threads,
                arguments,
                Optional.of(cwd),
                Optional.of(exe));
    }

    /// Memory sizes in bytes, converted from the kernel's page counts. Source: proc(5), "/proc/pid/statm".
    public record Memory(long resident, long virtual, long shared, long text, long data) {}
}
