package org.carrel.cluster.view;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.stream.Collectors;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;

/// Selects the sessions that arrived last on each node. The Cluster page names only these sessions, so an open page
/// costs the same with 500 sessions on a node as with five.
public final class NewestSessions {
    public static final int MAX_PER_NODE = 5;

    private static final Comparator<Session> OLDEST_FIRST =
            Comparator.comparing(Session::since).thenComparing(Session::id);

    private NewestSessions() {}

    /// Leaves out the sessions that have ended or that no user has claimed.
    static Map<SessionId, Session> among(Collection<Session> sessions) {
        Map<NodeName, PriorityQueue<Session>> byNode = new HashMap<>();
        for (Session session : sessions) {
            if (!session.state().isLive() || session.isUnclaimed()) continue;
            PriorityQueue<Session> newest =
                    byNode.computeIfAbsent(session.node(), _ -> new PriorityQueue<>(OLDEST_FIRST));
            newest.add(session);
            if (newest.size() > MAX_PER_NODE) newest.remove();
        }
        return byNode.values().stream()
                .flatMap(Collection::stream)
                .collect(Collectors.toUnmodifiableMap(Session::id, it -> it));
    }
}
