package org.carrel.domain.idle;

import static org.carrel.domain.Require.require;

import java.time.Duration;

/// A snapshot of a session's activity. It contains all measurements on which an idle decision may depend.
/// @param age the time since the session became ready
/// @param sinceInput the time since the last input from the user. Control frames, polls and pings do not count
/// @param connections the number of open connections from users' pages
/// @param working whether the program reports that it is computing, as a busy Jupyter kernel or R does
/// @param cpuPercent the CPU usage of the whole process tree during the last sample, in percent of one core, or 0 if
///     not known yet
/// @param sinceBusy the time since the session was last busy (`IdleDecision.isBusy`), or its age if it has never been
///     busy
/// @param runsTerminalCommand whether a terminal command or one of RStudio's background jobs is running
public record ActivitySignals(
        Duration age,
        Duration sinceInput,
        int connections,
        boolean working,
        double cpuPercent,
        Duration sinceBusy,
        boolean runsTerminalCommand) {
    public ActivitySignals {
        require(connections >= 0 && cpuPercent >= 0, "the connection count and CPU usage cannot be negative");
    }

    /// Creates a snapshot for a session without a terminal command.
    public ActivitySignals(
            Duration age,
            Duration sinceInput,
            int connections,
            boolean working,
            double cpuPercent,
            Duration sinceBusy) {
        this(age, sinceInput, connections, working, cpuPercent, sinceBusy, false);
    }

    /// Creates a snapshot for a session that has never been busy.
    public ActivitySignals(Duration age, Duration sinceInput, int connections, boolean working, double cpuPercent) {
        this(age, sinceInput, connections, working, cpuPercent, age);
    }
}
