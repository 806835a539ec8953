package org.carrel.session.access;

import static org.carrel.domain.Require.require;

/// A client of a front, as its gateway tells other nodes of it. For people to see: nothing is allowed by it.
/// @param id      of this one connection, chosen by its gateway; 1 to 40 characters
/// @param gateway the name of that node
/// @param address from where it comes, with its port, and as whom where that was proved; at most 200 characters
public record FrontClient(String id, String gateway, String address) {
    public static final int ADDRESS_MOST = 200;

    public FrontClient {
        require(!id.isEmpty() && id.length() <= 40, "a connection ID must have 1 to 40 characters");
        require(gateway.length() <= 100 && address.length() <= ADDRESS_MOST, "the client address is too long");
    }
}
