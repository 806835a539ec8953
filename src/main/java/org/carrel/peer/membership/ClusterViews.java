package org.carrel.peer.membership;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewFollower;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;

/// Publishes this node's view of the cluster, which combines the local agent's view with the state of the other nodes.
/// While the membership service restarts, the view keeps the last known state of the other nodes.
public final class ClusterViews implements Views, AutoCloseable {
    private final ViewPublisher board = new ViewPublisher();
    private final ViewFollower local;
    private final Views agent;
    private volatile View agentView;
    private volatile long newMemberNanos = System.nanoTime();
    private Map<NodeName, OtherNode> others = Map.of();
    private Set<NodeName> absent = Set.of();
    /// Counts the changes in the state of the other nodes. The version of a published cluster view is this count
    /// plus the version of the local agent's view.
    private long changes;

    /// @param local the local agent's views
    public ClusterViews(Views local) {
        this.agent = local;
        this.agentView = local.current();
        board.publish(agentView);
        this.local = new ViewFollower("view-folder", local, _ -> followAgent());
    }

    private synchronized void followAgent() {
        View view = agent.current();
        if (view == agentView) return;
        publish(view);
        // Set last, so that `current` takes the lock until the view is published.
        agentView = view;
    }

    /// Returns the time since the view last gained a member that was joining or had no report.
    public Duration sinceNewMember() {
        return Duration.ofNanos(System.nanoTime() - newMemberNanos);
    }

    private boolean isNewMember(OtherNode node) {
        OtherNode before = others.get(node.name());
        return isJoining(node) && (before == null || !isJoining(before) || before.state() != node.state());
    }

    private static boolean isJoining(OtherNode node) {
        return node.state() == OtherNode.State.JOINING || node.hint().isEmpty();
    }

    /// Replaces the state of the other nodes. The membership service calls this method whenever that state changes.
    synchronized void updateOthers(Map<NodeName, OtherNode> latest) {
        if (latest.equals(others)) return;
        if (hasSignificantChange(latest)) changes++;
        if (latest.values().stream().anyMatch(this::isNewMember)) newMemberNanos = System.nanoTime();
        others = Map.copyOf(latest);
        absent = without(absent, latest.keySet());
        publish(agentView);
    }

    /// Changes the set of absent members atomically; see `AbsentMembers`.
    /// @return whether the set changed
    synchronized boolean updateAbsent(UnaryOperator<Set<NodeName>> change) {
        Set<NodeName> next = Set.copyOf(change.apply(absent));
        if (next.equals(absent)) return false;
        absent = next;
        changes++;
        publish(agentView);
        return true;
    }

    /// Returns whether the set of nodes, their states or their sessions have changed. Load and phi values are
    /// ignored, because they change every second.
    private boolean hasSignificantChange(Map<NodeName, OtherNode> latest) {
        if (!latest.keySet().equals(others.keySet())) return true;
        for (Map.Entry<NodeName, OtherNode> entry : latest.entrySet()) {
            OtherNode before = others.get(entry.getKey());
            OtherNode after = entry.getValue();
            if (before == null || before.state() != after.state()) return true;
            if (!before.hint().map(OtherNode.Hint::sessions).equals(after.hint().map(OtherNode.Hint::sessions)))
                return true;
        }
        return false;
    }

    /// Removes a node from the set of absent members.
    /// @return whether the node was in the set
    boolean forgetAbsent(NodeName name) {
        return updateAbsent(before -> without(before, Set.of(name)));
    }

    private static Set<NodeName> without(Set<NodeName> names, Set<NodeName> removed) {
        return names.stream().filter(name -> !removed.contains(name)).collect(Collectors.toUnmodifiableSet());
    }

    private void publish(View own) {
        board.publish(new View(own.version() + changes, own.sessions(), own.samples(), own.nodes(), others, absent));
    }

    /// Includes every change that the agent has confirmed, even if the following thread has not run yet.
    @Override
    public View current() {
        if (agent.current() != agentView) followAgent();
        return board.current();
    }

    @Override
    public Feed<View> follow() {
        return board.follow();
    }

    @Override
    public Feed<View> followSessions() {
        return board.followSessions();
    }

    @Override
    public void close() {
        local.close();
        board.close();
    }
}
