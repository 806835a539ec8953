package org.carrel.cluster.trust;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.file.AtomicFile;
import org.carrel.domain.machine.NodeId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node's private key and certificate. They are stored in one file, so that they always match.
/// @param self the identity in the certificate, which is cached because the roles are queried every second
record NodeCredentials(PrivateKey key, X509Certificate certificate, Optional<Peer> self) {
    private static final Logger log = LoggerFactory.getLogger(NodeCredentials.class);
    private static final String FILE = "certificate.pem";

    NodeCredentials(PrivateKey key, X509Certificate certificate) {
        this(key, certificate, Peer.of(certificate));
    }

    /// Reads the stored credentials. Returns empty if there are none, or if they are not valid for this node and
    /// cluster.
    static Optional<NodeCredentials> read(Path directory, ClusterKey cluster, NodeId node) {
        Path file = directory.resolve(FILE);
        if (!Files.exists(file)) return Optional.empty();
        try {
            byte[] pem = SecretFiles.read(file);
            NodeCredentials found = new NodeCredentials(Pem.key(pem, file), Pem.certificate(pem, file));
            Optional<String> problem = found.validate(cluster.certificate(), node);
            problem.ifPresent(reason -> log.info("discarded this node's stored certificate reason=\"{}\"", reason));
            return problem.isPresent() ? Optional.empty() : Optional.of(found);
        } catch (IOException damaged) {
            // This is harmless on a node that can create a new certificate with the cluster key.
            log.warn("this node's stored certificate is damaged and was ignored cause=\"{}\"", damaged.getMessage());
            return Optional.empty();
        }
    }

    static NodeCredentials create(Path directory, ClusterKey cluster, NodeId node, Set<Role> roles, Instant now)
            throws IOException {
        KeyPair keys = Certificates.newKeys();
        NodeCredentials fresh = new NodeCredentials(
                keys.getPrivate(), Certificates.ofNode(cluster, node, roles, keys.getPublic(), now));
        fresh.save(directory);
        log.info(
                "node certificate created node_id={} roles={} until={}",
                node,
                roles.stream().map(Role::word).sorted().toList(),
                fresh.certificate.getNotAfter().toInstant());
        return fresh;
    }

    void save(Path directory) throws IOException {
        ByteArrayOutputStream pem = new ByteArrayOutputStream();
        pem.write(Pem.of(key));
        pem.write(Pem.of(certificate));
        AtomicFile.replace(directory.resolve(FILE), pem.toByteArray());
    }

    boolean isExpired(Instant now) {
        return !now.isBefore(certificate.getNotAfter().toInstant());
    }

    /// Returns whether two thirds of the validity period have passed. Renewal is also due if a wrong clock makes
    /// the certificate not yet valid.
    boolean isRenewalDue(Instant now) {
        Instant from = certificate.getNotBefore().toInstant();
        Duration life = Duration.between(from, certificate.getNotAfter().toInstant());
        return now.isBefore(from)
                || !now.isBefore(from.plus(life.multipliedBy(2).dividedBy(3)));
    }

    Set<Role> roles() {
        return self.map(Peer::roles).orElse(Set.of());
    }

    /// Returns the roles that this node may request on renewal.
    Set<Role> invitedFor() {
        return self.map(Peer::invitedFor).orElse(Set.of());
    }

    /// Returns the reason why the certificate is not valid for this node, or empty if it is valid.
    Optional<String> validate(X509Certificate cluster, NodeId node) {
        try {
            certificate.verify(cluster.getPublicKey());
        } catch (GeneralSecurityException foreign) {
            return Optional.of("the certificate was signed with a different cluster key");
        }
        if (self.isEmpty() || !self.get().node().equals(node))
            return Optional.of("the certificate belongs to a different node");
        if (self.get().roles().isEmpty()) return Optional.of("the certificate has no role");
        return Pem.matches(key, certificate.getPublicKey())
                ? Optional.empty()
                : Optional.of("the certificate does not match the private key");
    }
}
