package org.carrel.feature.homes.web;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.service.HomeService;
import org.carrel.feature.homes.service.HomeService.Move;
import org.carrel.feature.homes.service.HomeService.Overview;
import org.carrel.feature.homes.service.MoveHistory.Completed;
import org.carrel.feature.homes.web.HomeMoveList.HomeMoveInfo;
import org.carrel.feature.homes.web.HomeMoveList.NodeHomeCount;

/// Combines the replicated records of homes and moves with what only each node knows. The size of the result does not
/// depend on the number of homes.
/// @param history the last completed move of each home, by the owner's name
public record HomeMoveReport(
        Supplier<HomeLocations> locations,
        Supplier<Map<String, Completed>> history,
        Supplier<Optional<Message>> reasonNotToMove,
        Views views,
        Nodes nodes) {
    static final int MAX_MOVES = 100;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /// A running move with progress comes before the moves that wait for their turn.
    private static final Comparator<HomeMoveInfo> ORDER = Comparator.comparingInt(HomeMoveReport::rank)
            .thenComparing(HomeMoveInfo::at, Comparator.reverseOrder())
            .thenComparing(HomeMoveInfo::user);

    /// Asks no other node, because every user may keep the Cluster page open.
    HomeMoveList forUser(Owner user) {
        // A former user of the same name had an earlier location.
        Optional<Long> version = locations.get().entry(user).map(HomeLocations.Entry::version);
        List<HomeMoveInfo> own = Optional.ofNullable(history.get().get(user.value())).stream()
                .filter(move -> version.equals(Optional.of(move.version())))
                .map(move -> toInfo(user.value(), move))
                .toList();
        return new HomeMoveList(true, counts(Map.of()), own, null, null);
    }

    /// COMPAT(0.17.0): A node that does not respond, or runs Carrel 0.17.0, contributes no running moves and no
    /// replicas.
    HomeMoveList forAdministrators() throws InterruptedException {
        Nodes.Query<Overview> query = node -> node.api(HomeService.class).overview();
        Map<NodeName, Overview> overviews =
                nodes.withoutWaiting().listedIn(views.current(), TIMEOUT, query).answers();
        Optional<Message> off = reasonNotToMove.get();
        return new HomeMoveList(
                true,
                counts(overviews),
                moves(overviews),
                off.map(Message::text).orElse(null),
                off.orElse(null));
    }

    private List<NodeHomeCount> counts(Map<NodeName, Overview> overviews) {
        Map<String, Integer> homes = new TreeMap<>();
        Map<String, Integer> replicas = new HashMap<>();
        for (HomeLocations.Entry home : locations.get().entries().values())
            homes.merge(home.node().value(), 1, Integer::sum);
        overviews.forEach((node, overview) -> overview.replicas().ifPresent(it -> replicas.put(node.value(), it)));
        for (String node : replicas.keySet()) homes.putIfAbsent(node, 0);
        return homes.entrySet().stream()
                .map(count -> new NodeHomeCount(count.getKey(), count.getValue(), replicas.get(count.getKey())))
                .toList();
    }

    private List<HomeMoveInfo> moves(Map<NodeName, Overview> overviews) {
        Map<String, Completed> completed = history.get();
        List<HomeMoveInfo> all = new ArrayList<>();
        completed.forEach((user, move) -> all.add(toInfo(user, move)));
        for (Overview overview : overviews.values())
            for (Move move : overview.moves()) {
                // A node remembers its failed attempt even after the home has moved to another node.
                Completed last = completed.get(move.user().value());
                if (last == null || last.at().isBefore(move.since())) all.add(toInfo(move));
            }
        return all.stream().sorted(ORDER).limit(MAX_MOVES).toList();
    }

    private static int rank(HomeMoveInfo move) {
        Integer percent = move.percent();
        if (percent == null) return 2;
        return percent > 0 || move.bytes() > 0 ? 0 : 1;
    }

    private static HomeMoveInfo toInfo(String user, Completed move) {
        return new HomeMoveInfo(
                user, move.from(), move.to(), "done", move.bytes(), move.at(), null, move.reason(), null);
    }

    private static HomeMoveInfo toInfo(Move move) {
        boolean isRunning = move.state() == Move.State.COPYING;
        return new HomeMoveInfo(
                move.user().value(),
                move.from().map(NodeName::value).orElse(null),
                move.to().value(),
                move.state().name().toLowerCase(Locale.ROOT),
                move.bytes(),
                move.since(),
                isRunning ? Integer.valueOf(move.percent()) : null,
                null,
                isRunning ? null : move.reason());
    }
}
