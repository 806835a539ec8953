package org.carrel.cluster.view;

import java.time.Instant;
import java.util.Optional;

/// Somebody's program that runs on a node beside our sessions, begun by its user in a server that we attach to.
/// @param account    of the machine, whose it is
/// @param cpuPercent of one core over all it has begun, since the look before
/// @param memoryBytes proportional set size, likewise
/// @param working    it says that it computes
/// @param project    a directory, where it says so
public record Guest(
        String account,
        double cpuPercent,
        long memoryBytes,
        Instant since,
        boolean working,
        Optional<String> project) {}
