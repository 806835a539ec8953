package org.carrel.feature.pools.service;

import org.carrel.feature.pools.engine.MachineEngine.Found;
import org.carrel.feature.pools.model.MachineOrder;
import org.carrel.feature.pools.model.PoolEvent;

/// Executes a pool manager's commands for a machine, either through the agent on that machine or by observing it from
/// this node.
interface MachineAgent {
    /// Sends a command, and blocks for at most a few seconds.
    /// @param epoch the epoch of the pool manager that sends the command
    /// @return `Answered`, `Silent`, `Unheeded` or `Outranked`
    PoolEvent send(Found machine, long epoch, MachineOrder machineOrder);
}
