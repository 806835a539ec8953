package org.carrel.peer.transport;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.carrel.cluster.trust.MutualTls;
import org.carrel.cluster.trust.NodeCertificateIssuer;
import org.carrel.cluster.trust.Peer;
import org.carrel.cluster.trust.Role;

/// Creates Netty's mutual TLS handlers for either end of a peer connection. It uses the JDK's TLS engines instead of
/// Netty's SSL contexts. Those contexts probe key formats that Carrel does not use, which added a third of a second to
/// every startup.
final class PeerTls {
    static final long HANDSHAKE_SECONDS = 5;
    private final MutualTls mutual;
    private final boolean client;
    private final List<String> protocols;

    private PeerTls(MutualTls mutual, boolean client, List<String> protocols) {
        this.mutual = mutual;
        this.client = client;
        this.protocols = protocols;
    }

    static PeerTls server(MutualTls mutual) {
        List<String> protocols =
                Arrays.stream(PeerProtocol.values()).map(PeerProtocol::alpn).toList();
        return new PeerTls(mutual, false, protocols);
    }

    static PeerTls client(MutualTls mutual, PeerProtocol protocol) {
        return new PeerTls(mutual, true, List.of(protocol.alpn()));
    }

    /// Creates a handler for a joining machine, which has no certificate yet. Only the join protocol is offered.
    static SslHandler joinHandler(NodeCertificateIssuer issuer) {
        return withTimeouts(new SslHandler(issuer.engine(JoinRequestHandler.ALPN)));
    }

    SslHandler handler() {
        return handler(InetSocketAddress.createUnresolved("", 0));
    }

    /// @param to the peer's address, which a client uses to find a TLS session to resume
    SslHandler handler(SocketAddress to) {
        return withTimeouts(new SslHandler(
                to instanceof InetSocketAddress address
                        ? mutual.engine(client, address.getHostString(), address.getPort(), protocols)
                        // Use the whole URL as the key, because several peers may be behind one proxy.
                        : mutual.engine(client, to.toString(), 0, protocols)));
    }

    /// Returns the protocol negotiated through ALPN, or empty if there is none.
    static Optional<String> negotiatedProtocol(SslHandler handler) {
        return Optional.ofNullable(handler.engine().getApplicationProtocol()).filter(name -> !name.isEmpty());
    }

    private static SslHandler withTimeouts(SslHandler handler) {
        handler.setHandshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS);
        handler.setCloseNotifyFlushTimeout(1, TimeUnit.SECONDS);
        return handler;
    }

    /// Closes the channel as soon as the peer is revoked, even if the revocation happened during the handshake.
    void closeOnRevocation(Channel channel, Peer peer) {
        Runnable unsubscribe = mutual.onRevoked(peer.node(), channel::close);
        channel.closeFuture().addListener(_ -> unsubscribe.run());
    }

    /// Returns the roles in this node's certificate.
    Set<Role> roles() {
        return mutual.roles();
    }

    /// Returns the authenticated peer, or empty if the connection must be closed.
    Optional<Peer> peer(SslHandler handler) {
        return mutual.peer(handler.engine().getSession());
    }
}
