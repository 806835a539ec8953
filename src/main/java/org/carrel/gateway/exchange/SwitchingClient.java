package org.carrel.gateway.exchange;

import io.netty.channel.Channel;
import java.util.function.Consumer;

/// A client whose request has exclusive use of its connection, so that the connection can switch to another protocol.
public interface SwitchingClient extends GatewayClient {
    Channel channel();

    /// Stops HTTP processing and hands the connection to the relay.
    void become(Relay relay);

    void keepReading(boolean on);

    /// Closes the connection after all output has been sent.
    /// @param clean true if no more input is expected. If false, input is first drained for 2 seconds, because
    ///     closing a socket with unread input would discard the response in transit.
    void closeAfterFlush(boolean clean);

    /// Transfers the connection to the peer server or to a TCP front. The connection still counts toward the
    /// gateway's connection limit.
    /// @param initializer adds the handlers that receive further input
    /// @param head the upgrade response to send to the client
    void transferTo(Consumer<Channel> initializer, String head);
}
