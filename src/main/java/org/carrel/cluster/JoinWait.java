package org.carrel.cluster;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;

/// Lets a request wait for a node that is joining the cluster (docs/adr/0133). A node serves requests several seconds
/// before it and the other nodes know each other's addresses, roles and apps.
///
/// A node counts as joining only if there is a recent sign of its start, so a node that is down delays no request.
public final class JoinWait {
    /// The longest wait. The command line client gives up after 30 seconds.
    public static final Duration TIMEOUT = Duration.ofSeconds(20);
    /// The time after which a sign of a start is ignored. A node that cannot join then delays no further requests.
    public static final Duration MAX_JOIN_TIME = Duration.ofSeconds(30);
    /// Further requests do not wait. The gateway handles 1,000 requests at once, which include the health checks.
    static final int MAX_WAITERS = 256;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /// The wait of a standalone node, which no node can join.
    public static final JoinWait NONE =
            new JoinWait(() -> View.EMPTY, () -> new Signs(false, MAX_JOIN_TIME, Map.of()), InstantSource.system());

    /// The signs that nodes have started.
    /// @param isSearching whether this node has just started, and is about to join the nodes that respond to it
    /// @param sinceNewMember the time since the view last gained a member that was joining or had no report
    /// @param connections the age of each node's newest open connection to this node. A starting node connects to
    ///     the nodes that it knows before it serves requests
    public record Signs(boolean isSearching, Duration sinceNewMember, Map<NodeId, Duration> connections) {}

    private final Supplier<View> views;
    private final Supplier<Signs> signs;
    private final InstantSource time;
    private final Semaphore waiters = new Semaphore(MAX_WAITERS);

    /// @param time the clock of the reports in the view
    public JoinWait(Supplier<View> views, Supplier<Signs> signs, InstantSource time) {
        this.views = views;
        this.signs = signs;
        this.time = time;
    }

    /// Waits while the condition holds, within `TIMEOUT` and `MAX_WAITERS`. The caller then continues in any case, and
    /// reports its usual error. Never call this method on an event loop.
    public void awaitWhile(BooleanSupplier isTooEarly) throws InterruptedException {
        awaitWhile(TIMEOUT, isTooEarly);
    }

    void awaitWhile(Duration timeout, BooleanSupplier isTooEarly) throws InterruptedException {
        Instant deadline = time.instant().plus(timeout);
        if (!isTooEarly.getAsBoolean() || !tryAddWaiter()) return;
        try {
            do Thread.sleep(POLL_INTERVAL);
            while (isTooEarly.getAsBoolean() && time.instant().isBefore(deadline));
        } finally {
            removeWaiter();
        }
    }

    /// Counts a request that waits in a loop of its own. After the wait, the caller must call `removeWaiter`.
    /// @return false if `MAX_WAITERS` requests are waiting, so that this request must not wait
    public boolean tryAddWaiter() {
        return waiters.tryAcquire();
    }

    public void removeWaiter() {
        waiters.release();
    }

    public boolean isAnyJoining() {
        Signs now = signs.get();
        View view = views.get();
        return hasUnlisted(view, now) || view.others().values().stream().anyMatch(node -> isJoining(node, now));
    }

    /// Returns whether the node is joining. A node that the view does not list yet may have any name.
    public boolean isJoining(NodeName name) {
        Signs now = signs.get();
        View view = views.get();
        OtherNode node = view.others().get(name);
        return node == null ? !view.hasNode(name) && hasUnlisted(view, now) : isJoining(node, now);
    }

    /// Returns whether the view is about to list more nodes.
    public boolean hasUnlisted() {
        Signs now = signs.get();
        return hasUnlisted(views.get(), now);
    }

    /// Returns whether a joining member has yet to report its address, roles and apps.
    public boolean lacksReport() {
        return views.get().others().values().stream()
                .anyMatch(node -> node.hint().isEmpty() && isJoining(node, signs.get()));
    }

    /// Returns whether the node, or this node, has started so recently that a call between them may be slow.
    public boolean hasJustConnected(NodeName name) {
        OtherNode node = views.get().others().get(name);
        return node != null && isRecent(signs.get().connections().getOrDefault(node.id(), MAX_JOIN_TIME));
    }

    private static boolean hasUnlisted(View view, Signs signs) {
        return signs.isSearching() && view.others().isEmpty()
                || signs.connections().entrySet().stream()
                        .anyMatch(it -> isRecent(it.getValue()) && !isListed(it.getKey(), view));
    }

    private static boolean isListed(NodeId id, View view) {
        return view.others().values().stream().anyMatch(node -> node.id().equals(id));
    }

    private boolean isJoining(OtherNode node, Signs signs) {
        return switch (node.state()) {
            case JOINING -> isRecent(signs.sinceNewMember());
            case UP, DRAINING -> node.hint().isEmpty() && isRecent(signs.sinceNewMember());
            case SUSPECT, UNREACHABLE, LEAVING ->
                hasReturned(node, signs.connections().getOrDefault(node.id(), MAX_JOIN_TIME));
        };
    }

    /// The connection of a frozen node stays open for a while, but is older than the node's last report.
    private boolean hasReturned(OtherNode node, Duration connectionAge) {
        Instant connectedAt = time.instant().minus(connectionAge);
        return isRecent(connectionAge)
                && node.hint().map(it -> connectedAt.isAfter(it.receivedAt())).orElse(true);
    }

    private static boolean isRecent(Duration age) {
        return age.compareTo(MAX_JOIN_TIME) < 0;
    }
}
