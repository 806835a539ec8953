package org.carrel.gateway;

import io.netty.channel.Channel;
import java.util.function.Consumer;

/// A client whose request has exclusive use of its connection, so that the connection can switch to another protocol.
interface SwitchingClient extends GatewayClient {
    Channel channel();

    /// Stops HTTP processing and hands the connection to the relay.
    void become(Relay relay);

    void keepReading(boolean on);

    /// Closes the connection after all output has been sent. Closing a socket that has unread input would discard
    /// the response in transit.
    /// @param clean whether no more input is expected; otherwise input is drained for 2 seconds
    void closeAfterFlush(boolean clean);

    /// Transfers the connection to the peer server or a front. It still counts toward the gateway's connection
    /// limit.
    /// @param initializer adds the handlers that receive further input
    /// @param head the upgrade response to send to the client
    void transferTo(Consumer<Channel> initializer, String head);
}
