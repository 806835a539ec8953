package org.carrel.domain.machine;

import static org.carrel.domain.Require.require;

/// The capacity that a node offers to sessions, as configured by its administrator.
/// @param total the CPU and memory for all sessions together
/// @param sessions the maximum number of concurrent sessions, at least 0
/// @param starts the maximum number of sessions that start concurrently, at least 1. Further sessions are queued
public record Capacity(Resources total, int sessions, int starts) {
    public Capacity {
        require(sessions >= 0, "the session limit cannot be negative");
        require(starts >= 1, "the limit on concurrent session starts must be at least 1");
    }
}
