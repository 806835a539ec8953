package org.carrel.feature.homes.service;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.Loop;
import org.carrel.base.Threads;
import org.carrel.base.file.OutgoingTransfer;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.launch.storage.HomeFiles;
import org.carrel.launch.storage.StoredCopies;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves homes to and from this node.
public final class LocalHomeService implements HomeService, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LocalHomeService.class);
    private static final int MAX_CONCURRENT_MOVES = 4;
    private static final int MAX_REMEMBERED_MOVES = 1000;
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration PIECE_TIMEOUT = Duration.ofSeconds(20);

    /// How long a move waits for the former home to be set aside. It is shorter than the timeout of that call.
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(500);

    /// The archive of a home directory that is being sent to another node.
    private record HomeArchive(Owner user, NodeName to, OutgoingTransfer bytes) {}

    private final LocalHomes homes;
    private final HomeRegistry registry;
    private final HomeFiles files;
    private final StoredCopies copies;
    private final Views views;
    private final Nodes nodes;
    private final InstantSource time;
    private final Map<String, HomeArchive> homeArchives = new ConcurrentHashMap<>();
    private final Map<Owner, Move> moves = new LinkedHashMap<>();
    private final Loop moveChecks = Loop.onDemand("home-moves", Duration.ofSeconds(5), () -> {
        cancelAbandonedMoves();
        return !homeArchives.isEmpty();
    });

    /// The users whose homes have arrived on another node, and are not yet set aside here.
    private final Set<Owner> leaving = ConcurrentHashMap.newKeySet();

    private volatile Optional<Replicator> replicator = Optional.empty();

    /// @param views this node's views of the cluster
    public LocalHomeService(
            LocalHomes homes, HomeFiles files, StoredCopies copies, Views views, Nodes nodes, InstantSource time) {
        this.homes = homes;
        this.registry = homes.registry();
        this.files = files;
        this.copies = copies;
        this.views = views;
        this.nodes = nodes;
        this.time = time;
    }

    /// Lets homes that move away leave a replica behind if they need one.
    public void replicateWith(Replicator local) {
        replicator = Optional.of(local);
    }

    @Override
    public HomeLocations locations() {
        return registry.all();
    }

    @Override
    public Optional<HomeLocations.Entry> location(Owner user) {
        return registry.entry(user);
    }

    // ---- operations on the destination node

    @Override
    public Answer<Move> fetch(Owner user, boolean withFiles) throws IOException, InterruptedException {
        if (views.current().nodes().stream().anyMatch(NodeFacts::hasEngine))
            return new Answer.Refused<>(
                    homes.me() + " runs its sessions on an engine and stores no home directories; choose another node");
        // The home may have been created or moved a moment ago, and this node may not know that yet.
        Set<NodeName> unreachable = LocationRefresh.from(nodesWithHomes(), registry, views.current(), nodes);
        Optional<NodeName> from = registry.of(user);
        if (from.isEmpty() && withFiles && !unreachable.isEmpty())
            return new Answer.Refused<>("could not find out whether " + user + " has a home directory on "
                    + unreachable.iterator().next()
                    + ", which is not responding; try again later, or use --without-files");
        if (registry.isHere(user)
                && (withFiles || copies.find(user, StoredCopy.Kind.HOME).exists()))
            return new Answer.Refused<>(homes.alreadyHere(user));
        if (isLeaving(user))
            return new Answer.Refused<>("the previous move of " + user + " is still making a replica on " + homes.me()
                    + "; try again later");
        List<String> inUse = sessionsUsingHome(user);
        if (!inUse.isEmpty()) return refuseAsInUse(user, inUse);
        Move started;
        synchronized (moves) {
            if (moves.values().stream()
                            .filter(move -> move.state() == Move.State.COPYING)
                            .count()
                    >= MAX_CONCURRENT_MOVES)
                return new Answer.Refused<>("too many home directories are being moved to " + homes.me()
                        + "; wait until a move has finished");
            Move present = moves.get(user);
            if (present != null && present.state() == Move.State.COPYING) return new Answer.Done<>(present);
            started = new Move(user, from, homes.me(), Move.State.COPYING, 0, "", time.instant());
            remember(started);
        }
        Thread.ofVirtual().name("home-fetch").start(() -> fetch(started, withFiles));
        return new Answer.Done<>(started);
    }

    private void fetch(Move move, boolean withFiles) {
        AtomicLong bytes = new AtomicLong();
        try {
            Optional<HomeService> source = withFiles && move.from().isPresent()
                    ? Optional.of(nodes.at(move.from().get()).api(HomeService.class))
                    : Optional.empty();
            HomeLocations.Entry entry = homes.replaceDirectory(move.user(), copies, () -> {
                if (source.isPresent()) copy(move, source.get(), bytes);
                else createEmpty(move.user());
            });
            log.info(
                    "home moved user={} from={} to={} bytes={} files={}",
                    move.user(),
                    move.from().map(NodeName::value).orElse("none"),
                    move.to(),
                    bytes,
                    withFiles);
            if (source.isPresent()) notifySource(source.get(), move.user(), entry);
            updateMove(move, Move.State.DONE, bytes.get(), "");
        } catch (IOException | RuntimeException failed) {
            log.warn(
                    "could not move a home directory user={} to={} bytes={} cause={}",
                    move.user(),
                    move.to(),
                    bytes,
                    failed.toString());
            updateMove(move, Move.State.FAILED, bytes.get(), String.valueOf(failed.getMessage()));
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            updateMove(move, Move.State.FAILED, bytes.get(), "this node was shut down");
        }
    }

    /// Creates an empty home directory with a new `Lineage`. Without one, the directory would look like an old home
    /// directory that has lost its files.
    private void createEmpty(Owner user) throws IOException, InterruptedException {
        files.unpack(user, InputStream.nullInputStream());
        StoredCopy home = copies.find(user, StoredCopy.Kind.HOME);
        Optional<AccountId> account = registry.owners().current(user);
        if (account.isPresent())
            copies.relabel(home, HomeLabel.NONE.with(account.get()).with(Lineage.start(UUID.randomUUID())));
    }

    private void copy(Move move, HomeService source, AtomicLong bytes) throws IOException, InterruptedException {
        String archiveId = source.open(move.user(), homes.me()).orElseThrow(reason -> new IOException(reason.text()));
        Loop progress = Loop.every(
                        "home-progress", PROGRESS_INTERVAL, () -> updateMove(move, Move.State.COPYING, bytes.get(), ""))
                .start();
        try (IncomingArchive incomingArchive = new IncomingArchive(source, archiveId, bytes)) {
            files.unpack(move.user(), incomingArchive);
            incomingArchive.confirm();
        } catch (IOException failed) {
            cancelAt(source, archiveId);
            throw failed;
        } finally {
            progress.stop();
        }
    }

    private static void cancelAt(HomeService source, String archiveId) throws InterruptedException {
        try {
            source.cancel(archiveId);
        } catch (IOException unreachable) {
            // The source node cancels the move by itself after `IDLE_TIMEOUT`.
            log.debug("could not cancel the move of a home directory cause={}", unreachable.toString());
        }
    }

    /// Notifies the source node of the completed move. A failure is harmless, because that node also learns of the
    /// move from the replicated store.
    private static void notifySource(HomeService source, Owner user, HomeLocations.Entry entry)
            throws InterruptedException {
        try {
            source.arrived(user, entry);
        } catch (IOException unreachable) {
            log.warn(
                    "moved a home directory, but could not notify the source node user={} cause={}",
                    user,
                    unreachable.toString());
        }
    }

    private void updateMove(Move move, Move.State state, long bytes, String reason) {
        synchronized (moves) {
            Move now = moves.get(move.user());
            if (now != null && now.since().equals(move.since()) && now.state() == Move.State.COPYING)
                remember(new Move(move.user(), move.from(), move.to(), state, bytes, reason, move.since()));
        }
    }

    private void remember(Move move) {
        moves.remove(move.user());
        moves.put(move.user(), move);
        if (moves.size() > MAX_REMEMBERED_MOVES)
            moves.values().stream()
                    .filter(one -> one.state() != Move.State.COPYING)
                    .findFirst()
                    .ifPresent(oldest -> moves.remove(oldest.user()));
    }

    @Override
    public Optional<Move> latest(Owner user) {
        synchronized (moves) {
            return Optional.ofNullable(moves.get(user));
        }
    }

    // ---- operations on the source node

    @Override
    public Answer<String> open(Owner user, NodeName to) throws IOException, InterruptedException {
        if (!registry.isHere(user))
            return new Answer.Refused<>("the home directory of " + user + " is not on " + homes.me()
                    + "; run carrel home to see where it is");
        Optional<String> doubt = reasonNotToSend(user);
        if (doubt.isPresent()) return new Answer.Refused<>(doubt.get());
        Message reason = Message.of(
                "home.moving",
                "the home directory of {user} is being moved to {node}; start the session"
                        + " again when the move has finished",
                user,
                to);
        if (!homes.close(user, reason))
            return new Answer.Refused<>("the home directory of " + user + " is already being moved");
        List<String> inUse = sessionsUsingHome(user);
        if (!inUse.isEmpty()) {
            homes.reopen(user);
            return refuseAsInUse(user, inUse);
        }
        if (homes.isBeingWritten(user)) {
            homes.reopen(user);
            return new Answer.Refused<>(
                    "files are being written to the home directory of " + user + "; try again later");
        }
        String name = UUID.randomUUID().toString();
        OutgoingTransfer bytes = new OutgoingTransfer("home-packer", MAX_PIECE_BYTES, PIECE_TIMEOUT, packed -> {
            files.pack(user, packed);
            return List.of();
        });
        homeArchives.put(name, new HomeArchive(user, to, bytes));
        moveChecks.request();
        log.info("sending a home directory to another node user={} to={}", user, to);
        return new Answer.Done<>(name);
    }

    /// Checks that this node's copy of the home directory has the user's current files. If that is in doubt,
    /// returns the reason.
    private Optional<String> reasonNotToSend(Owner user) throws IOException, InterruptedException {
        if (homes.isPinned(user))
            return Optional.of("the settings of " + homes.me() + " keep " + user
                    + " on that node; change the folder's `node` instead");
        if (!homes.gate().awaitChecked(user)
                || replicator.filter(it -> it.isInDoubt(user)).isPresent())
            return Optional.of(
                    "the home directory of " + user + " is being compared with its replica; try again in a minute");
        StoredCopy home = copies.find(user, StoredCopy.Kind.HOME);
        boolean isMissing = !home.exists() && !home.label().equals(HomeLabel.NONE);
        if (isMissing || !registry.owners().owns(user, home.label()))
            return Optional.of("the home directory of " + user + " is missing on " + homes.me()
                    + "; wait until it has been recovered from its replica, or use --without-files");
        return homes.gate().problem(user);
    }

    @Override
    public Piece piece(String archiveId, long number) throws IOException, InterruptedException {
        HomeArchive known = homeArchives.get(archiveId);
        if (known == null)
            throw new IOException(
                    "the archive of the home directory no longer exists on this node; start the move again");
        OutgoingTransfer.Chunk chunk = known.bytes().chunk(number);
        return new Piece(chunk.bytes(), chunk.last() ? Optional.of(chunk.sum()) : Optional.empty());
    }

    @Override
    public void cancel(String archiveId) {
        HomeArchive known = homeArchives.get(archiveId);
        if (known != null) end(known.user());
    }

    @Override
    public void arrived(Owner user, HomeLocations.Entry home) throws IOException, InterruptedException {
        registry.merge(HomeLocations.EMPTY.with(user, home));
        if (!leaving.add(user)) return;
        // If this node abandoned the move, the user may have changed files since. `HomeReconciler` returns those files.
        boolean isUnchanged = closeArchives(user);
        Threads.start("home-leave", () -> leave(user, home.node(), isUnchanged)).join(LEAVE_TIMEOUT);
    }

    private void leave(Owner user, NodeName destination, boolean isUnchanged) throws InterruptedException {

        try {
            if (!isUnchanged) return;
            if (replicator.isPresent())
                replicator.get().protectMovedHome(copies.find(user, StoredCopy.Kind.HOME), destination);
            homes.setAsideFormerHome(user, files);
        } catch (IOException failed) {
            log.warn("could not set aside a home directory that has moved user={} cause={}", user, failed.toString());
        } finally {
            leaving.remove(user);
            homes.reopen(user);
        }
    }

    boolean isLeaving(Owner user) {
        return leaving.contains(user);
    }

    private void cancelAbandonedMoves() {
        homeArchives.forEach((name, archive) -> {
            if (archive.bytes().idleTime().compareTo(IDLE_TIMEOUT) < 0) return;
            log.warn(
                    "canceled the move of a home directory because the"
                            + " receiving node stopped reading the data user={} to={}",
                    archive.user(),
                    archive.to());
            end(archive.user());
        });
    }

    private void end(Owner user) {
        closeArchives(user);
        homes.reopen(user);
    }

    /// @return whether the user's home was being sent
    private boolean closeArchives(Owner user) {
        return homeArchives.entrySet().removeIf(entry -> {
            if (!entry.getValue().user().equals(user)) return false;
            entry.getValue().bytes().close();
            return true;
        });
    }

    // ---- operations on both nodes

    private Set<NodeName> nodesWithHomes() {
        return views.current().others().values().stream()
                .filter(other -> !other.name().equals(homes.me()) && ReplicaSurvey.mayStoreHomes(other))
                .map(OtherNode::name)
                .collect(Collectors.toSet());
    }

    /// Describes the sessions in the cluster that use the user's home directory. Sessions on an unreachable node
    /// are omitted, because they cannot be stopped.
    private List<String> sessionsUsingHome(Owner user) {
        View view = views.current();
        Stream<String> here = view.sessions().values().stream()
                .filter(session -> session.state().isLive())
                .filter(session -> homes.usesHomeOf(session.key(), user))
                .map(session -> describe(session.key(), session.node()) + sleepNote(session));
        Stream<String> elsewhere = view.others().values().stream()
                .filter(other -> other.unreachableSince().isEmpty())
                .flatMap(other -> other.hint().stream()
                        .flatMap(hint -> hint.sessions().stream())
                        // A node's report lists a session for a few seconds after its end.
                        .filter(session -> view.session(session.id()).isEmpty())
                        .filter(session -> homes.usesHomeOf(session.key(), user))
                        .map(session -> describe(session.key(), other.name())));
        return Stream.concat(here, elsewhere).distinct().limit(5).toList();
    }

    private static <T> Answer<T> refuseAsInUse(Owner user, List<String> inUse) {
        return new Answer.Refused<>("the home directory of " + user + " is in use by these sessions: "
                + String.join(", ", inUse) + "; stop them first");
    }

    /// A user may have left a sleeper days ago, and believe that nothing is running.
    private static String sleepNote(Session session) {
        return session.isAsleep() ? " (asleep, possibly for days; `carrel stop " + session.id() + "` stops it)" : "";
    }

    private static String describe(SessionKey key, NodeName node) {
        return key.app() + " \"" + key.name() + "\" on " + node;
    }

    @Override
    public void close() {
        moveChecks.close();
        homeArchives.values().forEach(archive -> archive.bytes().close());
    }
}
