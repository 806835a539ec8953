package org.carrel.cluster;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.function.Supplier;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.domain.machine.NodeName;

/// Makes calls to nodes wait while the nodes are joining and cannot be called yet.
/// @param direct fails at once if a node's address is unknown
public record WaitingNodes(Nodes direct, Supplier<View> views, JoinWait joinWait) implements Nodes {
    /// The limit on a wait and the following query together. The command line client gives up after 30 seconds.
    private static final Duration MAX_TOTAL_TIME = Duration.ofSeconds(25);
    /// How long a query may wait if its own timeout leaves less of `MAX_TOTAL_TIME`.
    private static final Duration MIN_WAIT = Duration.ofSeconds(5);

    @Override
    public Node at(NodeName name) throws IOException {
        try {
            joinWait.awaitWhile(() -> lacksAddress(name) && joinWait.isJoining(name));
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for node " + name + " to join");
        }
        return direct.at(name);
    }

    @Override
    public Nodes withoutWaiting() {
        return direct;
    }

    @Override
    public <T> Responses<T> all(View view, Duration timeout, Query<T> query) throws InterruptedException {
        joinWait.awaitWhile(
                maxWaitBefore(timeout), () -> joinWait.hasUnlisted() || joinWait.lacksReport() || hasReturningNode());
        return direct.all(views.get(), timeout, query);
    }

    @Override
    public <T> Responses<T> listedIn(View view, Duration timeout, Query<T> query) throws InterruptedException {
        return direct.listedIn(view, timeout, query);
    }

    /// Shortens the wait instead of the query, because a slow node would otherwise be reported as unreachable.
    private static Duration maxWaitBefore(Duration queryTimeout) {
        long leftMillis = MAX_TOTAL_TIME.minus(queryTimeout).toMillis();
        return Duration.ofMillis(Math.clamp(leftMillis, MIN_WAIT.toMillis(), JoinWait.TIMEOUT.toMillis()));
    }

    private boolean lacksAddress(NodeName name) {
        View view = views.get();
        OtherNode node = view.others().get(name);
        return node == null ? !view.hasNode(name) : node.hint().isEmpty();
    }

    private boolean hasReturningNode() {
        return views.get().others().values().stream()
                .anyMatch(node -> node.state() == OtherNode.State.UNREACHABLE && joinWait.isJoining(node.name()));
    }
}
