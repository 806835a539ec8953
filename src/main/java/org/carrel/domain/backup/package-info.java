/// Decisions about backups: which of a user's directories a restore makes the home (`HomeChoice`).
package org.carrel.domain.backup;
