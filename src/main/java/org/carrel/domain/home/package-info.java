/// Decisions about the copies of users' home directories. Every copy on a disk (`StoredCopy`) has a `HomeLabel` that
/// names its account and its `Lineage`. `HomeCheck` decides whether a home may be used and replicated,
/// `StoredCopyDecision`
/// decides what happens to a copy that is in the wrong place, and `SnapshotRetention` decides which snapshots stay.
package org.carrel.domain.home;
