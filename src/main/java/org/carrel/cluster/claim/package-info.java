/// Chooses one gateway for a task, without a leader. ADR 106 states when a task can still run twice.
///
/// 1. After `RunningNode.awaitSharedState`, `Gateways` lists the candidates.
/// 2. The feature reads a `TaskClaim` from its own replicated record.
/// 3. `ClusterTask` decides whether this gateway may take the task. A `Claimant` measures the wait for its turn.
/// 4. The feature writes its claim, waits for replication, and starts only if the merge has kept that claim.
package org.carrel.cluster.claim;
