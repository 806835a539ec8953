package org.carrel.feature.pools.simulator;

/// One thing that happens to a simulated pool from outside. Times in microseconds since the beginning.
sealed interface PoolInput {
    long at();

    /// A user wants a machine and works on it.
    /// @param stay      for so long
    /// @param givesBack says so at the end, instead of just going away
    record Comes(long at, int user, long stay, boolean givesBack) implements PoolInput {}

    /// A manager dies and begins again after `down`, knowing nothing.
    record Crash(long at, int manager, long down) implements PoolInput {}

    record Pause(long at, int manager, long time) implements PoolInput {}

    /// For a while the engine does this.
    record Mood(long at, Kind kind, long time) implements PoolInput {}

    enum Kind {
        /// refuses half of the calls
        THROTTLES,
        /// has no machines to give
        SOLD_OUT,
        /// does what it is asked, and half of the answers are lost
        ANSWERS_LOST,
        /// takes up to a minute and a half for a call
        SLOW,
        /// what is launched now never boots
        BAD_IMAGE
    }

    /// An administrator gives the pool other numbers.
    record Resizes(long at, int minFree, int max) implements PoolInput {}

    /// For a while an administrator lets nobody have a machine.
    record Drains(long at, long time) implements PoolInput {}

    /// An administrator wants the machine of this slot to go when it is unused.
    record Retires(long at, int slot) implements PoolInput {}

    /// The settings name another image from now on.
    record NewImage(long at) implements PoolInput {}

    /// One of the machines is no more.
    record Vanish(long at, int which) implements PoolInput {}

    /// One of the machines runs on, and nothing in it answers.
    record Hang(long at, int which) implements PoolInput {}
}
