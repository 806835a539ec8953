package org.carrel.feature.fronts.service;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;

/// Drops the replica's Rserve greeting before it reaches the client. Carrel has already sent its own greeting during
/// the login.
final class GreetingSkipper extends ChannelOutboundHandlerAdapter {
    private int remaining = Qap.GREETING_BYTES;

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        ByteBuf out = (ByteBuf) message;
        int part = Math.min(remaining, out.readableBytes());
        out.skipBytes(part);
        remaining -= part;
        context.write(out, promise);
        if (remaining == 0) context.pipeline().remove(this);
    }
}
