package org.carrel.domain.membership;

import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.domain.machine.NodeName;

/// Tracks the nodes that were cluster members when this node last ran and that it has not seen since it started. They
/// are not in the member list, so without this record a report would look complete although their part is missing.
public final class AbsentMembers {
    private AbsentMembers() {}

    /// @param present     the names in the current member list
    /// @param addresses   the peer addresses of those members
    /// @param hasRejoined whether this node is back in the cluster that it was in. That cluster kept running, so a
    ///     node that is not in its member list has left or was removed
    public static Set<NodeName> remaining(
            Set<NodeName> absent, Set<NodeName> present, Collection<Candidate> addresses, boolean hasRejoined) {
        if (hasRejoined) return Set.of();
        Set<NodeName> byAddress = addresses.stream().map(AbsentMembers::nameAt).collect(Collectors.toSet());
        return absent.stream()
                .filter(name -> !present.contains(name) && !byAddress.contains(name))
                .collect(Collectors.toUnmodifiableSet());
    }

    /// Returns a name such as `node-at-10-0-0-2`, for a member of which an older version stored only the address.
    public static NodeName nameAt(Candidate address) {
        String host = address.host().toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
        String port = address.port() == Candidate.DEFAULT_PEER_PORT ? "" : "-" + address.port();
        String name = "node-at-" + host.substring(0, Math.min(host.length(), 48)) + port;
        return new NodeName(name.replaceAll("-+", "-").replaceAll("-$", ""));
    }
}
