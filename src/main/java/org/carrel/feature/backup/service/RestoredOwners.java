package org.carrel.feature.backup.service;

import java.io.IOException;
import java.time.Instant;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.auth.identity.Accounts;
import org.carrel.launch.storage.StoredCopies;

/// Keeps a restored home without a label from going to a newcomer who got the user's name after the backup.
/// @param made the time of the backup
public record RestoredOwners(StoredCopies copies, Accounts accounts, Instant made) {
    /// If the name has not changed hands, the node labels the home when it starts and knows all accounts.
    void label(Owner owner) throws IOException {
        if (!(owner instanceof UserId name)) return;
        AccountId then = accounts.idAt(name, made);
        if (accounts.owns(name, then) || then.equals(accounts.idOf(name))) return;
        StoredCopy home = copies.find(name, StoredCopy.Kind.HOME);
        if (home.label().account().isEmpty()) copies.relabel(home, home.label().with(then));
    }
}
