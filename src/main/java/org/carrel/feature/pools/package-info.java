/// Carries out what `domain/pool` decides, for each pool of the settings; and the agent inside a machine.
///
///     ManagedPools ── PoolController (one thread decides, keeps nothing) ── MachineEngine: list, launch, end, tag
///        │                └─ MachineAgent ──┬── RemoteMachineAgent ──HTTP, signed──> inside/OwnershipKeeper
///        │                                  └── AgentlessMachine: looks at the machine's web port
///        └─ PoolOverrides: what administrators changed
@org.jspecify.annotations.NullMarked
package org.carrel.feature.pools;
