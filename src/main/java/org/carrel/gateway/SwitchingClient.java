package org.carrel.gateway;

import io.netty.channel.Channel;

/// A client whose request has a connection to itself, which can therefore switch to another protocol.
interface SwitchingClient extends Client {
    Channel channel();

    /// From now on the connection isn't HTTP.
    void become(Relay begun);

    void keepReading(boolean on);

    /// Closes when the client has taken everything. Closing with unread bytes would destroy the answer on its way.
    /// @param clean nothing more is expected from it; else what it still sends is read for 2 s
    void closeAfterFlush(boolean clean);
}
