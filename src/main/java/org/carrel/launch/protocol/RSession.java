package org.carrel.launch.protocol;

import static org.carrel.domain.Require.require;

import java.util.Optional;
import org.carrel.launch.LocalProcesses.Activity;
import org.carrel.launch.Usage;

/// Identifies an `rsession` process, which runs R for one account in the machine's RStudio Server. All fields must
/// match before Carrel acts on the process, because a pid or a name alone is not unique.
/// @param start the start time in clock ticks since boot
/// @param boot the machine's boot ID
/// @param uid the owner of the process
public record RSession(long pid, long start, String boot, int uid) {
    public RSession {
        require(pid > 1, "invalid process ID for an rsession: " + pid);
        require(start >= 0 && uid >= 0, "the start time and uid of a process must not be negative");
        require(boot.length() <= 64, "the boot ID is longer than 64 characters");
    }

    /// The resource usage of an `rsession` and its descendants, and the activity that its status files report.
    public record Use(Usage usage, Optional<Activity> activity) {}

    /// @param directory the current working directory, which is the project's directory unless the user changed it
    /// @param program the path of the executable
    public record Location(RSession session, String directory, String program) {}
}
