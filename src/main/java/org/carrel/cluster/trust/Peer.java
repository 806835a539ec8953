package org.carrel.cluster.trust;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.machine.NodeId;

/// The identity of a node, as stated in its certificate.
/// @param roles the node's current roles
/// @param invitedFor the roles that the node may request when another node renews its certificate
public record Peer(NodeId node, Set<Role> roles, Set<Role> invitedFor) {
    private static final int MAX_ALTERNATIVE_NAMES = 16;
    private static final int URI = 6;

    public Peer {
        roles = Set.copyOf(roles);
        invitedFor = Set.copyOf(invitedFor);
    }

    /// Creates a peer that may request the same roles on renewal.
    public Peer(NodeId node, Set<Role> roles) {
        this(node, roles, roles);
    }

    public boolean hasAny(Set<Role> some) {
        return roles.stream().anyMatch(some::contains);
    }

    /// Reads the identity from a certificate without verifying the certificate.
    /// @return empty if it is not a node certificate
    static Optional<Peer> of(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            if (names == null || names.size() > MAX_ALTERNATIVE_NAMES) return Optional.empty();
            Optional<NodeId> node = Optional.empty();
            Set<Role> roles = EnumSet.noneOf(Role.class);
            Set<Role> invitedFor = EnumSet.noneOf(Role.class);
            for (List<?> name : names) {
                if (!Integer.valueOf(URI).equals(name.get(0)) || !(name.get(1) instanceof String uri)) continue;
                if (uri.startsWith(Certificates.NODE_NAME)) {
                    if (node.isPresent()) return Optional.empty();
                    node = Optional.of(new NodeId(uri.substring(Certificates.NODE_NAME.length())));
                } else {
                    // Unknown roles from newer versions are ignored.
                    role(uri, Certificates.ROLE_NAME).ifPresent(roles::add);
                    role(uri, Certificates.INVITED_NAME).ifPresent(invitedFor::add);
                }
            }
            return node.map(id -> new Peer(id, roles, invitedFor.isEmpty() ? roles : invitedFor));
        } catch (CertificateParsingException | IllegalArgumentException other) {
            return Optional.empty();
        }
    }

    private static Optional<Role> role(String uri, String name) {
        return uri.startsWith(name) ? Role.of(uri.substring(name.length())) : Optional.empty();
    }
}
