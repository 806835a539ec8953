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
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.launch.storage.HomeFiles;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.OtherNode;
import org.carrel.launch.storage.StoredCopies;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves homes to and from this node.
public final class OwnDesk implements HomeDesk, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(OwnDesk.class);
    private static final int MOVES_AT_ONCE = 4;
    private static final int MOVES_KEPT = 1000;
    private static final Duration ABANDONED = Duration.ofMinutes(1);

    private final LocalHomes homes;
    private final HomeRegistry registry;
    private final HomeFiles files;
    private final StoredCopies copies;
    private final Views views;
    private final Nodes nodes;
    private final InstantSource time;
    private final Map<String, HomeArchive> homeArchives = new ConcurrentHashMap<>();
    private final Map<Owner, Move> moves = new LinkedHashMap<>();
    private final ScheduledExecutorService watch = Executors.newSingleThreadScheduledExecutor(
            task -> Thread.ofPlatform().daemon().name("home-watch").unstarted(task));

    /// @param views of this node, with the others in them
    public OwnDesk(
            LocalHomes homes, HomeFiles files, StoredCopies copies, Views views, Nodes nodes, InstantSource time) {
        this.homes = homes;
        this.registry = homes.registry();
        this.files = files;
        this.copies = copies;
        this.views = views;
        this.nodes = nodes;
        this.time = time;
        watch.scheduleWithFixedDelay(this::giveUpAbandoned, 5, 5, TimeUnit.SECONDS);
    }

    @Override
    public HomeLocations book() {
        return registry.all();
    }

    // ---- the node that is to be the home

    @Override
    public Answer<Move> fetch(Owner user, boolean withFiles) throws IOException, InterruptedException {
        // The home may have been created or moved a moment ago, and this node may not know that yet.
        Set<NodeName> silent = LocationRefresh.from(nodesWithHomes(), registry, views.current(), nodes);
        Optional<NodeName> from = registry.of(user);
        if (from.isEmpty() && withFiles && !silent.isEmpty())
            return new Answer.Refused<>("could not find out whether " + user + " has a home directory on "
                    + silent.iterator().next() + ", which is not responding; try again later, or use --without-files");
        if (registry.isHere(user)
                && (withFiles || copies.find(user, StoredCopy.Kind.HOME).exists()))
            return new Answer.Refused<>("the home directory of " + user + " is already on " + homes.me());
        List<String> inUse = withFilesOf(user);
        if (!inUse.isEmpty())
            return new Answer.Refused<>("the home directory of " + user + " is in use by these sessions: "
                    + String.join(", ", inUse) + "; stop them first");
        Move begun;
        synchronized (moves) {
            if (moves.values().stream()
                            .filter(move -> move.state() == Move.State.COPYING)
                            .count()
                    >= MOVES_AT_ONCE)
                return new Answer.Refused<>("too many home directories are being moved to " + homes.me()
                        + "; wait until a move has finished");
            Move present = moves.get(user);
            if (present != null && present.state() == Move.State.COPYING) return new Answer.Done<>(present);
            begun = new Move(user, from, homes.me(), Move.State.COPYING, 0, "", time.instant());
            remember(begun);
        }
        Thread.ofVirtual().name("home-fetch").start(() -> fetch(begun, withFiles));
        return new Answer.Done<>(begun);
    }

    private void fetch(Move move, boolean withFiles) {
        AtomicLong bytes = new AtomicLong();
        try {
            Optional<HomeDesk> old = withFiles && move.from().isPresent()
                    ? Optional.of(nodes.at(move.from().get()).api(HomeDesk.class))
                    : Optional.empty();
            HomeLocations.Entry entry = homes.replaceDirectory(move.user(), copies, () -> {
                if (old.isPresent()) copy(move, old.get(), bytes);
                else createEmpty(move.user());
            });
            log.info(
                    "home moved user={} from={} to={} bytes={} files={}",
                    move.user(),
                    move.from().map(NodeName::value).orElse("none"),
                    move.to(),
                    bytes,
                    withFiles);
            if (old.isPresent()) tell(old.get(), move.user(), entry);
            over(move, Move.State.DONE, bytes.get(), "");
        } catch (IOException | RuntimeException failed) {
            log.warn(
                    "could not move a home directory user={} to={} bytes={} cause={}",
                    move.user(),
                    move.to(),
                    bytes,
                    failed.toString());
            over(move, Move.State.FAILED, bytes.get(), String.valueOf(failed.getMessage()));
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            over(move, Move.State.FAILED, bytes.get(), "this node was shut down");
        }
    }

    /// The directory gets a lineage of its own at once, so that it is not taken for a home that has lost its files.
    private void createEmpty(Owner user) throws IOException, InterruptedException {
        files.unpack(user, InputStream.nullInputStream());
        StoredCopy home = copies.find(user, StoredCopy.Kind.HOME);
        Optional<AccountId> account = registry.owners().current(user);
        if (account.isPresent())
            copies.relabel(home, HomeLabel.NONE.with(account.get()).with(Lineage.start(UUID.randomUUID())));
    }

    private void copy(Move move, HomeDesk old, AtomicLong bytes) throws IOException, InterruptedException {
        switch (old.open(move.user(), homes.me())) {
            case Answer.Refused<String>(var why) -> throw new IOException(why);
            case Answer.Done<String>(var parcel) -> {
                var progress = watch.scheduleWithFixedDelay(
                        () -> over(move, Move.State.COPYING, bytes.get(), ""), 500, 500, TimeUnit.MILLISECONDS);
                try (IncomingArchive incomingArchive = new IncomingArchive(old, parcel, bytes)) {
                    files.unpack(move.user(), incomingArchive);
                    incomingArchive.confirm();
                } catch (IOException failed) {
                    cancelAt(old, parcel);
                    throw failed;
                } finally {
                    progress.cancel(false);
                }
            }
        }
    }

    private static void cancelAt(HomeDesk old, String parcel) throws InterruptedException {
        try {
            old.cancel(parcel);
        } catch (IOException silent) {
            // The old node gives up by itself after `ABANDONED`.
            log.debug("could not cancel the move of a home directory cause={}", silent.toString());
        }
    }

    /// The old node also learns of the move from the store, so nothing is lost if it does not respond now.
    private static void tell(HomeDesk old, Owner user, HomeLocations.Entry entry) throws InterruptedException {
        try {
            old.arrived(user, entry);
        } catch (IOException silent) {
            log.warn(
                    "moved a home directory, but could not notify the source node user={} cause={}",
                    user,
                    silent.toString());
        }
    }

    private void over(Move move, Move.State state, long bytes, String why) {
        synchronized (moves) {
            Move now = moves.get(move.user());
            if (now != null && now.since().equals(move.since()) && now.state() == Move.State.COPYING)
                remember(new Move(move.user(), move.from(), move.to(), state, bytes, why, move.since()));
        }
    }

    private void remember(Move move) {
        moves.remove(move.user());
        moves.put(move.user(), move);
        if (moves.size() > MOVES_KEPT)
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

    // ---- the old home

    @Override
    public Answer<String> open(Owner user, NodeName to) throws IOException, InterruptedException {
        if (!registry.isHere(user))
            return new Answer.Refused<>("the home directory of " + user + " is not on " + homes.me()
                    + "; run carrel home to see where it is");
        Optional<String> doubt = doubtAbout(user);
        if (doubt.isPresent()) return new Answer.Refused<>(doubt.get());
        String reason = "the home directory of " + user + " is being moved to " + to
                + "; start the session again when the move has finished";
        if (!homes.close(user, reason))
            return new Answer.Refused<>("the home directory of " + user + " is already being moved");
        List<String> inUse = withFilesOf(user);
        if (!inUse.isEmpty()) {
            homes.reopen(user);
            return new Answer.Refused<>("the home directory of " + user + " is in use by these sessions: "
                    + String.join(", ", inUse) + "; stop them first");
        }
        String name = UUID.randomUUID().toString();
        homeArchives.put(name, HomeArchive.pack(user, to, files));
        log.info("sending a home directory to another node user={} to={}", user, to);
        return new Answer.Done<>(name);
    }

    /// Why the directory on this node may not be the user's current files.
    private Optional<String> doubtAbout(Owner user) throws IOException, InterruptedException {
        if (!homes.gate().awaitChecked(user))
            return Optional.of(
                    "the home directory of " + user + " is being compared with its replica; try again in a minute");
        StoredCopy home = copies.find(user, StoredCopy.Kind.HOME);
        boolean isMissing = !home.exists() && !home.label().equals(HomeLabel.NONE);
        if (isMissing || !registry.owners().owns(user, home.label()))
            return Optional.of("the home directory of " + user + " is missing on " + homes.me()
                    + "; wait until it has been recovered from its replica, or use --without-files");
        return homes.gate().obstacle(user);
    }

    @Override
    public Piece piece(String parcel, long number) throws IOException, InterruptedException {
        HomeArchive known = homeArchives.get(parcel);
        if (known == null)
            throw new IOException(
                    "the archive of the home directory no longer exists on this node; start the move again");
        return known.piece(number);
    }

    @Override
    public void cancel(String parcel) {
        HomeArchive known = homeArchives.get(parcel);
        if (known != null) end(known.user());
    }

    @Override
    public void arrived(Owner user, HomeLocations.Entry home) throws IOException {
        registry.learn(HomeLocations.EMPTY.with(user, home));
        try {
            // If the move was given up here, the user may have worked since. The `HomeCaretaker` returns those files.
            boolean isUnchanged = homeArchives.values().stream()
                    .anyMatch(archive -> archive.user().equals(user));
            if (isUnchanged && !registry.isHere(user)) files.setAside(user);
        } finally {
            end(user);
        }
    }

    private void giveUpAbandoned() {
        homeArchives.forEach((name, parcel) -> {
            if (parcel.silence().compareTo(ABANDONED) < 0) return;
            log.warn(
                    "canceled the move of a home directory because the"
                            + " receiving node stopped reading the data user={} to={}",
                    parcel.user(),
                    parcel.to());
            end(parcel.user());
        });
    }

    private void end(Owner user) {
        homeArchives.entrySet().removeIf(entry -> {
            if (!entry.getValue().user().equals(user)) return false;
            entry.getValue().close();
            return true;
        });
        homes.reopen(user);
    }

    // ---- both

    private Set<NodeName> nodesWithHomes() {
        return views.current().others().values().stream()
                .filter(other -> !other.name().equals(homes.me()) && ReplicaSurvey.mayStoreHomes(other))
                .map(OtherNode::name)
                .collect(Collectors.toSet());
    }

    /// The user's sessions with files: all on this node, and those known on other nodes. Sessions on an unreachable
    /// node are left out, because they cannot be stopped.
    private List<String> withFilesOf(Owner user) {
        View view = views.current();
        Stream<String> here = view.sessions().values().stream()
                .filter(session -> session.state().isLive())
                .filter(session -> homes.concerns(session.key(), user))
                .map(session -> word(session.key(), session.node()));
        Stream<String> elsewhere = view.others().values().stream()
                .filter(other -> other.silentSince().isEmpty())
                .flatMap(other -> other.hint().stream()
                        .flatMap(hint -> hint.sessions().stream())
                        .filter(session -> homes.concerns(session.key(), user))
                        .map(session -> word(session.key(), other.name())));
        return Stream.concat(here, elsewhere).distinct().limit(5).toList();
    }

    private static String word(SessionKey key, NodeName node) {
        return key.app() + " \"" + key.name() + "\" on " + node;
    }

    @Override
    public void close() {
        watch.shutdownNow();
        homeArchives.values().forEach(HomeArchive::close);
    }
}
