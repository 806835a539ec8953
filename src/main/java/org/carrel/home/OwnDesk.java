package org.carrel.home;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;
import org.carrel.port.HomeDesk;
import org.carrel.port.HomeFiles;
import org.carrel.port.Nodes;
import org.carrel.port.OtherNode;
import org.carrel.port.View;
import org.carrel.port.Views;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node's own part in users' homes.
public final class OwnDesk implements HomeDesk, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(OwnDesk.class);
    private static final int MOVES_AT_ONCE = 4;
    private static final int MOVES_KEPT = 1000;
    private static final Duration ABANDONED = Duration.ofMinutes(1);

    private final LocalHomes homes;
    private final HomeFiles files;
    private final Views views;
    private final Nodes nodes;
    private final InstantSource time;
    private final Map<String, HomeArchive> homeArchives = new ConcurrentHashMap<>();
    private final Map<Owner, Move> moves = new LinkedHashMap<>();
    private final ScheduledExecutorService watch = Executors.newSingleThreadScheduledExecutor(
            task -> Thread.ofPlatform().daemon().name("home-watch").unstarted(task));

    /// @param views of this node, with the others in them
    public OwnDesk(LocalHomes homes, HomeFiles files, Views views, Nodes nodes, InstantSource time) {
        this.homes = homes;
        this.files = files;
        this.views = views;
        this.nodes = nodes;
        this.time = time;
        watch.scheduleWithFixedDelay(this::giveUpAbandoned, 5, 5, TimeUnit.SECONDS);
    }

    @Override
    public HomeLocations book() {
        return homes.book();
    }

    // ---- the node that is to be the home

    @Override
    public Answer<Move> fetch(Owner user, boolean withFiles) {
        Optional<NodeName> from = homes.book().of(user);
        if (from.filter(homes.me()::equals).isPresent())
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
            Optional<HomeDesk> old = move.from().isPresent()
                            && (withFiles || isReachable(move.from().get()))
                    ? Optional.of(nodes.at(move.from().get()).homes())
                    : Optional.empty();
            if (withFiles && old.isPresent()) copy(move, old.get(), bytes);
            HomeLocations.Entry entry = homes.settleAnew(move.user());
            log.info(
                    "home moved user={} from={} to={} bytes={} files={}",
                    move.user(),
                    move.from().map(NodeName::value).orElse("none"),
                    move.to(),
                    bytes,
                    withFiles);
            if (withFiles && old.isPresent()) tell(old.get(), move.user(), entry);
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

    private void copy(Move move, HomeDesk old, AtomicLong bytes) throws IOException, InterruptedException {
        switch (old.open(move.user(), homes.me())) {
            case Answer.Refused<String>(var why) -> throw new IOException(why);
            case Answer.Done<String>(var parcel) -> {
                var progress = watch.scheduleWithFixedDelay(
                        () -> over(move, Move.State.COPYING, bytes.get(), ""), 500, 500, TimeUnit.MILLISECONDS);
                try (IncomingArchive incomingArchive = new IncomingArchive(old, parcel, bytes)) {
                    files.unpack(move.user(), incomingArchive);
                    incomingArchive.confirm();
                } finally {
                    progress.cancel(false);
                }
            }
        }
    }

    /// It hears of it from the book, too; so nothing is lost when it doesn't answer now.
    private static void tell(HomeDesk old, Owner user, HomeLocations.Entry entry) throws InterruptedException {
        try {
            old.arrived(user, entry);
        } catch (IOException silent) {
            log.warn(
                    "moved a home directory, but could not notify the source node;"
                            + " the old files remain on the source node user={} cause={}",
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
    public Answer<String> open(Owner user, NodeName to) throws InterruptedException {
        if (homes.book().of(user).filter(homes.me()::equals).isEmpty())
            return new Answer.Refused<>("the home directory of " + user + " is not on " + homes.me()
                    + "; run carrel home to see where it is");
        if (!homes.close(user, to))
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

    @Override
    public Piece piece(String parcel, long number) throws IOException, InterruptedException {
        HomeArchive known = homeArchives.get(parcel);
        if (known == null)
            throw new IOException(
                    "the archive of the home directory no longer exists on this node; start the move again");
        return known.piece(number);
    }

    @Override
    public void arrived(Owner user, HomeLocations.Entry home) throws IOException {
        homes.learn(HomeLocations.EMPTY.with(user, home));
        end(user);
        if (!homes.book().of(user).filter(homes.me()::equals).isPresent()) files.setAside(user);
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

    private boolean isReachable(NodeName node) {
        OtherNode other = views.current().others().get(node);
        return other != null && other.state() != OtherNode.State.UNREACHABLE;
    }

    /// What of a user's lives and has to do with files, here for certain, elsewhere as far as is known. Sessions on a
    /// machine that is silent can't be stopped, and can't reach files on another.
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
