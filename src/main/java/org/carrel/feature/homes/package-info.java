/// Locates and moves users' home directories, and replicates them so that they survive the loss of a disk (ADR 18).
/// Start with `HomesFeature`. The decisions are in `model` and `domain.home`.
///
/// * `HomeRegistry` records each home's node, and `LocalHomes` provides these locations to placement.
/// * `LocalHomeService` moves homes. `MoveAdviser` starts a move when a session needs one (ADR 160).
/// * `LocalDrainService` evacuates this node, and reports what still depends on it.
/// * `Replicator` checks this node's homes at least every 15 seconds, and sends them on virtual threads.
/// * `LocalReplicaService` stores the replicas of other nodes' homes, and deletes expired snapshots.
/// * `HomeReconciler` sets aside copies that are misplaced or whose account is gone, and returns copies to their
///   owners.
///
/// The periodic work of the last three runs on the threads `replicas`, `snapshots` and `homes`.
package org.carrel.feature.homes;
