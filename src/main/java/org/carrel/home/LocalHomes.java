package org.carrel.home;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Predicate;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocation;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;
import org.carrel.port.Homes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Every machine has its own disk: a user's sessions with files go where their files are.
///
/// Each node keeps the whole book, so that a home is known even while its machine is silent and after any restart. A
/// user's first session with files makes their home where it begins. `HomeGossip` brings the books together.
public final class LocalHomes implements Homes {
    private static final Logger log = LoggerFactory.getLogger(LocalHomes.class);

    private final NodeName me;
    private final HomeLocationsFile file;
    private final Predicate<AppId> keepsFiles;
    private final Map<Owner, NodeName> leaving = new ConcurrentHashMap<>();
    /// Held for reading while something begins, for writing while a home is closed.
    private final ReentrantReadWriteLock beginning = new ReentrantReadWriteLock();
    private volatile HomeLocations book;

    /// @param directory   this room's own, made when missing
    /// @param copied      the directory came with a copied card: what is in it is said of another machine
    /// @param keepsFiles  whether an app's users keep files with it
    public static LocalHomes open(Path directory, NodeName me, boolean copied, Predicate<AppId> keepsFiles)
            throws IOException {
        Files.createDirectories(directory);
        HomeLocationsFile file = new HomeLocationsFile(directory.resolve("book"));
        HomeLocationsFile.Content content = file.read();
        HomeLocations book = content.book();
        Optional<NodeName> before = content.node().filter(name -> !name.equals(me) && !copied);
        if (before.isPresent()) {
            book = renamed(book, before.get(), me);
            log.info(
                    "this node was renamed, so the recorded locations of"
                            + " its home directories were updated from={} to={}",
                    before.get(),
                    me);
        }
        if (!content.node().equals(Optional.of(me)) || book != content.book()) file.write(me, book);
        return new LocalHomes(me, file, keepsFiles, book);
    }

    private LocalHomes(NodeName me, HomeLocationsFile file, Predicate<AppId> keepsFiles, HomeLocations book) {
        this.me = me;
        this.file = file;
        this.keepsFiles = keepsFiles;
        this.book = book;
    }

    /// Reads the locations from disk, for a restore.
    /// @param directory as for `open`
    public static HomeLocations storedLocations(Path directory) throws IOException {
        return new HomeLocationsFile(directory.resolve("book")).read().book();
    }

    /// For a machine that was given the files of others: their homes are here now. While nobody has the book open.
    /// @param directory as for `open`
    public static void takeOver(Path directory, NodeName me, Set<NodeName> others) throws IOException {
        HomeLocationsFile file = new HomeLocationsFile(directory.resolve("book"));
        HomeLocations book = file.read().book();
        for (NodeName other : others) book = renamed(book, other, me);
        file.write(me, book);
    }

    private static HomeLocations renamed(HomeLocations book, NodeName from, NodeName to) {
        Map<Owner, HomeLocations.Entry> moved = new HashMap<>();
        book.entries().forEach((user, entry) -> {
            if (entry.node().equals(from)) moved.put(user, book.next(user, to));
        });
        return book.with(new HomeLocations(moved));
    }

    @Override
    public HomeLocation of(SessionKey key) {
        return keepsFiles.test(key.app()) ? new HomeLocation.Local(book.of(key.owner())) : HomeLocation.SHARED;
    }

    @Override
    public Optional<String> obstacle(SessionKey key) {
        if (!keepsFiles.test(key.app())) return Optional.empty();
        Owner user = key.owner();
        NodeName to = leaving.get(user);
        if (to != null)
            return Optional.of("the home directory of " + user + " is being moved to " + to
                    + "; start the session again when the move has finished");
        return book.of(user)
                .filter(home -> !home.equals(me))
                .map(home -> "the home directory of " + user + " is on " + home
                        + "; start the session again to run it on that server");
    }

    @Override
    public <T> T beginning(SessionKey key, Beginning<T> what) throws InterruptedException {
        beginning.readLock().lockInterruptibly();
        try {
            return what.begin();
        } finally {
            beginning.readLock().unlock();
        }
    }

    @Override
    public void began(SessionKey key) {
        if (keepsFiles.test(key.app()) && book.of(key.owner()).isEmpty()) settle(key.owner());
    }

    private synchronized void settle(Owner user) {
        HomeLocations.Entry entry = book.next(user, me);
        if (book.of(user).isPresent()) return;
        if (book.entries().size() >= HomeLocations.MOST)
            log.error(
                    "could not record the location of a user's home directory: the limit on"
                            + " the number of home directories has been reached user={} limit={}",
                    user,
                    HomeLocations.MOST);
        else if (put(book.with(user, entry))) log.info("home created user={} node={}", user, me);
    }

    /// What another node knows.
    public synchronized void learn(HomeLocations other) {
        HomeLocations before = book;
        if (!put(before.with(other))) return;
        before.entries().forEach((user, entry) -> {
            NodeName now = book.of(user).orElseThrow();
            if (entry.node().equals(me) && !now.equals(me))
                log.warn(
                        "a user's home directory is now on another node; the"
                                + " old files on this node are kept user={} node={}",
                        user,
                        now);
        });
    }

    /// From now on a user's home is here, wherever it was.
    synchronized HomeLocations.Entry settleAnew(Owner user) throws IOException {
        HomeLocations.Entry entry = book.next(user, me);
        HomeLocations next = book.with(user, entry);
        file.write(me, next);
        book = next;
        return entry;
    }

    /// The files of a user are here since a moment ago. On disk when it returns, if that takes anything.
    synchronized void restored(Owner user) {
        put(book.with(user, book.next(user, me)));
    }

    /// Nothing with files begins here any more for a user, and nothing is half begun when this returns.
    /// @return false when it is closed already
    boolean close(Owner user, NodeName to) throws InterruptedException {
        if (leaving.putIfAbsent(user, to) != null) return false;
        beginning.writeLock().lockInterruptibly();
        beginning.writeLock().unlock();
        return true;
    }

    void reopen(Owner user) {
        leaving.remove(user);
    }

    /// Whether a session of this key works with this user's files.
    boolean concerns(SessionKey key, Owner user) {
        return key.owner().equals(user) && keepsFiles.test(key.app());
    }

    public HomeLocations book() {
        return book;
    }

    NodeName me() {
        return me;
    }

    /// For what this node says of itself.
    public String digest() {
        return book.digest();
    }

    /// @return whether it is news
    private boolean put(HomeLocations next) {
        if (next == book) return false;
        book = next;
        try {
            file.write(me, next);
        } catch (IOException full) {
            log.error(
                    "could not save the locations of home directories, so recent"
                            + " changes will be lost when Carrel restarts cause={}",
                    full.toString());
        }
        return true;
    }
}
