/// The one replicated store for everything that all nodes must know (ADR 59). Start with `ReplicatedStore`.
///
/// To add a kind of record, declare a `RecordType` with a merge function, and open its `ReplicatedMap` while the server
/// starts. The fields in `domain.replication` do most of the merging. `remote.StoreReplication` carries the changes
/// between nodes.
package org.carrel.cluster.store;
