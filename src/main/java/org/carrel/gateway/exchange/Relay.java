package org.carrel.gateway.exchange;

import io.netty.buffer.ByteBuf;

/// Relays both directions of a connection after a protocol upgrade. All methods are called on the event loop that the
/// client and upstream channels share.
public interface Relay {
    /// @param bytes the received data; the relay takes ownership of it
    void fromClient(ByteBuf bytes);

    /// @param bytes the received data; the relay takes ownership of it
    void fromUpstream(ByteBuf bytes);

    void clientReadComplete();

    void upstreamReadComplete();

    void clientWritable();

    void upstreamWritable();

    /// Called when the client has finished sending. The app may still send data to the client.
    void clientFinished();

    void upstreamFinished();

    void clientClosed();

    void upstreamClosed();

    void tick(long now);

    /// Checks the authorization again, and closes the connection if access has been revoked.
    void recheck();

    /// Called when the gateway is shutting down.
    void drain();

    /// Returns the session and user whose traffic is relayed.
    LeaseKey leaseKey();

    /// During a hot restart, hands the client and upstream connections over to the new process. The relay does so
    /// only if it has no buffered data.
    void handOver(GatewayHandoff to);
}
