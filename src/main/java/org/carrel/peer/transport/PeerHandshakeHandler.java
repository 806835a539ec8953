package org.carrel.peer.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.cluster.trust.Peer;
import org.carrel.peer.transport.PeerServerCounters.RejectionReason;

/// Handles a new connection until the peer is authenticated and a protocol is negotiated. The connection counts toward
/// the connection limits until it closes.
final class PeerHandshakeHandler extends ChannelInboundHandlerAdapter {
    private final PeerServer server;
    private final AtomicInteger handshakes;
    private boolean handshakePending = true;

    private PeerHandshakeHandler(PeerServer server, AtomicInteger handshakes) {
        this.server = server;
        this.handshakes = handshakes;
    }

    /// Sets up a new connection, or closes it if a limit is exceeded.
    /// @param handshakes the number of handshakes in progress on the listener that accepted the connection
    static void accept(PeerServer server, Channel channel, AtomicInteger handshakes, int maxHandshakes) {
        PeerServerCounters counts = server.counts;
        counts.connections.incrementAndGet();
        channel.closeFuture().addListener(_ -> counts.connections.decrementAndGet());
        if (counts.connections.get() > server.limits.connections()) {
            counts.countRejection(RejectionReason.CROWDED);
            channel.close();
            return;
        }
        if (handshakes.incrementAndGet() > maxHandshakes) {
            handshakes.decrementAndGet();
            counts.countRejection(RejectionReason.HANDSHAKES);
            channel.close();
            return;
        }
        channel.pipeline().addLast(new PeerSniHandler(server), new PeerHandshakeHandler(server, handshakes));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Http2Exception {
        if (!(event instanceof SslHandshakeCompletionEvent handshake)) {
            context.fireUserEventTriggered(event);
            return;
        }
        // Look the handler up by name, because the listener that passed the connection on may have its own TLS handler.
        if (!(context.pipeline().get(PeerSniHandler.TLS) instanceof SslHandler handler)) {
            context.close();
            return;
        }
        if (handshake.isSuccess()
                && JoinRequestHandler.ALPN.equals(
                        PeerTls.negotiatedProtocol(handler).orElse(""))) {
            finishHandshake();
            JoinRequestHandler.install(server, context.channel());
            context.channel().pipeline().remove(this);
            return;
        }
        Optional<Peer> peer = handshake.isSuccess() ? server.tls.peer(handler) : Optional.empty();
        Optional<PeerProtocol> protocol = PeerTls.negotiatedProtocol(handler).flatMap(PeerProtocol::of);
        if (peer.isEmpty() || protocol.isEmpty()) {
            context.close();
            return;
        }
        finishHandshake();
        if (!server.enter(peer.get().node())) {
            server.counts.countRejection(RejectionReason.CROWDED);
            context.close();
            return;
        }
        Channel channel = context.channel();
        channel.closeFuture().addListener(_ -> server.leave(peer.get().node()));
        server.tls.closeOnRevocation(channel, peer.get());
        channel.pipeline().addLast(KeepAlive.forServer());
        PeerMultiplexing.installServer(channel, streamInitializer(peer.get(), protocol.get()));
        channel.pipeline().remove(this);
        server.register(channel, peer.get().node(), protocol.get());
    }

    private ChannelInitializer<Channel> streamInitializer(Peer peer, PeerProtocol protocol) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel stream) {
                if (server.shouldReject(stream)) {
                    stream.close();
                    return;
                }
                int open = server.counts.streams.incrementAndGet();
                stream.closeFuture().addListener(_ -> server.counts.streams.decrementAndGet());
                if (open > server.limits.streams()) {
                    server.counts.countRejection(RejectionReason.STREAMS);
                    stream.close();
                    return;
                }
                switch (protocol) {
                    case SESSION ->
                        stream.pipeline().addLast(new StreamSocketAdapter(), new SessionStream(server, peer));
                    case CONTENT ->
                        stream.pipeline()
                                .addLast(new StreamSocketAdapter(), new ContentTunnelStream(server.contentListener));
                    case API ->
                        stream.pipeline()
                                .addLast(
                                        new Http2StreamFrameToHttpObjectCodec(true),
                                        new HttpObjectAggregator(server.limits.bodyBytes()),
                                        new PeerCallHandler(server.calls, server.guard, peer));
                }
            }
        };
    }

    private void finishHandshake() {
        if (!handshakePending) return;
        handshakePending = false;
        handshakes.decrementAndGet();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (handshakePending) server.counts.countRejection(RejectionReason.HANDSHAKE);
        finishHandshake();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // The client does not use TLS or has no acceptable certificate. The failure is counted when the channel closes.
        context.close();
    }
}
