package org.carrel.cluster.membership;

import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.carrel.domain.machine.NodeName;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewBoard;
import org.carrel.cluster.view.ViewFollower;
import org.carrel.cluster.view.Views;

/// The view of a node in a cluster: its own agent's, with the others in it. Outlives membership: what was
/// last known of the others stays, until membership is back and knows better.
public final class ClusterViews implements Views, AutoCloseable {
    private final ViewBoard board = new ViewBoard();
    private final ViewFollower own;
    private View last;
    private Map<NodeName, OtherNode> others = Map.of();
    private Set<NodeName> absent = Set.of();
    /// of the views that are given out; the agent's own rises by itself, changes of the others add to it
    private long changes;

    /// @param own the agent's
    public ClusterViews(Views own) {
        this.last = own.current();
        board.publish(last);
        this.own = new ViewFollower("view-folder", own, this::ofAgent);
    }

    private synchronized void ofAgent(View view) {
        last = view;
        publish();
    }

    /// Called by membership, each time anything about the others has changed.
    synchronized void others(Map<NodeName, OtherNode> seen) {
        if (seen.equals(others)) return;
        if (isNews(seen)) changes++;
        others = Map.copyOf(seen);
        absent = without(absent, seen.keySet());
        publish();
    }

    /// Changes the set of absent members atomically; see `AbsentMembers`.
    /// @return whether the set changed
    synchronized boolean updateAbsent(UnaryOperator<Set<NodeName>> change) {
        Set<NodeName> next = Set.copyOf(change.apply(absent));
        if (next.equals(absent)) return false;
        absent = next;
        changes++;
        publish();
        return true;
    }

    /// Loads and phi change every second and are no news.
    private boolean isNews(Map<NodeName, OtherNode> seen) {
        if (!seen.keySet().equals(others.keySet())) return true;
        for (Map.Entry<NodeName, OtherNode> entry : seen.entrySet()) {
            OtherNode before = others.get(entry.getKey());
            OtherNode after = entry.getValue();
            if (before == null || before.state() != after.state()) return true;
            if (!before.hint().map(OtherNode.Hint::sessions).equals(after.hint().map(OtherNode.Hint::sessions)))
                return true;
        }
        return false;
    }

    /// @return whether the node was absent
    boolean forgetAbsent(NodeName name) {
        return updateAbsent(before -> without(before, Set.of(name)));
    }

    private static Set<NodeName> without(Set<NodeName> names, Set<NodeName> removed) {
        return names.stream().filter(name -> !removed.contains(name)).collect(Collectors.toUnmodifiableSet());
    }

    private void publish() {
        board.publish(
                new View(last.version() + changes, last.sessions(), last.samples(), last.nodes(), others, absent));
    }

    @Override
    public View current() {
        return board.current();
    }

    @Override
    public Feed<View> follow() {
        return board.follow();
    }

    @Override
    public void close() {
        own.close();
        board.close();
    }
}
