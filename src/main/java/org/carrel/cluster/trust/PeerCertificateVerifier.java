package org.carrel.cluster.trust;

import java.security.GeneralSecurityException;
import java.security.cert.CertPath;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.carrel.cluster.trust.PeerRefusals.Cause;
import org.carrel.domain.machine.NodeId;

/// Verifies a peer's certificate. The certificate must be signed by this cluster, be currently valid, and contain a
/// required role. The peer must not be revoked. Host names and IP addresses are not checked, because they do not
/// identify a node.
final class PeerCertificateVerifier extends ChainTrustManager {
    private final X509Certificate cluster;
    private final Set<Role> requiredRoles;
    private final InstantSource time;
    private final PeerRefusals peerRefusals;
    private final Predicate<NodeId> isRevoked;

    /// @param requiredRoles the peer must have at least one of these roles
    PeerCertificateVerifier(
            X509Certificate cluster,
            Set<Role> requiredRoles,
            Predicate<NodeId> isRevoked,
            InstantSource time,
            PeerRefusals peerRefusals) {
        this.isRevoked = isRevoked;
        this.cluster = cluster;
        this.requiredRoles = Set.copyOf(requiredRoles);
        this.time = time;
        this.peerRefusals = peerRefusals;
    }

    /// Verifies the peer after a handshake. This is needed because a resumed TLS session bypasses the trust
    /// manager.
    Optional<Peer> peer(SSLSession session) {
        try {
            return session.getPeerCertificates() instanceof X509Certificate[] chain
                    ? Optional.of(check(chain))
                    : fromAny(session.getPeerCertificates());
        } catch (SSLPeerUnverifiedException unverified) {
            peerRefusals.add(Cause.NONE, "");
            return Optional.empty();
        } catch (CertificateException refused) {
            return Optional.empty();
        }
    }

    private Optional<Peer> fromAny(java.security.cert.Certificate[] chain) throws CertificateException {
        return chain.length > 0 && chain[0] instanceof X509Certificate first
                ? Optional.of(check(new X509Certificate[] {first}))
                : Optional.empty();
    }

    private Peer check(X509Certificate[] chain) throws CertificateException {
        if (chain.length == 0) throw refuse(Cause.NONE, "");
        X509Certificate presented = chain[0];
        String subject = presented.getSubjectX500Principal().getName();
        try {
            presented.verify(cluster.getPublicKey());
        } catch (GeneralSecurityException foreign) {
            throw refuse(Cause.FOREIGN, subject);
        }
        Instant now = time.instant();
        if (now.isBefore(presented.getNotBefore().toInstant())) throw refuse(Cause.EARLY, subject);
        if (!now.isBefore(presented.getNotAfter().toInstant())) throw refuse(Cause.EXPIRED, subject);
        if (!passesPkixValidation(presented, now)) throw refuse(Cause.SHAPE, subject);
        Peer peer = Peer.of(presented).orElseThrow(() -> refuse(Cause.SHAPE, subject));
        if (isRevoked.test(peer.node())) throw refuse(Cause.SHUT_OUT, subject);
        if (!peer.hasAny(requiredRoles)) throw refuse(Cause.ROLE, subject);
        return peer;
    }

    /// Runs PKIX validation of the chain, critical extensions, constraints and key usage (RFC 5280, section 6.1).
    private boolean passesPkixValidation(X509Certificate presented, Instant now) {
        try {
            PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(cluster, null)));
            parameters.setRevocationEnabled(false);
            parameters.setDate(Date.from(now));
            CertPath path = CertificateFactory.getInstance("X.509").generateCertPath(List.of(presented));
            CertPathValidator.getInstance("PKIX").validate(path, parameters);
            return presented.getBasicConstraints() < 0;
        } catch (GeneralSecurityException invalid) {
            return false;
        }
    }

    private CertificateException refuse(Cause cause, String subject) {
        peerRefusals.add(cause, subject);
        return new CertificateException(cause.message());
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[] {cluster};
    }
}
