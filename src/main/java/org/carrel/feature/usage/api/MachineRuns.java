package org.carrel.feature.usage.api;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.carrel.domain.user.UserId;

/// The usage ledger's records of pool machines. A pool manager records each run when it ends, and reads
/// the current month's runs before it starts.
public interface MachineRuns {
    /// Records a run. A run is stored only once, even if several managers record it repeatedly. The call does not
    /// block, and a failed write is retried later.
    /// @param type the instance type, such as `t3.large`
    /// @param hourCost the machine's hourly cost, in millionths of the currency unit
    void recordRun(MachineRun run, String type, long hourCost);

    /// Records the states of a pool's machines, from which the ledger derives their booting, waiting and assigned
    /// hours. Call this method after each change and at least once a minute. It does not block.
    /// @param slots the observations by slot number
    /// @param type the instance type
    /// @param hourCost a machine's hourly cost, in millionths of the currency unit
    void recordSlots(String pool, Map<Integer, MachineObservation> slots, String type, long hourCost, Instant now);

    /// Records that a user's wait for a machine has ended. The call does not block.
    /// @param given whether the user got a machine
    /// @param type the instance type
    void recordWait(String pool, UserId user, Instant since, Instant end, boolean given, String type);

    /// Returns the pool's runs that ended in the UTC calendar month of `now`. Blocks for
    /// at most a few seconds.
    /// @throws IOException if this node's ledger cannot be read; the month's cost is then unknown, and no machine
    ///     should be launched
    List<MachineRun> endedThisMonth(String pool, Instant now) throws IOException, InterruptedException;
}
