package org.carrel.peer.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.carrel.peer.transport.PeerServerCounters.RejectionReason;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads one join request, sends the response and closes the connection. In `carrel-join/1`, each message is a two-byte
/// length followed by JSON (`JoinMessages.Join`, `JoinMessages.Joined`).
final class JoinRequestHandler extends SimpleChannelInboundHandler<ByteBuf> {
    static final String ALPN = "carrel-join/1";
    static final int MAX_MESSAGE_BYTES = 8 << 10;
    private static final Logger log = LoggerFactory.getLogger(JoinRequestHandler.class);
    private static final int READ_TIMEOUT_SECONDS = 5;

    private final PeerServer server;
    private final JoinServer joinServer;
    private boolean requestReceived;

    private JoinRequestHandler(PeerServer server, JoinServer joinServer) {
        this.server = server;
        this.joinServer = joinServer;
    }

    static void install(PeerServer server, Channel channel) {
        if (server.joins.isEmpty() || !server.joins.get().tryAcquire()) {
            server.counts.countRejection(RejectionReason.JOIN);
            channel.close();
            return;
        }
        JoinServer joinServer = server.joins.get();
        channel.closeFuture().addListener(_ -> joinServer.release());
        channel.pipeline()
                .addLast(
                        new ReadTimeoutHandler(READ_TIMEOUT_SECONDS, TimeUnit.SECONDS),
                        new LengthFieldBasedFrameDecoder(MAX_MESSAGE_BYTES, 0, 2, 0, 2),
                        new LengthFieldPrepender(2),
                        new JoinRequestHandler(server, joinServer));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf message) {
        if (requestReceived) {
            reject(context);
            return;
        }
        requestReceived = true;
        context.pipeline().remove(ReadTimeoutHandler.class);
        byte[] request = ByteBufUtil.getBytes(message);
        InetAddress from = ((InetSocketAddress) context.channel().remoteAddress()).getAddress();
        Thread.ofVirtual().name("door-join").start(() -> respond(context, from, request));
    }

    private void respond(ChannelHandlerContext context, InetAddress from, byte[] request) {
        try {
            JoinServer.Response response = joinServer.handle(from, request);
            if (!response.accepted()) server.counts.countRejection(RejectionReason.JOIN);
            context.writeAndFlush(Unpooled.wrappedBuffer(response.body())).addListener(ChannelFutureListener.CLOSE);
        } catch (IOException | RuntimeException broken) {
            log.error("internal error while handling a join request from={}", from.getHostAddress(), broken);
            reject(context);
        }
    }

    private void reject(ChannelHandlerContext context) {
        server.counts.countRejection(RejectionReason.JOIN);
        context.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // The read timed out, or the message was too long.
        reject(context);
    }
}
