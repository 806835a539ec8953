package org.carrel.peer.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.util.concurrent.PromiseCombiner;
import org.jspecify.annotations.Nullable;

/// Carries a byte stream in binary WebSocket frames. Frame and message boundaries have no meaning, because proxies may
/// split and merge frames. A text frame shows that the other end is not a Carrel node.
///
/// To other handlers the channel behaves like a socket: it has the socket's writability, and each frame is forwarded as
/// soon as it arrives.
final class PeerWebSocketCodec extends ChannelDuplexHandler {
    /// The maximum payload of one frame, in either direction.
    static final int MAX_FRAME_BYTES = 64 * 1024;

    static final String PROTOCOL = "carrel-door";

    private byte @Nullable [] pendingPong;

    /// Adds the codec to a pipeline that already has a WebSocket decoder and encoder.
    static void install(Channel channel) {
        channel.pipeline().addLast(new PeerWebSocketCodec());
    }

    private PeerWebSocketCodec() {}

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        switch (message) {
            case BinaryWebSocketFrame bytes -> forward(context, bytes.content());
            case ContinuationWebSocketFrame bytes -> forward(context, bytes.content());
            case PingWebSocketFrame ping -> {
                pendingPong = ByteBufUtil.getBytes(ping.content());
                ping.release();
                sendPong(context);
            }
            case PongWebSocketFrame pong -> pong.release();
            case WebSocketFrame other -> {
                // This is a close frame or a text frame.
                other.release();
                context.close();
            }
            default -> context.fireChannelRead(message);
        }
    }

    /// Answers only the latest ping while the peer is not reading, so that pongs cannot fill the memory. Source:
    /// RFC 6455 5.5.3.
    private void sendPong(ChannelHandlerContext context) {
        byte[] payload = pendingPong;
        if (payload == null || !context.channel().isWritable()) return;
        pendingPong = null;
        context.writeAndFlush(new PongWebSocketFrame(Unpooled.wrappedBuffer(payload)));
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        sendPong(context);
        context.fireChannelWritabilityChanged();
    }

    private static void forward(ChannelHandlerContext context, ByteBuf bytes) {
        if (bytes.isReadable()) context.fireChannelRead(bytes);
        else bytes.release();
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        // The TLS handler writes empty buffers to learn when earlier writes have completed. Sending them as frames
        // would make the peer reply with empty frames.
        if (!(message instanceof ByteBuf bytes) || !bytes.isReadable()) {
            context.write(message, promise);
            return;
        }
        if (bytes.readableBytes() <= MAX_FRAME_BYTES) {
            context.write(new BinaryWebSocketFrame(bytes), promise);
            return;
        }
        PromiseCombiner all = new PromiseCombiner(context.executor());
        while (bytes.isReadable())
            all.add(context.write(new BinaryWebSocketFrame(
                    bytes.readRetainedSlice(Math.min(MAX_FRAME_BYTES, bytes.readableBytes())))));
        bytes.release();
        all.finish(promise);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // A frame was malformed or too long.
        context.close();
    }
}
