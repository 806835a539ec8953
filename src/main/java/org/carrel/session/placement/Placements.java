package org.carrel.session.placement;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.carrel.base.RandomBytes;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.AllowedOptions;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.StartOutlook;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Selection;
import org.carrel.domain.app.WarmSessionRules;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.placement.AppReadiness;
import org.carrel.domain.placement.Eligibility;
import org.carrel.domain.placement.ExpectedWait;
import org.carrel.domain.placement.HomeLocation;
import org.carrel.domain.placement.KnownNode;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.placement.PlacementEvent;
import org.carrel.domain.placement.PlacementOutcome;
import org.carrel.domain.placement.PlacementReply;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.placement.PlacementStrategy;
import org.carrel.domain.placement.WarmSessionDistribution;
import org.carrel.domain.session.PreloadedSessionKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Owner.Role;
import org.carrel.session.Homes;
import org.carrel.session.QuotaGrants;
import org.carrel.session.SessionRequest;
import org.carrel.session.StartResult;
import org.carrel.session.Starts;
import org.carrel.session.UsedTime;
import org.carrel.session.UserChoices;
import org.carrel.session.WeeklyHours;

/// Manages this gateway's placements. A placement selects the node for one session request, and exists while that
/// request is in progress or queued.
public final class Placements implements Starts, AutoCloseable {
    /// The maximum number of open placements. Each uses a virtual thread and a few kilobytes.
    static final int MAX_PLACEMENTS = 4096;
    /// The maximum number of placements that query nodes concurrently. The others wait for a few milliseconds.
    static final int MAX_CONCURRENT_QUERIES = 8;
    static final int MAX_PLACEMENTS_PER_USER = 64;
    /// How long a request waits for its placement under normal conditions.
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    /// How long a request waits for its placement while this node is still joining the cluster. The wait ends
    /// before the client times out.
    private static final Duration JOINING_TIMEOUT = Duration.ofSeconds(20);
    /// How much longer a request may wait if a burst of requests delays its placement. The wait ends before an HTTP
    /// proxy times out.
    private static final Duration BUSY_TIMEOUT = Duration.ofSeconds(40);
    /// The time after which a waiting user is shown the reason for the wait.
    private static final Duration STATUS_INTERVAL = Duration.ofSeconds(2);
    private static final Duration RETRY = Duration.ofSeconds(5);
    /// How long a cancellation waits for the nodes to confirm it.
    private static final Duration CANCEL_TIMEOUT = Duration.ofSeconds(2);

    record Ticket(SessionKey key, RequestId id) {}

    private final NodeName me;
    private final AppCatalog catalog;
    private final Homes homes;
    private final PlacementStrategy strategy;
    private final Nodes nodes;
    private final BooleanSupplier isGateway;
    private final InstantSource time;
    private final NodeTracker nodeTracker;
    private final Views views;
    private final Placement.Context context;
    private final QuotaClient quotaClient;
    private final UserChoices choices;
    private final RecentSessionEnds recentEnds;
    private final RefusedStarts refusedStarts;
    private final UnreportedPlacements unreported;
    private final Map<Ticket, Placement> open = new ConcurrentHashMap<>();
    private final AtomicLong idCounter = new AtomicLong();
    private final String run = RandomBytes.hex(6);

    /// @param homes the locations of home directories
    /// @param used the users' session time in the current week
    /// @param time a monotonic clock
    public record Parts(
            Self self,
            Views views,
            AppCatalog catalog,
            Homes homes,
            Nodes nodes,
            PlacementStrategy strategy,
            UsedTime used,
            QuotaGrants grants,
            InstantSource time) {}

    /// The node on which the placements run.
    /// @param isGateway whether this node's certificate has the gateway role. Other nodes reveal their sessions
    ///     only to gateways
    /// @param ready whether this node has finished discovering the other nodes of the cluster
    /// @param unready supplies the apps that may not start on this node, without blocking
    public record Self(
            NodeName name,
            Map<String, String> labels,
            BooleanSupplier isGateway,
            BooleanSupplier ready,
            Supplier<Map<AppId, AppReadiness>> unready) {}

    public Placements(Parts parts) {
        this.me = parts.self().name();
        this.catalog = parts.catalog();
        this.homes = parts.homes();
        this.strategy = parts.strategy();
        this.nodes = parts.nodes();
        this.isGateway = parts.self().isGateway();
        this.views = parts.views();
        this.time = parts.time();
        this.nodeTracker = new NodeTracker(
                parts.views(),
                catalog::ids,
                parts.self().unready(),
                parts.self().labels(),
                parts.time());
        nodeTracker.current();
        this.context = new Placement.Context(
                nodeTracker,
                homes,
                this::call,
                new ConcurrencyLimiter(MAX_CONCURRENT_QUERIES),
                new PlacementReadiness(parts.self().ready(), nodes.joinWait(), nodeTracker, views),
                parts.time(),
                this::estimateWaitWithoutMove,
                this::onFinished);
        this.choices = new UserChoices(new AllowedOptionsCache(
                nodeTracker::current,
                name -> parts.nodes().at(name).api(AllowedOptions.class),
                time,
                AllowedOptionsCache.DEFAULT_TIMEOUT));
        this.recentEnds = new RecentSessionEnds(parts.views(), parts.time());
        this.refusedStarts = new RefusedStarts(views, this::call, time);
        this.unreported = new UnreportedPlacements(views, time);
        this.quotaClient = new QuotaClient(new QuotaClient.Parts(
                parts.views(),
                catalog,
                nodeTracker,
                this::call,
                nodes,
                recentEnds,
                context.ready(),
                parts.used(),
                parts.grants(),
                parts.time()));
    }

    /// Creates a service launcher that shares this object's `NodeTracker`. The caller must close the launcher.
    public ServiceLaunches launches() {
        return new ServiceLaunches(nodeTracker, catalog, nodes);
    }

    /// Returns how many of the app's warm sessions this node should run, or empty if the other nodes are not known
    /// yet.
    public OptionalInt warmShare(App app) {
        Optional<WarmSessionRules> warm = app.launching().warm();
        if (warm.isEmpty()) return OptionalInt.of(0);
        if (!context.ready().isReady()) return OptionalInt.empty();
        SessionKey warmKey = PreloadedSessionKeys.of(Role.WARM, app.id(), "0", 0);
        PlacementRequest request = PlacementRequest.of(warmKey, app.withSelection(Selection.NONE));
        return OptionalInt.of(WarmSessionDistribution.of(nodeTracker.current(), request, warm.get(), time.instant())
                .getOrDefault(me, 0));
    }

    /// Delivers a placement call to a node, which may be this node.
    interface CallSender {
        PlacementReply call(NodeName to, PlacementCall call) throws IOException, InterruptedException;
    }

    @Override
    public StartResult start(SessionRequest start) throws InterruptedException {
        long arrivalNanos = System.nanoTime();
        if (!isGateway.getAsBoolean())
            return new StartResult.Impossible(Message.of(
                    "start.not-a-gateway",
                    "this node only runs sessions (role agent); send the request to a node with"
                            + " the gateway role"));
        Optional<AppCatalog.Entry> entry = catalog.find(start.key().app());
        if (entry.isEmpty())
            return new StartResult.Impossible(Message.of(
                    "start.no-app",
                    "app {app} was not found; check the list of apps",
                    start.key().app()));
        Optional<Message> unknown = entry.get().app().choices().validationError(start.selection());
        if (unknown.isPresent()) return new StartResult.Impossible(unknown.get());
        App app = entry.get().app().withSelection(start.selection());
        Optional<NodeName> signedInNode = DirectSignInLocator.findNode(start.key(), app, views.current());
        if (signedInNode.isPresent()
                && start.on().filter(on -> !on.equals(signedInNode.get())).isPresent())
            return new StartResult.Impossible(Message.of(
                    "start.signed-in-directly",
                    "you are signed in to RStudio directly on {node}, and a second R process would"
                            + " write to the same files: open the app on that server, or quit that session first",
                    signedInNode.get()));
        Ticket ticket = new Ticket(start.key(), start.ticket());
        PlacementRequest request =
                toRequest(start.key(), app, start.on().or(() -> signedInNode)).with(start.purpose());
        Placement fresh = new Placement(request, start.ticket().value(), nextPlacementId(), context);
        Placement placement = fresh;
        Placement known = open.get(ticket);
        Optional<PlacementOutcome.Placed> placed = known == null ? unreported.take(ticket) : Optional.empty();
        if (placed.isPresent()) return toStartResult(placed.get());
        if (known != null) placement = known;
        else if (open.size() >= MAX_PLACEMENTS || countOpen(start.key().owner()) >= MAX_PLACEMENTS_PER_USER)
            return new StartResult.Full(QuotaClient.OVERLOADED, RETRY);
        else {
            Optional<StartResult> objection = request.runsAtMostOnce() ? checkRepeatedJob(start) : Optional.empty();
            if (objection.isEmpty()) objection = quotaClient.check(start, app);
            if (objection.isPresent()) return objection.get();
            known = open.putIfAbsent(ticket, fresh);
            if (known != null) placement = known;
            else fresh.start();
        }
        placement.submit(new PlacementEvent.Renew());
        if (start.elsewhere()) placement.submit(new PlacementEvent.StartElsewhere());
        if (known != null) quotaClient.renew(start, app);
        PlacementStage placementStage = placement.awaitResult(timeoutFor(start), it -> endsWait(it, start.waits()));
        if (!start.waits()) placementStage = awaitWhileBusy(placement, placementStage, arrivalNanos);
        if (placementStage instanceof PlacementStage.Finished(var placementOutcome))
            return toStartResult(placementOutcome);
        // The home may have moved since the placement started.
        PlacementRequest current = placement.request().with(homes.of(start.key()));
        if (start.waits())
            return new StartResult.Waiting(placementStage, STATUS_INTERVAL, estimateWait(placementStage, current));
        // Canceling would stop a job halfway if only the response was lost, and would use up the job's ticket.
        placement.submit(request.runsAtMostOnce() ? new PlacementEvent.Leave() : new PlacementEvent.Cancel());
        // The placement may have succeeded before it was canceled.
        if (placement.awaitResult(TIMEOUT, _ -> false) instanceof PlacementStage.Finished(var placementOutcome)
                && placementOutcome instanceof PlacementOutcome.Placed) return toStartResult(placementOutcome);
        if (placementStage instanceof PlacementStage.Queued)
            refusedStarts.onRefused(current, nodeTracker.current().candidates(current));
        return new StartResult.Full(describeDelay(placementStage, current), RETRY);
    }

    /// Returns a known job regardless of quotas. A repeated request also waits for the former members that this node
    /// has not seen since its start, because a placement asks only the current members.
    private Optional<StartResult> checkRepeatedJob(SessionRequest start) throws InterruptedException {
        context.ready().awaitMembers(start);
        View view = views.current();
        Optional<StartResult> known =
                view.table().ofKey(start.key()).findFirst().map(StartResult.Existing::new);
        if (known.isPresent()
                || start.elsewhere()
                || context.ready().isReady() && view.absent().isEmpty()) return known;
        PlacementStage stage = new PlacementStage.Looking();
        return Optional.of(
                start.waits()
                        ? new StartResult.Waiting(stage, STATUS_INTERVAL)
                        : new StartResult.Full(stage.message(), RETRY));
    }

    @Override
    public void cancelStart(SessionKey key, RequestId ticket) {
        Placement placement = open.get(new Ticket(key, ticket));
        if (placement != null) placement.submit(new PlacementEvent.Cancel());
        else if (isGateway.getAsBoolean() && !hasUsableSession(key)) cancelOnAllNodes(key, ticket);
        else quotaClient.release(key, ticket.value());
    }

    private boolean hasUsableSession(SessionKey key) {
        View view = views.current();
        return view.live(key)
                .filter(it -> !(it.state() instanceof SessionState.Draining))
                .filter(it -> view.unreachableSince(it).isEmpty())
                .isPresent();
    }

    /// Cancels a request that may be waiting at another gateway. The nodes refuse the request from now on, and
    /// that gateway's placement ends with its next query.
    private void cancelOnAllNodes(SessionKey key, RequestId ticket) {
        quotaClient.cancel(key, ticket.value());
        PlacementCall withdraw = PlacementCall.Withdraw.of(key, ticket.value(), NodeEvent.Extent.UNREADY);
        try {
            nodes.withoutWaiting().listedIn(views.current(), CANCEL_TIMEOUT, node -> node.place(withdraw));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void leave(SessionKey key, RequestId ticket) {
        Placement placement = open.get(new Ticket(key, ticket));
        if (placement != null) placement.submit(new PlacementEvent.Leave());
        else quotaClient.release(key, ticket.value());
    }

    private Optional<ExpectedWait> estimateWait(PlacementStage placementStage, PlacementRequest request) {
        if (!(placementStage instanceof PlacementStage.Queued(var position))) return Optional.empty();
        KnownNodes knownNodes = nodeTracker.current();
        Set<NodeName> candidates = new HashSet<>(knownNodes.candidates(request));
        if (mayMoveHome(request, knownNodes)) {
            // The position counts only the home node's queue, and the other nodes serve their own queues first.
            Set<NodeName> others = new HashSet<>(knownNodes.candidates(request.with(HomeLocation.SHARED)));
            for (Placement other : open.values())
                if (other.isInLine() && other.request().home() instanceof HomeLocation.Local local)
                    local.node().ifPresent(others::remove);
            candidates.addAll(others);
        }
        return estimateWait(position, request, candidates);
    }

    private Optional<ExpectedWait> estimateWaitWithoutMove(int position, PlacementRequest request) {
        return estimateWait(position, request, Set.copyOf(nodeTracker.current().candidates(request)));
    }

    /// A home cannot move while another session of its user works in it.
    private boolean mayMoveHome(PlacementRequest request, KnownNodes knownNodes) {
        return homes.mayMove(request, knownNodes)
                && views.current().table().ofOwner(request.key().owner()).values().stream()
                        .filter(it -> it.state().isLive() && !it.key().equals(request.key()))
                        .noneMatch(it -> homes.of(it.key()).equals(request.home()));
    }

    /// Estimates the waiting time from how often sessions have ended recently. Only sessions that would have made
    /// room for this request count. Such a session ran on an eligible node and had at least the requested
    /// resources.
    private Optional<ExpectedWait> estimateWait(int position, PlacementRequest request, Set<NodeName> candidates) {
        return recentEnds.estimateWait(
                position,
                session ->
                        candidates.contains(session.node()) && request.demand().fitsIn(session.demand()));
    }

    @Override
    public boolean isAwayFromHome(Session session) {
        return homes.of(session.key()) instanceof HomeLocation.Local local
                && local.node().filter(home -> !home.equals(session.node())).isPresent();
    }

    @Override
    public StartOutlook outlook(SessionKey key, App app) {
        PlacementRequest request = toRequest(key, app, Optional.empty());
        KnownNodes knownNodes = nodeTracker.current();
        PlacementRequest widest = mayMoveHome(request, knownNodes) ? request.with(HomeLocation.SHARED) : request;
        Set<NodeName> candidates = new HashSet<>(knownNodes.candidates(request));
        candidates.addAll(knownNodes.candidates(widest));
        if (candidates.isEmpty())
            return new StartOutlook.Nowhere(
                    Eligibility.explainNoEligibleNode(knownNodes, widest).text());
        boolean room = candidates.stream()
                .flatMap(node -> knownNodes.member(node).stream())
                .anyMatch(member -> request.fitsIn(member.load()));
        if (room) return new StartOutlook.Available();
        int position =
                1 + (int) open.values().stream().filter(Placement::isInLine).count();
        return new StartOutlook.Queued(position, estimateWait(position, request, candidates));
    }

    @Override
    public boolean canStartElsewhere(App app) {
        return nodeTracker.current().canStartElsewhere(app.id(), me::equals);
    }

    @Override
    public Optional<Message> missingEngine(App app) {
        return context.ready().isReady()
                ? Eligibility.missingEngine(nodeTracker.current(), app.engine())
                : Optional.empty();
    }

    @Override
    public UserChoices choices() {
        return choices;
    }

    @Override
    public boolean isTooLarge(App app) {
        List<KnownNode> members = nodeTracker.current().members().stream()
                .filter(it -> it.mayHaveEngine(app.engine()))
                .toList();
        return members.stream().anyMatch(it -> it.load().capacity().sessions() > 0)
                && members.stream()
                        .allMatch(it -> it.isUp() && !it.load().fitsWhenEmpty(app.demand(), app.guarantees()));
    }

    private long countOpen(Owner user) {
        return open.keySet().stream()
                .filter(ticket -> ticket.key().owner().equals(user))
                .count();
    }

    /// Aborts all placements. A session that has already been requested from a node may still start.
    @Override
    public void close() {
        open.values().forEach(Placement::close);
        recentEnds.close();
    }

    /// Returns whether this node is the one gateway that acts for the cluster. During a failover, two may think so.
    public boolean isLeadingGateway() {
        return isGateway.getAsBoolean()
                && context.ready().isReady()
                && nodeTracker.quotaServer().equals(Optional.of(me));
    }

    /// Returns the gateway that acts for the cluster, which may be this node.
    public NodeName leadingGateway() {
        return nodeTracker.quotaServer().orElse(me);
    }

    public KnownNodes knownNodes() {
        return nodeTracker.current();
    }

    /// Returns the keys of the requests that are queued for capacity.
    public List<SessionKey> queuedKeys() {
        return open.values().stream()
                .filter(Placement::isInLine)
                .map(it -> it.request().key())
                .toList();
    }

    public WeeklyHours weeklyHours() {
        return quotaClient::areHoursSpent;
    }

    /// Returns the number of placements that are in progress or queued.
    public int size() {
        return open.size();
    }

    private StartResult toStartResult(PlacementOutcome placementOutcome) {
        return switch (placementOutcome) {
            case PlacementOutcome.Placed(var node, var session, var isNew) ->
                isNew ? new StartResult.Granted(session) : new StartResult.Existing(session);
            case PlacementOutcome.Unplaceable(var reason) ->
                isAllDraining() ? new StartResult.Draining() : new StartResult.Impossible(reason);
            case PlacementOutcome.Abandoned(var reason) ->
                new StartResult.Impossible(reason.then(Message.of("advice.start-again", "start the session again")));
        };
    }

    private boolean isAllDraining() {
        KnownNodes knownNodes = nodeTracker.current();
        return !knownNodes.members().isEmpty() && knownNodes.members().stream().allMatch(KnownNode::draining);
    }

    /// A client that queues shows the progress of a move, and pauses between its polls. Other clients wait here.
    static boolean endsWait(PlacementStage stage, boolean queues) {
        return stage instanceof PlacementStage.Queued || queues && stage instanceof PlacementStage.MovingHome;
    }

    private Duration timeoutFor(SessionRequest start) {
        if (start.waits()) return STATUS_INTERVAL;
        return context.ready().isReady() ? TIMEOUT : JOINING_TIMEOUT;
    }

    private Message describeDelay(PlacementStage placementStage, PlacementRequest request) {
        if (!context.ready().isReady())
            return Message.of("start.node-joining", "{node} is still joining the cluster; try again in a moment", me);
        // The move continues, but this request has been canceled and will start no session.
        if (placementStage instanceof PlacementStage.MovingHome)
            return Message.of(
                    "start.still-moving", "your files are still moving to another server; try again in a moment");
        return placementStage instanceof PlacementStage.Queued
                ? Message.plain(CapacityShortageMessage.of(nodeTracker.current(), request))
                : placementStage.message();
    }

    /// Waits up to `BUSY_TIMEOUT` while only high load delays the placement. A failed node initially looks like a
    /// busy node. However, the cluster soon marks it as down, which ends the wait.
    private PlacementStage awaitWhileBusy(Placement placement, PlacementStage first, long arrivalNanos)
            throws InterruptedException {
        PlacementStage placementStage = first;
        // The request may already have waited for the node that enforces the limits.
        long deadline = Math.min(System.nanoTime(), arrivalNanos + JOINING_TIMEOUT.toNanos()) + BUSY_TIMEOUT.toNanos();
        while (isOnlyBusy(placementStage) && System.nanoTime() < deadline)
            placementStage = placement.awaitResult(STATUS_INTERVAL, it -> endsWait(it, false));
        return placementStage;
    }

    /// Returns whether only high load delays the placement, as in a burst of requests. This is the case if no node
    /// has been asked yet, or if all nodes that failed to respond in time are still up. A move of the home
    /// also ends by itself.
    private boolean isOnlyBusy(PlacementStage placementStage) {
        return placementStage.endsByItself()
                || placementStage instanceof PlacementStage.HolderUnresponsive(var nodes)
                        && nodes.stream().allMatch(nodeTracker.current()::isUp);
    }

    /// @param app the app with the selected options applied
    private PlacementRequest toRequest(SessionKey key, App app, Optional<NodeName> on) {
        PlacementRequest request =
                PlacementRequest.of(key, app).with(homes.of(key)).with(strategy);
        return on.map(request::on).orElse(request);
    }

    private PlacementReply call(NodeName to, PlacementCall call) throws IOException, InterruptedException {
        return nodes.at(to).place(call);
    }

    private void onFinished(Placement placement) {
        SessionKey key = placement.request().key();
        Ticket ticket = new Ticket(key, new RequestId(placement.ticket()));
        // In this order, a poll always finds the placement in one of the two places.
        unreported.add(ticket, placement);
        open.remove(ticket, placement);
        if (placement.startedSession().isPresent()) refusedStarts.onStarted(key);
        placement
                .startedSession()
                .ifPresentOrElse(
                        session -> quotaClient.reportStarted(key, placement.ticket(), session),
                        () -> quotaClient.release(key, placement.ticket()));
    }

    /// Returns a placement ID that is unique across nodes and restarts.
    private String nextPlacementId() {
        return me + "." + run + "." + idCounter.incrementAndGet();
    }
}
