package org.carrel.cluster.claim;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.carrel.base.ConditionTimer;
import org.carrel.domain.machine.NodeName;

/// One gateway's wait for its turn at one task. Only one thread at a time may use an instance.
public final class Claimant {
    private final ClusterTask task;
    private final NodeName local;
    private final ConditionTimer waiting;

    /// @param time a steady clock
    public Claimant(ClusterTask task, NodeName local, InstantSource time) {
        this.task = task;
        this.local = local;
        waiting = new ConditionTimer(time);
    }

    /// Returns whether this gateway may take or keep the task. Call this method regularly while the task is due.
    /// @param record the task's replicated record. Any change of it starts the turns again
    public boolean isMyTurn(List<NodeName> candidates, Optional<TaskClaim> claim, Object record) {
        boolean isHeld = claim.filter(it -> it.isHeldAmong(candidates)).isPresent();
        return task.allows(local, candidates, claim, waiting.elapsed(List.of(record, isHeld)));
    }

    /// Ends the wait, because the task is not due.
    public void reset() {
        waiting.reset();
    }
}
