package org.carrel.home;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.placement.ReplicaHolders;
import org.carrel.domain.placement.ReplicaLimits;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.port.HomeFiles;
import org.carrel.port.Nodes;
import org.carrel.port.ReplicaDesk.Kept;
import org.carrel.port.ReplicaDesk.Replica;
import org.carrel.port.ReplicaFiles;
import org.carrel.port.Troubles;
import org.carrel.port.View;
import org.carrel.port.Views;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a replica of each home of this machine on another one. A home is copied again while its user works with the
/// files, once after that, and once a day. One thread looks who is due; at most `TRANSFERS_MOST` are under way.
public final class Replicator implements Troubles, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Replicator.class);
    private static final int TRANSFERS_MOST = 2;
    private static final int NAMED_MOST = 3;
    private static final Duration LOOK_EVERY = Duration.ofSeconds(15);
    private static final Duration ANSWER_PATIENCE = Duration.ofSeconds(5);
    private static final Duration ANYWAY = Duration.ofDays(1);
    /// Longer than a restart of a machine: until then its replicas are not made anew elsewhere.
    private static final Duration HOLDER_PATIENCE = Duration.ofMinutes(15);
    /// A class makes sixty homes at once, with next to nothing in them: their first copies wait for its starts, so long
    /// at most.
    private static final Duration FIRST_COPY_PATIENCE = Duration.ofMinutes(1);

    private final LocalHomes homes;
    private final OwnReplicas own;
    private final ReplicaFiles files;
    private final HomeFiles homeFiles;
    private final ReplicaSender sender;
    private final Duration every;
    private final Views views;
    private final Nodes nodes;
    private final InstantSource time;

    /// what other nodes said last
    private final Map<NodeName, Heard> heard = new HashMap<>();
    private Set<Owner> working = Set.of();
    /// since when each round has found sessions that start
    private Optional<Instant> startsSince = Optional.empty();
    /// whose files may have changed since the last transfer began
    private final Set<Owner> changed = ConcurrentHashMap.newKeySet();
    private final Map<Owner, Instant> began = new ConcurrentHashMap<>();
    private final Set<Owner> underWay = ConcurrentHashMap.newKeySet();
    private final Map<Owner, String> failures = new ConcurrentHashMap<>();

    private final ScheduledExecutorService look = Executors.newSingleThreadScheduledExecutor(
            task -> Thread.ofPlatform().daemon().name("replicas").unstarted(task));
    private final ExecutorService transfers = Executors.newFixedThreadPool(
            TRANSFERS_MOST, Thread.ofVirtual().name("replica-send").factory());

    private record Heard(Kept kept, Instant at) {}

    public Replicator(
            LocalHomes homes,
            OwnReplicas own,
            HomeFiles homeFiles,
            ReplicaFiles files,
            NodeId me,
            ReplicaLimits limits,
            Views views,
            Nodes nodes,
            InstantSource time) {
        this.homes = homes;
        this.own = own;
        this.sender = new ReplicaSender(files, me);
        this.every = limits.every();
        this.views = views;
        this.nodes = nodes;
        this.time = time;
        this.files = files;
        this.homeFiles = homeFiles;
    }

    public void start() {
        long millis = Math.min(LOOK_EVERY.toMillis(), every.toMillis());
        look.scheduleWithFixedDelay(this::lookSafely, millis, millis, TimeUnit.MILLISECONDS);
    }

    private void lookSafely() {
        try {
            look();
        } catch (IOException | RuntimeException failed) {
            log.warn("could not check the replicas of home directories cause={}", failed.toString());
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    /// One round.
    void look() throws IOException, InterruptedException {
        View view = views.current();
        if (view.others().isEmpty() || files.obstacle().isPresent()) return;
        Instant now = time.instant();
        Map<NodeName, Kept> answers = ask(view, now);
        noteWork(view);
        own.learn(answers);
        own.tidy(heard.values().stream().map(Heard::kept).toList());
        boolean startsGoFirst = startsGoFirst(view, now);
        Set<Owner> onDisk = Set.copyOf(homeFiles.present());
        for (Owner user : here()) {
            // Sending a missing home would replace its replica with an empty directory.
            if (!onDisk.contains(user) && hasReplica(user)) {
                recover(user, answers);
                continue;
            }
            if (startsGoFirst && !hasReplica(user)) continue;
            Optional<NodeName> to = isDue(user, now) ? holder(user, answers.keySet()) : Optional.empty();
            if (to.isPresent() && underWay.add(user)) transfers.execute(() -> send(user, to.get(), false));
        }
        answers.forEach((node, kept) -> kept.restored().stream()
                .filter(restored -> restored.home().equals(homes.me()))
                .map(Replica::user)
                // nobody writes here any more
                .filter(user -> homes.book().of(user).equals(Optional.of(node)) && !working.contains(user))
                .filter(user -> isRested(user, now, every))
                .filter(underWay::add)
                .forEach(user -> transfers.execute(() -> send(user, node, true))));
    }

    private void recover(Owner user, Map<NodeName, Kept> answers) throws IOException, InterruptedException {
        Map<Instant, NodeName> holders = new HashMap<>();
        answers.forEach((node, kept) -> kept.of(user).ifPresent(replica -> holders.put(replica.at(), node)));
        Optional<NodeName> newest =
                holders.keySet().stream().max(Comparator.naturalOrder()).map(holders::get);
        if (newest.isPresent()) nodes.at(newest.get()).replicas().recover(user, sender.me());
    }

    private boolean startsGoFirst(View view, Instant now) {
        boolean starts = view.withinReach()
                .map(Session::state)
                .anyMatch(state -> state instanceof SessionState.Reserved || state instanceof SessionState.Starting);
        startsSince = starts ? Optional.of(startsSince.orElse(now)) : Optional.empty();
        return startsSince
                .filter(since -> now.isBefore(since.plus(FIRST_COPY_PATIENCE)))
                .isPresent();
    }

    private boolean hasReplica(Owner user) {
        return heard.values().stream().anyMatch(said -> said.kept().of(user).isPresent());
    }

    boolean isUnderWay(Owner user) {
        return underWay.contains(user);
    }

    private Set<Owner> here() {
        return homes.book().entries().entrySet().stream()
                .filter(one ->
                        one.getKey() instanceof UserId && one.getValue().node().equals(homes.me()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /// @return who answers; nodes of before there were replicas don't
    private Map<NodeName, Kept> ask(View view, Instant now) throws InterruptedException {
        Map<NodeName, Kept> answers = new HashMap<>(
                nodes.all(view, ANSWER_PATIENCE, node -> node.replicas().kept()).answers());
        answers.remove(homes.me());
        answers.forEach((node, kept) -> heard.put(node, new Heard(kept, now)));
        heard.values().removeIf(one -> one.at().plus(HOLDER_PATIENCE).isBefore(now));
        return answers;
    }

    /// Whoever has stopped since the last round may have written until then.
    private void noteWork(View view) {
        Set<Owner> present = view.sessions().values().stream()
                .filter(session ->
                        session.node().equals(homes.me()) && session.state().isLive())
                .map(Session::key)
                .filter(key -> homes.concerns(key, key.owner()))
                .map(key -> key.owner())
                .collect(Collectors.toSet());
        changed.addAll(present);
        changed.addAll(working);
        working = present;
    }

    private boolean isDue(Owner user, Instant now) {
        return isRested(user, now, changed.contains(user) ? every : ANYWAY);
    }

    private boolean isRested(Owner user, Instant now, Duration pause) {
        return began.getOrDefault(user, Instant.MIN).isBefore(now.minus(pause));
    }

    private Optional<NodeName> holder(Owner user, Set<NodeName> answering) {
        List<ReplicaHolders.Candidate> others = new ArrayList<>();
        heard.forEach((node, said) -> others.add(new ReplicaHolders.Candidate(
                node,
                answering.contains(node),
                said.kept().full().isEmpty(),
                said.kept().of(user).map(Replica::at))));
        Optional<NodeName> holder = ReplicaHolders.choose(user, others);
        if (holder.isEmpty() && others.stream().noneMatch(ReplicaHolders.Candidate::hasRoom))
            failures.put(user, whyNobody());
        return holder;
    }

    private String whyNobody() {
        return heard.isEmpty()
                ? "none of the other nodes that store replicas is responding"
                : heard.entrySet().stream()
                        .map(one -> one.getKey() + ": "
                                + one.getValue().kept().full().orElse(""))
                        .sorted()
                        .collect(Collectors.joining("; "));
    }

    private void send(Owner user, NodeName to, boolean rest) {
        began.put(user, time.instant());
        changed.remove(user);
        try {
            sender.send(user, nodes.at(to).replicas(), rest);
            failures.remove(user);
            if (rest) homeFiles.setAside(user);
        } catch (IOException | RuntimeException failed) {
            changed.add(user);
            boolean isFirst = failures.put(user, to + ": " + failed.getMessage()) == null;
            // a whole pause more would double the age of the replica; what fails again has one
            if (isFirst) began.remove(user);
            log.warn("could not replicate a home directory user={} to={} cause={}", user, to, failed.toString());
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } finally {
            underWay.remove(user);
        }
    }

    @Override
    public List<Trouble> present() {
        Optional<String> obstacle = files.obstacle();
        if (obstacle.isPresent() && !views.current().others().isEmpty())
            return List.of(
                    new Trouble("files", "home directories are not being replicated to a second node", obstacle.get()));
        HomeLocations book = homes.book();
        Map<String, List<Owner>> byWhy = failures.entrySet().stream()
                .filter(one -> book.of(one.getKey()).equals(Optional.of(homes.me())))
                .collect(Collectors.groupingBy(
                        Map.Entry::getValue, TreeMap::new, Collectors.mapping(Map.Entry::getKey, Collectors.toList())));
        return byWhy.entrySet().stream()
                .limit(MOST)
                .map(one -> new Trouble(
                        "files",
                        "could not replicate the files of " + some(one.getValue()) + " to a second node: "
                                + one.getKey(),
                        "Carrel will retry. Check the disks and logs of both nodes. To see"
                                + " the state of the replicas, run the command `carrel home`"))
                .toList();
    }

    private static String some(List<Owner> users) {
        String named =
                users.stream().sorted().limit(NAMED_MOST).map(Owner::value).collect(Collectors.joining(", "));
        return users.size() <= NAMED_MOST ? named : named + " and " + (users.size() - NAMED_MOST) + " more";
    }

    @Override
    public void close() {
        look.shutdownNow();
        transfers.shutdownNow();
    }
}
