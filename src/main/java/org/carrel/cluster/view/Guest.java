package org.carrel.cluster.view;

import java.time.Instant;
import java.util.Optional;

/// A process that a user started outside Carrel, by signing in directly to a server such as RStudio Server. It runs on
/// a node alongside Carrel's sessions.
/// @param account the system account that owns the process
/// @param cpuPercent the CPU usage of the process tree since the previous sample, as a percentage of one core
/// @param memoryBytes the proportional set size of the process tree
/// @param working whether the process reports that it is computing
/// @param project the project directory, if the process reports one
public record Guest(
        String account,
        double cpuPercent,
        long memoryBytes,
        Instant since,
        boolean working,
        Optional<String> project) {}
