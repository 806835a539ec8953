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
import org.carrel.base.http.Feed;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.SharingAnswer;
import org.carrel.cluster.view.MachineReading;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.Sample;
import org.carrel.cluster.view.SessionCounts;
import org.carrel.cluster.view.StartOutlook;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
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
import org.carrel.domain.quota.Allowance;
import org.carrel.domain.quota.GroupRules;
import org.carrel.domain.quota.Limit;
import org.carrel.domain.quota.QuotaExceeded;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Job;
import org.carrel.domain.session.JobKeys;
import org.carrel.domain.session.LogReaders;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.QueueStatus;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.session.Workload;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.session.Progress;
import org.carrel.session.Progress.Stage;
import org.carrel.session.ProgressFeed;
import org.carrel.session.SessionRequest;
import org.carrel.session.Sessions;
import org.carrel.session.StartResult;
import org.carrel.session.Starts;
import org.carrel.session.UserChoices;
import org.jspecify.annotations.Nullable;

/// An in-memory node that implements the contracts of `Sessions`, `Views` and `AppCatalog` without launching processes.
/// The test controls the progress of each start and the resource samples. The time is `NOW` unless the test changes it.
public final class FakeAgent implements Starts, Sessions, Views, AppCatalog {
    public static final Instant NOW = Instant.parse("2026-11-22T10:00:00Z");
    public static final NodeName NODE = new NodeName("n1");

    public final FakeUsers users = new FakeUsers();
    public volatile int capacity;
    public volatile boolean hasMovedHomes;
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
    /// The process ID of every ready session.
    public static final long PID = 4711;

    /// The typical start time of the apps `faithful` and `plain`. The start time of other apps is unknown.
    public volatile Duration typicalStartTime = Duration.ofMillis(800);

    private Instant now = NOW;
    private Metadata metadata = Metadata.NONE;
    /// The group rules. Every user is in the group `people`.
    public volatile GroupRules rules = GroupRules.NONE;
    private boolean draining;
    private Set<NodeName> absent = Set.of();
    private long version;
    private int made;

    public FakeAgent(int capacity) {
        this.capacity = capacity;
        publish();
    }

    @Override
    public boolean isAwayFromHome(Session session) {
        return hasMovedHomes;
    }

    /// Creates an agent with the apps `faithful` and `counter` for all users, and the app `secret` for the group
    /// `stats`.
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

    public synchronized void offer(App app, Optional<String> problem) {
        entries.add(new Entry(app, problem.map(Message::plain)));
    }

    public synchronized void redefine(App app) {
        entries.replaceAll(entry -> entry.app().id().equals(app.id()) ? new Entry(app, entry.problem()) : entry);
    }

    public synchronized void removeApp(AppId id) {
        entries.removeIf(entry -> entry.app().id().equals(id));
    }

    public synchronized void setTime(Instant moment) {
        now = moment;
    }

    public synchronized void advanceTo(SessionId id, Stage stage, int ahead) {
        change(
                id,
                session -> session.withState(
                        stage == Stage.QUEUED
                                ? new SessionState.Reserved(now.plusSeconds(60), ahead)
                                : new SessionState.Starting(now.plusSeconds(60), Optional.empty())));
        publishProgress(id, new Progress(stage, ahead, Optional.empty()));
    }

    public synchronized void waitForEngine(SessionId id, QueueStatus queue) {
        change(
                id,
                session -> session.withState(
                        new SessionState.Starting(now, Optional.empty()).withQueue(Optional.of(queue))));
        publishProgress(id, ProgressFeed.of(sessions.get(id)));
    }

    /// Ends all open feeds, as a restart does.
    public synchronized void endFeeds() {
        followers.forEach(Follower::finish);
        watchers.values().forEach(feeds -> feeds.forEach(Follower::finish));
    }

    public synchronized void ready(SessionId id) {
        Workload workload = new Workload(
                new Handle("fake", 1, Map.of()),
                new Endpoint.Unix("/run/carrel/" + id + ".sock"),
                OptionalLong.of(PID));
        change(id, session -> session.withState(new SessionState.Ready(workload)));
        publishProgress(id, Progress.at(Stage.READY));
    }

    public synchronized void end(SessionId id, End end) {
        change(id, session -> session.withState(new SessionState.Ended(end, now)));
        samples.remove(id);
        publishProgress(id, new Progress(Stage.FAILED, 0, Optional.of(end)));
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

    /// Returns the users who have extended a session, in order.
    public synchronized List<Owner> extended() {
        return List.copyOf(extended);
    }

    /// Returns the number of open feeds.
    public synchronized int readers() {
        return followers.size()
                + watchers.values().stream().mapToInt(List::size).sum();
    }

    /// The apps that assign a pool machine to each user.
    public volatile List<MachineApp> machines = List.of();

    @Override
    public List<MachineApp> machines() {
        return machines;
    }

    /// The stage that is returned to requests that are willing to wait, or null to start their sessions
    /// immediately.
    public volatile org.carrel.domain.placement.@Nullable PlacementStage waiting;

    public final List<SessionRequest> requests = new java.util.concurrent.CopyOnWriteArrayList<>();
    public final List<RequestId> cancelled = new java.util.concurrent.CopyOnWriteArrayList<>();

    @Override
    public Allowance allowance(App app, Owner user) {
        return rules.of(app, user, Set.of("people"));
    }

    public synchronized void setMetadata(Metadata now) {
        metadata = now;
        publish();
    }

    /// Returns the response for a user who has reached a limit, or empty if another session is allowed.
    private synchronized Optional<StartResult> limited(SessionRequest start) {
        App app = find(start.key().app()).orElseThrow().app();
        for (Limit limit : allowance(app, start.key().owner()).limits()) {
            List<Session> counted = sessions.values().stream()
                    .filter(it -> it.state().isLive() && limit.scope().includes(it.key(), _ -> Optional.empty()))
                    .toList();
            if (counted.size() < limit.max()
                    || counted.stream().anyMatch(it -> it.key().equals(start.key()))) continue;
            boolean ending = counted.stream().anyMatch(it -> it.state() instanceof SessionState.Draining);
            return Optional.of(
                    ending && start.waits()
                            ? new StartResult.Waiting(
                                    new org.carrel.domain.placement.PlacementStage.AtLimit(limit, 1),
                                    Duration.ofSeconds(2))
                            : new StartResult.Limited(new QuotaExceeded.Sessions(limit, counted.size())));
        }
        return Optional.empty();
    }

    /// The reason for rejecting requests for a specific node, or null to accept them.
    public volatile @Nullable String impossible;

    /// The reason for which no session can start at the moment, or null if sessions can start.
    public volatile @Nullable Message startDelay;

    @Override
    public StartResult start(SessionRequest start) {
        requests.add(start);
        Message delay = startDelay;
        if (delay != null) return new StartResult.Full(delay, Duration.ofSeconds(30));
        String problem = impossible;
        if (problem != null && start.on().isPresent()) return new StartResult.Impossible(Message.plain(problem));
        if (rules != GroupRules.NONE) {
            Optional<StartResult> no = limited(start);
            if (no.isPresent()) return no.get();
        }
        org.carrel.domain.placement.PlacementStage reason = waiting;
        if (reason != null && start.waits() && !start.elsewhere())
            return new StartResult.Waiting(reason, Duration.ofSeconds(2));
        return startSession(start.key(), start.ticket());
    }

    public volatile StartOutlook outlook = new StartOutlook.Available();

    @Override
    public StartOutlook outlook(SessionKey key, App app) {
        return outlook;
    }

    public volatile boolean tooLarge;

    @Override
    public boolean canStartElsewhere(App app) {
        return false;
    }

    @Override
    public Optional<Message> missingEngine(App app) {
        return Optional.empty();
    }

    @Override
    public UserChoices choices() {
        return new UserChoices((_, _, options) -> options);
    }

    @Override
    public boolean isTooLarge(App app) {
        return tooLarge;
    }

    @Override
    public void cancelStart(SessionKey key, RequestId ticket) {
        cancelled.add(ticket);
    }

    public final List<RequestId> left = new java.util.concurrent.CopyOnWriteArrayList<>();

    @Override
    public void leave(SessionKey key, RequestId ticket) {
        left.add(ticket);
    }

    public synchronized StartResult startSession(SessionKey key, RequestId once) {
        for (Session session : sessions.values())
            if (session.key().equals(key)
                    && session.state().isLive()
                    && view.unreachableSince(session).isEmpty()) return new StartResult.Existing(session);
        if (draining) return new StartResult.Draining();
        Optional<Entry> entry = find(key.app());
        if (entry.isEmpty()) return new StartResult.Impossible(Message.plain("no such app here"));
        if (entry.get().problem().isPresent())
            return new StartResult.Impossible(entry.get().problem().get());
        long live = live();
        if (live >= capacity)
            return new StartResult.Full(
                    Message.plain("all " + capacity + " places are taken; stop one"), Duration.ofSeconds(30));
        App app = entry.get().app();
        SessionState reserved = new SessionState.Reserved(now.plusSeconds(60), 0);
        Session session = new Session(nextId(), key, app.kind(), app.demand(), NODE, now, reserved)
                .withPublishedApp(app)
                .boundTo(users.statuses.accountOf(key.owner()));
        sessions.put(session.id(), session);
        stages.put(session.id(), Progress.at(Stage.RESERVED));
        version++;
        publish();
        return new StartResult.Granted(session);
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
        if (session == null || view.unreachableSince(session).isPresent()) return Optional.empty();
        if (session.state().isLive()) end(id, because);
        return Optional.ofNullable(sessions.get(id));
    }

    @Override
    public synchronized Optional<Session> extend(SessionId id, Owner by) {
        extended.add(by);
        return Optional.ofNullable(sessions.get(id))
                .filter(session -> view.unreachableSince(session).isEmpty());
    }

    @Override
    public synchronized SharingAnswer share(SessionId id, UserId by, SharingChange wanted) {
        Session session = sessions.get(id);
        if (session == null) return new SharingAnswer.Refused(Message.plain("there is no such session any more"));
        return switch (session.sharing().on(withAppRules(id, wanted), by, session.owner(), now)) {
            case Sharing.Outcome.Refused(var reason) -> new SharingAnswer.Refused(reason);
            case Sharing.Outcome.Changed(var next) -> {
                change(id, it -> it.withSharing(next.boundTo(users.statuses::accountOf)));
                yield new SharingAnswer.Done(sessions.get(id));
            }
        };
    }

    /// Like the real agent, admits an administrator without approval only if the app's rules allow it.
    private SharingChange withAppRules(SessionId id, SharingChange wanted) {
        boolean administratorsEnter = current()
                .session(id)
                .flatMap(it -> definition(it.app()))
                .filter(app -> app.audience().sharing().administrators())
                .isPresent();
        return wanted instanceof SharingChange.Ask(var role, var welcome)
                ? new SharingChange.Ask(role, welcome && administratorsEnter)
                : wanted;
    }

    @Override
    public synchronized List<String> log(SessionId id, int lines) {
        List<String> all = logs.getOrDefault(id, List.of());
        return List.copyOf(all.subList(Math.max(0, all.size() - lines), all.size()));
    }

    @Override
    public Optional<Duration> typicalStartTime(SessionKey key) {
        return Set.of("faithful", "plain").contains(key.app().value())
                ? Optional.of(typicalStartTime)
                : Optional.empty();
    }

    public synchronized void drain(boolean on) {
        draining = on;
        version++;
        publish();
    }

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

    @Override
    public synchronized List<Entry> entries() {
        return List.copyOf(entries);
    }

    /// The log readers of the apps that count as published.
    public final Map<AppId, LogReaders> published = new java.util.concurrent.ConcurrentHashMap<>();

    @Override
    public Optional<LogReaders> logReaders(Session session) {
        return Optional.ofNullable(published.get(session.app()));
    }

    public final Map<AppId, String> updateErrors = new java.util.concurrent.ConcurrentHashMap<>();

    @Override
    public Optional<String> updateError(AppId id) {
        return Optional.ofNullable(updateErrors.get(id));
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

    /// Moves the session to another node, as if the session had started there.
    public synchronized void moveTo(SessionId id, NodeName node) {
        change(
                id,
                it -> new Session(it.id(), it.key(), it.kind(), it.demand(), node, it.since(), it.state())
                        .withSharing(it.sharing()));
    }

    /// Marks the session as one that a course has started for its owner.
    public synchronized void markUnopened(SessionId id) {
        setPurpose(id, new Purpose.Early(now.plusSeconds(3600)));
    }

    public synchronized SessionId startJob(String user) {
        SessionKey key = JobKeys.of(new UserId(user), new AppId("faithful"), new byte[8]);
        SessionId id = ((StartResult.Granted) startSession(key, new RequestId("job-" + user)))
                .session()
                .id();
        setPurpose(id, new Job(List.of("id"), "", Job.DEFAULT_TIME_LIMIT));
        return id;
    }

    private void setPurpose(SessionId id, Purpose purpose) {
        change(id, it -> it.withSpec(it.spec().withPurpose(purpose)));
    }

    /// Removes another node from the view, as if that node had left the cluster.
    public synchronized void removeMember(NodeName node) {
        others.remove(node);
        version++;
        publish();
    }

    /// Adds a former member that has not been seen since the start.
    public synchronized void addAbsentMember(NodeName node) {
        absent = Set.of(node);
        version++;
        publish();
    }

    /// Adds or updates another node in the view, as cluster membership would.
    public void putMember(OtherNode other) {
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
                Optional.empty(),
                new SessionCounts((int) live(), 0, 0, 0),
                draining,
                new MachineReading(12.5, 1L << 30, 1L << 33, 0.42),
                "each user has a uid",
                metadata,
                List.of());
        view = new View(version, Map.copyOf(sessions), Map.copyOf(samples), List.of(facts), Map.copyOf(others), absent);
        for (Follower<View> follower : List.copyOf(followers)) follower.offer(view);
    }

    private void publishProgress(SessionId id, Progress progress) {
        stages.put(id, progress);
        for (Follower<Progress> watcher : List.copyOf(watchers.getOrDefault(id, List.of()))) {
            watcher.offer(progress);
            if (isLast(progress)) watcher.finish();
        }
    }

    private static boolean isLast(Progress progress) {
        return progress.stage() == Stage.READY || progress.stage() == Stage.FAILED;
    }

    /// A feed that buffers the newest `bound` values.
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
            values.add(Optional.empty()); // The empty value wakes the reader.
        }

        @Override
        public Optional<T> next(Duration timeout) throws InterruptedException {
            if (finished && values.isEmpty()) return Optional.empty();
            Optional<T> value = values.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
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
