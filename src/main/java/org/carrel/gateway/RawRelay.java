package org.carrel.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import org.carrel.cluster.transport.StreamBytes;
import org.carrel.gateway.restart.Message.Talk;
import org.carrel.gateway.tls.ListenerTls;
import org.jspecify.annotations.Nullable;

/// Bytes both ways, after an upgrade to something that isn't a WebSocket. Each direction ends by itself: whoever has
/// finished sending may go on reading.
final class RawRelay extends ByteRelay {
    private long lastMove;
    private boolean clientFinished;
    private boolean upstreamFinished;

    RawRelay(SwitchingClient connection, UpstreamConnection upstream, HeldLease held) {
        super(connection, upstream, held);
        this.lastMove = connection.loop().now;
        StreamBytes.allowHalfClosure(client);
        StreamBytes.allowHalfClosure(this.upstream);
    }

    @Override
    public void fromClient(ByteBuf bytes) {
        lastMove = connection.loop().now;
        lease.sawInput(bytes.readableBytes());
        toUpstream(bytes);
    }

    @Override
    public void fromUpstream(ByteBuf bytes) {
        lastMove = connection.loop().now;
        toClient(bytes);
    }

    @Override
    public void clientFinished() {
        clientFinished = true;
        passEnd(upstream);
    }

    @Override
    public void upstreamFinished() {
        upstreamFinished = true;
        passEnd(client);
    }

    private void passEnd(Channel to) {
        ListenerTls.finishOutput(to).addListener(_ -> {
            if (clientFinished && upstreamFinished) {
                client.close();
                upstream.close();
            }
        });
    }

    @Override
    public void tick(long now) {
        if (now - lastMove > silences.answer().toNanos()) client.close();
    }

    @Override
    public void recheck() {
        if (!held.isStillProved() || !lease.stillAllowed()) client.close();
    }

    @Override
    public void drain() {
        client.close();
    }

    @Override
    @Nullable
    Talk talk() {
        return null;
    }
}
