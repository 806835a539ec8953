/// Tracks which nodes belong to the cluster and which are unreachable, using Apache Pekko. Start with `Membership`,
/// which runs on its own thread.
///
/// 1. `PeerDiscovery` finds peers through multicast DNS, the settings or a file.
/// 2. The node asks each peer which cluster it belongs to. `ClusterFormation` then decides whether to join, found a
///    cluster, merge or wait.
/// 3. Members exchange `NodeGossip`. `MemberStates` combines it with each member's `PhiFailureDetector`.
///    `PauseDetector` keeps a paused node from blaming its peers for missed heartbeats.
///
/// An unreachable node remains a member unless an administrator runs `carrel forget`.
package org.carrel.peer.membership;
