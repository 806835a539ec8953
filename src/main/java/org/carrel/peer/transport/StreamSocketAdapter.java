package org.carrel.peer.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2ResetFrame;
import io.netty.util.AttributeKey;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;

/// Makes an HTTP/2 stream between nodes behave like a socket that carries bytes and supports half-closing. See RFC
/// 9113, sections 5.1 and 6.1 (`END_STREAM`).
public final class StreamSocketAdapter extends ChannelDuplexHandler {
    private static final AttributeKey<Boolean> HALF_CLOSURE = AttributeKey.valueOf("carrel.half-closure");
    private static final AttributeKey<OutputShutdown> OUTPUT_SHUTDOWN = AttributeKey.valueOf("carrel.own-end");
    private static final Object END = new Object();

    /// Shuts down the output of a channel whose bytes are wrapped in another protocol, such as TLS or WebSocket.
    public interface OutputShutdown {
        /// @return a future that completes once all pending writes and the shutdown have been sent
        Future<?> endOutput();
    }

    StreamSocketAdapter() {}

    /// Makes the end of input fire a `ChannelInputShutdownEvent` instead of closing the channel.
    public static void allowHalfClosure(Channel channel) {
        channel.attr(HALF_CLOSURE).set(true);
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    }

    public static void setOutputShutdown(Channel channel, OutputShutdown end) {
        channel.attr(OUTPUT_SHUTDOWN).set(end);
    }

    /// Shuts down the output of a socket or stream after all pending writes.
    /// @return a future that completes once the shutdown has been sent
    public static Future<?> endOutput(Channel channel) {
        OutputShutdown custom = channel.attr(OUTPUT_SHUTDOWN).get();
        if (custom != null) return custom.endOutput();
        if (!(channel instanceof DuplexChannel socket)) return channel.writeAndFlush(END);
        ChannelPromise ended = channel.newPromise();
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER)
                .addListener(_ -> socket.shutdownOutput().addListener(_ -> ended.trySuccess()));
        return ended;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof Http2DataFrame data) {
            boolean last = data.isEndStream();
            ByteBuf bytes = data.content();
            if (bytes.isReadable()) context.fireChannelRead(bytes);
            else bytes.release();
            if (last) onInputEnded(context);
        } else if (message instanceof Http2ResetFrame) {
            ReferenceCountUtil.release(message);
            context.close();
        } else ReferenceCountUtil.release(message);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof Http2ResetFrame) context.close();
        else context.fireUserEventTriggered(event);
    }

    /// Closes a failed stream, like a socket that was reset.
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }

    private static void onInputEnded(ChannelHandlerContext context) {
        if (Boolean.TRUE.equals(context.channel().attr(HALF_CLOSURE).get()))
            context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        else context.close();
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        // Empty buffers are also sent, because callers use them to learn when earlier writes have completed.
        if (message instanceof ByteBuf bytes) {
            context.write(new DefaultHttp2DataFrame(bytes), promise);
        } else if (message == END) context.write(new DefaultHttp2DataFrame(true), promise);
        else context.write(message, promise);
    }
}
