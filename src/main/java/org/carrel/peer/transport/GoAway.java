package org.carrel.peer.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.DefaultHttp2GoAwayFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2GoAwayFrame;
import io.netty.util.AttributeKey;

/// Sends and detects the HTTP/2 GOAWAY frame, which stops new streams and lets existing streams finish (RFC 9113,
/// section 6.8).
final class GoAway extends ChannelInboundHandlerAdapter {
    private static final AttributeKey<Boolean> RECEIVED = AttributeKey.valueOf("carrel.go-away");

    /// Sends GOAWAY with the highest possible stream ID, because new streams may already be in flight.
    static void send(Channel connection) {
        connection.writeAndFlush(new DefaultHttp2GoAwayFrame(Http2Error.NO_ERROR).setExtraStreamIds(Integer.MAX_VALUE));
    }

    static boolean isReceived(Channel connection) {
        return connection.hasAttr(RECEIVED);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof Http2GoAwayFrame)
            context.channel().attr(RECEIVED).set(true);
        context.fireChannelRead(message);
    }
}
