package org.carrel.feature.fronts.service;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;

/// Whoever logged in was greeted before that: the greeting of R, or ours in its place, isn't passed on a second time.
final class GreetingSkipper extends ChannelOutboundHandlerAdapter {
    private int left = Qap.GREETING_BYTES;

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        ByteBuf out = (ByteBuf) message;
        int part = Math.min(left, out.readableBytes());
        out.skipBytes(part);
        left -= part;
        context.write(out, promise);
        if (left == 0) context.pipeline().remove(this);
    }
}
