package org.carrel.home;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.placement.ReplicaLimits;
import org.carrel.domain.user.Owner;
import org.carrel.port.HomeDesk.Answer;
import org.carrel.port.OtherNode;
import org.carrel.port.ReplicaDesk;
import org.carrel.port.ReplicaFiles;
import org.carrel.port.Views;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The replicas on this machine: taken from the nodes whose homes they are of, and made homes when such a node is dead.
public final class OwnReplicas implements ReplicaDesk, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(OwnReplicas.class);
    private static final int TRANSFERS_MOST = 8;
    private static final Duration ABANDONED = Duration.ofMinutes(1);
    private static final Duration END_PATIENCE = Duration.ofSeconds(20);
    /// a successor waits for this program's end
    private static final Duration CLOSE_PATIENCE = Duration.ofSeconds(1);
    /// Replicas are renewed each day, so one that is kept on another machine is newer than this by then.
    private static final Duration REPLACED = Duration.ofDays(3);
    private static final DateTimeFormatter MINUTE = DateTimeFormatter.ofPattern("yyyy-MM-dd HH.mm");

    private final LocalHomes homes;
    private final ReplicaFiles files;
    private final ReplicaList list;
    private final Path disk;
    private final ReplicaLimits limits;
    private final Views views;
    private final InstantSource time;
    private final Map<String, IncomingReplica> transfers = new ConcurrentHashMap<>();
    private final Set<Owner> restoring = ConcurrentHashMap.newKeySet();

    /// @param directory of this package's own files; replicas lie on the same disk
    public OwnReplicas(
            LocalHomes homes,
            ReplicaFiles files,
            Path directory,
            ReplicaLimits limits,
            Views views,
            InstantSource time) {
        this.homes = homes;
        this.files = files;
        this.list = new ReplicaList(directory.resolve("replicas"));
        this.disk = directory;
        this.limits = limits;
        this.views = views;
        this.time = time;
    }

    @Override
    public Kept kept() {
        List<Replica> restored = list.restored().stream()
                .filter(one -> homes.book().of(one.user()).equals(Optional.of(homes.me())))
                .toList();
        return new Kept(list.replicas(), restored, list.returned(time.instant()), obstacle());
    }

    private Optional<String> obstacle() {
        return files.obstacle().or(this::full);
    }

    private Optional<String> full() {
        try {
            FileStore store = Files.getFileStore(disk);
            return store.getUsableSpace() >= store.getTotalSpace() / 100 * limits.freePercent()
                    ? Optional.empty()
                    : Optional.of("less than " + limits.freePercent() + "% of the node's disk space is free");
        } catch (IOException unknown) {
            return Optional.of("could not determine the node's free disk space");
        }
    }

    // ---- transfers

    @Override
    public Answer<String> receive(Owner user, NodeId from, boolean rest) {
        transfers.values().removeIf(one -> {
            boolean isAbandoned = one.silence().compareTo(ABANDONED) > 0;
            if (isAbandoned) one.close();
            return isAbandoned;
        });
        Optional<String> why = refusal(user, from, rest);
        if (why.isPresent()) return new Answer.Refused<>(why.get());
        String name = UUID.randomUUID().toString();
        transfers.put(name, rest ? rest(user, name(from).orElseThrow()) : replica(user));
        return new Answer.Done<>(name);
    }

    /// Whoever asks gets only its own homes in here.
    private Optional<String> refusal(Owner user, NodeId from, boolean rest) {
        Optional<NodeName> home = homes.book().of(user);
        Optional<NodeName> sender = name(from);
        if (rest && !home.equals(Optional.of(homes.me())))
            return Optional.of("the home directory of " + user + " is not on " + homes.me());
        boolean isTheirs = rest
                ? list.restored().stream()
                        .anyMatch(one -> one.user().equals(user) && sender.equals(Optional.of(one.home())))
                : sender.isPresent() && sender.equals(home);
        if (!isTheirs)
            return Optional.of("according to the receiving node's records, the"
                    + " sending node does not store the home directory of " + user);
        if (transfers.values().stream().anyMatch(one -> one.user().equals(user)))
            return Optional.of("the home directory of " + user + " is already being copied");
        if (transfers.size() >= TRANSFERS_MOST)
            return Optional.of("too many home directories are already being copied to the node");
        return obstacle()
                .or(() -> list.hasRoomFor(user)
                        ? Optional.empty()
                        : Optional.of("the node already stores the maximum number of replicas"));
    }

    private Optional<NodeName> name(NodeId node) {
        return views.current().others().values().stream()
                .filter(other -> other.id().equals(node))
                .map(OtherNode::name)
                .findFirst();
    }

    private IncomingReplica replica(Owner user) {
        NodeName home = homes.book().of(user).orElseThrow();
        return new IncomingReplica(user, (from, to) -> {
            Instant began = time.instant();
            String missing = files.receive(user, limits.bytesPerSecond(), from, to);
            list.put(new Replica(user, home, began, missing));
            log.info(
                    "wrote the replica of a home directory user={} home_node={} took_ms={} missing=\"{}\"",
                    user,
                    home,
                    Duration.between(began, time.instant()).toMillis(),
                    missing);
        });
    }

    private IncomingReplica rest(Owner user, NodeName old) {
        String directory =
                "from " + old + " " + MINUTE.withZone(ZoneId.systemDefault()).format(time.instant());
        return new IncomingReplica(user, (from, to) -> {
            boolean isAnything = files.receiveBeside(user, directory, limits.bytesPerSecond(), from, to);
            list.hasGiven(
                    user,
                    old,
                    isAnything ? Optional.of(new Returned(user, old, time.instant(), directory)) : Optional.empty());
            log.info(
                    "received files from the node that previously stored a"
                            + " user's home directory user={} from={} files_differ={}",
                    user,
                    old,
                    isAnything);
        });
    }

    @Override
    public void write(String transfer, byte[] bytes) throws IOException {
        IncomingReplica known = known(transfer);
        Optional<String> full = full();
        if (full.isPresent()) known.fail(full.get());
        known.write(bytes);
    }

    @Override
    public Piece read(String transfer) throws IOException {
        IncomingReplica known = known(transfer);
        boolean isOver = true;
        try {
            Piece piece = known.read();
            isOver = piece.last();
            return piece;
        } finally {
            if (isOver) transfers.remove(transfer);
        }
    }

    private IncomingReplica known(String transfer) throws IOException {
        IncomingReplica known = transfers.get(transfer);
        if (known == null) throw new IOException("the transfer no longer exists on this node");
        return known;
    }

    // ---- the day on which they are needed

    @Override
    public Answer<Replica> restore(Owner user) throws IOException, InterruptedException {
        return restore(user, false);
    }

    @Override
    public Answer<Replica> recover(Owner user, NodeId from) throws IOException, InterruptedException {
        Optional<NodeName> sender = name(from);
        if (sender.isEmpty() || !sender.equals(homes.book().of(user)))
            return new Answer.Refused<>("only the node that stores the home directory of " + user + " can recover it");
        return restore(user, true);
    }

    private Answer<Replica> restore(Owner user, boolean isLost) throws IOException, InterruptedException {
        // a second click would set aside what the first one has restored
        if (!restoring.add(user))
            return new Answer.Refused<>("the home directory is being restored from its replica; try again in a minute");
        try {
            return restoreOnce(user, isLost);
        } finally {
            restoring.remove(user);
        }
    }

    private Answer<Replica> restoreOnce(Owner user, boolean isLost) throws IOException, InterruptedException {
        Optional<NodeName> home = homes.book().of(user);
        Optional<Replica> replica = list.of(user);
        if (replica.isEmpty())
            return new Answer.Refused<>("the home directory of " + user + " has no replica on " + homes.me());
        if (home.equals(Optional.of(homes.me())))
            return new Answer.Refused<>("the home directory of " + user + " is already on " + homes.me());
        if (!isLost
                && home.map(views.current().others()::get)
                        .filter(other -> other.state() != OtherNode.State.UNREACHABLE)
                        .isPresent())
            return new Answer.Refused<>("the home directory of " + user + " is on " + home.get()
                    + ", which is reachable; to move the home, use carrel home move");
        // one that was under way when the machine died would be waited for
        for (IncomingReplica one : transfers.values())
            if (one.user().equals(user) && !one.end(END_PATIENCE))
                return new Answer.Refused<>("the replica is being updated; try again in a minute");
        files.restore(user);
        // from here on it is the home, whatever can be written down
        homes.restored(user);
        list.becomesHome(replica.get());
        log.info(
                "restored a home directory from its replica user={} from={} replica_time={}",
                user,
                replica.get().home(),
                replica.get().at());
        return new Answer.Done<>(replica.get());
    }

    /// What is still to come into the homes of other nodes comes here when they go on here.
    /// @param answers of those nodes
    void learn(Map<NodeName, Kept> answers) throws IOException {
        HomeLocations book = homes.book();
        for (Map.Entry<NodeName, Kept> one : answers.entrySet())
            list.learn(
                    user -> book.of(user).equals(Optional.of(one.getKey())),
                    one.getValue().restored());
    }

    /// Discards what helps nobody: replicas beside the home itself, and those that were long ago replaced by one of
    /// another machine.
    /// @param others what other nodes keep
    void tidy(List<Kept> others) throws IOException {
        for (Replica replica : list.replicas()) {
            boolean isHere = homes.book().of(replica.user()).equals(Optional.of(homes.me()));
            boolean isReplaced = others.stream()
                    .flatMap(kept -> kept.of(replica.user()).stream())
                    .anyMatch(other -> other.at().isAfter(replica.at().plus(REPLACED)));
            if (!isHere && !isReplaced) continue;
            list.remove(replica.user());
            files.discard(replica.user());
            log.info("deleted the replica of a home directory user={} home_node={}", replica.user(), replica.home());
        }
    }

    /// Breaks off what comes in, and waits until nothing touches the replicas any more.
    @Override
    public void close() {
        transfers.values().forEach(IncomingReplica::close);
        try {
            for (IncomingReplica one : transfers.values()) one.end(CLOSE_PATIENCE);
        } catch (InterruptedException hurry) {
            Thread.currentThread().interrupt();
        }
    }
}
