package org.carrel.cluster.trust;

import java.io.IOException;
import java.security.PublicKey;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.carrel.domain.machine.NodeId;

/// Issues node certificates, which requires the cluster's private key. A joining machine authenticates with a
/// single-use token. An existing node authenticates with its current certificate. This class is thread-safe.
public final class NodeCertificateIssuer {
    private final ClusterKey key;
    private final SSLContext joinContext;
    private final NodeId self;
    private final RevokedNodeList revokedNodes;
    private final InstantSource time;
    private final JoinTokenRegistry invitations;

    NodeCertificateIssuer(
            ClusterKey key,
            CurrentCertificateKeys keyManager,
            NodeId self,
            RevokedNodeList revokedNodes,
            InstantSource time) {
        this.revokedNodes = revokedNodes;
        this.key = key;
        this.joinContext = SslEngines.context(keyManager);
        this.self = self;
        this.time = time;
        this.invitations = new JoinTokenRegistry(ClusterKey.fingerprintOf(key.certificate()), time);
    }

    public JoinTokenRegistry invitations() {
        return invitations;
    }

    /// Creates a TLS engine for a joining machine, without client authentication. The engine presents this node's
    /// certificate and the cluster's certificate, whose fingerprint is in the token.
    /// @param protocol the ALPN name of the join protocol
    public SSLEngine engine(String protocol) {
        return SslEngines.configure(joinContext.createSSLEngine(), false, false, List.of(protocol));
    }

    /// The result of a join request.
    public sealed interface JoinResult {
        /// @param certificate the new node's certificate, in DER
        /// @param cluster the cluster's certificate, in DER
        /// @param secret the cluster secret that gateways share, or only the key for announcements if the node
        ///     cannot be a gateway
        record Accepted(byte[] certificate, byte[] cluster, byte[] secret) implements JoinResult {}

        record Refused(JoinTokenRegistry.RedeemResult reason) implements JoinResult {}
    }

    /// Redeems a token and issues a certificate. The token is consumed even if the response is lost, in which case
    /// a new token is needed.
    /// @param node the node ID that the new machine requests
    /// @param isAlive tests whether a node ID is currently in use
    /// @param request the certificate signing request, in DER
    /// @throws IllegalArgumentException if the request is invalid, in which case the token stays valid
    public JoinResult admit(String id, String secret, NodeId node, Predicate<NodeId> isAlive, byte[] request)
            throws IOException {
        PublicKey newcomer = SigningRequest.read(request);
        if (node.equals(self) || isAlive.test(node))
            throw new IllegalArgumentException("a node with this ID is already in the cluster");
        if (revokedNodes.isRevoked(node))
            throw new IllegalArgumentException(
                    "this node has been revoked; to allow it to join again, run: carrel forget " + node + " --undo");
        JoinTokenRegistry.RedeemResult answer = invitations.redeem(id, secret);
        if (answer != JoinTokenRegistry.RedeemResult.GOOD) return new JoinResult.Refused(answer);
        Peer invited = new Peer(node, invitations.roles(id));
        return new JoinResult.Accepted(
                Pem.der(Certificates.ofInvited(key, invited, newcomer, time.instant())),
                Pem.der(key.certificate()),
                invited.roles().contains(Role.GATEWAY) ? key.secret() : key.derive(ClusterKey.CALLSIGNS));
    }

    /// Issues a new certificate with the same ID to an existing node.
    /// @param peer the identity in the node's current certificate
    /// @param roles a non-empty subset of the roles that the node was invited for
    /// @param request the certificate signing request, in DER
    /// @return the certificate, in DER
    /// @throws IllegalArgumentException if the request is invalid or asks for a role that is not allowed
    public byte[] renew(Peer peer, Set<Role> roles, byte[] request) throws IOException {
        if (revokedNodes.isRevoked(peer.node())) throw new IllegalArgumentException("this node has been revoked");
        if (roles.isEmpty() || !peer.invitedFor().containsAll(roles))
            throw new IllegalArgumentException("this node requested a role that its join token does not allow");
        Peer next = new Peer(peer.node(), roles, peer.invitedFor());
        return Pem.der(Certificates.ofInvited(key, next, SigningRequest.read(request), time.instant()));
    }
}
