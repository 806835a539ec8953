package org.carrel.auth.registry;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.carrel.auth.Account;
import org.carrel.auth.UserDirectory;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.file.UsersFile;
import org.carrel.auth.file.UsersFileContent;
import org.carrel.auth.identity.Accounts;
import org.carrel.auth.identity.Possessions;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.replication.Edited;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.NameHistory;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.Subject;
import org.carrel.domain.user.UserId;
import org.jspecify.annotations.Nullable;

/// Stores all accounts that are not in a users file, and maps user names to accounts. Removed accounts are kept
/// forever, so that they can be distinguished from a new user with the same name. Reads never block.
public final class UserRegistry implements UserDirectory, Accounts, AlertSource {
    private static final AlertType NAME_CONFLICT = AlertType.warning(
                    "users.name-conflict",
                    "two users were created with the name {name} while nodes could not reach"
                            + " each other; one of the two users is now named {user}",
                    "inform the renamed user. To use a different name, remove the renamed user, add a"
                            + " new user, and run `carrel user hand-over {user} NEW_USER`")
            .per("user")
            .clusterWide();

    public static final int MAX_USERS = 100_000;

    /// The maximum number of successive transfers of a removed user's files and apps. A further transfer can occur
    /// when the recipient is also removed.
    private static final int MAX_HAND_OVERS = 16;

    /// The users, keyed by account ID. Agents receive them too, because quotas and idle rules depend on groups.
    private static final RecordType<RegisteredUser> USERS = RecordType.of(
                    "users", RegisteredUser.class, RegisteredUser::merged, MAX_USERS)
            .readByAgentsAs(RegisteredUser::withoutSecrets)
            .validIf((id, user) -> id.equals(user.id().value()));
    /// The account generation of each name that was seen in a users file. The generation distinguishes successive
    /// users who have the same name.
    private static final RecordType<Integer> FILE_USERS = RecordType.of(
                    "file-users", Integer.class, Math::max, MAX_USERS)
            .readBy(NodeGroup.ALL_NODES)
            .validIf((name, _) -> UserId.isWellFormed(name));
    /// The transfers of files and apps, keyed by the ID of the removed account.
    private static final RecordType<HandOver> HAND_OVERS = RecordType.of(
                    "hand-overs", HandOver.class, HandOver::merged, MAX_USERS)
            .readBy(NodeGroup.ALL_NODES);
    /// The deleted storage, keyed by its owner. The value is always true.
    private static final RecordType<Boolean> DELETED_STORAGE = RecordType.of(
                    "deleted-storage", Boolean.class, Boolean::logicalOr, MAX_USERS)
            .readBy(NodeGroup.ALL_NODES);

    private final InstantSource clock;
    private final ReplicatedMap<RegisteredUser> users;
    private final ReplicatedMap<Integer> fileUsers;
    private final ReplicatedMap<HandOver> handOvers;
    private final ReplicatedMap<Boolean> deletedStorage;
    private final UserProfiles profiles;
    private final Map<UserId, NameHistory> histories = new ConcurrentHashMap<>();
    private final Map<UserId, Entry> byName = new ConcurrentHashMap<>();
    private final Map<Subject, Set<AccountId>> bySubject = new ConcurrentHashMap<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final AtomicLong version = new AtomicLong();
    /// Guards changes to the indexes. The lock order is a replicated map's lock first, then this lock. A thread
    /// that holds this lock must therefore not write to any replicated map.
    private final Object indexLock = new Object();

    /// @param account the account, or empty if the user is not allowed to sign in
    private record Entry(RegisteredUser user, Optional<Account> account) {}

    /// @param ownedOnly true if the heir gets only what the account owned. COMPAT(0.17.0): Null if the heir takes the
    ///     account's place in everything, as in all records of Carrel 0.17.0 and earlier
    record HandOver(Latest<AccountId> heir, @Nullable Boolean ownedOnly) implements Edited {
        HandOver merged(HandOver other) {
            return new HandOver(heir.merged(other.heir), includesGrants() ? other.ownedOnly : ownedOnly);
        }

        boolean includesGrants() {
            return ownedOnly == null;
        }

        @Override
        public Map<String, Latest<?>> editedFields() {
            return Map.of("hand-over", heir);
        }
    }

    public UserRegistry(ReplicatedStore store, InstantSource clock) throws IOException {
        this.clock = clock;
        users = store.map(USERS);
        fileUsers = store.map(FILE_USERS);
        handOvers = store.map(HAND_OVERS);
        deletedStorage = store.map(DELETED_STORAGE);
        profiles = new UserProfiles(store);
        users.subscribe((_, user) -> index(user));
        fileUsers.subscribe((name, generation) -> indexFileUser(new UserId(name), generation));
        deletedStorage.subscribe((_, _) -> notifyListeners());
        handOvers.subscribe((_, _) -> notifyListeners());
    }

    @Override
    public Optional<Account> find(Owner user) {
        return Optional.ofNullable(byName.get(user)).flatMap(Entry::account);
    }

    /// Returns the user's groups, even if the user is disabled. A disabled user's sessions keep running, and the
    /// groups' rules still apply to them.
    @Override
    public Set<String> groupsOf(Owner user) {
        return Optional.ofNullable(byName.get(user))
                .map(it -> it.user().groups())
                .orElse(Set.of());
    }

    /// Returns the account that has this name, or else the removed account that had the name last.
    public Optional<RegisteredUser> user(UserId name) {
        return Optional.ofNullable(byName.get(name)).map(Entry::user);
    }

    /// Returns the account of a provider's user. During a partition, two gateways can create differently named
    /// accounts for one person. In that case, the older account is returned.
    Optional<RegisteredUser> user(Subject subject) {
        return bySubject.getOrDefault(subject, Set.of()).stream()
                .flatMap(id -> currentNameOf(id).flatMap(this::user).stream())
                .filter(it -> it.subject().equals(Optional.of(subject)))
                .min(Comparator.comparing(RegisteredUser::since).thenComparing(RegisteredUser::id));
    }

    /// Returns whether an administrator has disabled the user. This also applies to the user's line in a users file.
    boolean isDisabled(UserId name) {
        return user(name)
                .filter(it -> it.administered().state() == RegisteredUser.State.DISABLED)
                .isPresent();
    }

    /// Returns all users that have not been removed, sorted by name.
    public List<RegisteredUser> list() {
        return byName.values().stream()
                .map(Entry::user)
                .filter(it -> !it.isRemoved())
                .sorted(Comparator.comparing(RegisteredUser::user))
                .toList();
    }

    /// Returns the account and its password hash, if the user is active and has a password in Carrel.
    public Optional<UsersFileContent.Entry> passwordEntry(UserId name) {
        return Optional.ofNullable(byName.get(name))
                .flatMap(entry -> entry.account()
                        .flatMap(account -> entry.user()
                                .administered()
                                .passwordHash()
                                .map(hash -> new UsersFileContent.Entry(account, new PasswordHash(hash)))));
    }

    public NameHistory historyOf(UserId name) {
        return histories.getOrDefault(name, NameHistory.unused(name));
    }

    /// Returns the email address from a class list, or an empty string. Only gateways know it.
    public String emailOf(AccountId account) {
        return profiles.of(account).email();
    }

    /// Returns the user who has this address in a class list. The oldest account wins, so that a later import
    /// cannot take an address away.
    public Optional<UserId> nameByListedAddress(String address) {
        return profiles.accountsWith(address)
                .flatMap(id -> currentNameOf(id).flatMap(this::user).stream())
                .min(Comparator.comparing(RegisteredUser::since).thenComparing(RegisteredUser::id))
                .map(RegisteredUser::user);
    }

    UserProfiles profiles() {
        return profiles;
    }

    @Override
    public Optional<String> realNameOf(AccountId account) {
        return Optional.of(profiles.of(account).name()).filter(name -> !name.isEmpty());
    }

    /// Returns the stored records, keyed by account ID.
    public ReplicatedMap<RegisteredUser> records() {
        return users;
    }

    @Override
    public AccountId idOf(UserId name) {
        return user(name)
                .filter(it -> !it.isRemoved())
                .map(RegisteredUser::id)
                .orElseGet(() -> historyOf(name).currentId());
    }

    @Override
    public AccountId idAt(UserId name, Instant time) {
        return historyOf(name).idAt(time);
    }

    @Override
    public Optional<UserId> nameOf(AccountId account) {
        if (account.storageOwner().isPresent()) return Optional.empty();
        return currentNameOf(withHeirs(account, HandOver::includesGrants).getLast());
    }

    @Override
    public Optional<UserId> ownerOf(AccountId account) {
        if (account.storageOwner().isPresent()) return Optional.empty();
        return currentNameOf(withHeirs(account, _ -> true).getLast());
    }

    @Override
    public Optional<AccountId> formerAccountOf(UserId name) {
        return historyOf(name)
                .allIds()
                .filter(id -> !id.equals(idOf(name)) && !isAccountOf(name, id))
                .findFirst();
    }

    /// Returns the account, followed by its successive heirs.
    private List<AccountId> withHeirs(AccountId account, Predicate<HandOver> counts) {
        List<AccountId> chain = new ArrayList<>(List.of(account));
        while (chain.size() <= MAX_HAND_OVERS && isRemoved(chain.getLast())) {
            Optional<HandOver> next =
                    handOvers.get(storedIdOf(chain.getLast()).value()).filter(counts);
            if (next.isEmpty()) break;
            chain.add(next.get().heir().value());
        }
        return chain;
    }

    Possessions.Leaver leaver(AccountId removed) {
        return new Possessions.Leaver(
                id -> leadsTo(id, removed, HandOver::includesGrants), id -> leadsTo(id, removed, _ -> true));
    }

    private boolean leadsTo(AccountId account, AccountId heir, Predicate<HandOver> counts) {
        return withHeirs(account, counts).stream().map(this::storedIdOf).anyMatch(heir::equals);
    }

    private Optional<UserId> currentNameOf(AccountId account) {
        return historyOf(account.originalName()).currentNameOf(account, histories::containsKey);
    }

    @Override
    public boolean isRemoved(AccountId account) {
        return historyOf(account.originalName()).isRemoved(account);
    }

    @Override
    public long version() {
        return version.get();
    }

    @Override
    public boolean isDeletedStorage(Owner owner) {
        return deletedStorage.get(owner.value()).orElse(false);
    }

    /// Makes all nodes set the storage aside, like the home of a removed user. This also works on a full disk.
    public void deleteStorage(Owner owner) throws IOException {
        deletedStorage.enforce(owner.value(), _ -> true);
        deletedStorage.awaitReplication();
    }

    @Override
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public void noteUsed(Collection<UserId> names) {
        recordUsersOutsideRegistry(
                names.stream().filter(name -> user(name).isEmpty()).toList());
    }

    /// Marks the names in the users file as used, now and whenever the file changes. If a registered account is
    /// removed while its name is still in the file, the name is marked at that point.
    public void follow(UsersFile file) {
        file.onChange(() -> recordUsersOutsideRegistry(
                file.accounts().stream().map(Account::user).toList()));
        users.subscribe((_, user) -> {
            if (user.isRemoved() && file.find(user.user()).isPresent())
                recordUsersOutsideRegistry(List.of(user.user()));
        });
    }

    /// Records that these names have been in use, so that a later user with the same name inherits nothing. Every
    /// node computes the same records for the same names.
    public void recordUsersOutsideRegistry(Collection<UserId> names) {
        Map<String, Integer> generations = new HashMap<>();
        for (UserId name : names)
            if (user(name).map(RegisteredUser::isRemoved).orElse(true))
                generations.put(name.value(), historyOf(name).generationInUsersFile());
        fileUsers.merge(generations);
    }

    /// Returns a new account that inherits nothing from earlier users of the name. Call [#replace] to store it.
    RegisteredUser newAccount(UserId name, Optional<Subject> subject) {
        int generation = historyOf(name).nextGeneration();
        Instant since = NewAccountIds.creationTime(clock.instant(), writer().hashCode());
        return RegisteredUser.of(NewAccountIds.of(name, generation, since, subject), generation, since, subject);
    }

    /// Returns an account for a user from a users file, with the ID that the user already has. Call [#replace] to
    /// store it.
    RegisteredUser fromUsersFile(UserId name) {
        int generation = historyOf(name).generationInUsersFile();
        return RegisteredUser.of(
                AccountId.derived(name, generation),
                generation,
                clock.instant().truncatedTo(ChronoUnit.MILLIS),
                Optional.empty());
    }

    boolean isFull() {
        return users.all().size() >= MAX_USERS;
    }

    String writer() {
        return users.writer();
    }

    Instant now() {
        return clock.instant();
    }

    /// Applies a change even if the disk is full, and waits until every responding node has received it.
    /// @param before the account that had the name when the caller prepared the change
    /// @return false if that account has changed in the meantime, in which case the caller must read it again
    boolean replace(Optional<RegisteredUser> before, RegisteredUser after) throws IOException {
        long versionBefore = version();
        // Holding the map's own lock also blocks changes from other nodes.
        synchronized (users) {
            if (!user(after.user()).equals(before)) return false;
            boolean isNew = users.get(after.id().value()).isEmpty();
            if (isNew && after.subject().flatMap(this::user).isPresent()) return false;
            users.enforce(after.id().value(), _ -> after);
        }
        if (version() != versionBefore) users.awaitReplication();
        return true;
    }

    /// Returns the most recently removed account that had this name. Accounts whose files and apps already have a
    /// new owner are skipped.
    Optional<AccountId> lastAbandoned(UserId name) {
        return Stream.concat(
                        user(name).map(RegisteredUser::id).stream(),
                        historyOf(name).allIds())
                .filter(id -> isRemoved(id) && ownerOf(id).isEmpty())
                .findFirst();
    }

    /// Gives what the account owned to another person.
    void handOver(AccountId removed, AccountId heir) throws IOException {
        recordHeir(removed, heir, true);
    }

    /// Lets another account of the same person take the removed account's place in everything.
    void continueAs(AccountId removed, AccountId next) throws IOException {
        recordHeir(removed, next, null);
    }

    private void recordHeir(AccountId removed, AccountId heir, @Nullable Boolean ownedOnly) throws IOException {
        handOvers.update(
                removed.value(),
                known -> new HandOver(
                        known.map(it -> it.heir().setAt(clock.instant(), heir, writer()))
                                .orElseGet(() -> Latest.firstAt(clock.instant(), heir, writer())),
                        ownedOnly));
        handOvers.awaitReplication();
    }

    /// Resolves an ID that was derived before the account existed.
    private AccountId storedIdOf(AccountId id) {
        return historyOf(id.originalName()).find(id).map(RegisteredUser::id).orElse(id);
    }

    private void index(RegisteredUser stored) {
        boolean affectsAccess;
        synchronized (indexLock) {
            stored.subject()
                    .ifPresent(subject -> bySubject
                            .computeIfAbsent(subject, _ -> ConcurrentHashMap.newKeySet())
                            .add(stored.id()));
            affectsAccess = index(historyOf(stored.id().originalName()).with(stored));
        }
        if (affectsAccess) notifyListeners();
    }

    /// Updates the indexes, and returns whether the change affects access control.
    private boolean index(NameHistory history) {
        UserId name = history.name();
        Optional<UserId> displaced =
                user(name).map(it -> it.id().originalName()).filter(first -> !first.equals(name));
        List<RegisteredUser> renamedBefore = historyOf(name).renamed(histories::containsKey);
        histories.put(name, history);
        if (displaced.isPresent()) byName.remove(name);
        boolean affectsAccess = history.holder().map(this::indexByName).orElse(false);
        for (RegisteredUser renamed : history.renamed(histories::containsKey)) affectsAccess |= indexByName(renamed);
        for (RegisteredUser renamed : renamedBefore)
            if (renamed.id().equals(history.holder().orElseThrow().id())) byName.remove(renamed.user());
        // An account that was renamed to this name to resolve a conflict must now get a different suffix.
        if (displaced.isPresent()) affectsAccess |= index(historyOf(displaced.get()));
        return affectsAccess;
    }

    /// Updates the name index, and returns whether the change affects access control.
    private boolean indexByName(RegisteredUser user) {
        Entry now = new Entry(user, user.isActive() ? Optional.of(account(user)) : Optional.empty());
        Entry before = byName.put(user.user(), now);
        return before == null
                || !before.account().equals(now.account())
                || !before.user().id().equals(user.id())
                || before.user().mustSignInAgain() != user.mustSignInAgain()
                || !before.user().administered().equals(user.administered());
    }

    private void indexFileUser(UserId name, int generation) {
        synchronized (indexLock) {
            index(historyOf(name).inUsersFile(generation));
        }
        notifyListeners();
    }

    private void notifyListeners() {
        version.incrementAndGet();
        listeners.forEach(Runnable::run);
    }

    /// COMPAT(c597d6f5): Builds the user's `Account`, with the same stamp that earlier Carrel versions compute.
    ///
    /// The stamp keeps a sign-in from being valid for a later account with the same name. Even the same password
    /// gives a different stamp, because each password hash has a random salt.
    static Account account(RegisteredUser user) {
        String credential = user.subject()
                .map(subject -> user.generation() + " " + subject.provider() + " " + subject.id())
                .orElse(user.administered().passwordHash().orElse(""));
        return new Account(user.user(), user.groups(), Account.stampOf(credential));
    }

    @Override
    public List<Alert> activeAlerts() {
        List<Alert> problems = new ArrayList<>();
        for (RegisteredUser user : list())
            if (!user.user().equals(user.id().originalName()) && problems.size() < AlertSource.MAX_ALERTS)
                problems.add(NAME_CONFLICT.with("name", user.id().originalName(), "user", user.user()));
        return problems;
    }
}
