package org.carrel.peer.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2PingFrame;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.concurrent.TimeUnit;

/// Pings an idle peer connection and closes it if there is no response. This detects peers that disappear without
/// closing the connection, for example after a power failure.
final class KeepAlive extends IdleStateHandler {
    private static final long TIMEOUT_MILLIS = 15_000;

    private final int maxPings;
    private int unansweredPings;

    private KeepAlive(int maxPings) {
        super(TIMEOUT_MILLIS / (maxPings + 1), 0, 0, TimeUnit.MILLISECONDS);
        this.maxPings = maxPings;
    }

    static KeepAlive forClient() {
        return new KeepAlive(2);
    }

    /// The server waits longer before it pings, so on a healthy connection only the client does.
    static KeepAlive forServer() {
        return new KeepAlive(1);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        unansweredPings = 0;
        super.channelRead(context, message);
    }

    @Override
    protected void channelIdle(ChannelHandlerContext context, IdleStateEvent event) {
        if (unansweredPings++ < maxPings) context.channel().writeAndFlush(new DefaultHttp2PingFrame(unansweredPings));
        else context.close();
    }
}
