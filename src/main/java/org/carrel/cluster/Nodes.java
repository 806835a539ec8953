package org.carrel.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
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

/// The machines of the cluster, this one among them; who they are stands in the view. One that is alone is a cluster of
/// one.
public interface Nodes {
    /// @throws IOException when it isn't known where that machine is
    Node at(NodeName name) throws IOException;

    interface Question<T> {
        T of(Node node) throws IOException, InterruptedException;
    }

    /// @param answers this node's first
    /// @param silent  the nodes that are unreachable or absent, or did not respond in time, sorted by name
    record Heard<T>(Map<NodeName, T> answers, Set<NodeName> silent) {}

    /// Asks all machines of the view at once, but for those that are out of reach.
    default <T> Heard<T> all(View view, Duration patience, Question<T> question) throws InterruptedException {
        long deadline = System.nanoTime() + patience.toNanos();
        Map<NodeName, T> answers = new LinkedHashMap<>();
        Set<NodeName> silent = new TreeSet<>(Comparator.comparing(NodeName::value));
        silent.addAll(view.absent());
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        try {
            Map<NodeName, Future<T>> asked = new LinkedHashMap<>();
            for (NodeFacts own : view.nodes()) asked.put(own.name(), threads.submit(() -> question.of(at(own.name()))));
            for (OtherNode other : view.others().values())
                // what this one was before it was installed anew is no other
                if (asked.containsKey(other.name())) continue;
                else if (other.state() == OtherNode.State.UNREACHABLE) silent.add(other.name());
                else asked.put(other.name(), threads.submit(() -> question.of(at(other.name()))));
            for (var one : asked.entrySet())
                try {
                    answers.put(one.getKey(), one.getValue().get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
                } catch (ExecutionException | TimeoutException failed) {
                    silent.add(one.getKey());
                }
        } finally {
            threads.shutdownNow();
        }
        return new Heard<>(answers, silent);
    }
}
