package org.carrel.domain.machine;

import static org.carrel.domain.Require.require;

import java.util.Optional;

/// The capacity that a node offers to sessions, as configured by its administrator.
/// @param total the CPU and memory for all sessions together
/// @param sessions the maximum number of concurrent sessions, at least 0
/// @param starts the maximum number of sessions that start concurrently, at least 1. Further sessions are queued
/// @param engine the engine that runs the node's sessions, if any. The engine allocates CPU, memory and GPUs, so the
///     node offers none and counts only sessions
/// @param overcommits the setting `node.overcommit`. Where the machine supports it,
///     sessions are then admitted by their measured use, and idle sessions sleep
public record Capacity(Resources total, int sessions, int starts, Optional<String> engine, boolean overcommits) {
    /// A smaller node would accept sessions only to kill them.
    private static final long MIN_FITTED_BYTES = 256L << 20;

    public Capacity {
        require(sessions >= 0, "the session limit cannot be negative");
        require(starts >= 1, "the limit on concurrent session starts must be at least 1");
    }

    public Capacity(Resources total, int sessions, int starts, Optional<String> engine) {
        this(total, sessions, starts, engine, false);
    }

    public Capacity(Resources total, int sessions, int starts) {
        this(total, sessions, starts, Optional.empty());
    }

    public static Capacity ofEngine(String engine, int sessions, int starts) {
        return new Capacity(Resources.NONE, sessions, starts, Optional.of(engine));
    }

    public Capacity withSessions(int other) {
        return new Capacity(total, other, starts, engine, overcommits);
    }

    public Capacity withMemory(long bytes) {
        return new Capacity(
                new Resources(total.cpuMillis(), bytes, total.gpus()), sessions, starts, engine, overcommits);
    }

    public Capacity withOvercommit(boolean isOn) {
        return new Capacity(total, sessions, starts, engine, isOn);
    }

    /// Returns a session's demand on this node. Memory that is not guaranteed is only a default, so a small node lowers
    /// it to what the node has (ADR 128).
    public Resources fitted(Resources demand, Guarantees guarantees) {
        if (!overcommits || guarantees.memory() || total.memoryBytes() < MIN_FITTED_BYTES) return demand;
        return new Resources(demand.cpuMillis(), Math.min(demand.memoryBytes(), total.memoryBytes()), demand.gpus());
    }

    /// Returns the part of a session's demand that counts against this capacity.
    public Resources counted(Resources demand) {
        return engine.isPresent() ? Resources.NONE : demand;
    }
}
