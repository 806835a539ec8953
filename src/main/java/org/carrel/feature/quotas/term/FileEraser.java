package org.carrel.feature.quotas.term;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.carrel.auth.registry.UserRegistry;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.files.api.StorageEraser;
import org.carrel.feature.homes.api.LastHomeNodes;
import org.carrel.launch.storage.FormerCopies;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the files of the accounts that `carrel end-term` has removed, and former copies of deleted storage.
///
/// The request is a record in the replicated store, so a node that was down deletes its copies when it returns. The
/// homes feature first sets a removed account's home, replica and snapshots aside. This class deletes only such
/// directories, and therefore never touches a home that is in use or belongs to a system account.
///
/// After an archive, a directory that may contain other work is kept and reported.
public final class FileEraser implements AlertSource, StorageEraser, AutoCloseable {
    private static final AlertType NOT_ARCHIVED = AlertType.warning(
                    "files.not-archived",
                    "kept files of the removed user {user} on {node}, because they may contain work that is in no archive",
                    "Archive the directory `.aside.{user}.{time}`, which is next to the"
                            + " home directories on {node}, and then delete it")
            .per("user");
    private static final AlertType FAILED = AlertType.warning(
            "files.erase-failed",
            "could not delete the files of a removed user on {node}: {cause}",
            "Carrel will retry. Check the disk that stores the home directories");

    private static final Logger log = LoggerFactory.getLogger(FileEraser.class);

    /// The accounts whose files are deleted without an archive. The key is the account ID, and the value is always
    /// true.
    private static final RecordType<Boolean> DISCARDED = RecordType.of(
                    "discarded-accounts", Boolean.class, Boolean::logicalOr, UserRegistry.MAX_USERS)
            .readBy(NodeGroup.ALL_NODES);

    /// COMPAT(0.10.0): The same request for versions up to 0.10.0. These versions also write it after an archive.
    static final RecordType<Boolean> TYPE = RecordType.of(
                    "erased-accounts", Boolean.class, Boolean::logicalOr, UserRegistry.MAX_USERS)
            .readBy(NodeGroup.ALL_NODES);

    /// Directories can be set aside long after the request, so the search is repeated with pauses that double.
    private static final Duration MIN_PAUSE = Duration.ofSeconds(1);
    private static final Duration MAX_PAUSE = Duration.ofHours(1);
    private static final Duration MAX_PAUSE_WITH_ALERTS = Duration.ofMinutes(1);

    private final ReplicatedMap<Boolean> discarded;
    private final ReplicatedMap<Boolean> erased;
    private final ReplicatedMap<ArchivedHome> archived;
    private final UserRegistry users;
    private final FormerCopies disk;
    private final LastHomeNodes lastHomes;
    private final NodeName node;
    private final AtomicBoolean hasNewRequest = new AtomicBoolean();
    private final Loop loop =
            Loop.of("file-eraser", MAX_PAUSE_WITH_ALERTS, this::runRound).startAfter(Trigger.REQUEST);
    private long pauseMillis;
    private volatile List<Alert> alerts = List.of();

    public FileEraser(
            ReplicatedStore store, UserRegistry users, FormerCopies disk, LastHomeNodes lastHomes, NodeName node)
            throws IOException {
        this.discarded = store.map(DISCARDED);
        this.erased = store.map(TYPE);
        this.archived = store.map(ArchivedHome.TYPE);
        this.users = users;
        this.disk = disk;
        this.lastHomes = lastHomes;
        this.node = node;
    }

    /// Starts a thread as soon as the first request exists.
    public void start() {
        discarded.subscribe((_, _) -> wake());
        erased.subscribe((_, _) -> wake());
        archived.subscribe((_, _) -> wake());
    }

    private void wake() {
        hasNewRequest.set(true);
        loop.request();
    }

    /// Asks all nodes to delete the files of a removed account. This also works on a full disk.
    void requestAll(AccountId removed) throws IOException {
        discarded.enforce(removed.value(), _ -> true);
        erased.enforce(removed.value(), _ -> true);
        erased.awaitReplication();
    }

    @Override
    public void eraseFormerCopies(AccountId storage) throws IOException {
        discarded.enforce(storage.value(), _ -> true);
        discarded.awaitReplication();
    }

    /// Asks all nodes to delete the copies that a removed account's archive includes.
    void requestArchived(AccountId removed, ArchivedHome home) throws IOException {
        archived.enforce(removed.value(), _ -> home);
        archived.awaitReplication();
    }

    private Trigger runRound() throws InterruptedException {
        Thread.sleep(MIN_PAUSE);
        if (hasNewRequest.getAndSet(false)) pauseMillis = 0;
        eraseAll();
        Duration maxPause = alerts.isEmpty() ? MAX_PAUSE : MAX_PAUSE_WITH_ALERTS;
        pauseMillis = Math.clamp(2 * pauseMillis, MIN_PAUSE.toMillis(), maxPause.toMillis());
        return Trigger.after(Duration.ofMillis(pauseMillis));
    }

    void eraseAll() throws InterruptedException {
        List<Alert> problems = new ArrayList<>();
        try {
            for (StoredCopy copy : disk.formerCopies()) process(copy).ifPresent(problems::add);
        } catch (IOException failed) {
            problems.add(alert(failed));
        }
        alerts = problems.stream().limit(MAX_ALERTS).toList();
    }

    private Optional<Alert> process(StoredCopy copy) throws InterruptedException {
        if (copy.user().is(Owner.Role.STORAGE))
            return users.ofHome(copy.user())
                            .flatMap(it -> discarded.get(it.value()))
                            .orElse(false)
                    ? erase(copy)
                    : Optional.empty();
        List<AccountId> owners = possibleOwners(copy);
        List<String> keys =
                owners.stream().flatMap(it -> requestKey(it).stream()).toList();
        if (keys.isEmpty() || keys.size() < owners.size()) return Optional.empty();
        return keys.stream().allMatch(key -> mayErase(key, copy)) ? erase(copy) : Optional.of(notArchived(copy));
    }

    private Optional<Alert> erase(StoredCopy copy) throws InterruptedException {
        try {
            disk.erase(copy);
            log.info("deleted the files of a removed user user={} set_aside={}", copy.user(), copy.time());
            return Optional.empty();
        } catch (IOException failed) {
            return Optional.of(alert(failed));
        }
    }

    /// A directory without a recorded account may belong to anyone who ever had the user name.
    private List<AccountId> possibleOwners(StoredCopy copy) {
        if (!(copy.user() instanceof UserId name)) return List.of();
        return copy.label()
                .account()
                .map(List::of)
                .orElseGet(() -> users.historyOf(name).allIds().toList());
    }

    /// Returns the key of a removed account's request. Returns empty if an administrator has handed the files over to
    /// another user in the meantime.
    private Optional<String> requestKey(AccountId account) {
        if (users.ownerOf(account).isPresent()) return Optional.empty();
        return users.historyOf(account.originalName())
                .find(account)
                .map(user -> user.id().value())
                .filter(key ->
                        erased.get(key).orElse(false) || archived.get(key).isPresent());
    }

    private boolean mayErase(String key, StoredCopy copy) {
        if (discarded.get(key).orElse(false)) return true;
        return archived.get(key).map(home -> home.includes(copy.label(), node)).orElseGet(() -> isOfLastHome(copy));
    }

    /// COMPAT(0.10.0): An earlier version's request does not name an archive. If there is one, it was made from the
    /// user's last home.
    private boolean isOfLastHome(StoredCopy copy) {
        HomeLabel label = copy.label();
        if (label.lineage().isEmpty()) return true;
        NodeName origin = label.transfer().map(HomeLabel.Transfer::from).orElse(node);
        return !label.lineage().get().equals(FormerCopies.UNKNOWN) && lastHomes.hadHome(origin, copy);
    }

    private Alert notArchived(StoredCopy copy) {
        return NOT_ARCHIVED.with("user", copy.user(), "node", node, "time", copy.time());
    }

    private Alert alert(IOException failed) {
        log.warn("could not delete the files of a removed user cause={}", failed.toString());
        return FAILED.with("node", node, "cause", failed.getMessage());
    }

    @Override
    public List<Alert> activeAlerts() {
        return alerts;
    }

    @Override
    public void close() {
        loop.stop();
    }
}
