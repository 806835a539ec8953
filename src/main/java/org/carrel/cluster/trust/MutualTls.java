package org.carrel.cluster.trust;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.carrel.domain.machine.NodeId;

/// Mutual TLS 1.3 between nodes. An instance stays usable when the node's certificate is renewed.
///
/// A TLS session can be resumed for up to ten minutes, and resumption skips the certificate check. Always call `peer`
/// after a handshake to verify the other node.
public final class MutualTls {
    private static final int RESUMED_FOR_SECONDS = 600;
    private static final int MAX_CACHED_SESSIONS = 4096;

    private final CurrentCertificateKeys key;
    private final PeerCertificateVerifier check;
    private final RevokedNodeList revokedNodes;
    private final SSLContext context;

    MutualTls(CurrentCertificateKeys key, PeerCertificateVerifier check, RevokedNodeList revokedNodes) {
        this.revokedNodes = revokedNodes;
        this.key = key;
        this.check = check;
        context = SslEngines.context(key, check);
        for (var sessions : List.of(context.getServerSessionContext(), context.getClientSessionContext())) {
            sessions.setSessionTimeout(RESUMED_FOR_SECONDS);
            sessions.setSessionCacheSize(MAX_CACHED_SESSIONS);
        }
    }

    /// Returns the underlying SSL context. If you create an engine directly from it, configure the engine to
    /// require a client certificate. The `engine` methods do this automatically.
    public SSLContext context() {
        return context;
    }

    /// Creates an engine that fails as soon as the peer is revoked.
    /// @param client whether this node initiated the connection
    /// @param host the peer's host, which is used with `port` for session resumption and is not verified
    /// @param isStale tests before each write whether the connection should be aborted
    public SSLEngine engine(boolean client, String host, int port, BooleanSupplier isStale) {
        return new RevocationAwareSslEngine(engine(client, host, port, List.of()), revokedNodes, isStale);
    }

    /// Creates an engine for a caller that handles revocation itself with `onRevoked`.
    /// @param protocols the ALPN protocols, in order of preference
    public SSLEngine engine(boolean client, String host, int port, List<String> protocols) {
        return SslEngines.configure(context.createSSLEngine(host, port), client, true, protocols);
    }

    /// Returns the authenticated peer, or empty if the connection must be closed.
    public Optional<Peer> peer(SSLSession session) {
        return check.peer(session);
    }

    /// Runs the action when the node is revoked, or immediately if it already is.
    /// @return a handle that cancels the registration
    public Runnable onRevoked(NodeId node, Runnable action) {
        Runnable runIfRevoked = () -> {
            if (revokedNodes.isRevoked(node)) action.run();
        };
        Runnable unsubscribe = revokedNodes.watch(runIfRevoked);
        runIfRevoked.run();
        return unsubscribe;
    }

    /// Returns the roles in this node's certificate.
    public Set<Role> roles() {
        return key.roles();
    }

    /// Returns the key manager, for libraries that create their own engines.
    public X509ExtendedKeyManager keyManager() {
        return key;
    }

    public X509ExtendedTrustManager trustManager() {
        return check;
    }
}
