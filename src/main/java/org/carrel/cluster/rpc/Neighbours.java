package org.carrel.cluster.rpc;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.cluster.transport.PeerCalls;
import org.carrel.base.http.Feed;
import org.carrel.base.HashTrie;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.Peers;
import org.carrel.cluster.view.Sample;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewBoard;
import org.carrel.cluster.view.Views;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The view of this node's agent, with the sessions of every other node as that node's agent tells them through its
/// door: it answers as soon as there is news. A node that falls silent keeps the sessions it last told, since they may
/// live; whoever wants in is told that it doesn't answer. They are forgotten when the cluster forgets the node, and
/// known again when it is back.
///
/// What it observes of its sessions comes along, some seconds old. Of facts about machines only this node's own are in
/// it.
public final class Neighbours implements Views, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Neighbours.class);
    /// Between two views for those that follow. In a burst of starts each node hears of something new a hundred times a
    /// second, and some who follow read all sessions there are.
    private static final Duration BETWEEN_VIEWS = Duration.ofMillis(50);
    /// Between two answers that tell what was observed, while sessions run there.
    private static final Duration SAMPLES_EVERY = Duration.ofSeconds(10);

    private static final int SESSIONS_MOST = 20_000;
    /// How long what a node answered counts beside what it tells: longer than its news can be under way.
    private static final long LEARNED_NANOS = Duration.ofSeconds(3).toNanos();

    private final NodeId me;
    private final Views own;
    private final PeerCalls calls;
    private final InstantSource time;
    private final ViewBoard board = new ViewBoard();
    private final Map<SessionId, Learned> learned = new HashMap<>();
    private final MergedSessions merged;
    private final Semaphore news = new Semaphore(0);
    private final Thread follower;
    private final Thread publisher;
    private final EachDoor followed;
    /// those that were members and aren't any more, of those that are known
    private Set<NodeId> gone = Set.of();

    private volatile HashTrie<SocketAddress, Neighbour> known = HashTrie.empty();
    private volatile Merged last;

    /// What one other node told last.
    /// @param node    empty until it has told anything
    /// @param told the sessions it told of itself
    /// @param sessions these, and those that were learned of meanwhile
    /// @param samples what it last observed of them
    /// @param answers whether it answered the last call
    /// @param since   when this run of its program first answered
    private record Neighbour(
            Optional<NodeId> node,
            HashTrie<SessionId, Session> told,
            Map<SessionId, Session> sessions,
            Map<SessionId, Sample> samples,
            boolean answers,
            Instant since) {}

    private record Learned(SocketAddress door, Session session, long until) {}

    private record Merged(View own, Map<SocketAddress, Neighbour> others, View view) {}

    public Neighbours(
            NodeId me,
            Views own,
            ScheduledExecutorService lookout,
            Peers peers,
            PeerCalls calls,
            UserStatuses users,
            InstantSource time) {
        this.merged = new MergedSessions(users);
        this.time = time;
        this.me = me;
        this.own = own;
        this.calls = calls;
        View first = own.current();
        this.last = new Merged(first, known, first);
        this.follower = Thread.ofVirtual().name("own-view").start(this::followOwn);
        this.publisher = Thread.ofVirtual().name("cluster-view").start(this::publish);
        this.followed = new EachDoor("sessions", lookout, peers, calls.reachability(), this::talk, this::forget);
    }

    @Override
    public View current() {
        Merged present = last;
        if (present.own == own.current() && present.others == known) return present.view;
        return merge();
    }

    private synchronized View merge() {
        View mine = own.current();
        Map<SocketAddress, Neighbour> others = known;
        Merged before = last;
        if (before.own == mine && before.others == others) return before.view;
        boolean news = before.own.version() != mine.version();
        merged.ofThisNode(mine);
        for (SocketAddress door : HashTrie.differing(before.others, others))
            news |= merge(door, before.others.get(door), others.get(door));
        View view = new View(
                before.view.version() + (news ? 1 : 0),
                merged.sessions(),
                merged.samples(),
                mine.nodes(),
                RestartedNodes.reachable(mine.others(), answering(others), time.instant()),
                mine.absent());
        last = new Merged(mine, others, view);
        return view;
    }

    /// @return whether that is news; new samples alone aren't
    private boolean merge(SocketAddress door, @Nullable Neighbour before, @Nullable Neighbour now) {
        if (now == null) {
            merged.ofOther(door, Map.of(), Map.of());
            return true;
        }
        return merged.ofOther(door, now.sessions, now.samples) || before == null || before.answers != now.answers;
    }

    private static Map<NodeId, Instant> answering(Map<SocketAddress, Neighbour> others) {
        Map<NodeId, Instant> answering = new HashMap<>();
        for (Neighbour other : others.values())
            if (other.answers) other.node.ifPresent(node -> answering.put(node, other.since));
        return answering;
    }

    @Override
    public Feed<View> follow() {
        bringUpToDate();
        return board.follow();
    }

    @Override
    public Feed<View> follow(Owner owner) {
        bringUpToDate();
        return board.follow(owner);
    }

    private synchronized void bringUpToDate() {
        View now = current();
        if (now != board.current()) board.publish(now);
    }

    /// Waits until each other node that is known has told its sessions, or can't be heard.
    /// @param deadline as `System.nanoTime`
    public void awaitAsked(long deadline) throws InterruptedException {
        followed.awaitAsked(deadline);
    }

    private void refresh() {
        if (news.availablePermits() == 0) news.release();
    }

    private void publish() {
        try {
            while (true) {
                news.acquire();
                news.drainPermits(); // what comes after this is in the next one
                bringUpToDate();
                Thread.sleep(BETWEEN_VIEWS);
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    /// The door of the other node that has a session; of a live one, where two tell of it.
    public Optional<SocketAddress> holding(SessionId id) {
        Optional<SocketAddress> ended = Optional.empty();
        for (Map.Entry<SocketAddress, Neighbour> other : known.entrySet()) {
            Session told = other.getValue().sessions.get(id);
            if (told == null) continue;
            if (told.state().isLive()) return Optional.of(other.getKey());
            ended = Optional.of(other.getKey());
        }
        return ended;
    }

    /// Neither the door answers nor the machine anybody else. One without the other may be a firewall.
    boolean isOutOfReach(SessionId id, SocketAddress door) {
        View view = current();
        Neighbour there = known.get(door);
        return there != null
                && !there.answers
                && view.session(id).flatMap(view::silentSince).isPresent();
    }

    /// Doors of other nodes that answer.
    public Set<SocketAddress> doors() {
        Set<SocketAddress> answering = new HashSet<>();
        known.forEach((door, other) -> {
            if (other.answers) answering.add(door);
        });
        return answering;
    }

    /// A session that was just begun there; the node's own news follow. What it told before the session was there may
    /// still arrive after this.
    void learn(SocketAddress door, Session session) {
        synchronized (this) {
            learned.put(session.id(), new Learned(door, session, System.nanoTime() + LEARNED_NANOS));
            Neighbour before = known.getOrDefault(
                    door, new Neighbour(Optional.empty(), HashTrie.empty(), Map.of(), Map.of(), true, time.instant()));
            put(
                    door,
                    new Neighbour(
                            before.node,
                            before.told,
                            withLearned(door, before.told),
                            before.samples,
                            before.answers,
                            before.since));
        }
        refresh();
    }

    /// @param told what the node itself told; that counts more
    private Map<SessionId, Session> withLearned(SocketAddress door, HashTrie<SessionId, Session> told) {
        long now = System.nanoTime();
        learned.values().removeIf(one -> one.until - now < 0);
        HashTrie<SessionId, Session> sessions = told;
        for (Learned one : learned.values())
            if (one.door.equals(door) && !told.containsKey(one.session.id()))
                sessions = sessions.with(one.session.id(), one.session);
        return sessions;
    }

    private void put(SocketAddress door, Neighbour neighbour) {
        known = known.with(door, neighbour);
    }

    private interface Change {
        Neighbour of(Neighbour before);
    }

    private void update(SocketAddress door, Change change) {
        synchronized (this) {
            Neighbour before = known.get(door);
            if (before == null) return;
            put(door, change.of(before));
        }
        refresh();
    }

    private void followOwn() {
        Set<NodeId> members = Set.of();
        try (Feed<View> views = own.follow()) {
            while (!views.ended()) {
                Optional<View> view = views.next(Duration.ofMinutes(1));
                if (view.isPresent()) members = compare(members, view.get());
                refresh();
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    /// Notes who has left the cluster. The door of a node that the settings name is asked on all the same.
    /// @return the members of now
    private Set<NodeId> compare(Set<NodeId> before, View view) {
        Set<NodeId> members =
                view.others().values().stream().map(OtherNode::id).collect(Collectors.toUnmodifiableSet());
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

    /// Only after a call that has failed since: a node that is started anew leaves the list for a moment as it joins.
    private synchronized void forgetIfGone(SocketAddress door) {
        Neighbour there = known.get(door);
        if (there != null && !there.answers && there.node.filter(gone::contains).isPresent()) forget(door);
    }

    private void forget(SocketAddress door) {
        synchronized (this) {
            known = known.without(door);
        }
        refresh();
    }

    private EachDoor.Talk talk(SocketAddress door) {
        return new EachDoor.Talk() {
            private Optional<String> mark = Optional.empty();
            private long sampled = System.nanoTime() - SAMPLES_EVERY.toNanos();

            @Override
            public boolean next() throws IOException, InterruptedException {
                Duration old = Duration.ofNanos(System.nanoTime() - sampled);
                boolean watched = hasSessions(door);
                boolean samples = watched && old.compareTo(SAMPLES_EVERY) >= 0;
                // those are told at once, with the news there are
                Duration wait = samples ? Duration.ZERO : watched ? SAMPLES_EVERY.minus(old) : Words.NEWS_PATIENCE;
                Words.AskSessions asked = new Words.AskSessions(mark.orElse(null), wait.toMillis(), samples);
                Words.Known news = NodeCalls.SESSIONS.ask(calls, door, asked, Words.NEWS_PATIENCE.plusSeconds(5));
                if (new NodeId(news.nodeId()).equals(me)) return false;
                if (mark.isEmpty())
                    log.info("connected to peer door={} node_id={} node={}", door, news.nodeId(), news.node());
                if (samples) sampled = System.nanoTime();
                if (samples || !news.mark().equals(mark.orElse(null))) hear(door, news);
                mark = Optional.of(news.mark());
                return true;
            }

            @Override
            public void failed() {
                mark = Optional.empty();
                update(door, it -> new Neighbour(it.node, it.told, it.sessions, Map.of(), false, it.since));
                forgetIfGone(door);
            }
        };
    }

    private boolean hasSessions(SocketAddress door) {
        Neighbour there = known.get(door);
        return there != null && !there.told.isEmpty();
    }

    private void hear(SocketAddress door, Words.Known news) {
        synchronized (this) {
            Neighbour before = known.get(door);
            HashTrie<SessionId, Session> told = before == null || news.whole() ? HashTrie.empty() : before.told;
            for (String gone : news.gone()) told = told.without(new SessionId(gone));
            for (Words.SessionWords words : news.sessions()) {
                Session session = Wire.session(words);
                told = told.with(session.id(), session);
            }
            if (told.size() > SESSIONS_MOST)
                throw new IllegalArgumentException(
                        "the node reported " + told.size() + " sessions, which exceeds the limit");
            Map<SessionId, Sample> samples =
                    RemoteSamples.heard(news.samples(), before == null ? Map.of() : before.samples, told.keySet());
            Optional<NodeId> node = Optional.of(new NodeId(news.nodeId()));
            // whoever has begun anew knows no marks of before
            Instant since = before == null || !before.answers || news.whole() ? time.instant() : before.since;
            put(door, new Neighbour(node, told, withLearned(door, told), samples, true, since));
        }
        refresh();
    }

    @Override
    public void close() {
        followed.close();
        follower.interrupt();
        publisher.interrupt();
        board.close();
    }
}
