package org.carrel.feature.fronts.service;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.util.ArrayDeque;
import java.util.Deque;

/// Lets a client's bytes on as a bare socket would: none while nobody reads. TLS and WebSockets make several pieces of
/// one read, and some of them come after the reading was stopped. What waits here is what one read brought, 1 MiB at
/// most, since no other begins meanwhile.
final class Paced extends ChannelDuplexHandler {
    private final Deque<ByteBuf> waiting = new ArrayDeque<>();
    private boolean ended;
    private boolean passing;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        waiting.add((ByteBuf) message);
        pass(context);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        // never overtakes what was said before
        if (event instanceof ChannelInputShutdownEvent && !waiting.isEmpty()) ended = true;
        else context.fireUserEventTriggered(event);
    }

    @Override
    public void read(ChannelHandlerContext context) {
        if (!waiting.isEmpty()) {
            pass(context);
            if (!passing) context.fireChannelReadComplete();
        }
        if (waiting.isEmpty()) context.read();
    }

    private void pass(ChannelHandlerContext context) {
        if (passing) return; // whoever gets a piece may ask for the next
        passing = true;
        while (!waiting.isEmpty() && context.channel().config().isAutoRead()) context.fireChannelRead(waiting.remove());
        passing = false;
        if (waiting.isEmpty() && ended) {
            ended = false;
            context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        while (!waiting.isEmpty()) waiting.remove().release();
    }
}
