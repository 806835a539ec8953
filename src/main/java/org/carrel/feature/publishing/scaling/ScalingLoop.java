package org.carrel.feature.publishing.scaling;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.carrel.base.Loop;
import org.carrel.cluster.claim.ClusterTask;
import org.carrel.cluster.claim.Gateways;
import org.carrel.cluster.view.SessionTable;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.ServiceKeys;
import org.carrel.domain.user.Owner;
import org.carrel.feature.publishing.service.PublishedAppStore;
import org.carrel.feature.publishing.service.PublishedCatalog;
import org.carrel.server.RunningNode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes sure that one gateway runs the [Coordinator]: the first one in a common ranking that responds. The loop exists
/// only while an API is published, and calls other nodes only while an API is in use.
public final class ScalingLoop implements ScalingPeer, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ScalingLoop.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration MIN_PAUSE = Duration.ofMillis(100);

    private final Parts parts;
    private final RunningNode node;
    private final Gateways gateways;
    private final PlacedProcesses processes;
    private final Coordinator coordinator;
    private final Loop loop = Loop.onDemand("api-scaling", MIN_PAUSE, this::run);
    private final BlockingQueue<Boolean> requests = new ArrayBlockingQueue<>(1);
    private volatile boolean hasSharedState;
    private boolean isCoordinating;

    /// @param idle how long a process keeps running after it was last needed
    public record Parts(
            PublishedAppStore apps,
            PublishedCatalog catalog,
            ProcessRanges ranges,
            GatewayScaling gateway,
            Duration idle,
            InstantSource time) {}

    public ScalingLoop(Parts parts, RunningNode node) {
        this.parts = parts;
        this.node = node;
        gateways = node.cluster().gateways();
        processes = new PlacedProcesses(
                node.placements(), node.placements()::knownNodes, node.cluster().sessions, this::runSoon);
        coordinator = new Coordinator(node.cluster().views, processes);
    }

    public void start() {
        parts.gateway().setDemandListener(this::onDemand);
        parts.ranges().records().map().subscribe((_, _) -> runSoon());
        parts.apps().subscribe(this::runSoon);
    }

    /// A cold start must not wait for the next regular round.
    private void onDemand(String guid) {
        SessionTable sessions = node.cluster().views.current().table();
        boolean isCold = parts.apps().find(guid).stream()
                .flatMap(app -> sessions.ofOwner(Owner.Role.SERVICE.of(app.app().value())).values().stream())
                .noneMatch(it -> it.state().isLive() && parts.gateway().takesCalls(it));
        if (isCold) runSoon();
    }

    private void runSoon() {
        requests.offer(true);
        loop.request();
    }

    @Override
    public boolean coordinate() {
        runSoon();
        return hasSharedState;
    }

    @Override
    public LoadReport exchange(Instructions instructions) {
        return parts.gateway().exchange(instructions, node.cluster().views.current());
    }

    private boolean run() throws InterruptedException {
        if (!hasSharedState) node.awaitSharedState().run();
        hasSharedState = true;
        boolean isRequested = requests.poll(INTERVAL.minus(MIN_PAUSE).toMillis(), TimeUnit.MILLISECONDS) != null;
        List<LiveApi> apis = liveApis();
        boolean isInUse = isInUse(apis);
        if (apis.isEmpty() && !isInUse) return false;

        if (isRequested || isInUse && (isCoordinating || !parts.gateway().hasCoordinator())) {
            isCoordinating = !delegate();
            if (isCoordinating) runRound();
            else coordinator.reset();
        }
        return true;
    }

    private List<LiveApi> liveApis() {
        return parts.apps().all().stream()
                .flatMap(app -> LiveApi.of(app, parts.catalog(), parts.ranges().of(app.guid()), parts.idle()).stream())
                .toList();
    }

    private boolean isInUse(List<LiveApi> apis) {
        return coordinator.hasWork()
                || parts.gateway().hasCalls()
                || apis.stream().anyMatch(api -> api.rules().range().min() > 0)
                || node.cluster()
                        .views
                        .current()
                        .reachableSessions()
                        .anyMatch(it -> it.state().isLive() && ServiceKeys.isApiProcess(it.key()));
    }

    /// Returns whether a gateway of higher rank has agreed to coordinate.
    private boolean delegate() throws InterruptedException {
        for (NodeName gateway : ClusterTask.of("api-scaling", "").rank(gateways.reachable())) {
            if (gateway.equals(gateways.local())) break;
            try {
                if (peer(gateway).coordinate()) return true;
            } catch (IOException failed) {
                log.debug("could not ask a gateway to scale APIs node={} cause=\"{}\"", gateway, failed.getMessage());
            }
        }
        return false;
    }

    private void runRound() throws InterruptedException {
        Instructions sent = coordinator.instructions();
        List<Callable<LoadReport>> calls = gateways.reachable().stream()
                .<Callable<LoadReport>>map(gateway -> () -> peer(gateway).exchange(sent))
                .toList();
        List<LoadReport> reports;
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            reports = threads.invokeAll(calls).stream()
                    .filter(it -> it.state() == Future.State.SUCCESS)
                    .map(Future::resultNow)
                    .toList();
        }
        // A member that has not reported its roles yet may be a gateway with calls in flight.
        boolean knowsAllGateways = gateways.knowsAllRoles();
        coordinator.round(
                liveApis(),
                reports,
                knowsAllGateways && reports.size() == calls.size(),
                parts.time().instant());
        if (!coordinator.instructions().equals(sent)) runSoon();
    }

    private ScalingPeer peer(NodeName gateway) throws IOException {
        return node.cluster().nodes.at(gateway).api(ScalingPeer.class);
    }

    @Override
    public void close() {
        loop.close();
        processes.close();
    }
}
