package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.carrel.base.Alert;
import org.carrel.base.AlertType;
import org.carrel.cluster.Nodes;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.home.StoredCopy.Content;
import org.carrel.domain.home.StoredCopy.Kind;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations.Entry;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.service.HomeProblems.Problem;
import org.carrel.feature.homes.service.ReplicaService.HomeState;
import org.carrel.feature.homes.service.ReplicaService.Replica;
import org.carrel.feature.homes.service.UnflushedHomes.Mark;
import org.carrel.launch.storage.StoredCopies;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies this node's home directories to their replicas. A directory is copied:
/// * periodically while a session uses it
/// * once more after its last session ends
/// * daily while it is unused
/// * whenever it has no replica, or the replica's node is being evacuated
///
/// If the directory has not changed, the replica's node confirms its copy instead (ADR 153).
final class ReplicaUpdates implements AutoCloseable {
    private static final AlertType NO_REPLICA = AlertType.error(
            "files.no-replica",
            "the files of {users} on {node} have no replica on any node that is responding",
            "Check that the other nodes are running. To see the state of the replicas, run the command `carrel home`");
    private static final AlertType INCOMPLETE = AlertType.warning(
            "files.replica-incomplete",
            "the replica of the files of {users} is incomplete, because some files on {node} cannot be read",
            "Check the permissions of the files and the disk. To see the state of"
                    + " the replicas, run the command `carrel home`");
    private static final AlertType UNVERIFIED = AlertType.warning(
            "files.replica-unverified",
            "the replica of the files of {users} on {node} has not been verified for more than two weeks",
            "Look for failed transfers in the log of {node}");
    private static final AlertType FAILED = AlertType.error(
            "files.replica-failed",
            "could not replicate the files of {users} to a second node: {cause}",
            "Carrel will retry. Check the disks and logs of {node} and of the other nodes. To"
                    + " see the state of the replicas, run the command `carrel home`");

    private static final Logger log = LoggerFactory.getLogger(ReplicaUpdates.class);
    private static final Duration IDLE_INTERVAL = Duration.ofDays(1);
    /// A sleeping session rarely writes files, but it can.
    private static final int RESTING_INTERVAL_FACTOR = 10;
    private static final Duration SHORT_TRANSFER = Duration.ofSeconds(30);
    /// How long a home may be without a reachable replica before administrators are alerted.
    private static final Duration UNPROTECTED_TIME = Duration.ofMinutes(5);

    private final LocalHomes homes;
    private final StoredCopies copies;
    private final UnflushedHomes unflushed;
    private final ReplicaSender sender;
    private final ReplicaSurvey survey;
    private final Duration every;
    private final Nodes nodes;
    private final InstantSource time;
    /// A random ID for this Carrel process. It is part of the writer ID in each `Lineage` that the process updates.
    private final String run =
            HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());

    private final TransferQueue queue = new TransferQueue(SHORT_TRANSFER);
    private volatile Set<Owner> working = Set.of();
    private Set<Owner> resting = Set.of();
    /// The users whose files may have changed since their last transfer started.
    private final Set<Owner> changed = ConcurrentHashMap.newKeySet();
    private final Map<Owner, Instant> lastAttempt = new ConcurrentHashMap<>();
    /// The users whose replica was updated after the current round began. The other nodes' reports in this round
    /// may not include that update.
    private final Set<Owner> justSent = ConcurrentHashMap.newKeySet();

    /// The users whose home directory was replicated while its label could not be updated. The replica has a
    /// `Lineage` that the label still lacks.
    private final Set<Owner> unrecorded = ConcurrentHashMap.newKeySet();

    private final Map<Owner, Instant> unprotectedSince = new HashMap<>();
    /// The time of each home's last complete replica. Without one, it is the time when this process first saw the home.
    private final Map<Owner, Instant> lastComplete = new ConcurrentHashMap<>();

    /// The last known lineage of each home, so that a session's start need not read a disk that may hang.
    private final Map<Owner, Lineage> lineages = new ConcurrentHashMap<>();

    private final HomeProblems failures = new HomeProblems();
    private final HomeProblems badReplicas = new HomeProblems();

    ReplicaUpdates(
            LocalHomes homes,
            StoredCopies copies,
            UnflushedHomes unflushed,
            ReplicaSender sender,
            ReplicaSurvey survey,
            Duration every,
            Nodes nodes,
            InstantSource time) {
        this.homes = homes;
        this.copies = copies;
        this.unflushed = unflushed;
        this.sender = sender;
        this.survey = survey;
        this.every = every;
        this.nodes = nodes;
        this.time = time;
    }

    /// Starts a round of replica updates. Call this method before `ReplicaSurvey.refresh`.
    ///
    /// Home directories in use count as changed. So do those that were in use in the previous round, because their
    /// sessions may have written files since then.
    /// @param restingNow see `LocalHomes.resting`
    void startRound(Set<Owner> inUse, Set<Owner> restingNow) {
        resting = restingNow;
        changed.addAll(homes.takeStarted());
        changed.addAll(inUse);
        changed.addAll(working);
        working = inUse;
        justSent.clear();
        failures.retain(homes.registry()::isHere);
        badReplicas.retain(homes.registry()::isHere);
        unflushed.retain(homes.registry()::isHere);
        lastComplete.keySet().removeIf(user -> !homes.registry().isHere(user));
        lineages.keySet().removeIf(user -> !homes.registry().isHere(user));
        unprotectedSince.keySet().removeIf(user -> !homes.registry().isHere(user));
    }

    /// Corrects the label of a home that may have lost changes in a power cut, so that it does not replace
    /// its replica. Call this method before `HomeCheck` sees the home.
    /// @return the home with its current label
    StoredCopy resolveDoubt(StoredCopy home, Entry location, Instant now) {
        Owner user = home.user();
        Optional<Mark> mark = unflushed.inDoubt(user);
        if (mark.isEmpty()) return home;
        if (home.label().lineage().filter(mark.get()::describes).isEmpty()) {
            unflushed.remove(user);
            return home;
        }
        if (mayYieldToReplica(user, mark.get()) && shouldWaitForReplica(user, now)) return home;
        HomeLabel corrected = home.label().with(lineageAfterPowerCut(user, mark.get(), writer(location)));
        try {
            if (!copies.relabel(home, corrected)) return home;
        } catch (IOException failed) {
            failures.put(user, failure(String.valueOf(failed.getMessage())));
            return home;
        }
        unflushed.remove(user);
        log.warn("a home directory may have lost changes when the machine stopped user={}", user);
        return home.with(corrected);
    }

    boolean isInDoubt(Owner user) {
        return unflushed.inDoubt(user).isPresent();
    }

    /// Records a home as unflushed before a writer changes it, because a power cut can come before the next
    /// round.
    void recordWriter(Owner user) {
        Lineage known = lineages.get(user);
        if (known != null) unflushed.recordIfAbsent(user, known);
    }

    /// A home that has been used since the boot has new work, so it stays the home.
    private boolean mayYieldToReplica(Owner user, Mark mark) {
        return !mark.latest().equals(mark.flushed()) && !changed.contains(user) && !homes.isPinned(user);
    }

    /// The replica's node may have lost power too, and may still be starting.
    private boolean shouldWaitForReplica(Owner user, Instant now) {
        if (survey.isComplete() || !survey.replicasOf(user).isEmpty()) return false;
        return now.isBefore(unprotectedSince.computeIfAbsent(user, _ -> now).plus(UNPROTECTED_TIME));
    }

    /// If the replica has a generation that the home never flushed, the home gives up that generation, and the
    /// replica becomes the home. Otherwise the two diverge. Either way, the user keeps both versions.
    private Lineage lineageAfterPowerCut(Owner user, Mark mark, String writer) {
        boolean isReplicaAhead = survey.replicasOf(user).values().stream()
                .anyMatch(replica -> replica.label().lineage().equals(Optional.of(mark.latest())));
        if (isReplicaAhead && mayYieldToReplica(user, mark)) return mark.flushed();
        return mark.flushed().branch(writer);
    }

    private String writer(Entry location) {
        return run + "." + location.version();
    }

    /// @param home a home that `HomeCheck` has found to be good
    void update(StoredCopy home, Entry location, boolean mayCreateReplica, Instant now) throws IOException {
        Owner user = home.user();
        if (queue.isUnderWay(user) || justSent.contains(user)) return;
        if (isInDoubt(user)) return;
        home.label().lineage().ifPresent(it -> lineages.put(user, it));
        if (changed.contains(user)) home.label().lineage().ifPresent(it -> unflushed.recordUse(user, it));
        Map<NodeName, Replica> replicas = survey.replicasOf(user);
        Optional<NodeName> diverged = replicas.entrySet().stream()
                .filter(each -> each.getValue().label().divergesFrom(home.label()))
                .map(Map.Entry::getKey)
                .findFirst();
        replicas.values().removeIf(replica -> replica.label().divergesFrom(home.label()));
        replicas.values().stream()
                .filter(it -> it.missing().isEmpty())
                .map(Replica::at)
                .max(Comparator.naturalOrder())
                .ifPresentOrElse(at -> recordComplete(user, at), () -> lastComplete.putIfAbsent(user, now));
        badReplicas.set(user, problemWith(user, replicas, now));
        if (replicas.isEmpty() && diverged.isEmpty() && !mayCreateReplica) return;
        boolean isUrgent = replicas.isEmpty() || diverged.isPresent() || survey.needsNewHolder(user);
        if (!isDue(home, replicas.values(), isUrgent, now)) return;
        // Prefer the node with a diverged replica. When that node receives the offer, it sets the old replica aside for
        // the user.
        Optional<NodeName> holder = diverged.or(() -> survey.chooseHolder(user));
        String writer = writer(location);
        Optional<Replica> present = holder.map(replicas::get);
        if (holder.isPresent()) queue.add(user, () -> send(home, writer, holder.get(), present));
        else {
            survey.noSpaceReason().ifPresent(reason -> failures.put(user, failure(reason)));
            // Without a new generation, a replica that becomes reachable later would appear to include these changes.
            boolean isRecorded = home.label()
                    .lineage()
                    .filter(it -> it.wasLastWrittenBy(writer))
                    .isPresent();
            if (changed.contains(user) && !isRecorded) advance(home, writer);
        }
    }

    /// A replica's time goes back when its node restarts and forgets the confirmations. The home is then due.
    private void recordComplete(Owner user, Instant at) {
        Instant before = lastComplete.put(user, at);
        if (before != null && at.isBefore(before)) lastAttempt.remove(user);
    }

    private boolean isDue(StoredCopy home, Collection<Replica> replicas, boolean isUrgent, Instant now) {
        Owner user = home.user();
        if (isUrgent && !failures.has(user)) return true;
        boolean wasEmptied =
                home.content() == Content.FILES && replicas.stream().allMatch(Replica::isEmpty);
        Duration interval = isUrgent || wasEmptied || changed.contains(user) ? every : IDLE_INTERVAL;
        if (resting.contains(user) && !isUrgent && !wasEmptied && !failures.has(user))
            interval = Collections.min(List.of(every.multipliedBy(RESTING_INTERVAL_FACTOR), IDLE_INTERVAL));
        return lastAttempt.getOrDefault(user, Instant.MIN).isBefore(now.minus(interval));
    }

    /// Increments the generation number in the home directory's label. Does nothing while the directory is being
    /// moved. The moved copy would keep the old number and thus appear older than the replica.
    private Optional<StoredCopy> advance(StoredCopy home, String writer) throws IOException {
        return homes.unlessClosed(home.user(), () -> writeNextGeneration(home, writer));
    }

    private Optional<StoredCopy> writeNextGeneration(StoredCopy home, String writer) throws IOException {
        Lineage current = home.label().lineage().orElseGet(() -> Lineage.start(UUID.randomUUID()));
        Lineage lineage = (unrecorded.contains(home.user()) ? current.unrecorded(writer) : current).next(writer);
        unflushed.recordAdvance(home.user(), current, lineage);
        HomeLabel next = home.label().with(lineage);
        if (next.account().isEmpty())
            next = next.with(homes.registry().owners().current(home.user()).orElseThrow());
        if (!copies.relabel(home, next)) return Optional.empty();
        unrecorded.remove(home.user());
        lineages.put(home.user(), lineage);
        return Optional.of(home.with(next));
    }

    /// @param present the replica that the receiving node has reported
    private void send(StoredCopy checked, String writer, NodeName to, Optional<Replica> present) {
        Owner user = checked.user();
        try {
            // A session that is seen from here on may write behind the walk, so its mark must stay.
            boolean wasUsed = changed.remove(user);
            Instant walkStart = time.instant();
            String fingerprint = ReplicaSender.fingerprint(sender.files(), user);
            if (present.isPresent() && isConfirmed(checked, fingerprint, walkStart, present.get(), to)) {
                lastAttempt.put(user, time.instant());
                unflushed.recordUnchanged(user, this::mayChange);
                failures.remove(user);
                return;
            }
            if (wasUsed) changed.add(user);
            // The transfer may have waited in the queue, and the check applies only to the home as it was.
            StoredCopy home = copies.find(user, Kind.HOME);
            if (!home.exists() || home.content() == Content.EMPTY && checked.content() == Content.FILES) return;
            Optional<StoredCopy> advanced = advanceIfPossible(checked, writer);
            if (advanced.isEmpty()) return;
            lastAttempt.put(user, time.instant());
            changed.remove(user);
            sender.send(advanced.get(), fingerprint, nodes.at(to).api(ReplicaService.class));
            // rsync reads from the page cache, so only a flush after the transfer covers everything that was sent.
            sender.files().flush(user);
            advanced.get().label().lineage().ifPresent(sent -> unflushed.recordFlush(user, sent, this::mayChange));
            failures.remove(user);
        } catch (IOException | RuntimeException failed) {
            changed.add(user);
            // The first failure is retried in the next round, because a pause would double the age of the replica.
            if (failures.put(user, failure(to + ": " + failed.getMessage()))) lastAttempt.remove(user);
            else lastAttempt.put(user, time.instant());
            log.warn("could not replicate a home directory user={} to={} cause={}", user, to, failed.toString());
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } finally {
            justSent.add(user);
        }
    }

    /// Gives a closed home a new generation, so that no earlier transfer can replace the copy that a move makes.
    StoredCopy advanceForMove(StoredCopy home, Entry location) throws IOException {
        changed.add(home.user());
        return writeNextGeneration(home, writer(location))
                .orElseThrow(
                        () -> new IOException("the label of the home directory of " + home.user() + " has changed"));
    }

    void sendWhole(StoredCopy home, NodeName to, AtomicLong sentBytes) throws IOException, InterruptedException {
        sender.sendWhole(home, nodes.at(to).api(ReplicaService.class), sentBytes);
        sender.files().flush(home.user());
        home.label().lineage().ifPresent(sent -> unflushed.recordFlush(home.user(), sent, this::mayChange));
    }

    /// Lets `recordWriter` protect a home that has just arrived, because a session starts before the next round.
    void recordArrival(Owner user) {
        try {
            copies.find(user, Kind.HOME).label().lineage().ifPresent(it -> lineages.put(user, it));
        } catch (IOException failed) {
            log.warn("could not read the label of a home directory user={} cause={}", user, failed.toString());
        }
    }

    /// Returns whether the home is as it was at its last transfer, and the holder still has that generation.
    private boolean isConfirmed(
            StoredCopy home, String fingerprint, Instant walkStart, Replica reported, NodeName holder)
            throws InterruptedException {
        Owner user = home.user();
        boolean isUnchanged = reported.label()
                .transfer()
                .filter(last -> last.hasCopied(fingerprint))
                .isPresent();
        if (!isUnchanged || homes.isChanging(user) || !unflushed.isLastTransferFlushed(user)) return false;
        try {
            ReplicaService service = nodes.at(holder).api(ReplicaService.class);
            Duration age = Duration.between(walkStart, time.instant());
            HomeState state = new HomeState(user, home.label(), fingerprint, home.content() == Content.EMPTY, age);
            return service.confirm(state, sender.me());
        } catch (IOException | RuntimeException failed) {
            log.debug("could not confirm a replica user={} holder={} cause={}", user, holder, failed.toString());
            return false;
        }
    }

    /// A session that started during the transfer may not have been seen by a round yet.
    private boolean mayChange(Owner user) {
        return homes.hasNewWriter(user) || changed.contains(user) || working.contains(user);
    }

    /// Increments the generation number in the home directory's label. If a full disk prevents that, returns the
    /// directory with its current number, so that it can still be replicated.
    private Optional<StoredCopy> advanceIfPossible(StoredCopy home, String writer) throws IOException {
        try {
            return advance(home, writer);
        } catch (IOException diskFull) {
            if (home.label().lineage().isEmpty()) throw diskFull;
            log.warn(
                    "could not update the label of a home directory user={} cause={}",
                    home.user(),
                    diskFull.toString());
            unrecorded.add(home.user());
            return Optional.of(home.with(
                    home.label().with(home.label().lineage().orElseThrow().unrecorded(writer))));
        }
    }

    private Optional<Problem> problemWith(Owner user, Map<NodeName, Replica> replicas, Instant now) {
        Optional<Replica> newest = replicas.values().stream().max(Comparator.comparing(Replica::at));
        if (newest.isEmpty()) {
            Instant since = unprotectedSince.computeIfAbsent(user, _ -> now);
            if (failures.has(user) || now.isBefore(since.plus(UNPROTECTED_TIME))) return Optional.empty();
            return Optional.of(Problem.of(NO_REPLICA, "node", homes.me()));
        }
        unprotectedSince.remove(user);
        if (!newest.get().missing().isEmpty()) return Optional.of(Problem.of(INCOMPLETE, "node", homes.me()));
        return newest.get()
                .label()
                .transfer()
                .filter(last -> last.verified()
                        .plus(LocalReplicaService.VERIFY_EVERY.multipliedBy(2))
                        .isBefore(last.at()))
                .map(_ -> Problem.of(UNVERIFIED, "node", homes.me()));
    }

    private Problem failure(String reason) {
        return Problem.of(FAILED, "node", homes.me(), "cause", reason);
    }

    long oldestReplicaSeconds() {
        Instant now = time.instant();
        return lastComplete.values().stream()
                .mapToLong(it -> it.until(now).toSeconds())
                .reduce(0, Math::max);
    }

    TransferQueue queue() {
        return queue;
    }

    List<Alert> alerts() {
        failures.retain(homes.registry()::isHere);
        return Stream.concat(failures.alerts().stream(), badReplicas.alerts().stream())
                .toList();
    }

    @Override
    public void close() {
        queue.close();
        unflushed.removeUsesAtShutdown();
    }
}
