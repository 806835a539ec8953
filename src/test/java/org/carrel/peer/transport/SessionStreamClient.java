package org.carrel.peer.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.util.concurrent.Future;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.session.access.AccessRequest.Traffic;
import org.jspecify.annotations.Nullable;

/// A test client that acts as the gateway's end of a connection to a session on another node.
public final class SessionStreamClient extends ChannelInboundHandlerAdapter {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final BlockingQueue<Byte> bytes = new LinkedBlockingQueue<>();
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private @Nullable Channel channel;

    public static SessionStreamClient open(
            EventLoop loop, SocketAddress peer, ClusterTrust gateway, UserId user, SessionId session) {
        return open(loop, new RemoteConnections(loop, EpollSocketChannel.class, gateway), peer, user, session);
    }

    static SessionStreamClient open(
            EventLoop loop, RemoteConnections connections, SocketAddress peer, UserId user, SessionId session) {
        return open(loop, connections, peer, new SessionStreamHeader(session, user, Traffic.TCP));
    }

    static SessionStreamClient open(
            EventLoop loop, RemoteConnections connections, SocketAddress peer, SessionStreamHeader preface) {
        SessionStreamClient client = new SessionStreamClient();
        CompletableFuture<Channel> opened = new CompletableFuture<>();
        loop.execute(() -> connections.open(peer, preface, TIMEOUT, client).addListener((Future<Channel> done) -> {
            if (done.isSuccess()) opened.complete(done.getNow());
            else opened.completeExceptionally(done.cause());
        }));
        client.channel = opened.orTimeout(20, TimeUnit.SECONDS).join();
        return client;
    }

    public Channel channel() {
        return Objects.requireNonNull(channel);
    }

    public void send(String text) {
        channel().writeAndFlush(Unpooled.copiedBuffer(text, UTF_8));
    }

    public String read(int count) throws InterruptedException {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < count; i++) {
            Byte next = bytes.poll(20, TimeUnit.SECONDS);
            if (next == null) break;
            text.append((char) next.byteValue());
        }
        return text.toString();
    }

    public CompletableFuture<Boolean> closed() {
        return closed;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        while (in.isReadable()) bytes.add(in.readByte());
        in.release();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        closed.complete(true);
    }
}
