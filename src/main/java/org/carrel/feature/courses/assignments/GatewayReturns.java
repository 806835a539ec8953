package org.carrel.feature.courses.assignments;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.carrel.cluster.claim.Gateways;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.view.OtherNode;
import org.carrel.domain.machine.NodeName;

/// Notices that a partition is ending. The homes on the other side can then be reachable before that side's
/// records arrive, and a handout cannot be taken back (ADR 135).
final class GatewayReturns {
    /// The nodes of a partition return one by one, and the first response may be an old one.
    static final Duration MIN_PAUSE = Duration.ofSeconds(10);
    /// A gateway that responds but sends no records must not prevent a handout.
    static final Duration MAX_PAUSE = Duration.ofMinutes(2);
    /// Only a gateway that may hand out asks regularly. During a gap, a lost gateway may have come and gone.
    private static final Duration MAX_GAP = Duration.ofSeconds(30);

    /// This node's contact with the others.
    /// @param gateways for each reachable gateway, when this node last had all its records
    /// @param unreachable the nodes of any role that do not respond
    record Contacts(Map<NodeName, Instant> gateways, List<NodeName> unreachable) {
        static Contacts of(Gateways gateways, ReplicatedStore store) {
            Map<NodeName, OtherNode> others = gateways.views().current().others();
            Map<NodeName, Instant> reachable = new HashMap<>();
            for (OtherNode node : others.values())
                if (Gateways.isReachableGateway(node)) reachable.put(node.name(), store.lastCaughtUp(node.id()));
            return new Contacts(
                    reachable,
                    others.values().stream()
                            .filter(it -> it.state() == OtherNode.State.UNREACHABLE)
                            .map(OtherNode::name)
                            .toList());
        }
    }

    private final Supplier<Contacts> contacts;
    private final InstantSource time;
    private final Map<NodeName, Instant> lostAt = new HashMap<>();
    private final Map<NodeName, Instant> returnedAt = new HashMap<>();
    private Contacts previous = new Contacts(Map.of(), List.of());
    private Instant lastCall = Instant.EPOCH;
    private Instant watchedSince = Instant.EPOCH;
    private Instant lastPartialReturn = Instant.EPOCH;

    GatewayReturns(Supplier<Contacts> contacts, InstantSource time) {
        this.contacts = contacts;
        this.time = time;
    }

    boolean isOutOfContact() {
        return !contacts.get().unreachable().isEmpty();
    }

    /// The first call returns false, because a node that starts has already waited for the records.
    synchronized boolean mayLackRecords() {
        Contacts current = contacts.get();
        Instant now = time.instant();
        if (!isWithin(MAX_GAP, lastCall, now)) {
            watchedSince = now;
            lostAt.clear();
        }
        if (!lastCall.equals(Instant.EPOCH)) recordChanges(current, now);
        lastCall = now;
        previous = current;
        returnedAt.entrySet().removeIf(it -> !isAwaited(it.getKey(), it.getValue(), now));
        return !returnedAt.isEmpty() || isWithin(MIN_PAUSE, lastPartialReturn, now);
    }

    private void recordChanges(Contacts current, Instant now) {
        for (NodeName gateway : previous.gateways().keySet())
            if (!current.gateways().containsKey(gateway)) lostAt.put(gateway, now);
        for (NodeName gateway : current.gateways().keySet())
            if (!previous.gateways().containsKey(gateway)) returnedAt.put(gateway, now);
        // A node with homes may return before the gateway that has the postponement.
        if (!current.unreachable().isEmpty() && !current.unreachable().containsAll(previous.unreachable()))
            lastPartialReturn = now;
    }

    private boolean isAwaited(NodeName gateway, Instant returned, Instant now) {
        Instant caughtUp = previous.gateways().get(gateway);
        if (caughtUp == null) return false;
        boolean hasSentRecords = caughtUp.isAfter(lostAt.getOrDefault(gateway, watchedSince));
        return isWithin(hasSentRecords ? MIN_PAUSE : MAX_PAUSE, returned, now);
    }

    private static boolean isWithin(Duration limit, Instant since, Instant now) {
        // The clock may have been set back.
        return Duration.between(since, now).abs().compareTo(limit) < 0;
    }
}
