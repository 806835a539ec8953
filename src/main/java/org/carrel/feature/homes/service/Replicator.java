package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.home.StoredCopy.Content;
import org.carrel.domain.home.StoredCopy.Kind;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations.Entry;
import org.carrel.feature.homes.model.ReplicaLimits;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.OtherNode;
import org.carrel.launch.storage.ReplicaFiles;
import org.carrel.launch.storage.StoredCopies;
import org.carrel.base.Troubles;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a replica of each of this node's homes on another node. Each round asks the other nodes for their replicas,
/// checks every home against them (`HomeRecovery`), and sends the good homes that are due (`ReplicaUpdates`).
public final class Replicator implements Troubles, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Replicator.class);
    private static final Duration MAX_ROUND_INTERVAL = Duration.ofSeconds(15);
    /// A class creates sixty almost empty homes at once. Their first transfers wait this long for its sessions to
    /// start.
    private static final Duration MAX_FIRST_COPY_DELAY = Duration.ofMinutes(1);

    private final LocalHomes homes;
    private final OwnReplicas own;
    private final ReplicaFiles files;
    private final ReplicaSender sender;
    private final Views views;
    private final Nodes nodes;
    private final InstantSource time;
    private final ReplicaSurvey survey;
    private final HomeRecovery recovery;
    private final ReplicaUpdates updates;
    private final Rounds rounds;
    private final Set<Contact> asked = ConcurrentHashMap.newKeySet();
    /// Since when every round has found sessions that are starting.
    private Optional<Instant> startsSince = Optional.empty();

    /// A node appears in the view before its address is known, so it must be asked again once it has described itself.
    private record Contact(NodeId node, boolean hasAddress) {
        static Contact of(OtherNode other) {
            return new Contact(other.id(), other.hint().isPresent());
        }
    }

    public Replicator(
            LocalHomes homes,
            OwnReplicas own,
            StoredCopies copies,
            ReplicaFiles files,
            NodeId me,
            ReplicaLimits limits,
            Views views,
            Nodes nodes,
            InstantSource time) {
        this.homes = homes;
        this.own = own;
        this.files = files;
        this.views = views;
        this.nodes = nodes;
        this.time = time;
        this.sender = new ReplicaSender(files, me);
        this.survey = new ReplicaSurvey(homes.me(), nodes);
        this.recovery = new HomeRecovery(homes, own, survey, me, views, nodes);
        this.updates = new ReplicaUpdates(homes, copies, sender, survey, limits.every(), nodes, time);
        this.rounds = new Rounds("replicas", "check the replicas of home directories", interval(limits), this::look);
        homes.gate().checkWith(new Checker());
    }

    public static Duration interval(ReplicaLimits limits) {
        return limits.every().compareTo(MAX_ROUND_INTERVAL) < 0 ? limits.every() : MAX_ROUND_INTERVAL;
    }

    public void start() {
        rounds.start();
    }

    private final class Checker implements HomeGate.Checker {
        @Override
        public boolean isAlone() {
            return views.current().others().isEmpty() || files.obstacle().isPresent();
        }

        @Override
        public boolean hasAskedAll() {
            return notAsked(views.current()).isEmpty();
        }

        @Override
        public void checkSoon() {
            rounds.runSoon();
        }
    }

    private List<OtherNode> notAsked(View view) {
        return view.others().values().stream()
                .filter(other -> other.state() != OtherNode.State.UNREACHABLE && !asked.contains(Contact.of(other)))
                .toList();
    }

    /// One round.
    void look() throws IOException, InterruptedException {
        View view = views.current();
        if (view.others().isEmpty() || files.obstacle().isPresent()) return;
        List<OtherNode> newcomers = notAsked(view);
        try {
            learnLocations(newcomers.stream().map(OtherNode::name).collect(Collectors.toSet()));
            updates.startRound(homes.inUse(view));
            Instant now = time.instant();
            survey.refresh(view, now);
            checkHomes(view, now);
            learnLocations(recovery.finishRound(now));
            own.learn(survey.responses());
            own.stored().retireObsolete(survey::replicasOf);
        } finally {
            newcomers.forEach(node -> asked.add(Contact.of(node)));
            homes.gate().roundFinished();
        }
    }

    private void checkHomes(View view, Instant now) throws IOException, InterruptedException {
        // The locations are read before the disk, so a home that arrives in between is not taken for a missing home.
        Map<Owner, Entry> here = new HashMap<>(homes.registry().all().entries());
        here.entrySet()
                .removeIf(home -> !home.getKey().hasLastingHome()
                        || !home.getValue().node().equals(homes.me()));
        Map<Owner, StoredCopy> onDisk = scan(here);
        Set<Owner> inUse = homes.inUse(views.current());
        boolean startsGoFirst = startsGoFirst(view, now);
        for (Map.Entry<Owner, Entry> each : here.entrySet()) {
            Owner user = each.getKey();
            StoredCopy home =
                    onDisk.getOrDefault(user, new StoredCopy(user, Kind.HOME, Content.MISSING, HomeLabel.NONE));
            if (!homes.registry().owners().owns(user, home.label())) {
                // The launcher gives no session this directory, and the `HomeCaretaker` is about to set it aside.
                homes.gate().record(user, each.getValue(), Optional.empty());
            } else if (recovery.check(home, each.getValue(), inUse.contains(user), now))
                try {
                    updates.update(home, each.getValue(), !startsGoFirst, now);
                } catch (IOException failed) {
                    log.warn(
                            "could not update the label of a home directory user={} cause={}", user, failed.toString());
                }
        }
    }

    private Map<Owner, StoredCopy> scan(Map<Owner, Entry> here) throws IOException {
        try {
            return own.stored().scan().stream()
                    .filter(copy -> copy.kind() == Kind.HOME)
                    .collect(Collectors.toMap(StoredCopy::user, copy -> copy));
        } catch (IOException failed) {
            String obstacle = "could not check the home directories on " + homes.me() + ": " + failed.getMessage();
            here.forEach((user, location) -> {
                if (!homes.gate().isChecked(user)) homes.gate().record(user, location, Optional.of(obstacle));
            });
            throw failed;
        }
    }

    /// The store delivers the same locations, but the next step must not run before they have arrived.
    private void learnLocations(Set<NodeName> from) throws InterruptedException {
        if (!from.isEmpty()) LocationRefresh.from(from, homes.registry(), views.current(), nodes);
    }

    private boolean startsGoFirst(View view, Instant now) {
        boolean starts = view.withinReach()
                .map(Session::state)
                .anyMatch(state -> state instanceof SessionState.Reserved || state instanceof SessionState.Starting);
        startsSince = starts ? Optional.of(startsSince.orElse(now)) : Optional.empty();
        return startsSince
                .filter(since -> now.isBefore(since.plus(MAX_FIRST_COPY_DELAY)))
                .isPresent();
    }

    boolean canSend() {
        return files.obstacle().isEmpty();
    }

    /// Sends the files of a held copy to the home of its owner, and returns when they are stored there.
    void sendBack(StoredCopy held, Owner owner, NodeName home) throws IOException, InterruptedException {
        AccountId account = homes.registry().owners().current(owner).orElseThrow();
        sender.sendBack(held, owner, account, nodes.at(home).api(ReplicaDesk.class));
    }

    TransferQueue queue() {
        return updates.queue();
    }

    @Override
    public List<Trouble> present() {
        Optional<String> obstacle = files.obstacle();
        if (obstacle.isPresent() && !views.current().others().isEmpty())
            return List.of(new Trouble(
                    "files",
                    "home directories are not being replicated from " + homes.me() + " to a second node",
                    obstacle.get()));
        return Stream.of(recovery.present(), updates.present(), own.returnedFiles())
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public void close() {
        rounds.close();
        updates.close();
    }
}
