package org.carrel.gateway.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import org.carrel.gateway.context.GatewayLimits;
import org.carrel.gateway.exchange.GatewayHandoff;
import org.carrel.gateway.exchange.LeaseKey;
import org.carrel.gateway.exchange.Relay;
import org.carrel.gateway.exchange.SwitchingClient;
import org.carrel.gateway.restart.HandoverMessage.Relayed;
import org.carrel.gateway.restart.HandoverMessage.Talk;
import org.carrel.session.access.Lease;
import org.jspecify.annotations.Nullable;

/// The base class of relays, which copy data between a client connection and an upstream connection. If the receiving
/// side cannot keep up, the relay pauses reading from the sending side. If either connection closes, the relay closes
/// the other.
abstract class ByteRelay implements Relay {
    final SwitchingClient connection;
    final Channel client;
    final Channel upstream;
    final HeldLease held;
    final Lease lease;
    final GatewayLimits.Timeouts timeouts;
    private final UpstreamConnection upstreamConnection;
    boolean ended;

    ByteRelay(SwitchingClient connection, UpstreamConnection upstream, HeldLease held) {
        this.connection = connection;
        this.upstreamConnection = upstream;
        this.client = connection.channel();
        this.upstream = upstream.channel();
        this.held = held;
        this.lease = held.open.lease();
        this.timeouts = connection.loop().parts.limits.timeouts();
        lease.connections(1);
    }

    final void toUpstream(ByteBuf bytes) {
        upstream.write(bytes, upstream.voidPromise());
        if (!upstream.isWritable()) connection.keepReading(false);
    }

    final void toClient(ByteBuf bytes) {
        connection.write(bytes);
        if (!client.isWritable()) upstreamConnection.keepReading(false);
    }

    @Override
    public final void clientReadComplete() {
        connection.loop().deferredFlushes.add(upstream);
    }

    @Override
    public final void upstreamReadComplete() {
        connection.flushLate();
    }

    @Override
    public final void clientWritable() {
        upstreamConnection.keepReading(client.isWritable());
    }

    @Override
    public final void upstreamWritable() {
        connection.keepReading(upstream.isWritable());
    }

    @Override
    public final void clientClosed() {
        if (ended) return;
        end();
        upstream.flush();
        upstream.close();
    }

    @Override
    public final void upstreamClosed() {
        if (ended) return;
        end();
        connection.closeAfterFlush(true);
    }

    /// Stops relaying and releases the lease. Must be called only once.
    void end() {
        ended = true;
        lease.connections(-1);
        held.endUse(connection.loop().now);
    }

    @Override
    public final LeaseKey leaseKey() {
        return held.key;
    }

    @Override
    public final void handOver(GatewayHandoff to) {
        if (ended || !to.tryHandOver(new Relayed(held.key.holder(), handoverState()), client, upstream)) return;
        end();
        client.close();
        upstream.close();
    }

    /// Returns the protocol state that the new Carrel process needs to continue this relay after a hot restart.
    /// Returns null if the relay has no such state.
    abstract @Nullable Talk handoverState();
}
