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
import java.util.stream.Stream;
import org.carrel.auth.Account;
import org.carrel.auth.UserDirectory;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.file.UserLines;
import org.carrel.auth.file.UsersFile;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.NameHistory;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.Subject;
import org.carrel.domain.user.UserId;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.Troubles;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;

/// The user registry: all accounts that are not in a users file, and which account has which name. Removed accounts
/// are never forgotten, so that a newcomer with the same name can be told apart from them. Reading never blocks.
public final class UserRegister implements UserDirectory, Accounts, Troubles {
    public static final int USERS_MOST = 100_000;

    private static final int NEARLY_FULL = USERS_MOST / 10 * 9;
    /// Belongings can be handed over again when their new owner is removed.
    private static final int MAX_HAND_OVERS = 16;

    /// By account ID. Agents need the groups for quotas and idle rules.
    private static final RecordType<RegisteredUser> USERS = RecordType.of(
                    "users", RegisteredUser.class, RegisteredUser::merged, USERS_MOST)
            .readByAgentsAs(RegisteredUser::withoutSecrets)
            .validIf((id, user) -> id.equals(user.id().value()));
    /// The generation of each name that was seen in a users file.
    private static final RecordType<Integer> FILE_USERS = RecordType.of(
                    "file-users", Integer.class, Math::max, USERS_MOST)
            .readBy(NodeGroup.ALL_NODES)
            .validIf((name, _) -> UserId.isWellFormed(name));
    /// By the ID of the removed account.
    private static final RecordType<HandOver> HAND_OVERS = RecordType.of(
                    "hand-overs", HandOver.class, HandOver::merged, USERS_MOST)
            .readBy(NodeGroup.ALL_NODES);

    private final InstantSource clock;
    private final ReplicatedMap<RegisteredUser> users;
    private final ReplicatedMap<Integer> fileUsers;
    private final ReplicatedMap<HandOver> handOvers;
    private final UserProfiles profiles;
    private final Map<UserId, NameHistory> histories = new ConcurrentHashMap<>();
    private final Map<UserId, Entry> byName = new ConcurrentHashMap<>();
    private final Map<Subject, Set<AccountId>> bySubject = new ConcurrentHashMap<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final AtomicLong version = new AtomicLong();
    /// Held while the indexes change. It is taken under a map's lock, so nothing may be written while it is held.
    private final Object indexing = new Object();

    /// @param account present while the user may sign in
    private record Entry(RegisteredUser user, Optional<Account> account) {}

    record HandOver(Latest<AccountId> heir) {
        HandOver merged(HandOver other) {
            return new HandOver(heir.merged(other.heir));
        }
    }

    public UserRegister(ReplicatedStore store, InstantSource clock) throws IOException {
        this.clock = clock;
        users = store.map(USERS);
        fileUsers = store.map(FILE_USERS);
        handOvers = store.map(HAND_OVERS);
        profiles = new UserProfiles(store);
        users.subscribe((_, user) -> index(user));
        fileUsers.subscribe((name, generation) -> indexFileUser(new UserId(name), generation));
        handOvers.subscribe((_, _) -> changed());
    }

    @Override
    public Optional<Account> find(Owner user) {
        return Optional.ofNullable(byName.get(user)).flatMap(Entry::account);
    }

    /// Also for a disabled user, whose sessions keep running under the same rules.
    @Override
    public Set<String> groupsOf(Owner user) {
        return Optional.ofNullable(byName.get(user))
                .map(it -> it.user().groups())
                .orElse(Set.of());
    }

    /// The account that has this name, or that had it last and was removed.
    public Optional<RegisteredUser> user(UserId name) {
        return Optional.ofNullable(byName.get(name)).map(Entry::user);
    }

    /// Two gateways can give one person two names during a partition. The account that was created first is used.
    Optional<RegisteredUser> user(Subject subject) {
        return bySubject.getOrDefault(subject, Set.of()).stream()
                .flatMap(id -> currentNameOf(id).flatMap(this::user).stream())
                .filter(it -> it.subject().equals(Optional.of(subject)))
                .min(Comparator.comparing(RegisteredUser::since).thenComparing(RegisteredUser::id));
    }

    /// All users that were not removed, sorted by name.
    public List<RegisteredUser> list() {
        return byName.values().stream()
                .map(Entry::user)
                .filter(it -> !it.isRemoved())
                .sorted(Comparator.comparing(RegisteredUser::user))
                .toList();
    }

    /// For users who sign in with a password in Carrel.
    public Optional<UserLines.Entry> byPassword(UserId name) {
        return Optional.ofNullable(byName.get(name))
                .flatMap(entry -> entry.account()
                        .flatMap(account -> entry.user()
                                .administered()
                                .passwordHash()
                                .map(hash -> new UserLines.Entry(account, new PasswordHash(hash)))));
    }

    public NameHistory historyOf(UserId name) {
        return histories.getOrDefault(name, NameHistory.unused(name));
    }

    UserProfiles profiles() {
        return profiles;
    }

    @Override
    public Optional<String> realNameOf(AccountId account) {
        return Optional.of(profiles.of(account).name()).filter(name -> !name.isEmpty());
    }

    /// The stored records, by account ID.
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
        AccountId owner = account;
        for (int step = 0; step < MAX_HAND_OVERS && isRemoved(owner); step++) {
            Optional<AccountId> heir = heirOf(owner);
            if (heir.isEmpty()) break;
            owner = heir.get();
        }
        return currentNameOf(owner);
    }

    private Optional<UserId> currentNameOf(AccountId account) {
        return historyOf(account.firstName()).currentNameOf(account, histories::containsKey);
    }

    @Override
    public boolean isRemoved(AccountId account) {
        return historyOf(account.firstName()).isRemoved(account);
    }

    @Override
    public long version() {
        return version.get();
    }

    @Override
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public void noteUsed(Collection<UserId> names) {
        noteUsersOutsideRegistry(
                names.stream().filter(name -> user(name).isEmpty()).toList());
    }

    /// Keeps the accounts of the users file's users up to date. A name in the file can outlive a registered account.
    public void follow(UsersFile file) {
        file.onChange(() -> noteUsersOutsideRegistry(
                file.accounts().stream().map(Account::user).toList()));
        users.subscribe((_, user) -> {
            if (user.isRemoved() && file.find(user.user()).isPresent()) noteUsersOutsideRegistry(List.of(user.user()));
        });
    }

    /// Records that these names have been in use, so that a newcomer who gets one later inherits nothing. Every node
    /// computes the same records for the same names.
    public void noteUsersOutsideRegistry(Collection<UserId> names) {
        Map<String, Integer> generations = new HashMap<>();
        for (UserId name : names)
            if (user(name).map(RegisteredUser::isRemoved).orElse(true))
                generations.put(name.value(), historyOf(name).generationInUsersFile());
        fileUsers.merge(generations);
    }

    /// An account for somebody who inherits nothing from earlier users of the name. It is stored by [#replace].
    RegisteredUser newcomer(UserId name, Optional<Subject> subject) {
        int generation = historyOf(name).nextGeneration();
        Instant since = NewAccountIds.creationTime(clock.instant(), writer().hashCode());
        return RegisteredUser.of(NewAccountIds.of(name, generation, since, subject), generation, since, subject);
    }

    /// The account of a user of a users file, with the ID that the user already has. It is stored by [#replace].
    RegisteredUser fromUsersFile(UserId name) {
        int generation = historyOf(name).generationInUsersFile();
        return RegisteredUser.of(
                AccountId.derived(name, generation),
                generation,
                clock.instant().truncatedTo(ChronoUnit.MILLIS),
                Optional.empty());
    }

    boolean isFull() {
        return users.all().size() >= USERS_MOST;
    }

    String writer() {
        return users.writer();
    }

    /// Stores a change even if the disk is full, and returns when the other nodes have it or do not respond.
    /// @param before the account that had the name when the change was made
    /// @return false if that account has changed meanwhile; the caller must look again
    boolean replace(Optional<RegisteredUser> before, RegisteredUser after) throws IOException {
        long versionBefore = version();
        // The map's own lock also keeps out changes from other nodes.
        synchronized (users) {
            if (!user(after.user()).equals(before)) return false;
            boolean isNew = users.get(after.id().value()).isEmpty();
            if (isNew && after.subject().flatMap(this::user).isPresent()) return false;
            users.enforce(after.id().value(), _ -> after);
        }
        if (version() != versionBefore) users.awaitReplication();
        return true;
    }

    /// The last removed account with this name whose belongings nobody owns.
    Optional<AccountId> lastAbandoned(UserId name) {
        return Stream.concat(
                        user(name).map(RegisteredUser::id).stream(),
                        historyOf(name).allIds())
                .filter(id -> isRemoved(id) && nameOf(id).isEmpty())
                .findFirst();
    }

    void handOver(AccountId removed, AccountId heir) throws IOException {
        handOvers.update(
                removed.value(),
                known -> new HandOver(known.map(it -> it.heir().set(heir, writer()))
                        .orElseGet(() -> new Latest<>(1, writer(), heir))));
        handOvers.awaitReplication();
    }

    private Optional<AccountId> heirOf(AccountId removed) {
        AccountId id = historyOf(removed.firstName())
                .find(removed)
                .map(RegisteredUser::id)
                .orElse(removed);
        return handOvers.get(id.value()).map(it -> it.heir().value());
    }

    private void index(RegisteredUser stored) {
        boolean matters;
        synchronized (indexing) {
            stored.subject()
                    .ifPresent(subject -> bySubject
                            .computeIfAbsent(subject, _ -> ConcurrentHashMap.newKeySet())
                            .add(stored.id()));
            matters = index(historyOf(stored.id().firstName()).with(stored));
        }
        if (matters) changed();
    }

    /// @return whether anything has changed that decides about access
    private boolean index(NameHistory history) {
        UserId name = history.name();
        Optional<UserId> displaced = user(name).map(it -> it.id().firstName()).filter(first -> !first.equals(name));
        List<RegisteredUser> renamedBefore = historyOf(name).renamed(histories::containsKey);
        histories.put(name, history);
        if (displaced.isPresent()) byName.remove(name);
        boolean matters = history.holder().map(this::indexByName).orElse(false);
        for (RegisteredUser renamed : history.renamed(histories::containsKey)) matters |= indexByName(renamed);
        for (RegisteredUser renamed : renamedBefore)
            if (renamed.id().equals(history.holder().orElseThrow().id())) byName.remove(renamed.user());
        // An account that had this name only because of a conflict gets another suffix.
        if (displaced.isPresent()) matters |= index(historyOf(displaced.get()));
        return matters;
    }

    /// @return whether anything has changed that decides about access
    private boolean indexByName(RegisteredUser user) {
        Entry now = new Entry(user, user.isActive() ? Optional.of(account(user)) : Optional.empty());
        Entry before = byName.put(user.user(), now);
        return before == null
                || !before.account().equals(now.account())
                || !before.user().id().equals(user.id())
                || !before.user().administered().equals(user.administered());
    }

    private void indexFileUser(UserId name, int generation) {
        synchronized (indexing) {
            index(historyOf(name).inUsersFile(generation));
        }
        changed();
    }

    private void changed() {
        version.incrementAndGet();
        listeners.forEach(Runnable::run);
    }

    /// The stamp ties a sign-in to the account, because a password hash has a random salt. Earlier versions compute
    /// the same stamp.
    static Account account(RegisteredUser user) {
        String credential = user.subject()
                .map(subject -> user.generation() + " " + subject.provider() + " " + subject.id())
                .orElse(user.administered().passwordHash().orElse(""));
        return new Account(user.user(), user.groups(), Account.stampOf(credential));
    }

    @Override
    public List<Trouble> present() {
        List<Trouble> problems = new ArrayList<>();
        for (RegisteredUser user : list())
            if (!user.user().equals(user.id().firstName()) && problems.size() < Troubles.MOST)
                problems.add(new Trouble(
                        "users",
                        "two users were created with the name " + user.id().firstName()
                                + " while nodes could not reach each other; one of the two users is now named "
                                + user.user(),
                        "inform the renamed user. To use a different name, remove the"
                                + " renamed user, add a new user, and run `carrel user hand-over " + user.user()
                                + " NEW_USER`"));
        if (users.all().size() >= NEARLY_FULL)
            problems.add(new Trouble(
                    "users",
                    users.all().size() + " users are in the user registry, and the limit is " + USERS_MOST,
                    "remove users who no longer need access"));
        return problems;
    }
}
