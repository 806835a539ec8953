package org.carrel.session.placement;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Selection;
import org.carrel.domain.app.Warm;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.placement.Eligibility;
import org.carrel.domain.placement.ExpectedWait;
import org.carrel.domain.placement.KnownNode;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.placement.PlacementEvent;
import org.carrel.domain.placement.PlacementOutcome;
import org.carrel.domain.placement.PlacementReply;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.placement.Strategy;
import org.carrel.domain.placement.WarmShares;
import org.carrel.domain.session.LoadedKeys;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Owner.Role;
import org.carrel.base.http.RequestId;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.session.Begun;
import org.carrel.session.Homes;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.Outlook;
import org.carrel.session.QuotaGrants;
import org.carrel.session.SessionRequest;
import org.carrel.session.Starts;
import org.carrel.session.UsedTime;
import org.carrel.cluster.view.Views;

/// The placements of this node's gateway: one for each request that is under way or waits.
public final class Placements implements Starts, AutoCloseable {
    /// At once; each is a virtual thread and a few kilobytes.
    static final int MOST = 4096;
    /// Of them, those that ask around at the same moment; the others wait for some milliseconds.
    static final int ASKING_MOST = 8;
    /// of one user
    static final int OF_USER_MOST = 64;
    /// In which a session begins, if nothing is in its way.
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    /// The same on a node that has just started; less than clients wait for an answer.
    private static final Duration JOINING = Duration.ofSeconds(20);
    /// After that, when so many begin at once that this machine hasn't come to them yet; less than proxies wait.
    private static final Duration BUSY = Duration.ofSeconds(40);
    /// After which somebody who waits is told why.
    private static final Duration SOON = Duration.ofSeconds(2);
    private static final Duration RETRY = Duration.ofSeconds(5);

    private record Ticket(SessionKey key, RequestId once) {}

    private final NodeName me;
    private final AppCatalog catalogue;
    private final Homes homes;
    private final Strategy strategy;
    private final Nodes nodes;
    private final BooleanSupplier isGateway;
    private final InstantSource time;
    private final NodeTracker nodeTracker;
    private final Views views;
    private final Placement.Context context;
    private final QuotaClient quotaClient;
    private final RecentEnds recentEnds;
    private final Map<Ticket, Placement> open = new ConcurrentHashMap<>();
    private final AtomicLong askers = new AtomicLong();
    private final String run = HexFormat.of().formatHex(random());

    /// @param me     this node
    /// @param homes  where users' files are
    /// @param labels of this node
    /// @param isGateway by its certificate; others don't tell a mere agent whether they have a session
    /// @param ready  whether the other members are known as well as they are going to be
    /// @param used   how long users had sessions this week
    /// @param time   steady
    public record Parts(
            NodeName me,
            Views views,
            AppCatalog catalogue,
            Homes homes,
            Nodes nodes,
            Map<String, String> labels,
            Strategy strategy,
            BooleanSupplier isGateway,
            BooleanSupplier ready,
            UsedTime used,
            QuotaGrants grants,
            InstantSource time) {}

    public Placements(Parts parts) {
        this.me = parts.me();
        this.catalogue = parts.catalogue();
        this.homes = parts.homes();
        this.strategy = parts.strategy();
        this.nodes = parts.nodes();
        this.isGateway = parts.isGateway();
        this.views = parts.views();
        this.time = parts.time();
        this.nodeTracker = new NodeTracker(parts.views(), catalogue::ids, parts.labels(), parts.time());
        nodeTracker.current();
        this.context = new Placement.Context(
                nodeTracker,
                homes,
                this::call,
                new ConcurrencyLimiter(ASKING_MOST),
                () -> parts.ready().getAsBoolean(),
                parts.time(),
                this::left);
        this.recentEnds = new RecentEnds(parts.views(), parts.time());
        this.quotaClient = new QuotaClient(new QuotaClient.Parts(
                parts.views(),
                catalogue,
                nodeTracker,
                this::call,
                recentEnds,
                context.ready(),
                parts.used(),
                parts.grants(),
                parts.time()));
    }

    /// Of services, by the same knowledge of the members. To be closed by the caller.
    public ServiceLaunches launches() {
        return new ServiceLaunches(nodeTracker, catalogue, nodes);
    }

    /// By the same knowledge of the members.
    public OptionalInt warm(App app) {
        Optional<Warm> warm = app.launching().warm();
        if (warm.isEmpty()) return OptionalInt.of(0);
        if (!context.ready().isReady()) return OptionalInt.empty();
        SessionKey anybodys = LoadedKeys.of(Role.WARM, app.id(), "0", 0);
        App usual = app.chosen(Selection.NONE);
        PlacementRequest wanted = PlacementRequest.of(anybodys, usual.demand()).needing(usual.needs());
        return OptionalInt.of(WarmShares.of(nodeTracker.current(), wanted, warm.get(), time.instant())
                .getOrDefault(me, 0));
    }

    /// How a placement's calls reach a node, this one among them.
    interface Carrying {
        PlacementReply call(NodeName to, PlacementCall call) throws IOException, InterruptedException;
    }

    @Override
    public Begun start(SessionRequest start) throws InterruptedException {
        if (!isGateway.getAsBoolean())
            return new Begun.Impossible(
                    "this node only runs sessions (role agent); send the request to a node with the gateway role");
        Optional<AppCatalog.Entry> entry = catalogue.find(start.key().app());
        if (entry.isEmpty())
            return new Begun.Impossible("app " + start.key().app() + " was not found; check the list of apps");
        Optional<String> unknown = entry.get().app().choices().objection(start.selection());
        if (unknown.isPresent()) return new Begun.Impossible(unknown.get());
        App app = entry.get().app().chosen(start.selection());
        Optional<NodeName> sits = Beside.of(start.key(), app, views.current());
        if (sits.isPresent() && start.on().filter(on -> !on.equals(sits.get())).isPresent())
            return new Begun.Impossible("you are signed in to RStudio directly on " + sits.get()
                    + ", and a second R process would write to the same files: open"
                    + " the app on that server, or quit that session first");
        Ticket ticket = new Ticket(start.key(), start.ticket());
        PlacementRequest wanted = wanted(start.key(), app, start.on().or(() -> sits));
        Placement fresh = new Placement(wanted, start.ticket().value(), asker(), context);
        Placement placement = fresh;
        Placement known = open.get(ticket);
        if (known != null) placement = known;
        else if (open.size() >= MOST || openOf(start.key().owner()) >= OF_USER_MOST)
            return new Begun.Full("too many sessions are starting at once; try again in a moment", RETRY);
        else {
            Optional<Begun> objection = quotaClient.objection(start, app);
            if (objection.isPresent()) return objection.get();
            known = open.putIfAbsent(ticket, fresh);
            if (known != null) placement = known;
            else fresh.open();
        }
        placement.tell(new PlacementEvent.Renew());
        if (start.elsewhere()) placement.tell(new PlacementEvent.Elsewhere());
        PlacementStage placementStage = placement.settled(patience(start), true);
        if (!start.waits()) placementStage = settledLater(placement, placementStage);
        if (placementStage instanceof PlacementStage.Over(var placementOutcome)) return begun(placementOutcome);
        if (start.waits()) return new Begun.Waiting(placementStage, SOON, expected(placementStage, placement.wanted()));
        placement.tell(new PlacementEvent.Cancel());
        // it may have found a place in the meantime
        if (placement.settled(PATIENCE, false) instanceof PlacementStage.Over(var placementOutcome)
                && placementOutcome instanceof PlacementOutcome.Placed) return begun(placementOutcome);
        return new Begun.Full(why(placementStage, placement.wanted()), RETRY);
    }

    @Override
    public void callOff(SessionKey key, RequestId ticket) {
        Placement placement = open.get(new Ticket(key, ticket));
        if (placement != null) placement.tell(new PlacementEvent.Cancel());
        else quotaClient.giveBack(key, ticket.value());
    }

    @Override
    public void leave(SessionKey key, RequestId ticket) {
        Placement placement = open.get(new Ticket(key, ticket));
        if (placement != null) placement.tell(new PlacementEvent.Leave());
        else quotaClient.giveBack(key, ticket.value());
    }

    private Optional<ExpectedWait> expected(PlacementStage placementStage, PlacementRequest wanted) {
        return placementStage instanceof PlacementStage.InLine(var place) ? expected(place, wanted) : Optional.empty();
    }

    /// Whoever leaves a machine that would do makes room, if they had as much as is wanted.
    private Optional<ExpectedWait> expected(int place, PlacementRequest wanted) {
        Set<NodeName> candidates = Set.copyOf(nodeTracker.current().candidates(wanted));
        return recentEnds.wait(
                place,
                session ->
                        candidates.contains(session.node()) && wanted.demand().fitsIn(session.demand()));
    }

    @Override
    public Outlook outlook(SessionKey key, App app) {
        PlacementRequest wanted = wanted(key, app, Optional.empty());
        KnownNodes knownNodes = nodeTracker.current();
        List<NodeName> candidates = knownNodes.candidates(wanted);
        if (candidates.isEmpty()) return new Outlook.Nowhere(Eligibility.whyNone(knownNodes, wanted));
        boolean room = candidates.stream()
                .flatMap(node -> knownNodes.member(node).stream())
                .anyMatch(member -> member.load().fits(wanted.demand()));
        if (room) return new Outlook.Room();
        int place = 1 + (int) open.values().stream().filter(Placement::isInLine).count();
        return new Outlook.Line(place, expected(place, wanted));
    }

    @Override
    public boolean isTooLarge(App app) {
        List<KnownNode> members = nodeTracker.current().members();
        return members.stream().anyMatch(it -> it.load().everFits(Resources.NONE))
                && members.stream().allMatch(it -> it.isUp() && !it.load().everFits(app.demand()));
    }

    private long openOf(Owner user) {
        return open.keySet().stream()
                .filter(ticket -> ticket.key().owner().equals(user))
                .count();
    }

    /// Nothing new is begun by those that wait; what was asked of a node may be.
    @Override
    public void close() {
        open.values().forEach(Placement::close);
        recentEnds.close();
    }

    public KnownNodes knownNodes() {
        return nodeTracker.current();
    }

    /// Who waits for room.
    public List<SessionKey> inLine() {
        return open.values().stream()
                .filter(Placement::isInLine)
                .map(it -> it.wanted().key())
                .toList();
    }

    /// @return placements that are under way or wait
    public int size() {
        return open.size();
    }

    private Begun begun(PlacementOutcome placementOutcome) {
        return switch (placementOutcome) {
            case PlacementOutcome.Placed(var node, var session, var isNew) ->
                isNew ? new Begun.Granted(session) : new Begun.Existing(session);
            case PlacementOutcome.Nowhere(var why) ->
                isAllDraining() ? new Begun.Draining() : new Begun.Impossible(why);
            case PlacementOutcome.GivenUp(var why) -> new Begun.Impossible(why + "; start the session again");
        };
    }

    private boolean isAllDraining() {
        KnownNodes knownNodes = nodeTracker.current();
        return !knownNodes.members().isEmpty() && knownNodes.members().stream().allMatch(KnownNode::draining);
    }

    private Duration patience(SessionRequest start) {
        if (start.waits()) return SOON;
        return context.ready().isReady() ? PATIENCE : JOINING;
    }

    private String why(PlacementStage placementStage, PlacementRequest wanted) {
        if (!context.ready().isReady()) return me + " is still joining the cluster; try again in a moment";
        return placementStage instanceof PlacementStage.InLine
                ? Shortages.of(nodeTracker.current(), wanted)
                : placementStage.sentence();
    }

    /// Of a machine that has died it is soon known that it isn't up any more.
    private PlacementStage settledLater(Placement placement, PlacementStage first) throws InterruptedException {
        PlacementStage placementStage = first;
        long deadline = System.nanoTime() + BUSY.toNanos();
        while (isOnlyBusy(placementStage) && System.nanoTime() < deadline)
            placementStage = placement.settled(SOON, true);
        return placementStage;
    }

    /// In a burst it may not have come to ask anybody yet, or machines that are up not to answer in time.
    private boolean isOnlyBusy(PlacementStage placementStage) {
        return placementStage instanceof PlacementStage.Looking
                || placementStage instanceof PlacementStage.HolderSilent(var nodes)
                        && nodes.stream().allMatch(nodeTracker.current()::isUp);
    }

    /// @param app with what is chosen
    private PlacementRequest wanted(SessionKey key, App app, Optional<NodeName> on) {
        return new PlacementRequest(
                key,
                app.demand(),
                app.needs(),
                on,
                homes.of(key),
                strategy,
                app.choices().made());
    }

    private PlacementReply call(NodeName to, PlacementCall call) throws IOException, InterruptedException {
        return nodes.at(to).place(call);
    }

    private void left(Placement placement) {
        open.values().remove(placement);
        SessionKey key = placement.wanted().key();
        placement
                .begun()
                .ifPresentOrElse(
                        session -> quotaClient.begun(key, placement.once(), session),
                        () -> quotaClient.giveBack(key, placement.once()));
    }

    /// Never used for another placement, of whatever node and run.
    private String asker() {
        return me + "." + run + "." + askers.incrementAndGet();
    }

    private static byte[] random() {
        byte[] bytes = new byte[6];
        new SecureRandom().nextBytes(bytes);
        return bytes;
    }
}
