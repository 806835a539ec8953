package org.carrel.launch;

/// The resources that all processes of a workload use.
/// @param cpuNanos the total CPU time since the workload started. The value never decreases.
/// @param pssBytes the memory usage, measured as proportional set size. Like the limit, it includes swap
/// @param runsTerminalCommand see `TerminalCommands`
public record Usage(long cpuNanos, long pssBytes, int processes, boolean runsTerminalCommand) {
    public Usage(long cpuNanos, long pssBytes, int processes) {
        this(cpuNanos, pssBytes, processes, false);
    }
}
