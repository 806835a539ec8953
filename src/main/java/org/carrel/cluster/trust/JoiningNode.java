package org.carrel.cluster.trust;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.carrel.domain.machine.NodeId;

/// A machine that is joining a cluster with a token. The token contains the cluster's fingerprint, against which the
/// machine verifies the node that it contacts. Joining therefore does not rely on trust on first use.
public final class JoiningNode {
    private final JoinToken token;
    private final NodeIdentity identity;
    private final Path nodeDirectory;
    private final InstantSource time;
    private final KeyPair keys = Certificates.newKeys();
    private volatile Set<Role> roles = Set.of();

    /// @param nodeDirectory the node's private state directory, which is created if necessary
    public JoiningNode(JoinToken token, Path nodeDirectory, InstantSource time) throws IOException {
        this.token = token;
        this.identity = NodeIdentity.open(nodeDirectory);
        this.nodeDirectory = nodeDirectory;
        this.time = time;
    }

    public NodeId node() {
        return identity.id();
    }

    /// Returns the roles that the node was granted. The set is empty until `completeJoin` has succeeded.
    public Set<Role> roles() {
        return roles;
    }

    public JoinToken token() {
        return token;
    }

    /// Returns a certificate signing request in DER. The private key never leaves this machine.
    public byte[] request() throws IOException {
        return SigningRequest.of(keys);
    }

    /// Returns a TLS 1.3 context that trusts only the nodes of the token's cluster.
    public SSLContext tls() {
        try {
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(new KeyManager[0], new TrustManager[] {new FingerprintVerifier()}, new SecureRandom());
            return context;
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible); // Java has supported TLS 1.3 since version 11.
        }
    }

    /// Validates the join response, and then writes this node's certificate and the key directory.
    /// @param certificate this node's certificate, in DER
    /// @param cluster the cluster's certificate, in DER
    /// @param secret the cluster secret, or only a derived key if this node cannot be a gateway
    /// @param issuers the peer addresses of nodes that can renew the certificate
    /// @return the cluster's name
    /// @throws IOException if the key directory exists or the response is invalid; nothing is written for an
    ///     invalid response
    public ClusterName completeJoin(
            byte[] certificate, byte[] cluster, byte[] secret, List<String> issuers, Path keyDirectory)
            throws IOException {
        X509Certificate authority;
        NodeCredentials credentials;
        try {
            authority = Pem.certificate(cluster);
            credentials = new NodeCredentials(keys.getPrivate(), Pem.certificate(certificate));
        } catch (IllegalArgumentException invalid) {
            throw new IOException("the cluster's response does not contain a valid certificate", invalid);
        }
        if (!ClusterKey.fingerprintOf(authority).equals(token.fingerprint()))
            throw new IOException("the response is from a cluster that does not match the join token");
        Optional<String> problem = credentials.validate(authority, identity.id());
        if (problem.isPresent()) throw new IOException("received an unusable certificate: " + problem.get());
        if (secret.length != ClusterKey.SECRET_BYTES)
            throw new IOException("the response does not contain the cluster secret");
        credentials.save(nodeDirectory);
        boolean isClusterSecret = credentials.invitedFor().contains(Role.GATEWAY);
        ClusterKey.createJoined(keyDirectory, authority, secret, isClusterSecret, issuers);
        roles = credentials.roles();
        return ClusterKey.open(keyDirectory).cluster();
    }

    private final class FingerprintVerifier extends ChainTrustManager {
        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            if (chain.length != 2 || !ClusterKey.fingerprintOf(chain[1]).equals(token.fingerprint()))
                throw new CertificateException("the server does not belong to the cluster that issued the join token");
            new PeerCertificateVerifier(chain[1], Role.ALL, _ -> false, time, new PeerRefusals())
                    .checkServerTrusted(new X509Certificate[] {chain[0]}, authType);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            throw new CertificateException("a joining node does not accept incoming connections");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
