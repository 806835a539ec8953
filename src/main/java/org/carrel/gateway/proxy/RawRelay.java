package org.carrel.gateway.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import org.carrel.gateway.exchange.SwitchingClient;
import org.carrel.gateway.restart.HandoverMessage.Talk;
import org.carrel.gateway.tls.ListenerTls;
import org.carrel.peer.transport.StreamSocketAdapter;
import org.jspecify.annotations.Nullable;

/// Relays bytes between a client and a session after an upgrade to a protocol other than WebSocket. The relay supports
/// half-closing: either side can finish sending and still keep reading.
public final class RawRelay extends ByteRelay {
    private long lastActivityNanos;
    private boolean clientFinished;
    private boolean upstreamFinished;

    public RawRelay(SwitchingClient connection, UpstreamConnection upstream, HeldLease held) {
        super(connection, upstream, held);
        this.lastActivityNanos = connection.loop().now;
        StreamSocketAdapter.allowHalfClosure(client);
        StreamSocketAdapter.allowHalfClosure(this.upstream);
    }

    @Override
    public void fromClient(ByteBuf bytes) {
        lastActivityNanos = connection.loop().now;
        lease.recordInput(bytes.readableBytes());
        toUpstream(bytes);
    }

    @Override
    public void fromUpstream(ByteBuf bytes) {
        lastActivityNanos = connection.loop().now;
        toClient(bytes);
    }

    @Override
    public void clientFinished() {
        clientFinished = true;
        forwardShutdown(upstream);
    }

    @Override
    public void upstreamFinished() {
        upstreamFinished = true;
        forwardShutdown(client);
    }

    private void forwardShutdown(Channel to) {
        ListenerTls.finishOutput(to).addListener(_ -> {
            if (clientFinished && upstreamFinished) {
                client.close();
                upstream.close();
            }
        });
    }

    @Override
    public void tick(long now) {
        if (now - lastActivityNanos > timeouts.response().toNanos()) client.close();
    }

    @Override
    public void recheck() {
        if (!held.isStillAuthenticated() || !lease.stillAllowed()) client.close();
    }

    @Override
    public void drain() {
        client.close();
    }

    @Override
    @Nullable
    Talk handoverState() {
        return null;
    }
}
