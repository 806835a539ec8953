package org.carrel.cluster.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http2.DefaultHttp2PingFrame;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.concurrent.TimeUnit;

/// Pings an idle peer connection and closes it if there is no response. This detects peers that disappear without
/// closing the connection, for example after a power failure.
final class KeepAlive extends IdleStateHandler {
    private static final int IDLE_SECONDS = 5;
    private static final int MAX_UNANSWERED_PINGS = 2;
    private int unansweredPings;

    private KeepAlive() {
        super(IDLE_SECONDS, 0, 0, TimeUnit.SECONDS);
    }

    static void install(ChannelPipeline pipeline) {
        pipeline.addLast(new KeepAlive());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        unansweredPings = 0;
        super.channelRead(context, message);
    }

    @Override
    protected void channelIdle(ChannelHandlerContext context, IdleStateEvent event) {
        if (unansweredPings++ < MAX_UNANSWERED_PINGS)
            context.channel().writeAndFlush(new DefaultHttp2PingFrame(unansweredPings));
        else context.close();
    }
}
