package org.carrel.domain.node;

import java.util.Map;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.Guarantees;
import org.carrel.domain.machine.Resources;

/// What a node expects a new session of each app to use (docs/adr/0099).
/// @param memoryBytes the typical charge of an app's recent sessions, which includes the margin
public record Estimates(Map<AppId, Long> memoryBytes) {
    public static final Estimates DEFAULT = new Estimates(Map.of());
    /// The charge for an app that was never measured: a small notebook or Shiny app of 120 MiB, plus the margin.
    public static final long DEFAULT_MEMORY_BYTES = 144L << 20;
    /// The CPU of a session that mostly waits for its user.
    static final int MIN_CPU_MILLIS = 5;

    public Estimates {
        memoryBytes = Map.copyOf(memoryBytes);
    }

    public long memoryOf(AppId app) {
        return memoryBytes.getOrDefault(app, DEFAULT_MEMORY_BYTES);
    }

    /// Returns the charge for a session that has not been measured yet. The charge never exceeds the demand.
    public Resources charge(AppId app, Resources demand, Guarantees guarantees) {
        return new Resources(
                guarantees.cpu() ? demand.cpuMillis() : Math.min(demand.cpuMillis(), MIN_CPU_MILLIS),
                guarantees.memory() ? demand.memoryBytes() : Math.clamp(memoryOf(app), 0, demand.memoryBytes()),
                demand.gpus());
    }
}
