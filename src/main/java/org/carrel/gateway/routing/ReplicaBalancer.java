package org.carrel.gateway.routing;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.cluster.view.View;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.ServiceKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;

/// Selects the ready replicas of each service in round-robin order. Replicas on unreachable nodes are tried last. Each
/// event loop has its own balancer.
final class ReplicaBalancer {
    private record Replica(SessionId id, boolean unreachable) {}

    private View lastView = View.EMPTY;
    private Map<AppId, List<Replica>> ready = Map.of();
    private int position;

    /// @param tried the replicas to exclude
    Optional<SessionId> next(View view, AppId app, Set<SessionId> tried) {
        if (view != lastView) {
            ready = readyReplicas(view);
            lastView = view;
        }
        List<Replica> replicas = ready.getOrDefault(app, List.of());
        position = (position + 1) & Integer.MAX_VALUE;
        return select(replicas, false, tried).or(() -> select(replicas, true, tried));
    }

    private Optional<SessionId> select(List<Replica> replicas, boolean unreachable, Set<SessionId> tried) {
        for (int i = 0; i < replicas.size(); i++) {
            Replica replica = replicas.get((position + i) % replicas.size());
            if (replica.unreachable() == unreachable && !tried.contains(replica.id())) return Optional.of(replica.id());
        }
        return Optional.empty();
    }

    private static Map<AppId, List<Replica>> readyReplicas(View view) {
        Map<AppId, List<Replica>> ready = new HashMap<>();
        view.sessions().values().stream()
                .filter(session -> ServiceKeys.isReplica(session.key()))
                .filter(session -> session.state() instanceof SessionState.Ready)
                .sorted(Comparator.comparing(Session::id))
                .forEach(session -> ready.computeIfAbsent(session.app(), app -> new ArrayList<>())
                        .add(new Replica(session.id(), view.mayBeUnreachable(session.node()))));
        return ready;
    }
}
