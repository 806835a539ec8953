package org.carrel.auth.identity;

import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;

/// Proves who somebody is that doesn't speak HTTP. Never blocks: event loops ask it.
public interface ClientLogins {
    /// @param principal may do at most what the proof was made for
    record Login(Principal principal, Standing standing) {}

    Optional<Login> byToken(String token);

    /// @param named in a certificate that was checked; there must be such a user
    /// @param issued a certificate from the time of the name's earlier user is refused
    Optional<Login> byCertificate(UserId named, Instant issued);
}
