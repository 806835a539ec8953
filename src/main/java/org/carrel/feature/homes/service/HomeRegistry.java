package org.carrel.feature.homes.service;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.file.AtomicFile;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.placement.HomeLocations.Entry;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.api.HomeLocator;
import org.carrel.feature.homes.model.StoredCopyDecision.Ownership;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records which node stores each user's home directory. The locations are kept in the replicated store. A restarted
/// node therefore knows all locations, even if some home nodes are not responding.
///
/// A location belongs to an account. If a new account reuses a user name, that account starts without a home directory.
public final class HomeRegistry implements HomeLocator {
    private static final Logger log = LoggerFactory.getLogger(HomeRegistry.class);
    /// The file that records this node's name as of the last startup.
    public static final String NAME_FILE = "node";
    /// The file that lists the nodes whose homes were restored to this disk, one per line.
    private static final String TAKEN_OVER_FILE = "taken-over";
    /// COMPAT(0.17.0): Carrel 0.17.0 cannot list more locations, so the limit applies while such a node is a member.
    static final int MAX_WITH_OLDER_NODES = 20_000;

    private final NodeName me;
    private final ReplicatedMap<HomeRecord> records;
    private final HomeOwners owners;
    private final MoveHistory history;
    private volatile BooleanSupplier hasOlderNodes = () -> false;

    public HomeRegistry(NodeName me, ReplicatedStore store, Accounts accounts) throws IOException {
        this.me = me;
        this.records = store.map(HomeRecord.TYPE);
        this.owners = new HomeOwners(accounts);
        this.history = new MoveHistory(store);
        records.warnNear(
                "homes-before-upgrade",
                MAX_WITH_OLDER_NODES,
                () -> hasLowerLimit() ? records.all().size() : 0);
    }

    /// @param inCluster tests whether a node runs Carrel 0.17.0 or earlier. It must not block
    public void followOlderNodes(BooleanSupplier inCluster) {
        hasOlderNodes = inCluster;
    }

    /// If the cluster already has more locations, refusing another one would not help an older node.
    private boolean hasLowerLimit() {
        return records.all().size() <= MAX_WITH_OLDER_NODES && hasOlderNodes.getAsBoolean();
    }

    /// Records that the home directories of the nodes in `others` were restored to this disk. Carrel updates their
    /// recorded locations at its next startup.
    public static void takeOver(Path directory, Set<NodeName> others) throws IOException {
        Files.createDirectories(directory);
        String lines = others.stream().map(node -> node + "\n").sorted().collect(Collectors.joining());
        AtomicFile.replace(directory.resolve(TAKEN_OVER_FILE), lines.getBytes(StandardCharsets.UTF_8));
    }

    /// Records this node as the location of home directories that are on its disk but still listed under another
    /// node name. This happens after a rename or a restore. Call this method at startup.
    /// @param isCopied true if this disk is a clone of another node's disk. The home directories then still belong
    ///     to the original node
    public void followRenames(Path directory, boolean isCopied) throws IOException {
        Files.createDirectories(directory);
        Set<NodeName> lastName = names(directory.resolve(NAME_FILE));
        Set<NodeName> formerNames = new HashSet<>(names(directory.resolve(TAKEN_OVER_FILE)));
        if (!isCopied) formerNames.addAll(lastName);
        formerNames.remove(me);
        for (Map.Entry<Owner, Entry> home : stored().entries().entrySet()) {
            Entry before = home.getValue();
            if (formerNames.contains(before.node()))
                records.update(
                        home.getKey().value(),
                        _ -> HomeRecord.of(new Entry(me, before.version() + 1, before.account())));
        }
        if (!formerNames.isEmpty())
            log.info(
                    "updated the recorded location of home directories to this node's new name from={} to={}",
                    formerNames,
                    me);
        if (!lastName.equals(Set.of(me)))
            AtomicFile.replace(directory.resolve(NAME_FILE), (me + "\n").getBytes(StandardCharsets.UTF_8));
        Files.deleteIfExists(directory.resolve(TAKEN_OVER_FILE));
    }

    private static Set<NodeName> names(Path file) throws IOException {
        if (Files.notExists(file)) return Set.of();
        try {
            return Files.readAllLines(file).stream().map(NodeName::new).collect(Collectors.toSet());
        } catch (IllegalArgumentException damaged) {
            throw new IOException(file + " must contain node names; correct the file or delete it", damaged);
        }
    }

    @Override
    public HomeLocations locations() {
        return all();
    }

    @Override
    public Optional<Entry> entry(Owner user) {
        return storedEntry(user).filter(entry -> isCurrent(user, entry));
    }

    @Override
    public Optional<Entry> origin(Owner user) {
        return entry(user).map(current -> history.originOf(user, current));
    }

    public Optional<NodeName> of(Owner user) {
        return entry(user).map(Entry::node);
    }

    public boolean isHere(Owner user) {
        return of(user).filter(me::equals).isPresent();
    }

    /// Returns the locations of the current users' homes.
    public HomeLocations all() {
        Map<Owner, Entry> entries = new HashMap<>(stored().entries());
        entries.entrySet().removeIf(home -> !isCurrent(home.getKey(), home.getValue()));
        return new HomeLocations(entries);
    }

    /// Returns all stored locations, including those of accounts that no longer exist.
    public HomeLocations stored() {
        return HomeRecord.locations(records.all());
    }

    /// Returns whether the node is the last recorded location for the copy's account, which may have been removed.
    public boolean hadHome(NodeName node, StoredCopy copy) {
        return storedEntry(copy.user())
                .filter(last -> last.node().equals(node)
                        && last.account().equals(copy.label().account()))
                .isPresent();
    }

    /// Returns a number that increases whenever a stored location changes.
    public long version() {
        return records.version();
    }

    private Optional<Entry> storedEntry(Owner user) {
        return records.get(user.value()).map(HomeRecord::entry);
    }

    private boolean isCurrent(Owner user, Entry entry) {
        return owners.of(user, entry.account()) != Ownership.GONE;
    }

    /// Merges home directory locations that did not arrive through the replicated store. An entry may lack an
    /// account. If this node already knows the entry, the known account is kept. Otherwise the entry gets the
    /// account that has the user name now.
    public void merge(HomeLocations others) {
        Map<String, HomeRecord> received = new HashMap<>();
        others.entries().forEach((user, entry) -> {
            Optional<AccountId> account = entry.account()
                    .or(() -> storedEntry(user)
                            .filter(known -> known.version() == entry.version()
                                    && known.node().equals(entry.node()))
                            .flatMap(Entry::account))
                    .or(() -> owners.current(user));
            received.put(user.value(), HomeRecord.of(new Entry(entry.node(), entry.version(), account)));
        });
        records.merge(received);
    }

    /// Records that the user's home directory is now on this node. The files are already here, so the record takes
    /// effect even if a full disk prevents saving it.
    /// @throws IOException if the cluster has reached its limit of home directories
    Entry claim(Owner user) throws IOException {
        if (records.all().size() == MAX_WITH_OLDER_NODES && storedEntry(user).isEmpty() && hasLowerLimit())
            throw new IOException("the cluster has reached the limit of " + MAX_WITH_OLDER_NODES
                    + " home directories for Carrel 0.17.0; upgrade all nodes");
        return records.enforce(user.value(), known -> {
                    long version = known.map(HomeRecord::version).orElse(0L) + 1;
                    return HomeRecord.of(new Entry(me, version, owners.current(user)));
                })
                .entry();
    }

    /// Gives the home to another node. The record is saved first, so that this node does not use the home again even
    /// after a power cut.
    /// @param current the location at the start of the move
    /// @throws IOException if the location has changed since, or the disk is full
    Entry handOver(Owner user, Entry current, NodeName to) throws IOException {
        if (!entry(user).equals(Optional.of(current)))
            throw new IOException("the home directory of " + user + " has a new location");
        Entry next = new Entry(to, current.version() + 1, current.account());
        records.update(user.value(), _ -> HomeRecord.of(next));
        if (!storedEntry(user).equals(Optional.of(next)))
            throw new IOException("the home directory of " + user + " has a new location");
        return next;
    }

    public MoveHistory history() {
        return history;
    }

    /// @param listener must not block
    void onChange(Runnable listener) {
        records.subscribe((_, _) -> listener.run());
    }

    NodeName me() {
        return me;
    }

    HomeOwners owners() {
        return owners;
    }
}
