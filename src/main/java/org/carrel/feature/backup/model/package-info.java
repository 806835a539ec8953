/// Decisions about backups: which scheduled backups to delete (`BackupRetention`), and which of a user's directories a
/// restore makes the home (`HomeChoice`).
package org.carrel.feature.backup.model;
