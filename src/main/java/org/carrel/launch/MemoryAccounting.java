package org.carrel.launch;

import java.io.IOException;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.MemoryCounters;

/// The capability of a launcher whose workloads have their own cgroups on this machine.
public interface MemoryAccounting {
    /// Reads the kernel's counters. They stay available after the workload has ended, until `Launcher.clean`.
    /// @return `MemoryCounters.NONE` if the workload has no cgroup that accounts for memory
    MemoryCounters memoryCounters(Handle handle) throws IOException;

    /// Has a process killed if the workload's memory and swap together exceed its limit. Call this method regularly,
    /// because cgroup v2 limits the two only separately.
    default void enforceMemoryLimit(Handle handle) throws IOException {}
}
