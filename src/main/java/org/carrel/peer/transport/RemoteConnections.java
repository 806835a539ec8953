package org.carrel.peer.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.Role;

/// Opens connections to sessions on other nodes. After the stream header has been accepted, the channel behaves like a
/// connection to a local session. Each instance belongs to one event loop of a gateway and may be used only on that
/// loop.
public final class RemoteConnections {
    /// A safety limit that is above the size of any real cluster.
    private static final int MAX_PEERS = 1_000;

    private final EventLoop loop;
    private final Class<? extends Channel> channelClass;
    private final PeerProtocol protocol;
    private final PeerTls peerTls;
    private final Map<SocketAddress, PeerConnection> connections = new HashMap<>();

    /// @param channelClass the TCP channel class that matches the event loop
    public RemoteConnections(EventLoop loop, Class<? extends Channel> channelClass, ClusterTrust trust) {
        this(loop, channelClass, trust, PeerProtocol.SESSION);
    }

    RemoteConnections(
            EventLoop loop, Class<? extends Channel> channelClass, ClusterTrust trust, PeerProtocol protocol) {
        this.protocol = protocol;
        this.loop = loop;
        this.channelClass = channelClass;
        this.peerTls = PeerTls.client(trust.mutual(Role.ALL), protocol);
    }

    /// Opens a stream that supports closing, half-closing and back-pressure like a socket.
    /// @param handler added once the stream is open
    /// @return a future that fails with `StreamRefusedException` if the peer rejects the stream, with
    ///     `PeerUnavailableException` if Carrel is not serving on the peer, or with another exception if the peer
    ///     is unreachable
    public Future<Channel> open(
            SocketAddress peer, SessionStreamHeader header, Duration timeout, ChannelHandler handler) {
        return open(peer, Role.ALL, Optional.of(header), timeout, handler);
    }

    /// @param roles the peer must have one of these roles
    Future<Channel> open(
            SocketAddress peer,
            Set<Role> roles,
            Optional<SessionStreamHeader> header,
            Duration timeout,
            ChannelHandler handler) {
        if (connections.size() >= MAX_PEERS && !connections.containsKey(peer))
            return loop.newFailedFuture(new IOException("cannot connect to more than " + MAX_PEERS + " nodes"));
        PeerConnection connection =
                connections.computeIfAbsent(peer, it -> new PeerConnection(loop, channelClass, peerTls, protocol, it));
        Promise<Channel> opened = loop.newPromise();
        HeaderExchange exchange = new HeaderExchange(opened, handler);
        connection
                .open(roles, new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel stream) {
                        stream.pipeline().addLast(new StreamSocketAdapter(), exchange);
                    }
                })
                .addListener((Future<Channel> done) -> {
                    if (done.isSuccess()) exchange.sendHeader(done.getNow(), header, timeout);
                    else opened.tryFailure(done.cause());
                });
        return opened;
    }

    /// Returns whether the process at the other end of the channel is being replaced. Such a channel should be
    /// closed as soon as possible.
    public static boolean isPeerDraining(Channel opened) {
        Channel connection = opened.parent();
        return connection != null && GoAway.isReceived(connection);
    }

    /// Sends the stream header and waits for the status byte.
    private static final class HeaderExchange extends ChannelInboundHandlerAdapter {
        private final Promise<Channel> opened;
        private final ChannelHandler handler;

        HeaderExchange(Promise<Channel> opened, ChannelHandler handler) {
            this.opened = opened;
            this.handler = handler;
        }

        void sendHeader(Channel stream, Optional<SessionStreamHeader> header, Duration timeout) {
            stream.write(new DefaultHttp2HeadersFrame(
                    new DefaultHttp2Headers().method("CONNECT").authority("session")));
            if (header.isPresent()) {
                ByteBuf bytes = stream.alloc().directBuffer(256);
                header.get().write(bytes);
                stream.write(bytes);
            }
            stream.flush();
            ScheduledFuture<?> timeoutTask = stream.eventLoop()
                    .schedule(
                            () -> fail(
                                    stream,
                                    new IOException("the node did not respond to the stream header within " + timeout)),
                            timeout.toMillis(),
                            TimeUnit.MILLISECONDS);
            opened.addListener(done -> {
                timeoutTask.cancel(false);
                if (done.isCancelled()) stream.close();
            });
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf in = (ByteBuf) message;
            Optional<SessionStreamStatus> status = SessionStreamStatus.of(in.readUnsignedByte());
            if (status.isEmpty() || status.get() != SessionStreamStatus.OPEN) {
                in.release();
                fail(context.channel(), new StreamRefusedException(status.orElse(SessionStreamStatus.BROKEN)));
                return;
            }
            context.pipeline().replace(this, null, handler);
            Channel stream = context.channel();
            // The caller's handler now owns the stream. Complete the promise before delivering any data.
            if (!opened.trySuccess(stream)) {
                in.release();
                stream.close();
            } else if (in.isReadable())
                // Forward the data that followed the status byte to the handler after the frame decoder.
                stream.pipeline().context(StreamSocketAdapter.class).fireChannelRead(in);
            else in.release();
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            fail(context.channel(), new PeerUnavailableException("the other node closed the connection"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            fail(context.channel(), cause);
        }

        private void fail(Channel stream, Throwable cause) {
            if (opened.tryFailure(cause)) stream.close();
        }
    }

    public void close() {
        connections.values().forEach(PeerConnection::close);
        connections.clear();
    }
}
