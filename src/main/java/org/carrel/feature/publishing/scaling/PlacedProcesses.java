package org.carrel.feature.publishing.scaling;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.carrel.base.RandomBytes;
import org.carrel.base.Threads;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.view.StartOutlook;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.placement.KnownNode;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.session.End;
import org.carrel.domain.session.ServiceKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.session.SessionRequest;
import org.carrel.session.Sessions;
import org.carrel.session.StartResult;
import org.carrel.session.Starts;

/// Starts processes through the usual placement, which checks capacity, the app's packages and the location of its
/// storage.
final class PlacedProcesses implements ApiProcessControl, AutoCloseable {
    private static final End STOP_REASON = new End.Stopped("automatic scaling");

    private final Starts placements;
    private final Supplier<KnownNodes> knownNodes;
    private final Sessions sessions;
    private final Runnable onStarted;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Set<SessionId> stopping = ConcurrentHashMap.newKeySet();

    PlacedProcesses(Starts placements, Supplier<KnownNodes> knownNodes, Sessions sessions, Runnable onStarted) {
        this.placements = placements;
        this.knownNodes = knownNodes;
        this.sessions = sessions;
        this.onStarted = onStarted;
    }

    @Override
    public Future<StartResult> start(LiveApi api, List<Session> existing) {
        List<Session> siblings = existing.stream()
                .filter(it -> it.state().isLive() && ServiceKeys.hasFingerprint(it.key(), api.fingerprint()))
                .toList();
        SessionKey key = firstFreeKey(api, siblings);
        return threads.submit(() -> {
            try {
                return place(api, key, siblings);
            } finally {
                onStarted.run();
            }
        });
    }

    private StartResult place(LiveApi api, SessionKey key, List<Session> siblings) throws InterruptedException {
        Optional<NodeName> preferred = api.app().storage().isPresent()
                ? Optional.empty()
                : preferredNode(knownNodes.get(), PlacementRequest.of(key, api.app()), siblings);
        StartResult result = request(key, preferred);
        // COMPAT(c597d6f5): The preferred node may lack the API's R or Python, or run an earlier version of Carrel.
        if (preferred.isPresent() && !(result instanceof StartResult.Granted || result instanceof StartResult.Existing))
            result = request(key, Optional.empty());
        // Placement also reports delays as `Full`. No process must be retired to make room for those.
        if (result instanceof StartResult.Full full
                && (preferred.isPresent() || !(placements.outlook(key, api.app()) instanceof StartOutlook.Queued)))
            return new StartResult.Impossible(full.shortage());
        return result;
    }

    /// Two coordinators choose the same key, so placement starts only one process for both.
    private static SessionKey firstFreeKey(LiveApi api, List<Session> siblings) {
        return IntStream.rangeClosed(1, siblings.size() + 1)
                .mapToObj(number -> ServiceKeys.ofApiProcess(api.app().id(), api.fingerprint(), number))
                .filter(key -> siblings.stream().noneMatch(it -> it.key().equals(key)))
                .findFirst()
                .orElseThrow();
    }

    /// Returns the node with the fewest of the API's processes, and among those the least loaded one.
    private static Optional<NodeName> preferredNode(
            KnownNodes nodes, PlacementRequest request, List<Session> siblings) {
        return nodes.bestPrepared(request).stream()
                .filter(node -> request.fitsIn(node.load()))
                .min(Comparator.comparingLong((KnownNode node) -> siblings.stream()
                                .filter(it -> it.node().equals(node.name()))
                                .count())
                        .thenComparingLong(node -> request.utilizationOf(node.load())))
                .map(KnownNode::name);
    }

    private StartResult request(SessionKey key, Optional<NodeName> node) throws InterruptedException {
        // A duplicate on an unreachable node does no harm, so the request does not wait for such nodes.
        return placements.start(new SessionRequest(
                key, new RequestId("api-" + RandomBytes.hex(8)), node, /* elsewhere= */ true, /* waits= */ false));
    }

    @Override
    public void stop(SessionId process) {
        if (!stopping.add(process)) return;
        threads.execute(Threads.untilInterrupted(() -> {
            try {
                sessions.stop(process, STOP_REASON);
            } finally {
                stopping.remove(process);
            }
        }));
    }

    @Override
    public Map<NodeName, NodeLoad> eligibleNodes(LiveApi api) {
        return knownNodes.get().bestPrepared(PlacementRequest.of(firstFreeKey(api, List.of()), api.app())).stream()
                .collect(Collectors.toMap(KnownNode::name, KnownNode::load));
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
