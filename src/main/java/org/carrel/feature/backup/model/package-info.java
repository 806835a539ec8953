/// Decisions about backups. `BackupRetention` selects the scheduled backups to delete, and `HomeChoice` selects which
/// of a user's directories is restored as the home.
package org.carrel.feature.backup.model;
