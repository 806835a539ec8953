/// Backs up a whole cluster into one archive, and restores it. Start with `BackupFeature`.
///
/// `NodeBackup` serves the parts of one node, and `ClusterBackup` collects the parts of all nodes. `BackupArchive`
/// describes the layout and reads it. `BackupScheduler` makes scheduled backups. `FilesRestore` and `HomeRestore`
/// restore the parts. The code that stores an archive also encrypts it, using the `age` package.
package org.carrel.feature.backup;
