package org.carrel.feature.pools.simulator;

/// An external event in a simulated pool. Times are in microseconds since the start.
sealed interface PoolInput {
    long at();

    /// A user requests an instance and works on it.
    /// @param stay how long the user works
    /// @param givesBack whether the user releases the instance afterwards, instead of just leaving
    record Comes(long at, int user, long stay, boolean givesBack) implements PoolInput {}

    /// A pool manager crashes, and restarts without any state after `down`.
    record Crash(long at, int manager, long down) implements PoolInput {}

    record Pause(long at, int manager, long time) implements PoolInput {}

    /// The simulated cloud provider has a temporary fault.
    record EngineFault(long at, Kind kind, long time) implements PoolInput {}

    enum Kind {
        /// The cloud provider rejects half of the calls.
        THROTTLES,
        /// The cloud provider has no capacity.
        SOLD_OUT,
        /// The cloud provider executes all calls, but half of the responses are lost.
        ANSWERS_LOST,
        /// Calls take up to 90 seconds.
        SLOW,
        /// New instances never finish booting.
        BAD_IMAGE
    }

    /// An administrator resizes the pool.
    record Resizes(long at, int minFree, int max) implements PoolInput {}

    /// An administrator drains the pool for a while.
    record Drains(long at, long time) implements PoolInput {}

    /// An administrator marks the slot's instance for termination once it is unused.
    record Retires(long at, int slot) implements PoolInput {}

    /// The configured machine image changes.
    record NewImage(long at) implements PoolInput {}

    /// An instance is terminated unexpectedly.
    record Vanish(long at, int which) implements PoolInput {}

    /// An instance keeps running but stops responding.
    record Hang(long at, int which) implements PoolInput {}
}
