/// Where users' files are, how they move, and how they survive the loss of a disk (ADR 18). The decisions are in
/// `domain.home`.
///
/// * `HomeRegistry` knows each home's node, and `LocalHomes` answers for placements.
/// * `LocalHomeService` moves homes.
/// * `Replicator` checks this node's homes and sends them. `LocalReplicaService` receives and stores the replicas of
///   others.
/// * `HomeReconciler` sets aside the copies that are in the wrong place or whose account is gone, and returns them.
package org.carrel.feature.homes;
