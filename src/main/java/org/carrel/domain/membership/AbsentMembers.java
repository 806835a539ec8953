package org.carrel.domain.membership;

import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.domain.machine.NodeName;

/// Tracks the cluster members that this node knew before its restart and has not seen since. The current member list
/// omits those nodes. Without this record, a cluster-wide report would look complete although their data is missing.
public final class AbsentMembers {
    private AbsentMembers() {}

    /// Returns the nodes in `absent` that are still missing.
    /// @param present the names of the current cluster members
    /// @param addresses the peer addresses of those members
    /// @param hasRejoined whether this node has rejoined its previous cluster. That cluster kept running, so its
    ///     member list is complete. Any unlisted node has left or was removed
    public static Set<NodeName> remaining(
            Set<NodeName> absent, Set<NodeName> present, Collection<Candidate> addresses, boolean hasRejoined) {
        if (hasRejoined) return Set.of();
        Set<NodeName> byAddress = addresses.stream().map(AbsentMembers::nameAt).collect(Collectors.toSet());
        return absent.stream()
                .filter(name -> !present.contains(name) && !byAddress.contains(name))
                .collect(Collectors.toUnmodifiableSet());
    }

    /// Derives a node name such as `node-at-10-0-0-2` from an address. COMPAT(c597d6f5): Older Carrel versions stored
    /// only the addresses of cluster members.
    public static NodeName nameAt(Candidate address) {
        String host = address.host().toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
        String port = address.port() == Candidate.DEFAULT_PEER_PORT ? "" : "-" + address.port();
        String name = "node-at-" + host.substring(0, Math.min(host.length(), 48)) + port;
        return new NodeName(name.replaceAll("-+", "-").replaceAll("-$", ""));
    }
}
