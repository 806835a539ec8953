package org.carrel.feature.homes.service;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.cluster.view.View;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocation;
import org.carrel.domain.placement.HomeLocations.Entry;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.api.AttachedHomes;
import org.carrel.feature.homes.api.HomeGuard;
import org.carrel.launch.storage.HomeFiles;
import org.carrel.launch.storage.StoredCopies;
import org.carrel.session.Homes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells session placement where home directories are, in a cluster without a shared file system. A session that needs
/// a home directory runs on the node that stores it. A user's first such session creates the directory.
public final class LocalHomes implements Homes, HomeGuard {
    private static final Logger log = LoggerFactory.getLogger(LocalHomes.class);

    private final HomeRegistry registry;
    private final Function<SessionKey, Optional<Owner>> homeOwner;
    private final HomeGate gate;
    /// The home directories that are temporarily closed to new sessions, each with the reason.
    private final Map<Owner, Message> closed = new ConcurrentHashMap<>();
    /// A thread takes the read lock to reserve a session. `close` takes the write lock to wait for those threads.
    private final ReentrantReadWriteLock startLock = new ReentrantReadWriteLock();
    private final Set<Owner> arriving = ConcurrentHashMap.newKeySet();
    private final Set<Owner> started = ConcurrentHashMap.newKeySet();

    /// One element for each change that is being made outside a session.
    private final Queue<Owner> writers = new ConcurrentLinkedQueue<>();

    /// One element for each read outside a session.
    private final Queue<Owner> readers = new ConcurrentLinkedQueue<>();

    private volatile Optional<MoveAdviser> adviser = Optional.empty();
    private volatile Consumer<Owner> useListener = _ -> {};
    private volatile Consumer<Owner> writeListener = _ -> {};
    private volatile Function<SessionKey, Set<Owner>> homesAtStart = _ -> Set.of();
    private volatile Optional<AttachedHomes> attached = Optional.empty();
    private final FormerHomes formerHomes = new FormerHomes();
    private final Map<Owner, AccountId> ownersAtStart = new HashMap<>();

    /// Create this object before the replicated store receives records from other nodes.
    /// @param homeOwner returns whose directory a new session uses: the user's or the app's. Returns empty if the
    ///     session uses neither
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
    public Optional<Message> homeProblem(SessionKey key) {
        return homeOwner.apply(key).flatMap(this::homeProblem);
    }

    @Override
    public boolean usesFormerHome(SessionKey key) {
        return homeOwner
                .apply(key)
                .filter(owner -> isElsewhere(owner) && homesAtStart.apply(key).contains(owner))
                .isPresent();
    }

    private boolean isElsewhere(Owner owner) {
        return registry.of(owner).filter(node -> !node.equals(me())).isPresent();
    }

    private Optional<Message> homeProblem(Owner user) {
        return Optional.ofNullable(closed.get(user))
                .or(() -> registry.of(user)
                        .filter(home -> !home.equals(me()))
                        .map(home -> Message.of(
                                "home.elsewhere",
                                "the home directory of {user} is on {node}; start the session again to run it"
                                        + " on that server",
                                user,
                                home)))
                .or(() -> gate.problem(user).map(Message::plain));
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

    @Override
    public Closeable use(Owner user, boolean isChange) throws IOException, InterruptedException {
        boolean isChecked = gate.awaitChecked(user);
        startLock.readLock().lockInterruptibly();
        try {
            String home = "the home directory of " + user;
            if (isChanging(user)) throw new Moving(registry.of(user).orElse(me()), home + " is being moved");
            if (!isChecked) throw new IOException(home + " is being checked");
            NodeName node = registry.of(user).orElse(me());
            if (!node.equals(me())) throw new Moving(node, home + " is on " + node);
            Optional<String> problem = gate.problem(user);
            if (problem.isPresent()) throw new IOException(problem.get());
            if (!isChange) {
                readers.add(user);
                return () -> readers.remove(user);
            }
            claimIfAbsent(user);
            writers.add(user);
            writeListener.accept(user);
            return () -> {
                recordUse(user);
                writers.remove(user);
            };
        } finally {
            startLock.readLock().unlock();
        }
    }

    /// Returns whether the files are being changed outside a session, or by the sessions of other owners.
    boolean isBeingWritten(Owner user) {
        return writers.contains(user) || attachedInUse().contains(user);
    }

    boolean isBeingRead(Owner user) {
        return readers.contains(user);
    }

    /// Returns the nodes with the user's writable group folders.
    Set<NodeName> folderNodesOf(Owner owner) {
        return owner instanceof UserId user
                ? attached.map(it -> it.folderNodesOf(user)).orElse(Set.of())
                : Set.of();
    }

    public void adviseWith(MoveAdviser source) {
        adviser = Optional.of(source);
    }

    @Override
    public Advice advise(PlacementRequest request, Duration expectedWait) throws InterruptedException {
        return adviser.isPresent() ? adviser.get().advise(request, expectedWait) : Advice.STAY;
    }

    @Override
    public boolean mayMove(PlacementRequest request, KnownNodes nodes) {
        return adviser.filter(it -> it.mayMove(request, nodes)).isPresent();
    }

    public void follow(AttachedHomes source) {
        attached = Optional.of(source);
    }

    private Set<Owner> attachedInUse() {
        return attached.map(it -> it.writers().keySet()).orElse(Set.of());
    }

    boolean isPinned(Owner owner) {
        return attached.filter(it -> it.isPinned(owner)).isPresent();
    }

    /// Sets the listener that is called when a session starts in a home, and after a change outside a session.
    void onUse(Consumer<Owner> listener) {
        useListener = listener;
        started.forEach(listener);
    }

    /// Sets the listener that is called before a new session or another writer can change a home.
    void beforeWrite(Consumer<Owner> listener) {
        writeListener = listener;
    }

    /// Returns whether a writer has started that `takeStarted` has not reported yet.
    boolean hasNewWriter(Owner user) {
        return writers.contains(user) || started.contains(user);
    }

    private void recordUse(Owner user) {
        started.add(user);
        useListener.accept(user);
    }

    private void recordStart(Owner user) {
        recordUse(user);
        writeListener.accept(user);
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

    /// Installs new files as the user's home directory, and makes this node the user's home node.
    ///
    /// An existing directory may contain the only copy of some files. Such a directory is set aside first, and its
    /// owner gets the files back later.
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

    /// Sets aside a directory whose files have all moved to another node, unless a new home has taken its place.
    void setAsideFormerHome(Owner user, HomeFiles files) throws IOException {
        if (!arriving.add(user)) return;
        try {
            if (!registry.isHere(user)) files.setAside(user, true);
        } finally {
            arriving.remove(user);
        }
    }

    /// Refuses new sessions that would use the user's home directory. Waits for reservations in progress, so that
    /// the cluster view afterward shows all sessions that use the directory.
    /// @param reason the message for the user, including what to do next
    /// @return false if the directory is already closed to new sessions
    boolean close(Owner user, Message reason) throws InterruptedException {
        if (closed.putIfAbsent(user, reason) != null) return false;
        try {
            startLock.writeLock().lockInterruptibly();
        } catch (InterruptedException canceled) {
            reopen(user);
            throw canceled;
        }
        startLock.writeLock().unlock();
        return true;
    }

    interface Step<T> {
        Optional<T> run() throws IOException;
    }

    /// Runs `step` unless `close` has blocked the user's home directory. A concurrent `close` waits until the step
    /// has finished.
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

    Message alreadyHere(Owner user) {
        return Message.of("home.already-here", "the home directory of {user} is already on {node}", user, me());
    }

    /// Returns whether the user's home directory is being moved or recovered. Meanwhile, the recorded location may
    /// not match where the files are.
    boolean isChanging(Owner user) {
        return closed.containsKey(user) || arriving.contains(user);
    }

    /// Sets the source of the directories that running sessions were started with. Their apps may have been changed,
    /// renamed or removed since.
    public void followSessions(Function<SessionKey, Set<Owner>> source) {
        homesAtStart = source;
    }

    /// Records a session that was already running when Carrel started.
    public void recordAdopted(SessionKey key) {
        recordStart(key);
        homesAtStart.apply(key).stream().filter(registry::isHere).forEach(this::recordUse);
    }

    /// Whether the running session with this key works with this user's files.
    boolean usesHomeOf(SessionKey key, Owner user) {
        return homesOf(key).anyMatch(user::equals);
    }

    private Stream<Owner> homesOf(SessionKey running) {
        return Stream.concat(homeOwner.apply(running).stream(), homesAtStart.apply(running).stream());
    }

    /// Returns the users whose home is used by a session on this node, or is being changed outside a session.
    Set<Owner> inUse(View view) {
        return usedBy(view, _ -> true);
    }

    /// Returns the users whose home is used only by sessions that have been asleep for hours.
    Set<Owner> resting(View view) {
        Set<Owner> active = usedBy(view, session -> !session.isExpendable());
        return inUse(view).stream().filter(user -> !active.contains(user)).collect(Collectors.toSet());
    }

    private Set<Owner> usedBy(View view, Predicate<Session> isCounted) {
        Stream<Owner> withSessions = view.sessions().values().stream()
                .filter(session ->
                        session.node().equals(me()) && session.state().isLive())
                .filter(isCounted)
                .flatMap(session -> homesOf(session.key()));
        return Stream.of(withSessions, writers.stream(), attachedInUse().stream())
                .flatMap(Function.identity())
                .collect(Collectors.toSet());
    }

    /// Returns the owners of the home directories in which a session has started since the last call. Unlike
    /// polling the cluster view, this also catches very short sessions.
    Set<Owner> takeStarted() {
        Set<Owner> users = Set.copyOf(started);
        started.removeAll(users);
        return users;
    }

    FormerHomes formerHomes() {
        return formerHomes;
    }

    /// Returns the account that owned each home directory when Carrel started. An unlabeled directory belongs to
    /// that account, even if a new account has since taken the user name.
    Map<Owner, AccountId> ownersAtStart() {
        return ownersAtStart;
    }

    /// Sets whether Carrel is still starting up on this node. Session requests can arrive before the `Replicator`
    /// exists to check home directories. Sessions that need a home directory therefore wait until startup ends.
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
