package org.carrel.auth.register;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.auth.Account;
import org.carrel.auth.NewsLog;
import org.carrel.auth.UserDirectory;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.file.UserLines;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.Subject;
import org.carrel.domain.user.UserId;
import org.carrel.port.News;
import org.carrel.port.SharedUsers;
import org.carrel.port.Troubles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// All users whom no file names, whole on every node: in memory, in one file, and told to the others. At most
/// `USERS_MOST`, removed ones among them. Nobody is forgotten by time: their files stay too, and a name that was free
/// again would lead its next owner to them.
public final class UserRegister implements UserDirectory, SharedUsers, Troubles, AutoCloseable {
    public static final int USERS_MOST = 100_000;
    private static final Logger LOG = LoggerFactory.getLogger(UserRegister.class);
    private static final int CROWDED = USERS_MOST / 10 * 9;
    /// A node that follows has heard a change in a few ms; one that has just died is waited for so long.
    private static final Duration TOLD = Duration.ofSeconds(1);

    private final InstantSource clock;
    private final Duration patience;
    private final NewsLog<RegisteredUser> log;
    private final Followers followers = new Followers();
    private final Map<UserId, Entry> users = new ConcurrentHashMap<>();
    private final Map<Subject, UserId> bySubject = new ConcurrentHashMap<>();
    private final RegisterFile file;
    private volatile long version;

    /// @param account while somebody may come in as this user
    private record Entry(RegisteredUser user, Optional<Account> account) {}

    private UserRegister(Path file, InstantSource clock, Duration patience) throws IOException {
        this.clock = clock;
        this.patience = patience;
        this.log = new NewsLog<>(clock);
        this.file = RegisterFile.open(file, this::keep);
        users.values().forEach(it -> tell(it.user()));
    }

    /// @param directory where a file `register` is, or will be
    public static UserRegister open(Path directory, InstantSource clock) throws IOException {
        return open(directory, clock, TOLD);
    }

    /// @param patience with other nodes that have followed and don't ask on
    public static UserRegister open(Path directory, InstantSource clock, Duration patience) throws IOException {
        return new UserRegister(directory.resolve("register"), clock, patience);
    }

    @Override
    public Optional<Account> find(Owner user) {
        return Optional.ofNullable(users.get(user)).flatMap(Entry::account);
    }

    /// Also of somebody who is out: their sessions run on, by the same rules.
    @Override
    public Set<String> groupsOf(Owner user) {
        return Optional.ofNullable(users.get(user))
                .filter(it -> !it.user().isRemoved())
                .map(it -> it.user().groups())
                .orElse(Set.of());
    }

    @Override
    public long version() {
        return version;
    }

    /// also somebody who was removed
    public Optional<RegisteredUser> user(UserId name) {
        return Optional.ofNullable(users.get(name)).map(Entry::user);
    }

    /// Whoever that is here by now.
    Optional<RegisteredUser> user(Subject subject) {
        return Optional.ofNullable(bySubject.get(subject)).flatMap(this::user).filter(it -> !it.isRemoved());
    }

    /// All that weren't removed, by name.
    public List<RegisteredUser> list() {
        return users.values().stream()
                .map(Entry::user)
                .filter(it -> !it.isRemoved())
                .sorted((one, other) -> one.user().compareTo(other.user()))
                .toList();
    }

    boolean isFull() {
        return users.size() >= USERS_MOST;
    }

    /// For the next change of a user: higher than all that are known, and as late as it is, so that of two changes in
    /// places that don't hear each other the later one counts.
    long nextRevision(Optional<RegisteredUser> present) {
        long known = present.map(RegisteredUser::revision).orElse(0L);
        return Math.max(clock.millis(), known + 1);
    }

    /// Returns when the other nodes know it too, or don't answer.
    /// @param before what the change was made of
    /// @return false when that has changed meanwhile: the caller looks again
    boolean replace(Optional<RegisteredUser> before, RegisteredUser after) throws IOException, InterruptedException {
        long position;
        boolean changed;
        synchronized (this) {
            if (!user(after.user()).equals(before)) return false;
            Optional<RegisteredUser> same = after.subject().flatMap(this::user);
            if (same.filter(it -> !it.user().equals(after.user())).isPresent()) return false;
            Optional<Account> was = find(after.user());
            position = write(List.of(after));
            changed = !find(after.user()).equals(was);
        }
        if (changed) followers.await(position, patience);
        return true;
    }

    @Override
    public News<RegisteredUser> after(NodeId by, String run, long position, Duration patience)
            throws InterruptedException {
        followers.heard(by, log.known(run, position));
        return log.after(run, position, SharedUsers.MOST, patience);
    }

    @Override
    public synchronized void learn(Collection<RegisteredUser> told) throws IOException {
        List<RegisteredUser> changed = new ArrayList<>();
        for (RegisteredUser it : told) {
            Optional<RegisteredUser> present = user(it.user());
            if (present.isEmpty() && users.size() + changed.size() >= USERS_MOST) {
                LOG.error(
                        "the user registry is full, so a user record from another node was not stored user={}",
                        it.user());
                continue;
            }
            RegisteredUser merged = present.map(it::merged).orElse(it);
            if (!present.equals(Optional.of(merged))) changed.add(merged);
        }
        if (!changed.isEmpty()) write(changed);
    }

    /// @return the position of the last one
    private long write(List<RegisteredUser> changed) throws IOException {
        boolean lasting = false;
        long position = 0;
        for (RegisteredUser it : changed) {
            lasting |= keep(it);
            position = tell(it);
        }
        file.write(changed, () -> users.values().stream().map(Entry::user).toList(), users.size(), lasting);
        return position;
    }

    private long tell(RegisteredUser it) {
        return log.put(it.user().value(), Instant.MAX, _ -> it);
    }

    /// @return whether it changes what somebody may do
    private boolean keep(RegisteredUser it) {
        Entry now = new Entry(it, it.isActive() ? Optional.of(account(it)) : Optional.empty());
        Entry before = users.put(it.user(), now);
        if (before != null) before.user().subject().ifPresent(subject -> bySubject.remove(subject, it.user()));
        // two gateways that didn't hear each other may have given one person two names: the first counts
        if (!it.isRemoved()) it.subject().ifPresent(subject -> bySubject.merge(subject, it.user(), this::earlier));
        if (before != null && before.account().equals(now.account())) return false;
        version++;
        return true;
    }

    private UserId earlier(UserId one, UserId other) {
        return Comparator.comparing((UserId name) -> user(name).orElseThrow().since())
                                .thenComparing(Comparator.naturalOrder())
                                .compare(one, other)
                        <= 0
                ? one
                : other;
    }

    static Account account(RegisteredUser it) {
        String proof = it.subject()
                .map(subject -> it.generation() + " " + subject.provider() + " " + subject.id())
                .orElse(it.administered().passwordHash().orElse(""));
        return new Account(it.user(), it.groups(), Account.stampOf(proof));
    }

    /// Those who sign in by a password of Carrel's own.
    public Optional<UserLines.Entry> byPassword(UserId name) {
        Optional<Account> account = find(name);
        return account.flatMap(it -> user(name)
                .flatMap(user -> user.administered().passwordHash())
                .map(hash -> new UserLines.Entry(it, new PasswordHash(hash))));
    }

    /// Lines that don't count, and whether soon nobody new can come.
    @Override
    public List<Trouble> present() {
        List<Trouble> all = new ArrayList<>();
        for (String fault : file.faults())
            all.add(new Trouble(
                    "users",
                    fault,
                    "in a cluster, the damaged user record is restored automatically"
                            + " from other nodes; on a single node, add the user again"));
        if (users.size() >= CROWDED)
            all.add(new Trouble(
                    "users",
                    users.size() + " users are in the user registry, and the limit is " + USERS_MOST,
                    "remove users who no longer need access"));
        return all;
    }

    @Override
    public synchronized void close() throws IOException {
        file.close();
    }
}
