package org.carrel.feature.fronts.web;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.SessionId;
import org.carrel.session.agent.Connections;
import org.carrel.session.agent.Connections.AtCopy;
import org.carrel.session.agent.Connections.AtFront;
import org.carrel.session.agent.Connections.State;
import org.carrel.session.access.FrontClient;
import org.jspecify.annotations.Nullable;

/// Makes one of the two halves of each connection: what its gateway knows, and what the node of its process knows.
/// Pure.
final class ConnectionMapper {
    /// of one core: who uses more, and of whom no gateway tells, computes
    private static final double COMPUTES = 5;

    private record Placed(NodeName node, AtCopy copy) {}

    private ConnectionMapper() {}

    /// @param seen what each node told
    static List<ConnectionInfo> fold(Map<NodeName, Connections> seen) {
        Map<String, Placed> copies = new HashMap<>();
        List<Placed> alone = new ArrayList<>();
        seen.forEach((node, its) -> {
            for (AtCopy copy : its.copies()) {
                Placed placed = new Placed(node, copy);
                Optional<String> id = copy.client().filter(_ -> !copy.left()).map(FrontClient::id);
                if (id.isEmpty() || copies.putIfAbsent(id.get(), placed) != null) alone.add(placed);
            }
        });
        List<ConnectionInfo> all = new ArrayList<>();
        for (Connections its : seen.values())
            for (AtFront front : its.fronts())
                all.add(info(front, copies.remove(front.client().id())));
        alone.addAll(copies.values());
        for (Placed copy : alone) all.add(info(copy));
        all.sort(Comparator.comparing(ConnectionInfo::app)
                .thenComparing(
                        Comparator.comparingLong(ConnectionInfo::ageSeconds).reversed()));
        return all;
    }

    private static ConnectionInfo info(AtFront front, @Nullable Placed at) {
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
                at == null ? null : at.copy().pid(),
                at == null ? null : percent(at.copy()),
                at == null ? null : at.copy().memoryBytes());
    }

    private static ConnectionInfo info(Placed at) {
        AtCopy copy = at.copy();
        boolean computes = copy.cpuPercent().orElse(0) > COMPUTES;
        State state = copy.left() ? State.LEFT : computes ? State.BUSY : State.IDLE;
        return new ConnectionInfo(
                id(at),
                copy.app().value(),
                state.word(),
                copy.client().map(FrontClient::address).orElse(null),
                copy.client().map(FrontClient::gateway).orElse(null),
                at.node().value(),
                copy.session().value(),
                copy.age().toSeconds(),
                null,
                null,
                copy.pid(),
                percent(copy),
                copy.memoryBytes());
    }

    private static String id(Placed at) {
        return at.node() + "-" + at.copy().pid();
    }

    private static @Nullable Double percent(AtCopy copy) {
        return copy.cpuPercent().isPresent() ? Math.round(copy.cpuPercent().getAsDouble() * 10) / 10.0 : null;
    }
}
