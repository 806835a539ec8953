package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.domain.machine.NodeName;

/// Finds a node that accepts a build.
/// @param buildsLocally whether this node runs sessions, and can therefore build
public record BuildNodes(PublishPeers others, boolean buildsLocally) {
    /// The maximum number of nodes whose refusals are listed in an error message.
    private static final int MAX_LISTED_NODES = 3;

    private static final int MAX_QUERIED_NODES = 32;
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(10);

    /// Asks one node to start a build, and returns the node's refusal, if any.
    interface Offer {
        Optional<String> sendTo(NodeName node, PublishService service) throws IOException, InterruptedException;
    }

    /// Returns the first node that starts the build. If no node does, waits for the nodes that are joining.
    /// @throws PublishRefusal with the nodes' reasons, if none does
    NodeName offer(Offer offer) throws PublishRefusal, InterruptedException {
        // Checked first, because a node may finish joining while the others are asked.
        boolean isEarly = others.isAnyJoining();
        try {
            return offerNow(offer);
        } catch (PublishRefusal refused) {
            if (!isEarly) throw refused;
            others.awaitJoiningNodes();
            return offerNow(offer);
        }
    }

    private NodeName offerNow(Offer offer) throws PublishRefusal, InterruptedException {
        List<String> refusals = new ArrayList<>();
        for (NodeName builder : builders()) {
            try {
                Optional<String> refusal = offer.sendTo(builder, others.at(builder));
                if (refusal.isEmpty()) return builder;
                if (refusals.stream().noneMatch(it -> it.endsWith(refusal.get())))
                    refusals.addFirst("on " + builder + ", " + refusal.get());
            } catch (IOException unreachable) {
                refusals.add(builder + " is not responding or runs an older version of Carrel");
            }
        }
        throw new PublishRefusal(
                503,
                refusals.isEmpty()
                        ? noBuilderReason()
                        : refusals.stream().limit(MAX_LISTED_NODES).collect(Collectors.joining("; ")));
    }

    /// Returns the versions of a tool on the builders. COMPAT(0.10.0): Unreachable nodes and older Carrel versions are
    /// left out.
    List<String> toolVersions(String tool) throws InterruptedException {
        others.awaitJoiningNodes();
        List<Callable<List<String>>> queries = builders().stream()
                .limit(MAX_QUERIED_NODES)
                .<Callable<List<String>>>map(node -> () -> others.at(node).toolVersions(tool))
                .toList();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            return threads.invokeAll(queries, QUERY_TIMEOUT.toSeconds(), TimeUnit.SECONDS).stream()
                    .filter(query -> query.state() == Future.State.SUCCESS)
                    .flatMap(query -> query.resultNow().stream())
                    .distinct()
                    .toList();
        }
    }

    private String noBuilderReason() {
        View view = others.view();
        boolean hasEngines =
                others.hasLocalEngine() || view.others().values().stream().anyMatch(OtherNode::hasEngine);
        return hasEngines
                ? "publishing needs a node without an engine, and none is available; contact an administrator"
                : "no server is accepting new sessions right now; contact an administrator";
    }

    /// Returns the nodes that can build. This node comes first, because it probably has the bundle.
    public List<NodeName> builders() {
        Stream<NodeName> local = others.view().nodes().stream()
                .filter(it -> buildsLocally && !it.hasEngine() && !it.draining())
                .map(NodeFacts::name);
        Stream<NodeName> remote = others.reachableNodes().stream()
                .filter(node -> node.state().acceptsSessions())
                .filter(node ->
                        node.hint().filter(OtherNode.Hint::runsLocalSessions).isPresent())
                .map(OtherNode::name);
        return Stream.concat(local, remote).toList();
    }
}
