package org.carrel.session.placement;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.carrel.base.Threads;
import org.carrel.base.http.BufferedFeed;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.ServiceStatus;
import org.carrel.cluster.ServiceStatus.State;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.node.ServiceMetadata;
import org.carrel.domain.placement.KnownNode;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.placement.ServiceScaling;
import org.carrel.session.ServiceLauncher.Step;
import org.carrel.session.ServiceLauncher.StepType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Scales a service to a given number of replicas.
///
/// The launch first asks all nodes for their assigned replicas. It then stops surplus replicas and starts missing ones.
/// If a replica fails to become ready on one node, the launch tries the next eligible node.
///
/// The launch reports unreachable nodes and does not count their replicas.
final class ServiceLaunch {
    /// If the reader is slow or gone, output lines are dropped while this many steps are queued.
    private static final int MAX_QUEUED_STEPS = 10_000;

    private static final Logger log = LoggerFactory.getLogger(ServiceLaunch.class);
    private static final long POLL_INTERVAL_MILLIS = 200;
    /// How long to wait for a replica to become ready. The timeout allows an hour for installation, an hour for
    /// startup and a small margin.
    private static final Duration START_TIMEOUT = Duration.ofMinutes(125);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);
    /// If a node does not respond for this long while it starts a replica, the replica counts as failed.
    private static final Duration UNREACHABLE_TIMEOUT = Duration.ofSeconds(30);

    private final AppId app;
    private final PlacementRequest placementRequest;
    private final int wanted;
    private final KnownNodes knownNodes;
    private final Nodes nodes;
    private final BufferedFeed<Step> steps;
    private final Set<NodeName> unreachable = ConcurrentHashMap.newKeySet();

    ServiceLaunch(
            PlacementRequest placementRequest,
            int wanted,
            KnownNodes knownNodes,
            Nodes nodes,
            BufferedFeed<Step> steps) {
        this.app = placementRequest.key().app();
        this.placementRequest = placementRequest;
        this.wanted = wanted;
        this.knownNodes = knownNodes;
        this.nodes = nodes;
        this.steps = steps;
    }

    void run() {
        try {
            Set<NodeName> running = running();
            ServiceScaling serviceScaling = ServiceScaling.of(knownNodes, placementRequest, running, wanted);
            int ended = inParallel(serviceScaling.surplus(), this::stop);
            int started = start(serviceScaling);
            int now = running.size() - ended + started;
            String unsure = unreachable.isEmpty() ? "" : "; unreachable nodes were not counted: " + names(unreachable);
            // Scaling to zero is incomplete if an unreachable node may still run a replica.
            if (now == wanted && (wanted > 0 || unreachable.isEmpty()))
                report(StepType.DONE, "replicas of " + app + ": " + now + unsure);
            else
                report(
                        StepType.SHORT,
                        "replicas of " + app + ": " + now + " of " + wanted + describeShortfall(serviceScaling, running)
                                + unsure);
            log.info("service launched app={} wanted={} copies={} begun={} ended={}", app, wanted, now, started, ended);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            report(
                    StepType.SHORT,
                    "the launch was interrupted because this node is shutting"
                            + " down; launch the service again from another node");
        } catch (RuntimeException broken) {
            log.error("service launch failed unexpectedly app={}", app, broken);
            report(StepType.SHORT, "an internal error occurred; check this node's log");
        }
    }

    private static String names(Set<NodeName> nodes) {
        return nodes.stream().map(NodeName::value).sorted().collect(Collectors.joining(", "));
    }

    private String describeShortfall(ServiceScaling serviceScaling, Set<NodeName> running) {
        if (serviceScaling.candidates().size() >= serviceScaling.missing()) return "";
        List<String> reasons = ServiceScaling.exclusionReasons(knownNodes, placementRequest, running);
        return reasons.isEmpty() ? "; no more nodes are available" : "; " + String.join(", ", reasons);
    }

    /// Queries all nodes, and returns those that are currently assigned a replica.
    private Set<NodeName> running() throws InterruptedException {
        Set<NodeName> running = ConcurrentHashMap.newKeySet();
        List<NodeName> all = knownNodes.members().stream().map(KnownNode::name).toList();
        inParallel(all, node -> {
            Optional<Metadata> metadata = change(node, Metadata.Change.NOTHING);
            if (metadata.isEmpty()) {
                unreachable.add(node);
                report(StepType.SILENT, node, "is not responding, so its replicas are not counted");
            }
            if (metadata.map(ServiceMetadata::enabledApps).orElse(Set.of()).contains(app)) running.add(node);
            return true;
        });
        return new HashSet<>(running);
    }

    private int start(ServiceScaling serviceScaling) throws InterruptedException {
        Queue<NodeName> candidates = new ConcurrentLinkedQueue<>(serviceScaling.candidates());
        int count = Math.min(serviceScaling.missing(), candidates.size());
        List<Integer> places = IntStream.range(0, count).boxed().toList();
        return inParallel(places, place -> {
            for (NodeName node = candidates.poll(); node != null; node = candidates.poll())
                if (start(node)) return true;
            return false;
        });
    }

    private boolean start(NodeName node) throws InterruptedException {
        report(StepType.CHOSEN, node, "will run " + app);
        Optional<String> failure = change(node, ServiceMetadata.enable(app)).isPresent()
                ? awaitReady(node)
                : Optional.of("is not responding");
        if (failure.isEmpty()) return true;
        // Remove the assignment, so that this node does not keep retrying after the next candidate has taken over.
        boolean takenBack = change(node, ServiceMetadata.unset(app)).isPresent();
        report(
                StepType.FAILED,
                node,
                failure.get() + (takenBack ? "" : "; the replica may still start on that node, so check again later"));
        return false;
    }

    /// Waits for the replica to become ready. Returns the reason if it fails.
    private Optional<String> awaitReady(NodeName node) throws InterruptedException {
        long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
        long lastResponseNanos = System.nanoTime();
        long line = 0;
        while (System.nanoTime() < deadline) {
            try {
                ServiceStatus status = nodes.at(node).service(app, line);
                lastResponseNanos = System.nanoTime();
                line = status.next();
                for (String output : status.output()) report(StepType.OUTPUT, node, output);
                if (status.state() == State.READY) {
                    report(
                            StepType.READY,
                            node,
                            "is running the service"
                                    + status.copy()
                                            .map(id -> " as session " + id)
                                            .orElse(""));
                    return Optional.empty();
                }
                if (status.state() == State.FAILED) return Optional.of(status.why());
                if (status.state() == State.OFF || status.state() == State.STOPPING)
                    return Optional.of(
                            "did not start the replica, because someone else stopped the service on that node");
            } catch (IOException failure) {
                if (System.nanoTime() - lastResponseNanos > UNREACHABLE_TIMEOUT.toNanos())
                    return Optional.of("stopped responding");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MILLIS);
        }
        return Optional.of("did not finish starting the replica within " + START_TIMEOUT.toMinutes() + " min");
    }

    private boolean stop(NodeName node) throws InterruptedException {
        if (change(node, ServiceMetadata.unset(app)).isEmpty()) {
            report(StepType.FAILED, node, "is not responding, so its replica was not stopped");
            return false;
        }
        long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
        while (System.nanoTime() < deadline && !isOff(node)) TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MILLIS);
        report(StepType.STOPPED, node, "is no longer running the service");
        return true;
    }

    private boolean isOff(NodeName node) throws InterruptedException {
        try {
            return nodes.at(node).service(app, 0).state() == State.OFF;
        } catch (IOException failure) {
            return false;
        }
    }

    /// @return empty if the node does not respond or refuses the change
    private Optional<Metadata> change(NodeName node, Metadata.Change change) throws InterruptedException {
        try {
            return Optional.of(nodes.at(node).change(change));
        } catch (IOException | IllegalArgumentException refused) {
            log.warn("could not update service node={} app={} cause=\"{}\"", node, app, refused.getMessage());
            return Optional.empty();
        }
    }

    private interface Task<T> {
        boolean run(T one) throws InterruptedException;
    }

    /// @return the number of tasks that succeeded
    private static <T> int inParallel(List<T> all, Task<T> task) throws InterruptedException {
        AtomicInteger succeeded = new AtomicInteger();
        List<Thread> threads = new ArrayList<>();
        for (T one : all)
            threads.add(Thread.ofVirtual().start(Threads.untilInterrupted(() -> {
                if (task.run(one)) succeeded.incrementAndGet();
            })));
        try {
            for (Thread thread : threads) thread.join();
        } catch (InterruptedException closing) {
            threads.forEach(Thread::interrupt);
            throw closing;
        }
        return succeeded.get();
    }

    private void report(StepType what, String text) {
        publish(new Step(what, Optional.empty(), text));
    }

    private void report(StepType what, NodeName node, String text) {
        publish(new Step(what, Optional.of(node), text));
    }

    private void publish(Step step) {
        if (step.what().isLast()) steps.finish(step);
        else steps.append(step, step.what() == StepType.OUTPUT ? MAX_QUEUED_STEPS : Integer.MAX_VALUE);
    }
}
