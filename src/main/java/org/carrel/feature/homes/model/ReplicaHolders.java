package org.carrel.feature.homes.model;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.RendezvousHash;
import org.carrel.domain.user.Owner;

/// Which machine keeps the replica of a home: the one that has it, as long as it can; else the first with room, in
/// rendezvous order of the user.
public final class ReplicaHolders {
    private ReplicaHolders() {}

    /// Another machine than the home's.
    /// @param answers whether it did just now; one that doesn't is waited for, as long as it is named here
    /// @param hasRoom for new ones
    /// @param has     from when the replica is that it keeps, if any
    public record Candidate(NodeName node, boolean answers, boolean hasRoom, Optional<Instant> has) {}

    /// @return empty: nobody can take it now
    public static Optional<NodeName> choose(Owner user, List<Candidate> others) {
        Optional<Candidate> present = others.stream()
                .filter(other -> other.has().isPresent() && (other.hasRoom() || !other.answers()))
                .max(Comparator.comparing(other -> other.has().orElseThrow()));
        if (present.isPresent()) return present.filter(Candidate::answers).map(Candidate::node);
        return RendezvousHash.order(
                        List.of("replica", user.value()),
                        others.stream()
                                .filter(other -> other.answers() && other.hasRoom())
                                .map(other -> new RendezvousHash.Entrant(other.node(), 1))
                                .toList())
                .stream()
                .findFirst();
    }
}
