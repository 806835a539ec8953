package org.carrel.auth.identity;

import java.net.InetSocketAddress;
import java.util.Optional;
import org.carrel.domain.user.Principal;

/// The client of a connection to a TCP front.
/// @param by the user authenticated by a token, certificate or cookie, or empty if the client was allowed by its
///     address
/// @param protocol the connection's transport
/// @param credentialStatus tracks whether the credential is still valid
public record Caller(
        InetSocketAddress address, Optional<Principal> by, Protocol protocol, CredentialStatus credentialStatus) {
    public enum Protocol {
        /// An unencrypted TCP connection.
        PLAIN,
        TLS,
        WEBSOCKET;
    }

    /// Returns a caller that was allowed by its address.
    public static Caller plain(InetSocketAddress address) {
        return new Caller(address, Optional.empty(), Protocol.PLAIN, CredentialStatus.ALWAYS_VALID);
    }
}
