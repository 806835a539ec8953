package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.util.Optional;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.SystemAccountMapping;

/// A server that runs on the node independently of Carrel, such as RStudio's `rserver`. The server gives each system
/// account its own session.
/// @param server the server's address, which is the same on every node that runs the server
/// @param key the path of the key file that signs users' sign-in cookies. The file must be the same on all nodes
/// @param accounts maps at least one user to a system account. Users without a system account cannot use the app
public record Attachment(Endpoint server, String key, SystemAccountMapping accounts) {
    public Attachment {
        require(key.startsWith("/"), "the path of the key file must be absolute, not " + key);
        require(!accounts.isEmpty(), "at least one user must be mapped to a system account");
    }

    /// Returns a copy with a different server address.
    public Attachment at(Endpoint other) {
        return new Attachment(other, key, accounts);
    }

    /// Returns the user's system account, or empty if the user has none.
    public Optional<String> accountOf(Owner user) {
        return accounts.accountOf(user);
    }
}
