package org.carrel.peer.rpc;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.base.http.Feed;
import org.carrel.cluster.Peers;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.Sample;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.cluster.view.Views;
import org.carrel.domain.HashTrie;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.Owner;
import org.carrel.peer.transport.PeerCalls;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adds the sessions of all other nodes to this node's view, by long-polling those nodes. The usage samples of remote
/// sessions are several seconds old. `View.nodes` still contains only this node.
///
/// The sessions of an unreachable node stay in the view, because they may still be running. A request for such a
/// session gets the error that its node is not responding. If a node is removed from the cluster, its sessions leave
/// the view until the node rejoins.
public final class PeerSessionViews implements Views, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PeerSessionViews.class);
    /// The minimum interval between published views. When many sessions start at once, a node receives a hundred
    /// updates per second. Publishing each one would be expensive, because some subscribers scan all sessions.
    private static final Duration MIN_PUBLISH_INTERVAL = Duration.ofMillis(50);
    /// The interval at which the usage samples of a remote node's sessions are fetched.
    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(10);

    private static final int MAX_SESSIONS = 20_000;
    /// How long the start or stop of a remote session (see `learn`) stays in the view if its node does not report it.
    /// This exceeds the time for which a report can be in transit.
    private static final long LEARNED_NANOS = Duration.ofSeconds(3).toNanos();

    private final NodeId me;
    private final Views own;
    private final PeerCalls calls;
    private final InstantSource time;
    private final ViewPublisher viewPublisher = new ViewPublisher();
    private final Map<SessionId, Learned> learned = new HashMap<>();
    private final Map<SocketAddress, String> reportedNames = new ConcurrentHashMap<>();
    private final MergedSessions merged;
    private final Feed<View> ownViews;
    private final Loop follower = Loop.of("own-view", MIN_PUBLISH_INTERVAL, this::followOwn);
    private final Loop publisher = Loop.onDemand("cluster-view", MIN_PUBLISH_INTERVAL, this::publish);
    private Set<NodeId> lastMembers = Set.of();
    private final PeerPoller poller;
    /// The known peers that have left the cluster.
    private Set<NodeId> gone = Set.of();

    private volatile HashTrie<SocketAddress, PeerState> known = HashTrie.empty();
    private volatile Merged last;

    /// The latest state of another node.
    /// @param node the node's ID, or empty before its first report
    /// @param reported the sessions that the node reported
    /// @param sessions the reported sessions, plus those passed to `learn`
    /// @param samples the latest samples of the sessions
    /// @param isResponding whether the node responded to the last call
    /// @param since when the node's current process first responded
    private record PeerState(
            Optional<NodeId> node,
            HashTrie<SessionId, Session> reported,
            Map<SessionId, Session> sessions,
            Map<SessionId, Sample> samples,
            boolean isResponding,
            Instant since) {}

    private record Learned(SocketAddress peer, Session session, long until) {}

    private record Merged(View own, Map<SocketAddress, PeerState> others, View view) {}

    public PeerSessionViews(
            NodeId me, Views own, Peers peers, PeerCalls calls, UserStatuses users, InstantSource time) {
        this.merged = new MergedSessions(users);
        this.time = time;
        this.me = me;
        this.own = own;
        this.calls = calls;
        View first = own.current();
        this.last = new Merged(first, known, first);
        this.ownViews = own.follow();
        follower.start();
        this.poller = new PeerPoller(
                "sessions", peers.map(this::addressesToPoll), calls.reachability(), this::createPoll, this::forget);
    }

    /// Adds each member's last working address. A member that restarts with a new address then keeps its sessions in
    /// the view until it responds there. Otherwise, open pages would conclude that their sessions have ended.
    private List<SocketAddress> addressesToPoll(List<? extends SocketAddress> listed) {
        List<SocketAddress> addresses = new ArrayList<>(listed);
        Set<NodeId> members = membersOf(own.current());
        known.forEach((peer, state) -> {
            if (state.node.filter(members::contains).isPresent()) addresses.add(peer);
        });
        return addresses;
    }

    private static Set<NodeId> membersOf(View view) {
        return view.others().values().stream().map(OtherNode::id).collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public View current() {
        Merged present = last;
        if (present.own == own.current() && present.others == known) return present.view;
        return merge();
    }

    private synchronized View merge() {
        View mine = own.current();
        Map<SocketAddress, PeerState> others = known;
        Merged before = last;
        if (before.own == mine && before.others == others) return before.view;
        boolean hasChanged = before.own.version() != mine.version();
        merged.updateLocal(mine);
        for (SocketAddress peer : HashTrie.differingKeys(before.others, others))
            hasChanged |= merge(peer, before.others.get(peer), others.get(peer));
        View view = new View(
                before.view.version() + (hasChanged ? 1 : 0),
                merged.sessions(),
                merged.samples(),
                mine.nodes(),
                RestartedNodes.reachable(mine.others(), answering(others), time.instant()),
                mine.absent());
        last = new Merged(mine, others, view);
        return view;
    }

    /// Merges the change in one peer's state.
    /// @return whether the view's version must increase; false if only usage samples changed
    private boolean merge(SocketAddress peer, @Nullable PeerState before, @Nullable PeerState now) {
        if (now == null) {
            merged.updatePeer(peer, Map.of(), Map.of());
            return true;
        }
        return merged.updatePeer(peer, now.sessions, now.samples)
                || before == null
                || before.isResponding != now.isResponding;
    }

    private static Map<NodeId, Instant> answering(Map<SocketAddress, PeerState> others) {
        Map<NodeId, Instant> answering = new HashMap<>();
        for (PeerState other : others.values())
            if (other.isResponding) other.node.ifPresent(node -> answering.put(node, other.since));
        return answering;
    }

    @Override
    public Feed<View> follow() {
        bringUpToDate();
        return viewPublisher.follow();
    }

    @Override
    public Feed<View> followSessions() {
        bringUpToDate();
        return viewPublisher.followSessions();
    }

    @Override
    public Feed<View> follow(Owner owner) {
        bringUpToDate();
        return viewPublisher.follow(owner);
    }

    private synchronized void bringUpToDate() {
        View now = current();
        if (now != viewPublisher.current()) viewPublisher.publish(now);
    }

    /// Waits until every known node has either reported its sessions or failed to respond.
    /// @param deadline a value of `System.nanoTime`
    public void awaitFirstPoll(long deadline) throws InterruptedException {
        poller.awaitFirstPoll(deadline);
    }

    private void refresh() {
        publisher.request();
    }

    private boolean publish() throws InterruptedException {
        bringUpToDate();
        Thread.sleep(MIN_PUBLISH_INTERVAL); // Changes during the pause go into one view.
        return false;
    }

    /// Returns the peer address of the node that has the session. If two nodes report it, the one on which it is
    /// live is preferred.
    public Optional<SocketAddress> peerOf(SessionId id) {
        Optional<SocketAddress> ended = Optional.empty();
        for (Map.Entry<SocketAddress, PeerState> other : known.entrySet()) {
            Session reported = other.getValue().sessions.get(id);
            if (reported == null) continue;
            if (reported.state().isLive()) return Optional.of(other.getKey());
            ended = Optional.of(other.getKey());
        }
        return ended;
    }

    /// Returns whether the session's node is unreachable. The node must fail to respond both to this gateway's
    /// calls and to the cluster's membership protocol. Either failure alone could be caused by a firewall.
    boolean isUnreachable(SessionId id, SocketAddress peer) {
        View view = current();
        PeerState state = known.get(peer);
        return state != null
                && !state.isResponding
                && view.session(id).flatMap(view::unreachableSince).isPresent();
    }

    /// Returns the peer addresses of the nodes that are responding.
    public Set<SocketAddress> respondingPeers() {
        Set<SocketAddress> answering = new HashSet<>();
        known.forEach((peer, other) -> {
            if (other.isResponding) answering.add(peer);
        });
        return answering;
    }

    /// Returns the peer address of the node with this name, if that node is responding.
    Optional<SocketAddress> respondingAs(NodeName name) {
        return respondingPeers().stream()
                .filter(peer -> name.value().equals(reportedNames.get(peer)))
                .findAny();
    }

    /// Shows that a remote session has started or is stopping, before its node reports that. The change stays in the
    /// view even if an older report arrives later.
    void learn(SocketAddress peer, Session session) {
        synchronized (this) {
            learned.put(session.id(), new Learned(peer, session, System.nanoTime() + LEARNED_NANOS));
            PeerState before = known.getOrDefault(
                    peer, new PeerState(Optional.empty(), HashTrie.empty(), Map.of(), Map.of(), true, time.instant()));
            Map<SessionId, Session> sessions = withLearned(peer, before.reported);
            known = known.with(
                    peer,
                    new PeerState(
                            before.node, before.reported, sessions, before.samples, before.isResponding, before.since));
        }
        refresh();
    }

    /// @param reported the sessions that the node itself reported, which take precedence unless they are older
    private Map<SessionId, Session> withLearned(SocketAddress peer, HashTrie<SessionId, Session> reported) {
        long now = System.nanoTime();
        learned.values().removeIf(one -> one.until - now < 0);
        HashTrie<SessionId, Session> sessions = reported;
        for (Learned one : learned.values())
            if (one.peer.equals(peer) && isNewer(one.session, reported.get(one.session.id())))
                sessions = sessions.with(one.session.id(), one.session);
        return sessions;
    }

    /// A session that has begun to stop never runs again.
    private static boolean isNewer(Session learned, @Nullable Session reported) {
        return reported == null || isStopping(learned) && !isStopping(reported);
    }

    private static boolean isStopping(Session session) {
        return session.state() instanceof SessionState.Draining
                || !session.state().isLive();
    }

    private void update(SocketAddress peer, UnaryOperator<PeerState> change) {
        synchronized (this) {
            PeerState before = known.get(peer);
            if (before == null) return;
            known = known.with(peer, change.apply(before));
        }
        refresh();
    }

    private Trigger followOwn() throws InterruptedException {
        Optional<View> view = ownViews.next(Duration.ofMinutes(1));
        if (view.isPresent()) lastMembers = updateDeparted(lastMembers, view.get());
        refresh();
        return ownViews.ended() ? Trigger.END : Trigger.NOW;
    }

    /// Records which nodes have left the cluster. If the settings list such a node as a peer, polling of that node
    /// continues.
    /// @return the IDs of the other nodes that are still cluster members
    private Set<NodeId> updateDeparted(Set<NodeId> before, View view) {
        Set<NodeId> members = membersOf(view);
        if (members.equals(before)) return before;
        synchronized (this) {
            Set<NodeId> left = new HashSet<>(gone);
            left.addAll(before);
            left.removeAll(members);
            left.retainAll(known.values().stream()
                    .flatMap(neighbour -> neighbour.node.stream())
                    .toList());
            gone = Set.copyOf(left);
        }
        return members;
    }

    /// Discards a peer's sessions if the last call to it failed, and its node has left the cluster or responds at
    /// another address. Leaving alone is not enough, because a restarted node briefly leaves the member list while
    /// it rejoins.
    private synchronized void forgetIfGone(SocketAddress peer) {
        PeerState state = known.get(peer);
        if (state == null || state.isResponding || state.node.isEmpty()) return;
        NodeId node = state.node.get();
        if (gone.contains(node) || answering(known).containsKey(node)) forget(peer);
    }

    private void forgetFormerAddresses(Optional<NodeId> node) {
        known.forEach((peer, state) -> {
            if (!state.isResponding && state.node.equals(node)) forget(peer);
        });
    }

    private void forget(SocketAddress peer) {
        synchronized (this) {
            known = known.without(peer);
            reportedNames.remove(peer);
        }
        refresh();
    }

    private PeerPoller.Poll createPoll(SocketAddress peer) {
        return new PeerPoller.Poll() {
            private Optional<String> mark = Optional.empty();
            private long sampled = System.nanoTime() - SAMPLE_INTERVAL.toNanos();

            @Override
            public boolean next() throws IOException, InterruptedException {
                Duration old = Duration.ofNanos(System.nanoTime() - sampled);
                boolean watched = hasSessions(peer);
                boolean samples = watched && old.compareTo(SAMPLE_INTERVAL) >= 0;
                // A request for samples returns immediately, together with any pending updates.
                Duration wait =
                        samples ? Duration.ZERO : watched ? SAMPLE_INTERVAL.minus(old) : NodeMessages.LONG_POLL_TIMEOUT;
                NodeMessages.SessionsRequest request =
                        new NodeMessages.SessionsRequest(mark.orElse(null), wait.toMillis(), samples);
                NodeMessages.SessionsResponse updates =
                        NodeCalls.SESSIONS.send(calls, peer, request, NodeMessages.LONG_POLL_TIMEOUT.plusSeconds(5));
                if (new NodeId(updates.nodeId()).equals(me)) return false;
                if (mark.isEmpty())
                    log.info("connected to peer peer={} node_id={} node={}", peer, updates.nodeId(), updates.node());
                if (samples) sampled = System.nanoTime();
                if (samples || !updates.mark().equals(mark.orElse(null))) applyReport(peer, updates);
                mark = Optional.of(updates.mark());
                return true;
            }

            @Override
            public void failed() {
                mark = Optional.empty();
                update(peer, it -> new PeerState(it.node, it.reported, it.sessions, Map.of(), false, it.since));
                forgetIfGone(peer);
            }
        };
    }

    private boolean hasSessions(SocketAddress peer) {
        PeerState state = known.get(peer);
        return state != null && !state.reported.isEmpty();
    }

    private void applyReport(SocketAddress peer, NodeMessages.SessionsResponse updates) {
        synchronized (this) {
            PeerState before = known.get(peer);
            HashTrie<SessionId, Session> reported =
                    before == null || updates.whole() ? HashTrie.empty() : before.reported;
            for (String gone : updates.gone()) reported = reported.without(new SessionId(gone));
            for (NodeMessages.SessionJson json : updates.sessions()) {
                Session session = NodeMessageCodec.session(json);
                reported = reported.with(session.id(), session);
            }
            if (reported.size() > MAX_SESSIONS)
                throw new IllegalArgumentException(
                        "the node reported " + reported.size() + " sessions, which exceeds the limit");
            Map<SessionId, Sample> samples = RemoteSamples.merge(
                    updates.samples(), before == null ? Map.of() : before.samples, reported.keySet());
            Optional<NodeId> node = Optional.of(new NodeId(updates.nodeId()));
            reportedNames.put(peer, updates.node());
            // A restarted node does not recognize earlier marks, so it sends a complete report.
            Instant since = before == null || !before.isResponding || updates.whole() ? time.instant() : before.since;
            known = known.with(peer, new PeerState(node, reported, withLearned(peer, reported), samples, true, since));
            forgetFormerAddresses(node);
        }
        refresh();
    }

    @Override
    public void close() {
        poller.close();
        follower.stop();
        ownViews.close();
        publisher.stop();
        viewPublisher.close();
    }
}
