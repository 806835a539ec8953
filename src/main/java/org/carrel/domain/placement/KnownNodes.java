package org.carrel.domain.placement;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;

/// The members as one side knows them, and who of them is asked about a key.
/// @param members each once
public record KnownNodes(List<KnownNode> members) {
    /// Up to so many nodes, all are asked whether they hold a key.
    public static final int ASK_ALL_MOST = 50;

    /// A member serves as the lock server only when it has been known for so long: until then others may not know it.
    public static final Duration REGISTRAR_AGE = Duration.ofSeconds(5);

    /// Candidates that are asked at once.
    public static final int PROBED = 3;

    public KnownNodes {
        members = members.stream()
                .sorted(Comparator.comparing(member -> member.name().value()))
                .toList();
        require(
                members.stream().map(KnownNode::name).distinct().count() == members.size(),
                "the list of cluster members contains the same node name twice");
    }

    public Optional<KnownNode> member(NodeName name) {
        for (KnownNode member : members) if (member.name().equals(name)) return Optional.of(member);
        return Optional.empty();
    }

    public boolean isUp(NodeName name) {
        return member(name).filter(KnownNode::isUp).isPresent();
    }

    /// The node that serialises the begins of a key. Over all members, eligible or not, so that no drain, no new app
    /// and no full node moves it; one that is out of reach is passed over.
    /// @param now by the clock of `KnownNode.since`
    /// @return empty when nobody can be reached
    public Optional<NodeName> lockServer(SessionKey key, Instant now) {
        Instant latest = now.minus(REGISTRAR_AGE);
        List<RendezvousHash.Entrant> reached = new ArrayList<>();
        List<RendezvousHash.Entrant> settled = new ArrayList<>();
        for (KnownNode member : members) {
            if (!member.isUp()) continue;
            reached.add(new RendezvousHash.Entrant(member.name(), 1));
            if (!member.since().isAfter(latest)) settled.add(reached.getLast());
        }
        List<NodeName> order = RendezvousHash.order(subject("registrar", key), settled.isEmpty() ? reached : settled);
        return order.isEmpty() ? Optional.empty() : Optional.of(order.getFirst());
    }

    /// All that are eligible for the request, in the order of its key. Every side with the same members has the same.
    public List<NodeName> candidates(PlacementRequest placementRequest) {
        List<RendezvousHash.Entrant> eligible = new ArrayList<>();
        for (KnownNode member : members)
            if (Eligibility.of(member, placementRequest).isEmpty()) eligible.add(entrant(member, placementRequest));
        return RendezvousHash.order(subject("candidate", placementRequest.key()), eligible);
    }

    /// Where a user without a home gets one: who has no files yet need not wait for a machine that is full. Among those
    /// with room by the user alone, so that two first begins agree. An app's storage ignores load and demand,
    /// which differ between the users who open the app together.
    public Optional<NodeName> newHome(PlacementRequest placementRequest) {
        PlacementRequest anywhere = placementRequest.with(new HomeLocation.Shared());
        List<KnownNode> able = members.stream()
                .filter(member -> Eligibility.of(member, anywhere).isEmpty())
                .toList();
        Owner owner = placementRequest.homeOwner();
        List<KnownNode> roomy = able.stream()
                .filter(member -> owner.is(Owner.Role.STORAGE) || member.load().fits(placementRequest.demand()))
                .toList();
        return RendezvousHash.order(
                        List.of("home", owner.value()),
                        (roomy.isEmpty() ? able : roomy)
                                .stream()
                                        .map(member -> owner.is(Owner.Role.STORAGE)
                                                ? new RendezvousHash.Entrant(member.name(), 1)
                                                : entrant(member, anywhere))
                                        .toList())
                .stream()
                .findFirst();
    }

    /// Whom to ask whether they hold the key: everybody who runs sessions, or in a large cluster the first candidates
    /// and whoever is said to hold it. A gateway that is gone keeps nobody waiting.
    public List<NodeName> possibleHolders(PlacementRequest placementRequest) {
        List<NodeName> running = members.stream()
                .filter(KnownNode::runsSessions)
                .map(KnownNode::name)
                .toList();
        if (running.size() <= ASK_ALL_MOST) return running;
        return Stream.concat(
                        candidates(placementRequest).stream().limit(PROBED),
                        hintedHolders(placementRequest.key()).stream())
                .distinct()
                .toList();
    }

    /// Nodes that were last heard of with a live session of this key, or never.
    public List<NodeName> hintedHolders(SessionKey key) {
        return members.stream()
                .filter(member -> member.mayHold(key))
                .map(KnownNode::name)
                .toList();
    }

    private static RendezvousHash.Entrant entrant(KnownNode member, PlacementRequest placementRequest) {
        return new RendezvousHash.Entrant(member.name(), member.load().weightFor(placementRequest.demand()));
    }

    private static List<String> subject(String what, SessionKey key) {
        return List.of(what, key.owner().value(), key.app().value(), key.name());
    }
}
