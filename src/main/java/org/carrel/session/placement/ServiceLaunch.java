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
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.node.ServiceMetadata;
import org.carrel.domain.placement.KnownNode;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.placement.ServiceScaling;
import org.carrel.cluster.Nodes;
import org.carrel.session.ServiceLauncher.Step;
import org.carrel.session.ServiceLauncher.What;
import org.carrel.session.ServiceStatus;
import org.carrel.session.ServiceStatus.State;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One launch: asks every node what it is to run already, has surplus copies ended and missing ones started, each
/// on the next candidate until one becomes ready. Whoever doesn't answer is said and not counted.
final class ServiceLaunch {
    private static final Logger log = LoggerFactory.getLogger(ServiceLaunch.class);
    private static final long LOOK_EVERY_MILLIS = 200;
    /// an installation of an hour, a start of an hour, and what lies between
    private static final Duration START_MOST = Duration.ofMinutes(125);
    private static final Duration STOP_MOST = Duration.ofSeconds(60);
    /// without an answer of a node that was there
    private static final Duration SILENCE_MOST = Duration.ofSeconds(30);

    private final AppId app;
    private final PlacementRequest placementRequest;
    private final int wanted;
    private final KnownNodes knownNodes;
    private final Nodes nodes;
    private final StepFeed steps;
    private final Set<NodeName> silent = ConcurrentHashMap.newKeySet();

    ServiceLaunch(PlacementRequest placementRequest, int wanted, KnownNodes knownNodes, Nodes nodes, StepFeed steps) {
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
            int ended = inParallel(serviceScaling.surplus(), this::end);
            int begun = start(serviceScaling);
            int now = running.size() - ended + begun;
            String unsure = silent.isEmpty() ? "" : "; unreachable nodes were not counted: " + names(silent);
            // who is to be without any must know that one may be left
            if (now == wanted && (wanted > 0 || silent.isEmpty()))
                say(What.DONE, "replicas of " + app + ": " + now + unsure);
            else
                say(
                        What.SHORT,
                        "replicas of " + app + ": " + now + " of " + wanted + whyShort(serviceScaling, running)
                                + unsure);
            log.info("service launched app={} wanted={} copies={} begun={} ended={}", app, wanted, now, begun, ended);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            say(
                    What.SHORT,
                    "the launch was interrupted because this node is shutting"
                            + " down; launch the service again from another node");
        } catch (RuntimeException broken) {
            log.error("service launch failed unexpectedly app={}", app, broken);
            say(What.SHORT, "an internal error occurred; check this node's log");
        }
    }

    private static String names(Set<NodeName> nodes) {
        return nodes.stream().map(NodeName::value).sorted().collect(Collectors.joining(", "));
    }

    private String whyShort(ServiceScaling serviceScaling, Set<NodeName> running) {
        if (serviceScaling.candidates().size() >= serviceScaling.missing()) return "";
        List<String> why = ServiceScaling.hindrances(knownNodes, placementRequest, running);
        return why.isEmpty() ? "; no more nodes are available" : "; " + String.join(", ", why);
    }

    /// Where it is to run already, as each node itself says now.
    private Set<NodeName> running() throws InterruptedException {
        Set<NodeName> running = ConcurrentHashMap.newKeySet();
        List<NodeName> all = knownNodes.members().stream().map(KnownNode::name).toList();
        inParallel(all, node -> {
            Optional<Metadata> said = change(node, Metadata.Change.NOTHING);
            if (said.isEmpty()) {
                silent.add(node);
                say(What.SILENT, node, "is not responding, so its replicas are not counted");
            }
            if (said.map(ServiceMetadata::wanted).orElse(Set.of()).contains(app)) running.add(node);
            return true;
        });
        return new HashSet<>(running);
    }

    private int start(ServiceScaling serviceScaling) throws InterruptedException {
        Queue<NodeName> candidates = new ConcurrentLinkedQueue<>(serviceScaling.candidates());
        List<Integer> places = new ArrayList<>();
        for (int i = 0;
                i
                        < Math.min(
                                serviceScaling.missing(),
                                serviceScaling.candidates().size());
                i++) places.add(i);
        return inParallel(places, place -> {
            for (NodeName node = candidates.poll(); node != null; node = candidates.poll())
                if (start(node)) return true;
            return false;
        });
    }

    private boolean start(NodeName node) throws InterruptedException {
        say(What.CHOSEN, node, "will run " + app);
        Optional<String> failure =
                change(node, ServiceMetadata.want(app)).isPresent() ? follow(node) : Optional.of("is not responding");
        if (failure.isEmpty()) return true;
        // the next one takes its place, so that it isn't tried here behind everybody's back
        boolean takenBack = change(node, ServiceMetadata.wantNoMore(app)).isPresent();
        say(
                What.FAILED,
                node,
                failure.get() + (takenBack ? "" : "; the replica may still start on that node, so check again later"));
        return false;
    }

    /// @return why it didn't become ready
    private Optional<String> follow(NodeName node) throws InterruptedException {
        long deadline = System.nanoTime() + START_MOST.toNanos();
        long heard = System.nanoTime();
        long line = 0;
        while (System.nanoTime() < deadline) {
            try {
                ServiceStatus look = nodes.at(node).service(app, line);
                heard = System.nanoTime();
                line = look.next();
                for (String said : look.output()) say(What.OUTPUT, node, said);
                if (look.state() == State.READY) {
                    say(
                            What.READY,
                            node,
                            "is running the service"
                                    + look.copy().map(id -> " as session " + id).orElse(""));
                    return Optional.empty();
                }
                if (look.state() == State.FAILED) return Optional.of(look.why());
                if (look.state() == State.OFF || look.state() == State.STOPPING)
                    return Optional.of(
                            "did not start the replica, because someone else stopped the service on that node");
            } catch (IOException silent) {
                if (System.nanoTime() - heard > SILENCE_MOST.toNanos()) return Optional.of("stopped responding");
            }
            TimeUnit.MILLISECONDS.sleep(LOOK_EVERY_MILLIS);
        }
        return Optional.of("did not finish starting the replica within " + START_MOST.toMinutes() + " min");
    }

    private boolean end(NodeName node) throws InterruptedException {
        if (change(node, ServiceMetadata.wantNoMore(app)).isEmpty()) {
            say(What.FAILED, node, "is not responding, so its replica was not stopped");
            return false;
        }
        long deadline = System.nanoTime() + STOP_MOST.toNanos();
        while (System.nanoTime() < deadline && !isOff(node)) TimeUnit.MILLISECONDS.sleep(LOOK_EVERY_MILLIS);
        say(What.STOPPED, node, "is no longer running the service");
        return true;
    }

    private boolean isOff(NodeName node) throws InterruptedException {
        try {
            return nodes.at(node).service(app, 0).state() == State.OFF;
        } catch (IOException silent) {
            return false;
        }
    }

    /// @return empty when it doesn't answer, or refuses
    private Optional<Metadata> change(NodeName node, Metadata.Change change) throws InterruptedException {
        try {
            return Optional.of(nodes.at(node).change(change));
        } catch (IOException | IllegalArgumentException refused) {
            log.warn("could not update service node={} app={} cause=\"{}\"", node, app, refused.getMessage());
            return Optional.empty();
        }
    }

    private interface Task<T> {
        boolean of(T one) throws InterruptedException;
    }

    /// @return how many did well
    private static <T> int inParallel(List<T> all, Task<T> task) throws InterruptedException {
        AtomicInteger well = new AtomicInteger();
        List<Thread> threads = new ArrayList<>();
        for (T one : all)
            threads.add(Thread.ofVirtual().start(() -> {
                try {
                    if (task.of(one)) well.incrementAndGet();
                } catch (InterruptedException closing) {
                    Thread.currentThread().interrupt();
                }
            }));
        try {
            for (Thread thread : threads) thread.join();
        } catch (InterruptedException closing) {
            threads.forEach(Thread::interrupt);
            throw closing;
        }
        return well.get();
    }

    private void say(What what, String text) {
        steps.add(new Step(what, Optional.empty(), text));
    }

    private void say(What what, NodeName node, String text) {
        steps.add(new Step(what, Optional.of(node), text));
    }
}
