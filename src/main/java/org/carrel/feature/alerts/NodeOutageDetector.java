package org.carrel.feature.alerts;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.domain.machine.NodeName;

/// Detects nodes that stop responding and nodes that recover. Every node runs a detector, and [AlertNotifier]
/// chooses the node that sends. This class is not thread-safe.
final class NodeOutageDetector {
    /// Shorter outages, such as a restart of Carrel or a quick reboot, are not reported.
    static final Duration MIN_OUTAGE = Duration.ofMinutes(1);

    /// The nodes that have responded since this process started. Only their outages are reported, because older
    /// outages have been reported already.
    private final Set<NodeName> seenUp = new HashSet<>();

    private final Map<NodeName, Instant> downSince = new HashMap<>();

    sealed interface Event {
        NodeName node();

        /// @param since when the node last responded
        /// @param sessions the number of sessions on the node at that time
        record Down(NodeName node, Instant since, int sessions) implements Event {}

        record Recovered(NodeName node, Duration after) implements Event {}
    }

    /// Checks which nodes have stopped responding or have recovered. Must be called periodically.
    List<Event> check(View view, Instant now) {
        List<Event> events = new ArrayList<>();
        downSince.keySet().retainAll(view.others().keySet());
        seenUp.retainAll(view.others().keySet());
        for (OtherNode other : view.others().values()) {
            Optional<Instant> since = other.unreachableSince();
            if (since.isPresent()) {
                boolean isNewOutage = seenUp.contains(other.name())
                        && !now.isBefore(since.get().plus(MIN_OUTAGE))
                        && downSince.putIfAbsent(other.name(), since.get()) == null;
                if (isNewOutage) events.add(new Event.Down(other.name(), since.get(), sessions(other)));
            } else if (other.state() != OtherNode.State.UNREACHABLE) {
                seenUp.add(other.name());
                Instant was = downSince.remove(other.name());
                if (was != null) events.add(new Event.Recovered(other.name(), Duration.between(was, now)));
            }
        }
        return events;
    }

    private static int sessions(OtherNode node) {
        return node.hint()
                .map(hint -> hint.sessions().size() + hint.sessionsLeftOut())
                .orElse(0);
    }
}
