package org.carrel.feature.homes.service;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.carrel.cluster.view.View;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocation;
import org.carrel.domain.placement.HomeLocations.Entry;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.launch.storage.StoredCopies;
import org.carrel.session.Homes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Provides home locations for session placement in a cluster without a shared file system. A session that uses a home
/// runs on the home's node, and the first such session creates the home.
public final class LocalHomes implements Homes {
    private static final Logger log = LoggerFactory.getLogger(LocalHomes.class);

    private final HomeRegistry registry;
    private final Function<SessionKey, Optional<Owner>> homeOwner;
    private final HomeGate gate;
    /// The reason why each of these homes accepts no session at the moment.
    private final Map<Owner, String> closed = new ConcurrentHashMap<>();
    /// Held for reading while a session is reserved, and for writing while a home is being closed.
    private final ReentrantReadWriteLock startLock = new ReentrantReadWriteLock();
    private final Set<Owner> arriving = ConcurrentHashMap.newKeySet();
    private final Set<Owner> started = ConcurrentHashMap.newKeySet();
    private final FormerHomes formerHomes = new FormerHomes();
    private final Map<Owner, AccountId> ownersAtStart = new HashMap<>();

    /// Create this object before the store receives records from other nodes.
    /// @param homeOwner returns the owner of the home that a session uses, which is the user or the app, or empty
    ///     if the session uses no home
    public LocalHomes(HomeRegistry registry, Function<SessionKey, Optional<Owner>> homeOwner) {
        this.registry = registry;
        this.homeOwner = homeOwner;
        this.gate = new HomeGate(registry);
        registry.stored().entries().forEach((user, entry) -> {
            if (entry.node().equals(registry.me())) formerHomes.noteRecordedAtStart(user);
            entry.account().ifPresent(account -> ownersAtStart.put(user, account));
        });
    }

    @Override
    public HomeLocation of(SessionKey key) {
        return homeOwner
                .apply(key)
                .<HomeLocation>map(owner -> new HomeLocation.Local(
                        registry.of(owner), Optional.of(owner).filter(it -> it.is(Owner.Role.STORAGE))))
                .orElse(HomeLocation.SHARED);
    }

    @Override
    public boolean awaitChecked(SessionKey key) throws InterruptedException {
        Optional<Owner> owner = homeOwner.apply(key);
        return owner.isEmpty() || gate.awaitChecked(owner.get());
    }

    @Override
    public Optional<String> homeProblem(SessionKey key) {
        return homeOwner.apply(key).flatMap(this::homeProblem);
    }

    private Optional<String> homeProblem(Owner user) {
        return Optional.ofNullable(closed.get(user))
                .or(() -> registry.of(user)
                        .filter(home -> !home.equals(me()))
                        .map(home -> "the home directory of " + user + " is on " + home
                                + "; start the session again to run it on that server"))
                .or(() -> gate.problem(user));
    }

    @Override
    public <T> T withStartLock(SessionKey key, StartAttempt<T> what) throws InterruptedException {
        startLock.readLock().lockInterruptibly();
        try {
            return what.start();
        } finally {
            startLock.readLock().unlock();
        }
    }

    @Override
    public void recordStart(SessionKey key) {
        homeOwner.apply(key).ifPresent(this::recordStart);
    }

    private void recordStart(Owner user) {
        started.add(user);
        if (registry.of(user).isPresent()) return;
        try {
            claimIfAbsent(user);
        } catch (IOException refused) {
            log.error("could not record the location of a home directory user={} cause={}", user, refused.getMessage());
        }
    }

    private synchronized void claimIfAbsent(Owner user) throws IOException {
        if (registry.of(user).isPresent()) return;
        gate.noteCreated(user, registry.claim(user));
        log.info("home created user={} node={}", user, me());
    }

    interface Installation {
        /// Installs the new files as the user's directory on this node.
        void run() throws IOException, InterruptedException;
    }

    /// Makes this node the user's home node and installs new files. If the existing directory may contain files
    /// that exist nowhere else, it is first set aside, so that those files are returned to their owner.
    Entry replaceDirectory(Owner user, StoredCopies copies, Installation installation)
            throws IOException, InterruptedException {
        if (!arriving.add(user)) throw new IOException("the home directory of " + user + " is already being moved");
        try {
            StoredCopy present = copies.find(user, StoredCopy.Kind.HOME);
            boolean isOwned = registry.owners().owns(user, present.label());
            if (present.exists() && (!isOwned || present.label().lineage().isPresent() || registry.isHere(user)))
                copies.hold(present, !isOwned);
            installation.run();
            Entry entry = registry.claim(user);
            gate.record(user, entry, Optional.empty());
            return entry;
        } finally {
            arriving.remove(user);
        }
    }

    /// Refuses new sessions that use the user's home. When this method returns, every earlier session is in the
    /// view.
    /// @param reason the message for the user, including what to do next
    /// @return false if the home is already closed
    boolean close(Owner user, String reason) throws InterruptedException {
        if (closed.putIfAbsent(user, reason) != null) return false;
        startLock.writeLock().lockInterruptibly();
        startLock.writeLock().unlock();
        return true;
    }

    interface Step<T> {
        Optional<T> run() throws IOException;
    }

    /// Runs a step unless the home is closed. `close` waits for the step.
    <T> Optional<T> unlessClosed(Owner user, Step<T> step) throws IOException {
        startLock.readLock().lock();
        try {
            return closed.containsKey(user) ? Optional.empty() : step.run();
        } finally {
            startLock.readLock().unlock();
        }
    }

    void reopen(Owner user) {
        closed.remove(user);
    }

    /// Whether the user's home is being moved or recovered, so that its location and its directory may disagree.
    boolean isChanging(Owner user) {
        return closed.containsKey(user) || arriving.contains(user);
    }

    /// Whether a session with this key works with this user's files.
    boolean usesHomeOf(SessionKey key, Owner user) {
        return homeOwner.apply(key).filter(user::equals).isPresent();
    }

    /// Returns the users whose home is used by a session on this node.
    Set<Owner> inUse(View view) {
        return view.sessions().values().stream()
                .filter(session ->
                        session.node().equals(me()) && session.state().isLive())
                .flatMap(session -> homeOwner.apply(session.key()).stream())
                .collect(Collectors.toSet());
    }

    /// Returns the users whose home was used by a new session since the last call. Polling the view could miss a
    /// short session.
    Set<Owner> takeStarted() {
        Set<Owner> users = Set.copyOf(started);
        started.removeAll(users);
        return users;
    }

    FormerHomes formerHomes() {
        return formerHomes;
    }

    /// Returns the accounts that owned each home when this node started. Directories without a label belong to
    /// these accounts, even if their names have since been given to new accounts.
    Map<Owner, AccountId> ownersAtStart() {
        return ownersAtStart;
    }

    /// Sets whether the node is starting. During startup, other nodes can reach it before its `Replicator` exists,
    /// so sessions that use a home must wait.
    public void setStarting(boolean isStarting) {
        gate.setStarting(isStarting);
    }

    public HomeRegistry registry() {
        return registry;
    }

    HomeGate gate() {
        return gate;
    }

    NodeName me() {
        return registry.me();
    }
}
