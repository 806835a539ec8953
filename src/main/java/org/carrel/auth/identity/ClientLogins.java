package org.carrel.auth.identity;

import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;

/// Authenticates clients that do not use HTTP. No method blocks, because event loops call them.
public interface ClientLogins {
    /// @param principal the user, limited to the scopes of the credential
    record Login(Principal principal, CredentialStatus credentialStatus) {}

    Optional<Login> byToken(String token);

    /// @param user the user name in a verified certificate; the user must exist
    /// @param issued when the certificate was issued; a certificate issued to an earlier holder of the name is
    ///     rejected
    Optional<Login> byCertificate(UserId user, Instant issued);
}
