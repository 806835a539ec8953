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
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.base.Loop;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.home.StoredCopy.Content;
import org.carrel.domain.home.StoredCopy.Kind;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations.Entry;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.model.ReplicaLimits;
import org.carrel.launch.storage.ReplicaFiles;
import org.carrel.launch.storage.StoredCopies;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replicates this node's home directories to other nodes. Each round has three steps:
/// * Ask the other nodes which replicas they store.
/// * Compare each home directory with its replicas (`HomeRecovery`).
/// * Update the replicas that are due, if their home directory passed the check (`ReplicaUpdates`).
public final class Replicator implements AlertSource, AutoCloseable {
    private static final AlertType UNAVAILABLE = AlertType.error(
            "files.replication-unavailable",
            "home directories are not being replicated from {node} to a second node",
            "{cause}");

    private static final Logger log = LoggerFactory.getLogger(Replicator.class);
    private static final Duration MAX_ROUND_INTERVAL = Duration.ofSeconds(15);
    /// While sessions are starting, new home directories wait up to this long for their first replica. A course can
    /// create sixty almost empty directories at once.
    private static final Duration MAX_FIRST_COPY_DELAY = Duration.ofMinutes(1);

    private static final Duration INVENTORY_TIMEOUT = Duration.ofSeconds(1);
    /// The replica of a former home is returned to the user if it misses this many updates, plus `REBOOT_TIME`.
    private static final int FORMER_HOME_INTERVALS = 2;

    private static final Duration REBOOT_TIME = Duration.ofMinutes(10);

    private final LocalHomes homes;
    private final LocalReplicaService localReplicas;
    private final ReplicaFiles files;
    private final ReplicaSender sender;
    private final Views views;
    private final Nodes nodes;
    private final InstantSource time;
    private final ReplicaSurvey survey;
    private final HomeRecovery recovery;
    private final ReplicaUpdates updates;
    private final FormerHomeUpdates formerUpdates;
    private final Duration formerHomeTimeout;
    private final Loop rounds;
    private final Set<Contact> asked = ConcurrentHashMap.newKeySet();
    /// The beginning of the current period in which some session has always been starting. Empty if no session is
    /// starting.
    private Optional<Instant> startsSince = Optional.empty();

    /// A node that has been asked for its replicas. A node can appear in the cluster view before its address is
    /// known. Once the address arrives, the node counts as a new contact and is asked again.
    private record Contact(NodeId node, boolean hasAddress) {
        static Contact of(OtherNode other) {
            return new Contact(other.id(), other.hint().isPresent());
        }
    }

    public Replicator(
            LocalHomes homes,
            LocalReplicaService localReplicas,
            StoredCopies copies,
            ReplicaFiles files,
            UnflushedHomes unflushed,
            NodeId me,
            ReplicaLimits limits,
            Views views,
            Nodes nodes,
            InstantSource time) {
        this.homes = homes;
        this.localReplicas = localReplicas;
        this.files = files;
        this.views = views;
        this.nodes = nodes;
        this.time = time;
        this.sender = new ReplicaSender(files, me);
        this.survey = new ReplicaSurvey(homes.me(), nodes);
        this.recovery = new HomeRecovery(homes, localReplicas, survey, me, views, nodes);
        this.updates = new ReplicaUpdates(homes, copies, unflushed, sender, survey, limits.interval(), nodes, time);
        this.formerUpdates =
                new FormerHomeUpdates(homes, unflushed.boot(), sender, updates.queue(), limits.interval(), nodes);
        this.formerHomeTimeout =
                limits.interval().multipliedBy(FORMER_HOME_INTERVALS).plus(REBOOT_TIME);
        this.rounds = Loop.every("replicas", interval(limits), this::runRound).onPlatformThread();
        homes.gate().checkWith(new Checker());
        homes.beforeWrite(updates::recordWriter);
    }

    public static Duration interval(ReplicaLimits limits) {
        return limits.interval().compareTo(MAX_ROUND_INTERVAL) < 0 ? limits.interval() : MAX_ROUND_INTERVAL;
    }

    public void start() {
        rounds.start();
    }

    private final class Checker implements HomeGate.Checker {
        @Override
        public boolean isAlone() {
            return hasNoPartner(views.current()) || files.transferProblem().isPresent();
        }

        @Override
        public boolean hasAskedAll() {
            return notAsked(views.current()).isEmpty();
        }

        @Override
        public void checkSoon() {
            rounds.request();
        }
    }

    /// Nodes with an engine store no homes, so a single plain node among them works like a standalone node.
    static boolean hasNoPartner(View view) {
        return view.others().values().stream().allMatch(OtherNode::hasEngine);
    }

    private List<OtherNode> notAsked(View view) {
        return view.others().values().stream()
                .filter(other -> other.state() != OtherNode.State.UNREACHABLE && !asked.contains(Contact.of(other)))
                .toList();
    }

    /// Runs one round of checks and updates.
    void runRound() throws IOException, InterruptedException {
        View view = views.current();
        if (hasNoPartner(view) || files.transferProblem().isPresent()) return;
        List<OtherNode> newcomers = notAsked(view);
        try {
            fetchLocations(newcomers.stream().map(OtherNode::name).collect(Collectors.toSet()));
            updates.startRound(homes.inUse(view), homes.resting(view));
            Instant now = time.instant();
            survey.refresh(view, now);
            checkHomes(view, now);
            fetchLocations(recovery.finishRound(now));
            localReplicas.recordRestoredHomes(survey.responses());
            localReplicas.stored().retireObsolete(survey::replicasOf);
            localReplicas.stored().holdAbandoned(formerHomeTimeout);
        } finally {
            newcomers.forEach(node -> asked.add(Contact.of(node)));
            homes.gate().roundFinished();
        }
    }

    private void checkHomes(View view, Instant now) throws IOException, InterruptedException {
        // The locations are read before the disk, so a home that arrives in between is not taken for a missing home.
        Map<Owner, Entry> here = new HashMap<>(homes.registry().all().entries());
        here.entrySet()
                .removeIf(home -> !home.getKey().hasPersistentHome()
                        || !home.getValue().node().equals(homes.me()));
        Map<Owner, StoredCopy> onDisk = scan(here);
        Set<Owner> inUse = homes.inUse(views.current());
        formerUpdates.update(onDisk.values(), inUse, now);
        boolean shouldDeferNewReplicas = shouldDeferNewReplicas(view, now);
        for (Map.Entry<Owner, Entry> each : here.entrySet()) {
            Owner user = each.getKey();
            // During a move, the disk does not match the location that was read before it.
            if (homes.isChanging(user) || !homes.registry().entry(user).equals(Optional.of(each.getValue()))) continue;
            StoredCopy found =
                    onDisk.getOrDefault(user, new StoredCopy(user, Kind.HOME, Content.MISSING, HomeLabel.NONE));
            StoredCopy home = updates.resolveDoubt(found, each.getValue(), now);
            if (!homes.registry().owners().owns(user, home.label())) {
                // The launcher gives no session this directory, and the `HomeReconciler` is about to set it aside.
                homes.gate().record(user, each.getValue(), Optional.empty());
            } else if (recovery.check(home, each.getValue(), inUse.contains(user), now))
                try {
                    updates.update(home, each.getValue(), !shouldDeferNewReplicas, now);
                } catch (IOException failed) {
                    log.warn(
                            "could not update the label of a home directory user={} cause={}", user, failed.toString());
                }
        }
    }

    private Map<Owner, StoredCopy> scan(Map<Owner, Entry> here) throws IOException {
        try {
            return localReplicas.stored().scan().stream()
                    .filter(copy -> copy.kind() == Kind.HOME)
                    .collect(Collectors.toMap(StoredCopy::user, copy -> copy));
        } catch (IOException failed) {
            String problem = "could not check the home directories on " + homes.me() + ": " + failed.getMessage();
            here.forEach((user, location) -> {
                if (!homes.gate().isChecked(user)) homes.gate().record(user, location, Optional.of(problem));
            });
            throw failed;
        }
    }

    /// Asks the given nodes for the locations of home directories. The replicated store also delivers the
    /// locations, but possibly too late for the current round.
    private void fetchLocations(Set<NodeName> from) throws InterruptedException {
        if (!from.isEmpty()) LocationRefresh.from(from, homes.registry(), views.current(), nodes);
    }

    private boolean shouldDeferNewReplicas(View view, Instant now) {
        boolean starts = view.reachableSessions()
                .map(Session::state)
                .filter(state -> state.queue().isEmpty())
                .anyMatch(state -> state instanceof SessionState.Reserved || state instanceof SessionState.Starting);
        startsSince = starts ? Optional.of(startsSince.orElse(now)) : Optional.empty();
        return startsSince
                .filter(since -> now.isBefore(since.plus(MAX_FIRST_COPY_DELAY)))
                .isPresent();
    }

    /// Returns whether the home may have lost changes in a power cut, and its label does not show that yet.
    boolean isInDoubt(Owner user) {
        return updates.isInDoubt(user);
    }

    boolean canSend() {
        return files.transferProblem().isEmpty();
    }

    /// Sends a set-aside directory to its owner's current home directory. Blocks until the files are stored there.
    void sendBack(StoredCopy held, Owner owner, NodeName home) throws IOException, InterruptedException {
        AccountId account = homes.registry().owners().requireOwner(owner, held.label());
        HomeLabel offered = formerUpdates.offeredLabel(held).with(account);
        boolean isHandOver = homes.registry().owners().isOfRemovedUser(held.label());
        sender.sendBack(held, owner, offered, isHandOver, nodes.at(home).api(ReplicaService.class));
    }

    /// A home that has moved to the node of its only replica would be on one disk until its next transfer. This method
    /// therefore copies the former home to a replica on this node, on behalf of the destination.
    /// @param before the label before the move
    void protectMovedHome(StoredCopy former, HomeLabel before, NodeName destination) throws InterruptedException {
        Owner user = former.user();
        OtherNode newHome = views.current().others().get(destination);
        var responses = nodes.listedIn(views.current(), INVENTORY_TIMEOUT, ClusterReplicas.about(user));
        boolean isProtected = responses.answers().entrySet().stream()
                .filter(each -> !each.getKey().equals(destination))
                .flatMap(each -> each.getValue().replicas().stream())
                .anyMatch(replica -> replica.label().lineage().equals(before.lineage()));
        try {
            if (newHome != null && !isProtected) new ReplicaSender(files, newHome.id()).send(former, localReplicas);
        } catch (IOException failed) {
            log.warn("could not keep a replica of a moved home directory user={} cause={}", user, failed.toString());
        }
    }

    /// Returns the age of the last complete replica, for the home on this node whose replica is oldest.
    public long oldestReplicaSeconds() {
        return updates.oldestReplicaSeconds();
    }

    void recordArrival(Owner user) {
        updates.recordArrival(user);
    }

    LocalReplicaService replicas() {
        return localReplicas;
    }

    ReplicaUpdates updates() {
        return updates;
    }

    ReplicaFiles files() {
        return files;
    }

    TransferQueue queue() {
        return updates.queue();
    }

    @Override
    public List<Alert> activeAlerts() {
        Optional<String> problem = files.transferProblem();
        if (problem.isPresent() && !hasNoPartner(views.current()))
            return List.of(UNAVAILABLE.with("node", homes.me(), "cause", problem.get()));
        return Stream.of(recovery.alerts(), updates.alerts(), formerUpdates.alerts(), localReplicas.returnedFiles())
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public void close() {
        rounds.close(Loop.SHORT_CLOSE_TIMEOUT);
        updates.close();
    }
}
