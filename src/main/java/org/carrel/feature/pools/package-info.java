/// Manages pools of cloud machines, and assigns the machines to users. Start with `PoolsFeature`.
///
/// * `ManagedPools` runs a `PoolController` for each pool, and `PoolOverrides` holds administrators' changes.
/// * A controller stores nothing. One virtual thread makes its decisions with `PoolState`, and other threads make its
///   calls.
/// * A `MachineEngine` lists, launches, tags and terminates machines.
/// * A `MachineAgent` contacts one machine. `RemoteMachineAgent` sends signed HTTP requests to the machine's
///   `PoolMachineAgentServer`, whereas `AgentlessMachine` probes the machine's web port.
@org.jspecify.annotations.NullMarked
package org.carrel.feature.pools;
