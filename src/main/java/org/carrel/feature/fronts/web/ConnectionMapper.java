package org.carrel.feature.fronts.web;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.SessionId;
import org.carrel.feature.fronts.service.FrontConnectionList;
import org.carrel.feature.fronts.service.FrontConnectionList.AtFront;
import org.carrel.feature.fronts.service.FrontConnectionList.AtReplica;
import org.carrel.feature.fronts.service.FrontConnectionList.State;
import org.carrel.session.access.FrontClient;
import org.jspecify.annotations.Nullable;

/// Combines the two reports about each connection to a TCP front. One report comes from the gateway, and the other from
/// the node that runs the serving process. The methods have no side effects.
final class ConnectionMapper {
    /// If no gateway reports a connection's state, the state is inferred from the serving process's CPU usage.
    /// Above this percentage of one core, the connection counts as busy.
    private static final double BUSY_CPU_PERCENT = 5;

    private record ReplicaOnNode(NodeName node, AtReplica replica) {}

    private ConnectionMapper() {}

    /// @param reports the connections that each node reported
    static List<ConnectionInfo> merge(Map<NodeName, FrontConnectionList> reports) {
        Map<String, ReplicaOnNode> replicas = new HashMap<>();
        List<ReplicaOnNode> unmatched = new ArrayList<>();
        reports.forEach((node, report) -> {
            for (AtReplica replica : report.copies()) {
                ReplicaOnNode placed = new ReplicaOnNode(node, replica);
                Optional<String> id =
                        replica.client().filter(_ -> !replica.left()).map(FrontClient::id);
                if (id.isEmpty() || replicas.putIfAbsent(id.get(), placed) != null) unmatched.add(placed);
            }
        });
        List<ConnectionInfo> all = new ArrayList<>();
        for (FrontConnectionList report : reports.values())
            for (AtFront front : report.fronts())
                all.add(info(front, replicas.remove(front.client().id())));
        unmatched.addAll(replicas.values());
        for (ReplicaOnNode replica : unmatched) all.add(info(replica));
        all.sort(Comparator.comparing(ConnectionInfo::app)
                .thenComparing(
                        Comparator.comparingLong(ConnectionInfo::ageSeconds).reversed()));
        return all;
    }

    private static ConnectionInfo info(AtFront front, @Nullable ReplicaOnNode at) {
        return new ConnectionInfo(
                at == null ? null : id(at),
                front.app().value(),
                front.state().word(),
                front.client().address(),
                front.client().gateway(),
                at == null ? null : at.node().value(),
                front.session().map(SessionId::value).orElse(null),
                front.age().toSeconds(),
                front.received(),
                front.sent(),
                at == null ? null : at.replica().pid(),
                at == null ? null : percent(at.replica()),
                at == null ? null : at.replica().memoryBytes());
    }

    private static ConnectionInfo info(ReplicaOnNode at) {
        AtReplica replica = at.replica();
        boolean isBusy = replica.cpuPercent().orElse(0) > BUSY_CPU_PERCENT;
        State state = replica.left() ? State.LEFT : isBusy ? State.BUSY : State.IDLE;
        return new ConnectionInfo(
                id(at),
                replica.app().value(),
                state.word(),
                replica.client().map(FrontClient::address).orElse(null),
                replica.client().map(FrontClient::gateway).orElse(null),
                at.node().value(),
                replica.session().value(),
                replica.age().toSeconds(),
                null,
                null,
                replica.pid(),
                percent(replica),
                replica.memoryBytes());
    }

    private static String id(ReplicaOnNode at) {
        return at.node() + "-" + at.replica().pid();
    }

    private static @Nullable Double percent(AtReplica replica) {
        return replica.cpuPercent().isPresent()
                ? Math.round(replica.cpuPercent().getAsDouble() * 10) / 10.0
                : null;
    }
}
