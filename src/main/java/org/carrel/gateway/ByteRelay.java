package org.carrel.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import org.carrel.gateway.restart.Message.Relayed;
import org.carrel.gateway.restart.Message.Talk;
import org.carrel.session.access.Lease;
import org.jspecify.annotations.Nullable;

/// What all relays do: whoever is slow to take bytes stops the reading at the other side, and the end of one connection
/// is the other's.
abstract class ByteRelay implements Relay {
    final SwitchingClient connection;
    final Channel client;
    final Channel upstream;
    final HeldLease held;
    final Lease lease;
    final Limits.Silences silences;
    private final UpstreamConnection upstreamConnection;
    boolean over;

    ByteRelay(SwitchingClient connection, UpstreamConnection upstream, HeldLease held) {
        this.connection = connection;
        this.upstreamConnection = upstream;
        this.client = connection.channel();
        this.upstream = upstream.channel();
        this.held = held;
        this.lease = held.open.lease();
        this.silences = connection.loop().parts.limits.silences();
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
        connection.loop().lateFlushes.add(upstream);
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
        if (over) return;
        end();
        upstream.flush();
        upstream.close();
    }

    @Override
    public final void upstreamClosed() {
        if (over) return;
        end();
        connection.closeAfterFlush(true);
    }

    /// Nothing is carried any more; to be called once.
    void end() {
        over = true;
        lease.connections(-1);
        held.endUse(connection.loop().now);
    }

    @Override
    public final LeaseKey carriedFor() {
        return held.key;
    }

    @Override
    public final void handOver(Departure to) {
        if (over || !to.give(new Relayed(held.key.holder(), talk()), client, upstream)) return;
        end();
        client.close();
        upstream.close();
    }

    /// what whoever goes on with it has to know
    abstract @Nullable Talk talk();
}
