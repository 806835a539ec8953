package org.carrel.peer.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.AbstractSniHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Selects the TLS configuration of a new connection by its SNI server name (RFC 6066, section 3). A machine that wants
/// to join the cluster sends a reserved name. If this node has issued join tokens, that connection goes to the
/// `JoinServer`. All other clients must present a node certificate.
final class PeerSniHandler extends AbstractSniHandler<Boolean> {
    /// The server name for join requests. Names under `.invalid` cannot exist in DNS (RFC 6761, section 6.4).
    static final String JOIN_SERVER_NAME = "join.carrel.invalid";

    /// The name of the TLS handler in the pipeline.
    static final String TLS = "tls";

    private static final int MAX_CLIENT_HELLO_BYTES = 16 << 10;

    private final PeerServer server;

    PeerSniHandler(PeerServer server) {
        super(MAX_CLIENT_HELLO_BYTES, TimeUnit.SECONDS.toMillis(PeerTls.HANDSHAKE_SECONDS));
        this.server = server;
    }

    @Override
    protected Future<Boolean> lookup(ChannelHandlerContext context, String hostName) {
        boolean isJoin = JOIN_SERVER_NAME.equals(hostName)
                && server.joins.filter(JoinServer::isOpen).isPresent();
        return context.executor().newSucceededFuture(isJoin);
    }

    @Override
    protected void onLookupComplete(ChannelHandlerContext context, String hostName, Future<Boolean> isJoin) {
        SslHandler handler =
                isJoin.getNow() && server.joins.isPresent() ? server.joins.get().tls() : server.tls.handler();
        context.pipeline().replace(this, TLS, handler);
    }
}
