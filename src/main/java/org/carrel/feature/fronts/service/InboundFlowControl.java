package org.carrel.feature.fronts.service;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.util.ArrayDeque;
import java.util.Deque;

/// Queues inbound data while reading is paused, so that a TLS or WebSocket channel behaves like a plain socket.
///
/// The TLS and WebSocket decoders split one socket read into several buffers. Some of those buffers can arrive after
/// the pause. No new read starts until the queue is empty, so the queue holds at most one read (1 MiB).
final class InboundFlowControl extends ChannelDuplexHandler {
    private final Deque<ByteBuf> waiting = new ArrayDeque<>();
    private boolean inputEnded;
    private boolean forwarding;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        waiting.add((ByteBuf) message);
        forward(context);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        // The end of input must not overtake queued data.
        if (event instanceof ChannelInputShutdownEvent && !waiting.isEmpty()) inputEnded = true;
        else context.fireUserEventTriggered(event);
    }

    @Override
    public void read(ChannelHandlerContext context) {
        if (!waiting.isEmpty()) {
            forward(context);
            if (!forwarding) context.fireChannelReadComplete();
        }
        if (waiting.isEmpty()) context.read();
    }

    private void forward(ChannelHandlerContext context) {
        if (forwarding) return; // The next handler may call read() reentrantly.
        forwarding = true;
        while (!waiting.isEmpty() && context.channel().config().isAutoRead()) context.fireChannelRead(waiting.remove());
        forwarding = false;
        if (waiting.isEmpty() && inputEnded) {
            inputEnded = false;
            context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        while (!waiting.isEmpty()) waiting.remove().release();
    }
}
