package org.carrel.cluster.trust;

import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.domain.machine.NodeId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds this node's cluster credentials: the cluster key, the node's identity and its certificate.
///
/// A background thread checks once a minute whether the certificate needs renewal. The certificate lists the node's
/// roles, so it is also replaced as soon as the configured roles change.
///
/// A node without the cluster's private key asks another node to sign the new certificate (see `setRenewal`), and uses
/// the old one meanwhile. Such a node can get only the roles that its join token allowed.
///
/// The node's directory contains `id` and `certificate.pem` (the key and certificate), both with mode 0600.
public final class ClusterTrust implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ClusterTrust.class);
    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);
    /// The interval between renewal attempts while the certificate's roles differ from the configured roles.
    private static final Duration ROLE_CHANGE_CHECK_INTERVAL = Duration.ofSeconds(2);

    private final ClusterKey key;
    private final NodeIdentity identity;
    private final Path directory;
    private final Set<Role> roles;
    private final InstantSource time;
    private final PeerRefusals refusals = new PeerRefusals();
    private final RevokedNodeList revokedNodes;
    private final List<Runnable> renewalListeners = new CopyOnWriteArrayList<>();
    private final Loop renewer;
    private volatile NodeCredentials credentials;
    private final Optional<NodeCertificateIssuer> issuer;
    private volatile Renewal renewal = (_, _) -> {
        throw new IOException("this node's certificate cannot be renewed yet, because"
                + " no node that can issue certificates is available");
    };
    private boolean renewalFails;

    /// Asks another node to sign this node's next certificate.
    @FunctionalInterface
    public interface Renewal {
        /// @param request the certificate signing request, in DER
        /// @param roles the requested roles
        /// @return the new certificate, in DER
        byte[] renew(byte[] request, Set<Role> roles) throws IOException, InterruptedException;
    }

    private ClusterTrust(ClusterKey key, NodeIdentity identity, Path directory, Set<Role> roles, InstantSource time)
            throws IOException {
        this.key = key;
        this.identity = identity;
        this.directory = directory;
        this.roles = Set.copyOf(roles);
        this.time = time;
        Instant now = time.instant();
        this.revokedNodes = new RevokedNodeList(key, time);
        var stored = NodeCredentials.read(directory, key, identity.id());
        if (key.canSign())
            this.credentials = stored.isPresent() && !isDue(stored.get(), now)
                    ? stored.get()
                    : NodeCredentials.create(directory, key, identity.id(), this.roles, now);
        else {
            this.credentials = stored.filter(it -> !it.isExpired(now))
                    .orElseThrow(() ->
                            new IOException("this node's certificate is no longer valid. Either renewal failed for 90"
                                    + " days, or the certificate was copied from another machine. To join again,"
                                    + " rename this node's key directory. Then run `carrel invite` on a node that"
                                    + " has the cluster key. Finally, run `carrel join` on this node"));
            if (!credentials.invitedFor().containsAll(this.roles))
                throw new IOException(
                        "this node's join token allowed it to run only as " + formatRoles(credentials.invitedFor())
                                + ", not as " + formatRoles(this.roles) + ". Start the node with `carrel up --roles "
                                + formatRoles(credentials.invitedFor())
                                + "` (or set node.roles). To change the roles instead, move the key directory away and"
                                + " join again with a new token. Create the token with: carrel invite --roles "
                                + formatRoles(this.roles));
        }
        this.issuer = key.canSign()
                ? Optional.of(new NodeCertificateIssuer(
                        key,
                        new CurrentCertificateKeys(() -> credentials, key.certificate()),
                        identity.id(),
                        revokedNodes,
                        time))
                : Optional.empty();
        this.renewer = Loop.of("certificate-renewal", CHECK_INTERVAL, () -> {
            renewIfDue();
            return nextCheck();
        });
    }

    /// @param keyDirectory the directory of the `ClusterKey`
    /// @param nodeDirectory the node's private state directory, which is created if necessary and must belong to
    ///     the current user
    /// @param roles this node's roles; at least one
    /// @throws IOException if the key is missing, damaged or accessible to other users; the message says what to do
    public static ClusterTrust open(Path keyDirectory, Path nodeDirectory, Set<Role> roles, InstantSource time)
            throws IOException {
        return open(ClusterKey.open(keyDirectory), NodeIdentity.open(nodeDirectory), nodeDirectory, roles, time);
    }

    /// Opens the credentials with a cluster key that was read before root privileges were dropped.
    public static ClusterTrust open(
            ClusterKey key, NodeIdentity identity, Path nodeDirectory, Set<Role> roles, InstantSource time)
            throws IOException {
        if (roles.isEmpty()) throw new IllegalArgumentException("a node must have at least one role");
        ClusterTrust trust = new ClusterTrust(key, identity, nodeDirectory, roles, time);
        trust.renewer.startAfter(trust.nextCheck());
        return trust;
    }

    public NodeId node() {
        return identity.id();
    }

    public ClusterName cluster() {
        return key.cluster();
    }

    /// Derives a key for the purpose from the `ClusterKey`.
    public byte[] derive(String purpose) {
        return key.derive(purpose);
    }

    /// Returns a mutual TLS configuration that accepts peers with at least one of these roles.
    public MutualTls mutual(Set<Role> ofPeer) {
        PeerCertificateVerifier check =
                new PeerCertificateVerifier(key.certificate(), ofPeer, revokedNodes::isRevoked, time, refusals);
        return new MutualTls(new CurrentCertificateKeys(() -> credentials), check, revokedNodes);
    }

    public RevokedNodeList revokedNodes() {
        return revokedNodes;
    }

    /// Returns the issuer of other nodes' certificates, or empty if this node lacks the cluster's private key.
    public Optional<NodeCertificateIssuer> issuer() {
        return issuer;
    }

    /// Returns the stored addresses (`host:port`) of nodes that can renew this node's certificate. Renewal also
    /// tries any nodes that have been discovered.
    public List<String> issuers() {
        return key.issuers();
    }

    /// Sets how this node requests a new certificate from other nodes. A node without the cluster's private key
    /// cannot renew its certificate until this method has been called.
    public void setRenewal(Renewal by) {
        renewal = by;
    }

    /// Adds a listener for renewals of this node's certificate, which can change the node's roles.
    /// @param listener must not block
    public void onRenewal(Runnable listener) {
        renewalListeners.add(listener);
    }

    /// Returns the roles in the current certificate.
    public Set<Role> roles() {
        return credentials.roles();
    }

    private static String formatRoles(Set<Role> roles) {
        return roles.stream().map(Role::word).sorted().collect(Collectors.joining(","));
    }

    private boolean isDue(NodeCredentials present, Instant now) {
        return present.isRenewalDue(now) || !present.roles().equals(roles);
    }

    public PeerRefusals refusals() {
        return refusals;
    }

    /// Returns the expiry time of the current certificate.
    public Instant validUntil() {
        return credentials.certificate().getNotAfter().toInstant();
    }

    X509Certificate certificate() {
        return credentials.certificate();
    }

    /// Renews the certificate if necessary. After a failure, the old certificate stays in use, and the next check
    /// tries again.
    void renewIfDue() {
        Instant now = time.instant();
        if (!isDue(credentials, now)) return;
        try {
            credentials = key.canSign()
                    ? NodeCredentials.create(directory, key, identity.id(), roles, now)
                    : requestRenewal(now);
            renewalFails = false;
            renewalListeners.forEach(Runnable::run);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException failed) {
            if (!renewalFails)
                log.error(
                        "could not renew this node's certificate valid_until={} cause=\"{}\" next=\"{}\"",
                        validUntil(),
                        failed.toString(),
                        key.canSign()
                                ? "free up disk space, or make sure that " + directory
                                        + " is owned by the user that Carrel runs as"
                                : "start a node that has the cluster key");
            renewalFails = true;
        }
    }

    /// Requests a certificate from another node, and validates it in the same way as a stored certificate.
    private NodeCredentials requestRenewal(Instant now) throws IOException, InterruptedException {
        KeyPair keys = Certificates.newKeys();
        X509Certificate signed = Pem.certificate(renewal.renew(SigningRequest.of(keys), roles));
        NodeCredentials fresh = new NodeCredentials(keys.getPrivate(), signed);
        Optional<String> problem = fresh.validate(key.certificate(), identity.id());
        if (problem.isPresent() || isDue(fresh, now))
            throw new IOException("received an unusable certificate: "
                    + problem.orElse("the certificate cannot be used: it is already due for"
                            + " renewal, or it lacks a role that this node requested"));
        fresh.save(directory);
        log.info(
                "another node renewed this node's certificate roles={} valid_until={}",
                formatRoles(fresh.roles()),
                signed.getNotAfter().toInstant());
        return fresh;
    }

    private Trigger nextCheck() {
        return Trigger.cadence(credentials.roles().equals(roles) ? CHECK_INTERVAL : ROLE_CHANGE_CHECK_INTERVAL);
    }

    @Override
    public void close() {
        renewer.stop();
    }
}
