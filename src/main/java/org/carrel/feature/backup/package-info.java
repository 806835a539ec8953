/// Backs up a whole cluster into one archive, and restores it.
///
/// `NodeBackup` serves the parts of one node, and `ClusterBackup` collects the parts of all nodes. `BackupArchive`
/// describes the layout and reads it. `BackupScheduler` makes scheduled backups. `FilesRestore` and `HomeRestore` put
/// parts back. The code that stores an archive also encrypts it, with `org.carrel.age`.
package org.carrel.feature.backup;
