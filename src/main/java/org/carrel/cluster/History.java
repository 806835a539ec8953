package org.carrel.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Ended;

/// Queries all nodes for ended sessions, which each node keeps for a month. Duplicates are removed, because a node
/// whose disk was cloned also has the original node's sessions.
public record History(Views views, Nodes nodes) {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_PAGES = 25;

    /// @param sessions the ended sessions, most recently ended first
    /// @param unreachable the nodes that did not respond, whose sessions are missing
    public record Found(List<Session> sessions, Set<NodeName> unreachable) {}

    /// Returns a history for background work, which waits for no joining node.
    public History withoutWaiting() {
        return new History(views, nodes.withoutWaiting());
    }

    public Found find(HistoryQuery query) throws InterruptedException {
        Nodes.Responses<List<Session>> responses = nodes.all(views.current(), TIMEOUT, node -> node.history(query));
        Set<SessionId> seen = new HashSet<>();
        List<Session> sessions = responses.answers().values().stream()
                .flatMap(List::stream)
                .filter(past -> query.matches(past) && seen.add(past.id()))
                .sorted(Comparator.comparing(History::endOf).reversed())
                .limit(query.limit())
                .toList();
        return new Found(sessions, responses.unreachable());
    }

    /// Searches the history for up to `limit` sessions that pass the filter. The search reads at most `MAX_PAGES`
    /// pages of results.
    public Found search(HistoryQuery query, Predicate<Session> filter, int limit) throws InterruptedException {
        Map<SessionId, Session> found = new LinkedHashMap<>();
        Set<NodeName> unreachable = new HashSet<>();
        Instant until = query.until();
        for (int pages = 0; pages < MAX_PAGES && found.size() < limit; pages++) {
            Found page = find(query.pageBefore(until));
            page.sessions().stream().filter(filter).forEach(it -> found.put(it.id(), it));
            unreachable.addAll(page.unreachable());
            if (page.sessions().size() < HistoryQuery.MAX_LIMIT) break;
            until = nextPageEnd(page.sessions(), until);
        }
        return new Found(found.values().stream().limit(limit).toList(), unreachable);
    }

    /// Returns the exclusive end of the page after a full page. The pages overlap, because other sessions may have
    /// ended at the same instant as the last one.
    public static Instant nextPageEnd(List<Session> page, Instant until) {
        Instant last = endOf(page.getLast());
        return last.plusNanos(1).equals(until) ? last : last.plusNanos(1);
    }

    public Optional<Session> find(SessionId id) throws InterruptedException {
        return find(HistoryQuery.of(id)).sessions().stream().findFirst();
    }

    private static Instant endOf(Session past) {
        return past.state() instanceof Ended(var _, var at) ? at : Instant.EPOCH;
    }
}
