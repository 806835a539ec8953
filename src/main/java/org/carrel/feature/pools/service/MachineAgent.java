package org.carrel.feature.pools.service;

import org.carrel.feature.pools.engine.MachineEngine.Found;
import org.carrel.feature.pools.model.MachineOrder;
import org.carrel.feature.pools.model.PoolEvent;

/// Executes a pool manager's commands for a machine. If the machine runs the Carrel agent, the commands go to that
/// agent. Otherwise this node answers them from what it can observe.
interface MachineAgent {
    /// Sends a command, and blocks for at most a few seconds.
    /// @param epoch the epoch of the pool manager that sends the command
    /// @return `Answered`, `TimedOut`, `OrderRejected` or `Outranked`
    PoolEvent send(Found machine, long epoch, MachineOrder machineOrder);
}
