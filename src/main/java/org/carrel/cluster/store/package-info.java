/// The replicated store for all state that nodes share (ADR 59). It has no leader, and both sides of a network
/// partition keep working. Start with `ReplicatedStore`.
///
/// 1. `ReplicatedMap` merges a change into its record, saves the record, and waits briefly for the other nodes.
/// 2. On each other node, `StoreReplication` receives the change through a long poll.
/// 3. That node's `ReplicatedStore` accepts the record only if the sender's role may write it, and passes it on.
///
/// After a restart, the nodes compare `BucketDigests`, and send only the records that may differ (ADR 157).
///
/// To add a kind of record, declare a `RecordType` with a merge function, and open its map while the server starts.
/// The field types in `domain.replication` do most of the merging.
package org.carrel.cluster.store;
