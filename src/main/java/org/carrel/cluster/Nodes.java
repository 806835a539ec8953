package org.carrel.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.domain.machine.NodeName;

/// Provides access to the cluster's nodes, including this one. The view lists the nodes. A standalone node is treated
/// as a cluster of one.
public interface Nodes {
    /// @throws IOException if the node's address is unknown
    Node at(NodeName name) throws IOException;

    interface Query<T> {
        T of(Node node) throws IOException, InterruptedException;
    }

    /// @param answers the responses by node, with this node's first
    /// @param unreachable the nodes that are unreachable or absent, or did not respond in time, sorted by name
    record Responses<T>(Map<NodeName, T> answers, Set<NodeName> unreachable) {}

    default JoinWait joinWait() {
        return JoinWait.NONE;
    }

    /// Returns the same nodes for background work, whose calls and queries wait for no joining node.
    default Nodes withoutWaiting() {
        return this;
    }

    /// Queries all nodes concurrently, except those that are unreachable. In a cluster, this method first waits for
    /// the nodes that are joining, so the responses may include nodes that `view` lacks. The absent members are
    /// queried too, because they respond long before a busy node has rejoined them.
    /// @param view the current view
    default <T> Responses<T> all(View view, Duration timeout, Query<T> query) throws InterruptedException {
        return query(view, view.absent(), timeout, query);
    }

    /// Like [#all], but queries only the members in the view, and waits for no joining node.
    default <T> Responses<T> listedIn(View view, Duration timeout, Query<T> query) throws InterruptedException {
        return query(view, Set.of(), timeout, query);
    }

    /// @param absent the absent members that are queried too
    private <T> Responses<T> query(View view, Set<NodeName> absent, Duration timeout, Query<T> query)
            throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        Map<NodeName, T> answers = new LinkedHashMap<>();
        Set<NodeName> unreachable = new TreeSet<>(Comparator.comparing(NodeName::value));
        unreachable.addAll(view.absent());
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        try {
            Map<NodeName, Future<T>> pending = new LinkedHashMap<>();
            for (NodeFacts own : view.nodes()) pending.put(own.name(), threads.submit(() -> query.of(at(own.name()))));
            for (OtherNode other : view.others().values())
                // Skip an entry with this node's own name, which is left over from before the node was reinstalled.
                if (pending.containsKey(other.name())) continue;
                else if (other.state() == OtherNode.State.UNREACHABLE) unreachable.add(other.name());
                else pending.put(other.name(), threads.submit(() -> query.of(at(other.name()))));
            for (NodeName name : absent) pending.computeIfAbsent(name, _ -> threads.submit(() -> query.of(at(name))));
            for (var one : pending.entrySet())
                try {
                    answers.put(one.getKey(), one.getValue().get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
                    unreachable.remove(one.getKey());
                } catch (ExecutionException | TimeoutException failed) {
                    unreachable.add(one.getKey());
                }
        } finally {
            threads.shutdownNow();
        }
        return new Responses<>(answers, unreachable);
    }

    /// Returns the names of the nodes that did not respond, except those that are known to store no homes.
    /// @param api the queried API, which only nodes with homes have
    default List<String> silentWithHomes(View view, Responses<?> responses, Class<?> api) {
        return responses.unreachable().stream()
                .filter(name -> mayStoreHomes(view, name, api))
                .map(NodeName::value)
                .toList();
    }

    private boolean mayStoreHomes(View view, NodeName name, Class<?> api) {
        if (view.nodes().stream().noneMatch(own -> own.name().equals(name)))
            return Optional.ofNullable(view.others().get(name))
                    .flatMap(OtherNode::hint)
                    .map(OtherNode.Hint::runsLocalSessions)
                    .orElse(true);
        try {
            at(name).api(api);
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
