package org.carrel.feature.homes.service;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.base.Loop;
import org.carrel.base.SizeWarning;
import org.carrel.base.Threads;
import org.carrel.cluster.store.Cursor;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.Views;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.HomeLabel.Transfer;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.api.HomeAdditions;
import org.carrel.feature.homes.model.ReplicaLimits;
import org.carrel.feature.homes.service.HomeService.Answer;
import org.carrel.launch.storage.ReplicaFiles;
import org.carrel.launch.storage.StoredCopies;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Receives replicas of home directories from other nodes. If a home directory is lost or unreachable, this class makes
/// its replica the new home directory.
public final class LocalReplicaService implements ReplicaService, AutoCloseable {
    private static final AlertType DIFFERED = AlertType.warning(
                    "files.differed",
                    "the files of {users} differed between {from} and {node}. The files from"
                            + " {from} are now in a folder in the home directory on {node}",
                    "Ask the users to check the folder whose name starts with \"from"
                            + " {from}\". This notice disappears after three days")
            .per("from");

    /// How often a replica is verified by comparing the contents of all files. A verification reads the whole
    /// directory on both nodes.
    static final Duration VERIFY_EVERY = Duration.ofDays(7);

    private static final Logger log = LoggerFactory.getLogger(LocalReplicaService.class);
    private static final int MAX_TRANSFERS = 8;
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration CANCEL_TIMEOUT = Duration.ofSeconds(20);
    /// How long shutdown waits for a canceled transfer. The wait is short, because the next Carrel process waits
    /// for this process to exit.
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration PRUNE_EVERY = Duration.ofHours(1);
    /// How long administrators see the notice that a user got files back from a former home directory.
    private static final Duration NOTICE_TIME = Duration.ofDays(3);

    private final LocalHomes homes;
    private final HomeRegistry registry;
    private final NodeId me;
    private final StoredCopies copies;
    private final ReplicaFiles files;
    private final ReplicaList list;
    private final StoredReplicas stored;
    private final DivergedCopyReceiver divergedCopies;
    private final DiskReserve reserve;
    private final long bytesPerSecond;
    private final boolean limitsSnapshots;
    private final Views views;
    private final InstantSource time;
    private final Loop pruning;
    private final SnapshotUnsharing unsharing;
    private final InventoryLog inventoryLog = new InventoryLog();
    private final Map<String, IncomingReplica> transfers = new ConcurrentHashMap<>();
    private final Set<Owner> restoring = ConcurrentHashMap.newKeySet();
    /// The users whose replica verification failed during the last transfer.
    private final Set<Owner> unverified = ConcurrentHashMap.newKeySet();

    private volatile AlertSource problems = List::of;
    private volatile boolean isEvacuating;

    /// @param directory the directory for the list of replicas, which must be on the same disk as the replicas
    public LocalReplicaService(
            LocalHomes homes,
            NodeId me,
            StoredCopies copies,
            ReplicaFiles files,
            Path directory,
            ReplicaLimits limits,
            DiskReserve reserve,
            Views views,
            InstantSource time,
            HomeAdditions additions) {
        this.homes = homes;
        this.registry = homes.registry();
        this.me = me;
        this.copies = copies;
        this.files = files;
        this.list = new ReplicaList(directory.resolve("replicas"));
        this.stored = new StoredReplicas(registry, copies, files, list, time);
        this.reserve = reserve;
        this.bytesPerSecond = limits.bytesPerSecond();
        this.limitsSnapshots = limits.limitsSnapshots();
        this.views = views;
        this.time = time;
        this.divergedCopies = new DivergedCopyReceiver(registry, copies, files, list, bytesPerSecond, time, additions);
        this.unsharing = new SnapshotUnsharing(stored, files, reserve);
        this.pruning = Loop.every("snapshots", PRUNE_EVERY, this::pruneAll).onPlatformThread();
    }

    /// Also resumes the unsharing that a restart, a failure or a full disk has stopped.
    void pruneAll() throws IOException, InterruptedException {
        stored.pruneAll().forEach(unsharing::request);
    }

    /// @param localAlerts this node's alerts, which other nodes show to their administrators; must not block
    public void start(AlertSource localAlerts) {
        problems = localAlerts;
        unsharing.start();
        pruning.start();
    }

    @Override
    public Inventory inventory() throws IOException {
        Optional<String> full = evacuationRefusal().or(this::storageProblem);
        return new Inventory(stored.replicas(), restored(), returned(), full, problems.activeAlerts());
    }

    @Override
    public Inventory inventoryOf(Owner user) throws IOException {
        stored.scanOnce();
        List<Replica> replica = stored.of(user).stream().toList();
        return new Inventory(replica, restored(), returned(), Optional.empty(), List.of()).only(user::equals);
    }

    @Override
    public Changes changesSince(Cursor after) throws IOException {
        return inventoryLog.changesSince(after, inventory());
    }

    private List<Replica> restored() {
        return list.restored().stream()
                .filter(one -> registry.isHere(one.user()))
                .toList();
    }

    private List<Returned> returned() {
        return list.returned(time.instant()).stream()
                .filter(one -> registry.of(one.user()).isPresent())
                .toList();
    }

    private Optional<String> storageProblem() {
        return files.transferProblem().or(() -> reserve.problem(0));
    }

    void setEvacuating(boolean isOn) {
        isEvacuating = isOn;
    }

    /// With only one other node, no node could take over, so this node keeps the replicas current while it exists.
    private Optional<String> evacuationRefusal() {
        return isEvacuating
                        && RemainingCopies.partners(views.current(), homes.me()).size() > 1
                ? Optional.of(Inventory.EVACUATING)
                : Optional.empty();
    }

    public List<Alert> sizeWarning() {
        return SizeWarning.ofNode("replicas", list.replicas().size(), ReplicaList.MAX_REPLICAS);
    }

    StoredReplicas stored() {
        return stored;
    }

    SnapshotUnsharing unsharing() {
        return unsharing;
    }

    /// Works like `StoredReplicas.tryLock`, but waits for a step of the unsharing.
    private boolean tryLock(Owner user) throws InterruptedException {
        return unsharing.isPending(user) ? stored.lockSoon(user) : stored.tryLock(user);
    }

    // ---- transfers

    @Override
    public Answer<String> receive(Offer offer, NodeId from) throws IOException, InterruptedException {
        transfers.values().removeIf(one -> {
            boolean isAbandoned = one.idleTime().compareTo(IDLE_TIMEOUT) > 0;
            if (isAbandoned) one.close();
            return isAbandoned;
        });
        Owner user = offer.user();
        Optional<NodeName> sender = name(from);
        if (sender.isEmpty() || !maySend(sender.get(), offer))
            return new Answer.Refused<>("the receiving node refused the home directory of " + user
                    + ", because that node has a different location or owner on record");
        // `IncomingMoves` limits the moves. A move makes an update of the same replica pointless.
        if (offer.isMove()) cancelTransfers(user);
        else if (transfers.size() >= MAX_TRANSFERS)
            return new Answer.Refused<>("too many home directories are already being copied to the node");
        if (restoring.contains(user) || !(offer.isMove() ? stored.lockSoon(user) : tryLock(user)))
            return new Answer.Refused<>("the home directory of " + user + " is already being copied");
        boolean isStarted = false;
        try {
            Optional<String> refusal = offer.isReturn() ? storageProblem() : prepareReplica(offer, sender.get());
            if (refusal.isPresent()) return new Answer.Refused<>(refusal.get());
            String name = UUID.randomUUID().toString();
            transfers.put(name, new IncomingReplica(user, (in, out) -> run(offer, sender.get(), in, out)));
            isStarted = true;
            return new Answer.Done<>(name);
        } finally {
            if (!isStarted) stored.unlock(user);
        }
    }

    @Override
    public boolean confirm(HomeState home, NodeId from) throws IOException {
        Owner user = home.user();
        Optional<NodeName> sender = name(from);
        if (sender.isEmpty() || !maySend(sender.get(), new Offer(user, home.label(), false))) return false;
        if (restoring.contains(user) || !stored.tryLock(user)) return false;
        try {
            return stored.confirm(home, sender.get());
        } finally {
            stored.unlock(user);
        }
    }

    private boolean maySend(NodeName sender, Offer offer) {
        Owner user = offer.user();
        if (!registry.owners().owns(user, offer.label())) return false;
        if (!offer.isReturn() && offer.label().isOfFormerHome()) return registry.isHere(user);
        if (!offer.isReturn())
            return !sender.equals(homes.me()) && registry.of(user).equals(Optional.of(sender));
        // COMPAT(c597d6f5): Earlier versions do not send the account of returned files, so the sender must then be a
        // former node of this home.
        return registry.isHere(user)
                && (offer.label().account().isPresent()
                        || list.restored().stream()
                                .anyMatch(one ->
                                        one.user().equals(user) && one.home().equals(sender)));
    }

    private Optional<String> prepareReplica(Offer offer, NodeName sender) throws IOException {
        Optional<Replica> other =
                stored.ofFormerHome(offer.user()).filter(it -> !it.home().equals(sender));
        // Two former homes would otherwise displace each other at every update.
        if (offer.label().isOfFormerHome() && other.isPresent())
            return Optional.of("the node already stores a replica of another former home directory of this user");
        return stored.prepareToReceive(offer.user(), offer.label())
                .or(this::storageProblem)
                .or(() -> evacuationRefusal()
                        .filter(_ -> !offer.isMove() && !offer.label().isOfFormerHome()))
                .or(() -> list.hasRoomFor(offer.user())
                        ? Optional.empty()
                        : Optional.of("the node already stores the maximum number of replicas"));
    }

    private Optional<NodeName> name(NodeId node) {
        if (node.equals(me)) return Optional.of(homes.me());
        return views.current().others().values().stream()
                .filter(other -> other.id().equals(node))
                .map(OtherNode::name)
                .findFirst();
    }

    private void run(Offer offer, NodeName sender, InputStream in, OutputStream out)
            throws IOException, InterruptedException {
        try {
            if (offer.isReturn()) {
                divergedCopies.receive(offer, sender, in, out);
                stored.retireReturned(offer.user(), offer.label());
            } else if (offer.isMove()) receiveWhole(offer, sender, in, out);
            else receiveReplica(offer, sender, in, out);
        } finally {
            stored.unlock(offer.user());
        }
    }

    private void receiveWhole(Offer offer, NodeName sender, InputStream in, OutputStream out)
            throws IOException, InterruptedException {
        files.receiveWhole(offer.user(), verifiedLabel(offer.user(), offer.label(), sender), in, out);
        stored.refresh(offer.user());
    }

    private HomeLabel verifiedLabel(Owner user, HomeLabel home, NodeName sender) throws IOException {
        return home.with(registry.owners().requireOwner(user, home)).with(Transfer.ofMove(sender, time.instant()));
    }

    private void receiveReplica(Offer offer, NodeName sender, InputStream in, OutputStream out)
            throws IOException, InterruptedException {
        Owner user = offer.user();
        Instant started = time.instant();
        HomeLabel label = offer.label()
                .with(registry.owners().requireOwner(user, offer.label()))
                .with(new Transfer(sender, started, verifiedAt(user, started), "", offer.fingerprint()));
        files.receive(user, label, bytesPerSecond, in, out);
        unverified.remove(user);
        StoredCopy replica = stored.refresh(user);
        log.info(
                "wrote the replica of a home directory user={} home_node={} took_ms={} missing=\"{}\"",
                user,
                sender,
                Duration.between(started, time.instant()).toMillis(),
                replica.label().transfer().map(Transfer::missing).orElse(""));
        stored.prune(user);
        if (limitsSnapshots) stored.limitSnapshots(user);
    }

    /// Returns the verification time for the replica's new label. A result of `now` makes this transfer verify all
    /// file contents.
    ///
    /// If a verification fails, the next transfer skips it. A home directory that is too large to verify is thus
    /// still replicated.
    private Instant verifiedAt(Owner user, Instant now) {
        // COMPAT(c597d6f5): A replica from an earlier Carrel version is first verified when it is a week old. Otherwise
        // the upgrade would verify all replicas at once.
        Optional<Instant> last = stored.of(user)
                .or(() -> stored.ofFormerHome(user))
                .map(replica ->
                        replica.label().transfer().map(Transfer::verified).orElse(replica.at()));
        boolean isDue = last.map(at -> !now.isBefore(at.plus(VERIFY_EVERY))).orElse(true);
        return last.isEmpty() || isDue && unverified.add(user) ? now : last.get();
    }

    @Override
    public void write(String transfer, byte[] bytes) throws IOException {
        findTransfer(transfer).write(bytes);
    }

    @Override
    public Piece read(String transfer) throws IOException {
        IncomingReplica known = findTransfer(transfer);
        boolean isOver = true;
        try {
            Piece piece = known.read();
            isOver = piece.last();
            return piece;
        } finally {
            if (isOver) transfers.remove(transfer);
        }
    }

    /// Finds a transfer, and cancels it if the disk has become too full.
    private IncomingReplica findTransfer(String transfer) throws IOException {
        IncomingReplica known = transfers.get(transfer);
        if (known == null) throw new IOException("the transfer no longer exists on this node");
        reserve.problem(known.receivedBytes()).ifPresent(known::fail);
        return known;
    }

    // ---- replicas that become homes

    @Override
    public Answer<Replica> restore(Owner user) throws IOException, InterruptedException {
        Optional<NodeName> home = registry.of(user);
        if (registry.isHere(user)) return new Answer.Refused<>(homes.alreadyHere(user));
        if (home.map(views.current().others()::get)
                .filter(other -> other.state() != OtherNode.State.UNREACHABLE)
                .isPresent())
            return new Answer.Refused<>(Message.of(
                    "home.reachable",
                    "the home directory of {user} is on {node}, which is reachable; to move the"
                            + " home directory, use `carrel home move`",
                    user,
                    home.orElseThrow()));
        return promote(user);
    }

    @Override
    public Answer<Replica> recover(Owner user, NodeId from) throws IOException, InterruptedException {
        Optional<NodeName> sender = name(from);
        if (sender.isEmpty() || !sender.equals(registry.of(user)))
            return new Answer.Refused<>("only the node that stores the home directory of " + user + " can recover it");
        return promote(user);
    }

    /// Makes the replica the user's home.
    Answer<Replica> promote(Owner user) throws IOException, InterruptedException {
        if (!restoring.add(user))
            return new Answer.Refused<>(Message.of(
                    "home.restoring", "the home directory is being restored from its replica; try again in a minute"));
        try {
            // A transfer from a node that has just failed would hold the lock until it is abandoned.
            cancelTransfers(user);
            if (!tryLock(user))
                return new Answer.Refused<>(
                        Message.of("home.replica-updating", "the replica is being updated; try again in a minute"));
            try {
                return promoteLocked(user);
            } finally {
                stored.unlock(user);
            }
        } finally {
            restoring.remove(user);
        }
    }

    void cancelTransfers(Owner user) throws InterruptedException {
        for (IncomingReplica one : transfers.values()) if (one.user().equals(user)) one.cancel(CANCEL_TIMEOUT);
    }

    /// Makes the replica that a move has just written the user's home.
    /// @param commit makes this node the home node, or fails
    HomeLocations.Entry takeOver(Owner user, Lineage expected, LocalHomes.Installation commit)
            throws IOException, InterruptedException {
        if (!stored.lockSoon(user))
            throw new IOException("the replica of the home directory of " + user + " is being changed");
        try {
            StoredCopy replica = stored.refresh(user);
            if (!replica.exists() || !replica.label().lineage().equals(Optional.of(expected)))
                throw new IOException("the replica of the home directory of " + user + " has changed during the move");
            return homes.replaceDirectory(user, copies, () -> {
                commit.run();
                restoreFiles(user);
                stored.refresh(user);
            });
        } finally {
            stored.unlock(user);
        }
    }

    private void restoreFiles(Owner user) throws IOException, InterruptedException {
        files.restore(user);
        unsharing.request(user);
    }

    /// Makes the directory of a home that has moved away its replica. The caller must hold the replica's lock.
    void demote(Owner user, NodeName newHome) throws IOException, InterruptedException {
        StoredCopy former = copies.find(user, StoredCopy.Kind.HOME);
        if (!former.exists()) return;
        Optional<String> refusal = stored.prepareToReceive(user, former.label());
        if (refusal.isPresent()) throw new IOException(refusal.get());
        files.flush(user);
        files.demote(user, verifiedLabel(user, former.label(), newHome));
        stored.refresh(user);
    }

    private Answer<Replica> promoteLocked(Owner user) throws IOException, InterruptedException {
        stored.refresh(user);
        Optional<Replica> replica = stored.of(user);
        if (replica.isEmpty())
            return new Answer.Refused<>(Message.of(
                    "home.no-replica", "the home directory of {user} has no replica on {node}", user, homes.me()));
        if (isFormerHomeInUse(user))
            return new Answer.Refused<>(Message.of(
                    "home.former-in-use",
                    "a session on {node} still uses a former home directory of {user}; stop that session, and"
                            + " try again",
                    homes.me(),
                    user));
        homes.replaceDirectory(user, copies, () -> restoreFiles(user));
        list.recordPromotion(replica.get());
        log.info(
                "restored a home directory from its replica user={} from={} replica_time={}",
                user,
                replica.get().home(),
                replica.get().at());
        return new Answer.Done<>(replica.get());
    }

    /// The directory would be set aside and returned while the session still writes to it.
    private boolean isFormerHomeInUse(Owner user) throws IOException {
        if (registry.isHere(user) || !homes.inUse(views.current()).contains(user)) return false;
        return copies.find(user, StoredCopy.Kind.HOME).label().lineage().isPresent();
    }

    /// Records the homes that other nodes have restored from replicas.
    void recordRestoredHomes(Map<NodeName, Inventory> responses) throws IOException {
        for (Map.Entry<NodeName, Inventory> each : responses.entrySet()) {
            Predicate<Owner> isThere = user -> registry.of(user).equals(Optional.of(each.getKey()));
            list.mergeRestored(isThere, each.getValue().restored());
            for (Replica restored : each.getValue().restored())
                if (restored.home().equals(homes.me()) && isThere.test(restored.user()))
                    homes.formerHomes().noteRestoredElsewhere(restored.user());
        }
    }

    /// Returns notices about the users who got files back from a former home directory, because those files
    /// differed from their current files.
    List<Alert> returnedFiles() {
        HomeProblems notices = new HomeProblems();
        for (Returned folder : returned())
            if (folder.at().plus(NOTICE_TIME).isAfter(time.instant()))
                notices.put(
                        folder.user(), HomeProblems.Problem.of(DIFFERED, "node", homes.me(), "from", folder.from()));
        return notices.alerts();
    }

    /// Cancels the incoming transfers, and waits briefly until they no longer touch the replicas.
    @Override
    public void close() {
        pruning.close(Loop.SHORT_CLOSE_TIMEOUT);
        unsharing.close();
        transfers.values().forEach(IncomingReplica::close);
        Threads.runUntilInterrupted(() -> {
            for (IncomingReplica one : transfers.values()) one.cancel(CLOSE_TIMEOUT);
        });
    }
}
