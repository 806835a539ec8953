package org.carrel.peer.transport;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// Forwards the data that one channel receives to another channel, with back-pressure. Each direction can be shut down
/// separately. When one channel closes, the other is closed after its pending writes. Both channels must use the same
/// event loop.
final class ChannelRelay extends ChannelInboundHandlerAdapter {
    private final Channel other;
    private @Nullable Future<?> outputShutdown;

    ChannelRelay(Channel other) {
        this.other = other;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        other.write(message, other.voidPromise());
        if (!other.isWritable()) {
            other.flush();
            if (!other.isWritable()) context.channel().config().setAutoRead(false);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        other.flush();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (other.isActive()) other.config().setAutoRead(context.channel().isWritable());
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof ChannelInputShutdownEvent)) return;
        outputShutdown = StreamSocketAdapter.endOutput(other);
        outputShutdown.addListener(_ -> {
            ChannelRelay reverse = other.pipeline().get(ChannelRelay.class);
            if (reverse == null || reverse.outputShutdown == null || !reverse.outputShutdown.isDone()) return;
            other.close();
            context.close();
        });
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (other.isActive()) other.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> other.close());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }
}
