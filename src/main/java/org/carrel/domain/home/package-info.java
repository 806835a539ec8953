/// Describes the copies of users' home directories. Each `StoredCopy` has a `HomeLabel` that names its account and
/// its `Lineage`, and `SnapshotRetention` decides which snapshots to keep. The other decisions about homes are in
/// `feature.homes.model`.
package org.carrel.domain.home;
