package org.carrel.feature.pools.service;

import org.carrel.feature.pools.model.MachineOrder;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.engine.MachineEngine.Found;

/// Who answers for a machine: the agent inside it, or, where there is none, whoever looks at it from here.
interface MachineAgent {
    /// Blocks for some seconds at most.
    /// @param epoch of the manager that gives the order
    /// @return `Answered`, `Silent`, `Unheeded` or `Outranked`
    PoolEvent tell(Found machine, long epoch, MachineOrder machineOrder);
}
