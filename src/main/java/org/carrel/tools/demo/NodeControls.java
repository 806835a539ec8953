package org.carrel.tools.demo;

import static org.carrel.tools.demo.DemoUsers.ADA;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.carrel.base.Threads;
import org.carrel.domain.text.Message;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Drains the demo's nodes, and kills the further nodes and brings them back. It can kill only the processes that the
/// demo has started, and it does not let a stop lose ada's files.
final class NodeControls implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NodeControls.class);
    private static final Message NO_RSYNC = Message.of(
            "demo.no-rsync",
            "ada's files have no replica, because rsync is missing; install rsync and start the demo again");

    enum State {
        UP,
        /// The node will be killed as soon as ada's replica is up to date.
        STOPPING,
        STOPPED,
        STARTING
    }

    /// @param quiet how long to wait for a new replica if ada has no editor open. An unused home gets no new replica,
    ///     but a recent change is copied within this time
    /// @param timeout how long a stop waits for the replica before it is given up
    record Timing(Duration poll, Duration quiet, Duration timeout) {
        static final Timing DEFAULT =
                new Timing(Duration.ofMillis(500), Duration.ofSeconds(12), Duration.ofSeconds(90));
    }

    private final DemoCluster cluster;
    private final List<SupervisedNode> children;
    private final boolean hasRsync;
    private final Timing timing;
    private final AtomicReference<@Nullable SupervisedNode> stopping = new AtomicReference<>();
    private volatile boolean isClosed;
    private volatile Optional<Message> problem = Optional.empty();

    /// @param hasRsync whether the nodes can replicate homes
    NodeControls(DemoCluster cluster, List<SupervisedNode> children, boolean hasRsync, Timing timing) {
        this.cluster = cluster;
        this.children = List.copyOf(children);
        this.hasRsync = hasRsync;
        this.timing = timing;
    }

    /// Returns the node with this name if this process has started it. The first node is never such a child.
    Optional<SupervisedNode> child(String name) {
        return children.stream()
                .filter(child -> child.node().name().equals(name))
                .findFirst();
    }

    State stateOf(SupervisedNode child) {
        if (!child.isRunning()) return State.STOPPED;
        if (child.equals(stopping.get())) return State.STOPPING;
        return cluster.isUp(child.node().name()) ? State.UP : State.STARTING;
    }

    /// Returns why the latest stop was given up, if it was.
    Optional<Message> problem() {
        return problem;
    }

    /// Kills the node in the background, once ada's files are safe. Does nothing if the node is stopped or stopping.
    /// @return the reason if the node may not be stopped
    Optional<Message> stop(SupervisedNode child) {
        if (!child.isRunning() || child.equals(stopping.get())) return Optional.empty();
        if (!hasRsync && storesAdasHome(child)) return Optional.of(NO_RSYNC);
        // With two nodes down, a home and its replica could both be unreachable.
        if (!children.stream().allMatch(each -> stateOf(each) == State.UP) || !stopping.compareAndSet(null, child))
            return Optional.of(
                    Message.of("demo.one-at-a-time", "a node can be stopped only while all nodes are running"));
        problem = Optional.empty();
        Instant requested = Instant.now();
        Threads.start("demo-stop", () -> {
            try {
                problem = killWhenSafe(child, requested);
            } finally {
                stopping.set(null);
            }
        });
        return Optional.empty();
    }

    /// Drains any node. If the node has ada's home, her sessions are stopped, because a home in use cannot move.
    /// @return the reason if the node may not be drained
    Optional<Message> drain(String node) throws IOException {
        boolean hasAdasHome = cluster.homeOf(ADA).equals(Optional.of(node));
        if (hasAdasHome && !hasRsync) return Optional.of(NO_RSYNC);
        cluster.setDraining(node, true);
        // A session that has survived the stop of another node also keeps the home from moving.
        for (DemoCluster.LiveSession session : cluster.sessions())
            if (hasAdasHome && session.owner().equals(ADA) && session.isReachable()) cluster.stopSession(session);
        return Optional.empty();
    }

    /// Does nothing if the node is running.
    void bringBack(SupervisedNode child) throws IOException {
        if (isClosed) return;
        problem = Optional.empty();
        child.restart();
    }

    private Optional<Message> killWhenSafe(SupervisedNode child, Instant requested) throws InterruptedException {
        String name = child.node().name();
        while (!isClosed && storesAdasHome(child) && !isReplicaCurrent(requested)) {
            if (hasPassed(timing.timeout(), requested))
                return Optional.of(Message.of(
                        "demo.no-replica",
                        "{node} was not stopped, because no other node received a replica of ada's files; see the log"
                                + " of {node}",
                        name));
            Thread.sleep(timing.poll());
        }
        if (isClosed) return Optional.empty();
        if (!child.kill())
            return Optional.of(Message.of("demo.not-killed", "could not stop {node}; try again in a moment", name));
        log.info("killed a demo node node={}", name);
        return Optional.empty();
    }

    private boolean storesAdasHome(SupervisedNode child) {
        return cluster.homeOf(ADA).equals(Optional.of(child.node().name()));
    }

    private boolean isReplicaCurrent(Instant requested) {
        boolean isQuiet = hasPassed(timing.quiet(), requested)
                && cluster.sessions().stream().noneMatch(it -> it.owner().equals(ADA) && it.writesFiles());
        try {
            return cluster.replicaTime(ADA)
                    .filter(time -> isQuiet || !time.isBefore(requested))
                    .isPresent();
        } catch (IOException failed) {
            log.info("could not look up ada's replica cause={}", failed.toString());
            return false;
        }
    }

    private static boolean hasPassed(Duration time, Instant since) {
        return !Instant.now().isBefore(since.plus(time));
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
