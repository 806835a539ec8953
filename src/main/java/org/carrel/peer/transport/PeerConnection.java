package org.carrel.peer.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import javax.net.ssl.SSLException;
import org.carrel.cluster.PeerUrl;
import org.carrel.cluster.trust.Peer;
import org.carrel.cluster.trust.Role;
import org.jspecify.annotations.Nullable;

/// The connection from one event loop to one peer for one protocol. It is opened on first use, and reopened after it
/// fails or stops accepting streams. An idle connection is pinged, and closed if the peer does not respond. Only the
/// owning event loop may use this object.
final class PeerConnection {
    /// The authenticated identity of the remote node.
    private static final AttributeKey<Peer> PEER = AttributeKey.valueOf("carrel.peer");

    /// The roles in the certificate that this node presented on the connection.
    private static final AttributeKey<Set<Role>> PRESENTED_ROLES = AttributeKey.valueOf("carrel.shown");

    private static final int CONNECT_MILLIS = 3_000;
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(512 * 1024, 1024 * 1024);

    private final EventLoop loop;
    private final Class<? extends Channel> channelClass;
    private final PeerTls peerTls;
    private final PeerProtocol protocol;
    private final SocketAddress address;
    private @Nullable Promise<Channel> current;

    /// @param channelClass the TCP channel class that matches the event loop
    PeerConnection(
            EventLoop loop,
            Class<? extends Channel> channelClass,
            PeerTls peerTls,
            PeerProtocol protocol,
            SocketAddress address) {
        this.loop = loop;
        this.channelClass = channelClass;
        this.peerTls = peerTls;
        this.protocol = protocol;
        this.address = address;
    }

    /// Opens a stream to the peer.
    /// @param requiredRoles the peer must have at least one of these roles
    /// @param handler the handler for the new stream
    Future<Channel> open(Set<Role> requiredRoles, ChannelHandler handler) {
        Promise<Channel> opened = loop.newPromise();
        connection().addListener((Future<Channel> connected) -> {
            if (!connected.isSuccess()) opened.tryFailure(connected.cause());
            else if (!connected.getNow().attr(PEER).get().hasAny(requiredRoles))
                opened.tryFailure(new MissingPeerRoleException("the certificate of the node at " + address
                        + " does not grant the role " + Role.describe(requiredRoles)));
            else
                new Http2StreamChannelBootstrap(connected.getNow())
                        .handler(handler)
                        .open()
                        .addListener((Future<Http2StreamChannel> done) -> {
                            if (!done.isSuccess()) {
                                // The connection cannot open any more streams. Its existing streams continue.
                                if (current == connected) current = null;
                                opened.tryFailure(done.cause());
                            } else if (!opened.trySuccess(done.getNow()))
                                done.getNow().close();
                        });
        });
        return opened;
    }

    void close() {
        Promise<Channel> previous = current;
        current = null;
        if (previous != null)
            previous.addListener((Future<Channel> done) -> {
                if (done.isSuccess()) done.getNow().close();
            });
    }

    private Promise<Channel> connection() {
        Promise<Channel> known = current;
        if (known != null && !known.isDone()) return known;
        if (known != null && isOpen(known) && !GoAway.isReceived(known.getNow())) {
            if (known.getNow().attr(PRESENTED_ROLES).get().equals(peerTls.roles())) return known;
            // This node's roles have changed, so reconnect to present the new certificate.
            known.getNow().close();
        }
        Promise<Channel> fresh = loop.newPromise();
        current = fresh;
        if (address instanceof PeerUrl url) resolveAndConnect(url, fresh);
        else
            dial(
                    address,
                    new ChannelInitializer<>() {
                        @Override
                        protected void initChannel(Channel channel) {
                            startHandshake(channel, fresh);
                        }
                    },
                    fresh);
        return fresh;
    }

    /// Resolves the host name on a virtual thread, because DNS lookups block.
    private void resolveAndConnect(PeerUrl url, Promise<Channel> fresh) {
        Thread.ofVirtual().name("door-look-up").start(() -> {
            InetSocketAddress proxy = new InetSocketAddress(url.host(), url.port());
            if (proxy.isUnresolved()) {
                fresh.tryFailure(
                        new PeerUnreachableException("could not connect to the node at " + url + ": host not found"));
                return;
            }
            try {
                loop.execute(() -> dial(
                        proxy,
                        new PeerWebSocketInitializer(url, fresh, channel -> startHandshake(channel, fresh)),
                        fresh));
            } catch (RejectedExecutionException closing) {
                // The event loop is shutting down, so no caller is waiting.
            }
        });
    }

    private void startHandshake(Channel channel, Promise<Channel> fresh) {
        SslHandler handler = peerTls.handler(address);
        channel.pipeline().addLast(handler, new HandshakeHandler(handler, fresh));
    }

    private void dial(SocketAddress to, ChannelHandler first, Promise<Channel> fresh) {
        new Bootstrap()
                .group(loop)
                .channel(channelClass)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .handler(first)
                .connect(to)
                .addListener(done -> {
                    if (!done.isSuccess()) fresh.tryFailure(connectFailure(done.cause()));
                });
    }

    private IOException connectFailure(Throwable cause) {
        String reason = "could not connect to the node at " + address + ": " + cause.getMessage();
        boolean refused = cause instanceof ConnectException && !(cause instanceof ConnectTimeoutException);
        return refused ? new PeerUnavailableException(reason) : new PeerUnreachableException(reason);
    }

    private static boolean isOpen(Promise<Channel> done) {
        return done.isSuccess() && done.getNow().isActive();
    }

    private final class HandshakeHandler extends ChannelInboundHandlerAdapter {
        private final SslHandler handler;
        private final Promise<Channel> established;
        private final Set<Role> presentedRoles = peerTls.roles();

        HandshakeHandler(SslHandler handler, Promise<Channel> established) {
            this.handler = handler;
            this.established = established;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) throws Http2Exception {
            if (!(event instanceof SslHandshakeCompletionEvent handshake)) {
                context.fireUserEventTriggered(event);
                return;
            }
            if (!handshake.isSuccess()) {
                Throwable cause = handshake.cause();
                // A certificate error is reported while the connection is still open.
                boolean unavailable =
                        !(cause instanceof SSLException) || !context.channel().isActive();
                String reason = "the TLS handshake failed: " + cause.getMessage();
                if (cause instanceof SslHandshakeTimeoutException)
                    fail(context, new PeerUnavailableException(failureMessage(reason), true));
                else fail(context, unavailable, reason);
                return;
            }
            Optional<Peer> peer = peerTls.peer(handler);
            if (peer.isEmpty()
                    || !protocol.alpn()
                            .equals(PeerTls.negotiatedProtocol(handler).orElse(""))) {
                fail(
                        context,
                        false,
                        peer.isEmpty()
                                ? "that node's certificate was rejected"
                                : "that node does not support the protocol " + protocol.alpn());
                return;
            }
            Channel channel = context.channel();
            channel.attr(PEER).set(peer.get());
            channel.attr(PRESENTED_ROLES).set(presentedRoles);
            peerTls.closeOnRevocation(channel, peer.get());
            channel.pipeline().addLast(KeepAlive.forClient());
            PeerMultiplexing.installClient(channel, new ChannelInboundHandlerAdapter());
            channel.pipeline().addLast(new GoAway());
            channel.pipeline().remove(this);
            established.trySuccess(channel);
        }

        /// @param unavailable whether the TCP connection was accepted but no process served it
        private void fail(ChannelHandlerContext context, boolean unavailable, String reason) {
            fail(
                    context,
                    unavailable
                            ? new PeerUnavailableException(failureMessage(reason))
                            : new IOException(failureMessage(reason)));
        }

        private void fail(ChannelHandlerContext context, IOException failure) {
            established.tryFailure(failure);
            context.close();
        }

        private String failureMessage(String reason) {
            return "could not establish a peer connection to " + address + ": " + reason;
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            fail(context, true, "the node closed the connection");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            boolean reset = cause instanceof IOException && !(cause instanceof SSLException);
            fail(context, reset, String.valueOf(cause.getMessage()));
        }
    }
}
