package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.util.Optional;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.user.AccountRule;
import org.carrel.domain.user.Owner;

/// A server that runs on the machine already, started by somebody else, in which every account has a session of its
/// own: RStudio's `rserver`.
/// @param server   where it listens, on every machine that has it
/// @param key      path of the file by which users' sign-ons are signed; the same file on all machines
/// @param accounts who has which account of the machine, at least one; who has none may not use the app
public record Attachment(Endpoint server, String key, AccountRule accounts) {
    public Attachment {
        require(key.startsWith("/"), "the path of the key file must be absolute, not " + key);
        require(!accounts.isEmpty(), "at least one user must be mapped to a system account");
    }

    /// The same server, reached elsewhere.
    public Attachment at(Endpoint other) {
        return new Attachment(other, key, accounts);
    }

    /// @return empty when this user has none
    public Optional<String> accountOf(Owner user) {
        return accounts.accountOf(user);
    }
}
