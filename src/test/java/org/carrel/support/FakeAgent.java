package org.carrel.support;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.app.LogReaders;
import org.carrel.domain.quota.Allowance;
import org.carrel.domain.quota.GroupRules;
import org.carrel.domain.quota.Limit;
import org.carrel.domain.quota.QuotaExceeded;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.session.Workload;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.Feed;
import org.carrel.base.http.RequestId;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.session.Begun;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.Outlook;
import org.carrel.session.Progress;
import org.carrel.session.Progress.Stage;
import org.carrel.cluster.view.Sample;
import org.carrel.session.SessionRequest;
import org.carrel.session.Sessions;
import org.carrel.session.sharing.SharingAnswer;
import org.carrel.session.Starts;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.jspecify.annotations.Nullable;

/// A node in memory: keeps the promises of `Sessions`, `Views` and `AppCatalog`, launches nothing. The test says
/// when a start goes on, and what is observed. Time stands at `NOW` unless the test moves it.
public final class FakeAgent implements Starts, Sessions, Views, AppCatalog {
    public static final Instant NOW = Instant.parse("2026-11-22T10:00:00Z");
    public static final NodeName NODE = new NodeName("n1");

    public final FakeUsers users = new FakeUsers();
    private final int capacity;
    private final List<Entry> entries = new ArrayList<>();
    private final Map<SessionId, Session> sessions = new LinkedHashMap<>();
    private final Map<SessionId, Sample> samples = new HashMap<>();
    private final Map<NodeName, OtherNode> others = new java.util.concurrent.ConcurrentHashMap<>();
    private final Map<SessionId, List<String>> logs = new HashMap<>();
    private final List<Follower<View>> followers = new ArrayList<>();
    private final Map<SessionId, List<Follower<Progress>>> watchers = new HashMap<>();
    private final Map<SessionId, Progress> stages = new HashMap<>();
    private final List<Owner> extended = new ArrayList<>();
    private volatile View view = View.EMPTY;
    /// of every ready session
    public static final long PID = 4711;

    /// of `faithful` and `plain`; nothing is known of others
    public volatile Duration usualStart = Duration.ofMillis(800);

    private Instant now = NOW;
    private Metadata metadata = Metadata.NONE;
    /// everybody is in the group `people`
    public volatile GroupRules rules = GroupRules.NONE;
    private boolean draining;
    private Set<NodeName> absent = Set.of();
    private long version;
    private int made;

    public FakeAgent(int capacity) {
        this.capacity = capacity;
        publish();
    }

    /// with `faithful` and `counter` for everybody, and `secret` for the group `stats`
    public static FakeAgent withApps() {
        FakeAgent agent = new FakeAgent(3);
        agent.offer(app("faithful", "Old Faithful", Audience.EVERYBODY), Optional.empty());
        agent.offer(app("counter", "Counter", Audience.EVERYBODY), Optional.of("R is missing; install r-base-core"));
        agent.offer(app("secret", "Secret", new Audience(Set.of(), Set.of("stats"))), Optional.empty());
        return agent;
    }

    public static App app(String id, String title, Audience audience) {
        return new App(
                new AppId(id),
                new KindId("shiny"),
                title,
                "An app named " + title + ".",
                Optional.of("/srv/apps/" + id),
                List.of(),
                Map.of(),
                new Resources(500, 1 << 28),
                audience,
                IdlePolicy.DEFAULT,
                App.DEFAULT_START_TIMEOUT);
    }

    public synchronized void offer(App app, Optional<String> obstacle) {
        entries.add(new Entry(app, obstacle));
    }

    public synchronized void redefine(App app) {
        entries.replaceAll(entry -> entry.app().id().equals(app.id()) ? new Entry(app, entry.obstacle()) : entry);
    }

    public synchronized void at(Instant moment) {
        now = moment;
    }

    // what the test makes happen

    public synchronized void reach(SessionId id, Stage stage, int ahead) {
        change(
                id,
                session -> session.in(
                        stage == Stage.QUEUED
                                ? new SessionState.Reserved(now.plusSeconds(60), ahead)
                                : new SessionState.Starting(now.plusSeconds(60), Optional.empty())));
        tell(id, new Progress(stage, ahead, Optional.empty()));
    }

    public synchronized void ready(SessionId id) {
        Workload workload = new Workload(
                new Handle("fake", 1, Map.of()),
                new Endpoint.Unix("/run/carrel/" + id + ".sock"),
                OptionalLong.of(PID));
        change(id, session -> session.in(new SessionState.Ready(workload)));
        tell(id, Progress.at(Stage.READY));
    }

    public synchronized void end(SessionId id, End end) {
        change(id, session -> session.in(new SessionState.Ended(end, now)));
        samples.remove(id);
        tell(id, new Progress(Stage.FAILED, 0, Optional.of(end)));
    }

    public synchronized void forget(SessionId id) {
        sessions.remove(id);
        version++;
        publish();
    }

    public synchronized void observe(SessionId id, double cpuPercent, IdleVerdict verdict) {
        samples.put(
                id,
                new Sample(
                        cpuPercent,
                        123_000_000,
                        List.of(1.0, cpuPercent),
                        List.of(120_000_000L, 123_000_000L),
                        1,
                        now,
                        verdict,
                        Optional.empty()));
        publish();
    }

    public synchronized void print(SessionId id, String... lines) {
        logs.computeIfAbsent(id, key -> new ArrayList<>()).addAll(List.of(lines));
    }

    /// those who asked to keep a session running, in order
    public synchronized List<Owner> extended() {
        return List.copyOf(extended);
    }

    /// how many feeds are open
    public synchronized int readers() {
        return followers.size()
                + watchers.values().stream().mapToInt(List::size).sum();
    }

    /// apps with machines
    public volatile List<MachineApp> machines = List.of();

    @Override
    public List<MachineApp> machines() {
        return machines;
    }

    // Starts

    /// What those who would wait are told, instead of beginning; null: they begin.
    public volatile org.carrel.domain.placement.@Nullable PlacementStage waiting;

    public final List<SessionRequest> asked = new java.util.concurrent.CopyOnWriteArrayList<>();
    public final List<RequestId> calledOff = new java.util.concurrent.CopyOnWriteArrayList<>();

    @Override
    public Allowance allowance(App app, Owner user) {
        return rules.of(app, user, Set.of("people"));
    }

    public synchronized void remembers(Metadata now) {
        metadata = now;
        publish();
    }

    /// @return empty when one more of this user's is allowed
    private synchronized Optional<Begun> limited(SessionRequest start) {
        App app = find(start.key().app()).orElseThrow().app();
        for (Limit limit : allowance(app, start.key().owner()).limits()) {
            List<Session> counted = sessions.values().stream()
                    .filter(it -> it.state().isLive() && limit.counted().includes(it.key(), _ -> Optional.empty()))
                    .toList();
            if (counted.size() < limit.most()
                    || counted.stream().anyMatch(it -> it.key().equals(start.key()))) continue;
            boolean ending = counted.stream().anyMatch(it -> it.state() instanceof SessionState.Draining);
            return Optional.of(
                    ending && start.waits()
                            ? new Begun.Waiting(
                                    new org.carrel.domain.placement.PlacementStage.AtLimit(limit, 1),
                                    Duration.ofSeconds(2))
                            : new Begun.Limited(new QuotaExceeded.Sessions(limit, counted.size())));
        }
        return Optional.empty();
    }

    /// Why nothing that is asked for at one node can begin there; null: it can.
    public volatile @Nullable String impossible;

    @Override
    public Begun start(SessionRequest start) {
        asked.add(start);
        String obstacle = impossible;
        if (obstacle != null && start.on().isPresent()) return new Begun.Impossible(obstacle);
        if (rules != GroupRules.NONE) {
            Optional<Begun> no = limited(start);
            if (no.isPresent()) return no.get();
        }
        org.carrel.domain.placement.PlacementStage why = waiting;
        if (why != null && start.waits() && !start.elsewhere()) return new Begun.Waiting(why, Duration.ofSeconds(2));
        return begin(start.key(), start.ticket());
    }

    public volatile Outlook outlook = new Outlook.Room();

    @Override
    public Outlook outlook(SessionKey key, App app) {
        return outlook;
    }

    public volatile boolean tooLarge;

    @Override
    public boolean isTooLarge(App app) {
        return tooLarge;
    }

    @Override
    public void callOff(SessionKey key, RequestId ticket) {
        calledOff.add(ticket);
    }

    public final List<RequestId> left = new java.util.concurrent.CopyOnWriteArrayList<>();

    @Override
    public void leave(SessionKey key, RequestId ticket) {
        left.add(ticket);
    }

    // Sessions

    public synchronized Begun begin(SessionKey key, RequestId once) {
        for (Session session : sessions.values())
            if (session.key().equals(key)
                    && session.state().isLive()
                    && view.silentSince(session).isEmpty()) return new Begun.Existing(session);
        if (draining) return new Begun.Draining();
        Optional<Entry> entry = find(key.app());
        if (entry.isEmpty()) return new Begun.Impossible("no such app here");
        if (entry.get().obstacle().isPresent())
            return new Begun.Impossible(entry.get().obstacle().get());
        long live = live();
        if (live >= capacity)
            return new Begun.Full("all " + capacity + " places are taken; stop one", Duration.ofSeconds(30));
        App app = entry.get().app();
        SessionState reserved = new SessionState.Reserved(now.plusSeconds(60), 0);
        Session session = new Session(nextId(), key, app.kind(), app.demand(), NODE, now, reserved)
                .of(app)
                .boundTo(users.statuses.accountOf(key.owner()));
        sessions.put(session.id(), session);
        stages.put(session.id(), Progress.at(Stage.RESERVED));
        version++;
        publish();
        return new Begun.Granted(session);
    }

    @Override
    public synchronized Feed<Progress> watch(SessionId id) {
        Progress present = stages.getOrDefault(id, Progress.at(Stage.READY));
        Follower<Progress> follower = new Follower<>(Integer.MAX_VALUE) {
            @Override
            public void close() {
                super.close();
                synchronized (FakeAgent.this) {
                    watchers.computeIfPresent(id, (key, readers) -> {
                        readers.remove(this);
                        return readers;
                    });
                }
            }
        };
        follower.offer(present);
        if (isLast(present)) follower.finish();
        else watchers.computeIfAbsent(id, key -> new ArrayList<>()).add(follower);
        return follower;
    }

    @Override
    public synchronized Optional<Session> stop(SessionId id, End because) {
        Session session = sessions.get(id);
        if (session == null || view.silentSince(session).isPresent()) return Optional.empty();
        if (session.state().isLive()) end(id, because);
        return Optional.ofNullable(sessions.get(id));
    }

    @Override
    public synchronized Optional<Session> extend(SessionId id, Owner by) {
        extended.add(by);
        return Optional.ofNullable(sessions.get(id))
                .filter(session -> view.silentSince(session).isEmpty());
    }

    @Override
    public synchronized SharingAnswer share(SessionId id, UserId by, SharingChange wanted) {
        Session session = sessions.get(id);
        if (session == null) return new SharingAnswer.Refused("there is no such session any more");
        return switch (session.sharing().on(wanted, by, session.owner(), now)) {
            case Sharing.Outcome.Refused(var why) -> new SharingAnswer.Refused(why);
            case Sharing.Outcome.Changed(var next) -> {
                change(id, it -> it.shared(next.boundTo(users.statuses::accountOf)));
                yield new SharingAnswer.Done(sessions.get(id));
            }
        };
    }

    @Override
    public synchronized List<String> log(SessionId id, int lines) {
        List<String> all = logs.getOrDefault(id, List.of());
        return List.copyOf(all.subList(Math.max(0, all.size() - lines), all.size()));
    }

    @Override
    public Optional<Duration> usualStart(SessionKey key) {
        return Set.of("faithful", "plain").contains(key.app().value()) ? Optional.of(usualStart) : Optional.empty();
    }

    public synchronized void drain(boolean on) {
        draining = on;
        version++;
        publish();
    }

    // Views

    @Override
    public View current() {
        return view;
    }

    @Override
    public synchronized Feed<View> follow() {
        Follower<View> follower = new Follower<>(1) {
            @Override
            public void close() {
                super.close();
                synchronized (FakeAgent.this) {
                    followers.remove(this);
                }
            }
        };
        follower.offer(view);
        followers.add(follower);
        return follower;
    }

    // Catalogue

    @Override
    public synchronized List<Entry> entries() {
        return List.copyOf(entries);
    }

    /// apps that count as published
    public final Map<AppId, LogReaders> published = new java.util.concurrent.ConcurrentHashMap<>();

    @Override
    public Optional<LogReaders> logReaders(Session session) {
        return Optional.ofNullable(published.get(session.app()));
    }

    public final Map<AppId, Logo> logos = new java.util.concurrent.ConcurrentHashMap<>();

    @Override
    public Optional<Logo> logo(AppId id) {
        return Optional.ofNullable(logos.get(id));
    }

    private SessionId nextId() {
        made++;
        byte[] seed = new byte[10];
        seed[8] = (byte) (made >> 8);
        seed[9] = (byte) made;
        return SessionId.of(seed);
    }

    private long live() {
        return sessions.values().stream()
                .filter(session -> session.state().isLive())
                .count();
    }

    private void change(SessionId id, UnaryOperator<Session> how) {
        sessions.computeIfPresent(id, (key, session) -> how.apply(session));
        version++;
        publish();
    }

    /// as if it had begun there, and is only heard of here
    public synchronized void runsAt(SessionId id, NodeName node) {
        change(
                id,
                it -> new Session(it.id(), it.key(), it.kind(), it.demand(), node, it.since(), it.state())
                        .shared(it.sharing()));
    }

    /// another node that left the cluster
    public synchronized void seesNoMore(NodeName node) {
        others.remove(node);
        version++;
        publish();
    }

    /// Adds a former member that has not been seen since the start.
    public synchronized void misses(NodeName node) {
        absent = Set.of(node);
        version++;
        publish();
    }

    /// another node, as membership would put it into the view
    public void sees(OtherNode other) {
        others.put(other.name(), other);
        version++;
        publish();
    }

    private void publish() {
        NodeFacts facts = new NodeFacts(
                NODE,
                "0.1.0",
                NOW,
                new Capacity(new Resources(2000, 1L << 32), capacity, 2),
                new Resources(500, 1 << 28),
                (int) live(),
                0,
                0,
                draining,
                12.5,
                1L << 30,
                1L << 33,
                0.42,
                "each user has a uid",
                metadata,
                List.of());
        view = new View(version, Map.copyOf(sessions), Map.copyOf(samples), List.of(facts), Map.copyOf(others), absent);
        for (Follower<View> follower : List.copyOf(followers)) follower.offer(view);
    }

    private void tell(SessionId id, Progress progress) {
        stages.put(id, progress);
        for (Follower<Progress> watcher : List.copyOf(watchers.getOrDefault(id, List.of()))) {
            watcher.offer(progress);
            if (isLast(progress)) watcher.finish();
        }
    }

    private static boolean isLast(Progress progress) {
        return progress.stage() == Stage.READY || progress.stage() == Stage.FAILED;
    }

    /// keeps the newest `bound` values for its reader
    private static class Follower<T> implements Feed<T> {
        private final int bound;
        private final BlockingQueue<Optional<T>> values = new LinkedBlockingQueue<>();
        private volatile boolean finished;

        Follower(int bound) {
            this.bound = bound;
        }

        synchronized void offer(T value) {
            while (values.size() >= bound) values.poll();
            values.add(Optional.of(value));
        }

        void finish() {
            finished = true;
            values.add(Optional.empty()); // wakes the reader
        }

        @Override
        public Optional<T> next(Duration patience) throws InterruptedException {
            if (finished && values.isEmpty()) return Optional.empty();
            Optional<T> value = values.poll(patience.toNanos(), TimeUnit.NANOSECONDS);
            return value == null ? Optional.empty() : value;
        }

        @Override
        public boolean ended() {
            return finished && values.stream().noneMatch(Optional::isPresent);
        }

        @Override
        public void close() {
            finish();
        }
    }
}
