package org.carrel.feature.usage.api;

import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import org.carrel.feature.pools.model.PoolEffect;
import org.carrel.feature.pools.model.Slot;

/// What the ledger knows of rented machines. Who manages a pool enters their runs as `PoolEffect.Enter` says, and
/// asks for those of this month before it begins.
public interface MachineRuns {
    /// The same run has one line, however often and by however many managers it is entered. Returns at once: what
    /// can't be written now is written later.
    /// @param type     as its engine calls the machine, such as `t3.large`
    /// @param hourCost of this machine, in millionths
    void enter(PoolEffect.Run run, String type, long hourCost);

    /// What the machines of a pool are at: told after each step of its manager that changed one, and at least once
    /// a minute. From it come the hours in which they boot, wait, and are somebody's. Returns at once.
    /// @param type     as in `enter`
    /// @param hourCost as in `enter`
    void saw(String pool, Collection<Slot> slots, String type, long hourCost, Instant now);

    /// Somebody's wait for a machine of this pool is over. Returns at once.
    /// @param type as in `enter`
    void came(String pool, PoolEffect.Waited wait, String type);

    /// Runs of this pool that ended in the calendar month (UTC) of `now`, for `PoolState.beginning`. Blocks for
    /// some seconds at most.
    /// @throws IOException when this machine's ledger can't be read: nobody knows then what the month has cost, and
    ///                     nothing should be rented until it can
    List<PoolEffect.Run> endedThisMonth(String pool, Instant now) throws IOException, InterruptedException;
}
