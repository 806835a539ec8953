package org.carrel.cluster.trust;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Set;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/// A key manager that always presents the node's current certificate, so that a renewal takes effect without restarting
/// Carrel.
///
/// A handshake requests the key and the certificate separately, and a renewal may happen in between. Each certificate
/// therefore has its own alias, which also selects the matching key.
final class CurrentCertificateKeys extends X509ExtendedKeyManager {
    private final Supplier<NodeCredentials> current;
    private final X509Certificate[] issuerChain;
    private volatile @Nullable NodeCredentials previous;
    private volatile NodeCredentials latest;
    private volatile CachedRoles cachedRoles;

    /// Caches a certificate's roles, so that they are not read for every connection.
    private record CachedRoles(NodeCredentials of, Set<Role> roles) {}

    /// @param issuerChain the certificates to append to the chain; joining machines need them, but existing nodes
    ///     do not
    CurrentCertificateKeys(Supplier<NodeCredentials> current, X509Certificate... issuerChain) {
        this.current = current;
        this.issuerChain = issuerChain.clone();
        this.latest = current.get();
        this.cachedRoles = new CachedRoles(latest, latest.roles());
    }

    /// Returns the roles in the current certificate.
    Set<Role> roles() {
        NodeCredentials now = current.get();
        CachedRoles known = cachedRoles;
        if (known.of() != now) cachedRoles = known = new CachedRoles(now, now.roles());
        return known.roles();
    }

    private String alias() {
        NodeCredentials now = current.get();
        synchronized (this) {
            if (!now.equals(latest)) {
                previous = latest;
                latest = now;
            }
        }
        return aliasOf(now);
    }

    private static String aliasOf(NodeCredentials credentials) {
        return credentials.certificate().getSerialNumber().toString(16);
    }

    private @Nullable NodeCredentials findByAlias(String alias) {
        NodeCredentials now = latest;
        if (aliasOf(now).equals(alias)) return now;
        NodeCredentials old = previous;
        return old != null && aliasOf(old).equals(alias) ? old : null;
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        NodeCredentials named = findByAlias(alias);
        if (named == null) return null;
        X509Certificate[] chain = new X509Certificate[1 + issuerChain.length];
        chain[0] = named.certificate();
        System.arraycopy(issuerChain, 0, chain, 1, issuerChain.length);
        return chain;
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        NodeCredentials named = findByAlias(alias);
        return named == null ? null : named.key();
    }

    @Override
    public @Nullable String chooseClientAlias(String[] types, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return alias();
    }

    @Override
    public @Nullable String chooseServerAlias(String type, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return type.startsWith("EC") ? alias() : null;
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] types, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return alias();
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String type, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return type.startsWith("EC") ? alias() : null;
    }

    @Override
    public String[] getClientAliases(String type, Principal @Nullable [] issuers) {
        return new String[] {alias()};
    }

    @Override
    public String[] getServerAliases(String type, Principal @Nullable [] issuers) {
        return new String[] {alias()};
    }
}
