package org.carrel.session.access;

import static org.carrel.domain.Require.require;

/// Describes a client of a TCP front to other nodes. The values are only for display and are never used for access
/// decisions.
/// @param id the connection's ID, 1 to 40 characters chosen by the gateway
/// @param gateway the name of the gateway node
/// @param address the client's address and port, in at most 200 characters. For an authenticated client, the text also
///     includes the user name
public record FrontClient(String id, String gateway, String address) {
    public static final int MAX_ADDRESS_LENGTH = 200;

    public FrontClient {
        require(!id.isEmpty() && id.length() <= 40, "a connection ID must have 1 to 40 characters");
        require(gateway.length() <= 100 && address.length() <= MAX_ADDRESS_LENGTH, "the client address is too long");
    }
}
