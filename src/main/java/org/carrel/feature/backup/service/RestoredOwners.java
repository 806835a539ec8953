package org.carrel.feature.backup.service;

import java.io.IOException;
import java.time.Instant;
import org.carrel.auth.identity.Accounts;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.launch.storage.StoredCopies;

/// Labels restored homes with their original account. Without a label, a home could go to a new user who was given the
/// same name after the backup.
/// @param backupTime the time of the backup
public record RestoredOwners(StoredCopies copies, Accounts accounts, Instant backupTime) {
    /// If the user name has passed to a different account since the backup, labels the home directory with the
    /// original account. Other home directories get their labels at startup, once the node knows all accounts.
    void label(Owner owner) throws IOException {
        if (!(owner instanceof UserId name)) return;
        AccountId originalAccount = accounts.idAt(name, backupTime);
        if (accounts.owns(name, originalAccount) || originalAccount.equals(accounts.idOf(name))) return;
        StoredCopy home = copies.find(name, StoredCopy.Kind.HOME);
        if (home.label().account().isEmpty()) copies.relabel(home, home.label().with(originalAccount));
    }
}
