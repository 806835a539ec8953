package org.carrel.feature.usage.api;

import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import org.carrel.feature.pools.model.PoolEffect;
import org.carrel.feature.pools.model.Slot;

/// The usage ledger's records of pool machines. A pool manager records a run for each `PoolEffect.RecordRun`, and reads
/// the current month's runs before it starts.
public interface MachineRuns {
    /// Records a run. A run is stored only once, even if several managers record it repeatedly. The call does not
    /// block, and a failed write is retried later.
    /// @param type the instance type, such as `t3.large`
    /// @param hourCost the machine's hourly cost, in millionths of the currency unit
    void recordRun(PoolEffect.Run run, String type, long hourCost);

    /// Records the states of a pool's machines, from which the ledger derives their booting, waiting and assigned
    /// hours. Call this method after each change and at least once a minute. It does not block.
    /// @param type the instance type
    /// @param hourCost a machine's hourly cost, in millionths of the currency unit
    void recordSlots(String pool, Collection<Slot> slots, String type, long hourCost, Instant now);

    /// Records that a user's wait for a machine has ended. The call does not block.
    /// @param type the instance type
    void recordWait(String pool, PoolEffect.RecordWait wait, String type);

    /// Returns the pool's runs that ended in the UTC calendar month of `now`, for `PoolState.initial`. Blocks for
    /// at most a few seconds.
    /// @throws IOException if this node's ledger cannot be read; the month's cost is then unknown, and no machine
    ///     should be launched
    List<PoolEffect.Run> endedThisMonth(String pool, Instant now) throws IOException, InterruptedException;
}
