package org.carrel.support;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.carrel.auth.identity.Accounts;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.domain.access.UserStatus;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;

/// Users and accounts that a test changes. A user is unknown until the test has set a status.
public final class FakeUsers implements Accounts {
    private final Map<UserId, UserStatus> status = new ConcurrentHashMap<>();
    private final Map<UserId, Integer> generation = new ConcurrentHashMap<>();
    private final Set<AccountId> removed = ConcurrentHashMap.newKeySet();
    private final Set<AccountId> unknown = ConcurrentHashMap.newKeySet();
    private final Map<AccountId, UserId> heirs = new ConcurrentHashMap<>();
    private final Map<AccountId, UserId> recipients = new ConcurrentHashMap<>();
    private final AtomicLong version = new AtomicLong();

    public final UserStatuses statuses =
            new UserStatuses(this, name -> status.getOrDefault(name, new UserStatus.Unknown()), () -> 0);

    public void setGroups(String name, String... groups) {
        status.put(new UserId(name), new UserStatus.Active(Set.of(groups)));
        version.incrementAndGet();
    }

    public void disable(String name) {
        status.put(new UserId(name), new UserStatus.Disabled());
        version.incrementAndGet();
    }

    /// Removes the account without giving its name to a new user.
    public void remove(String name) {
        removed.add(idOf(new UserId(name)));
        version.incrementAndGet();
    }

    /// Removes the account and gives its name to a new user.
    public void replace(String name) {
        removed.add(idOf(new UserId(name)));
        generation.merge(new UserId(name), 1, Integer::sum);
        setGroups(name);
    }

    /// Simulates restoring a backup from before the account was created. The name then belongs to another account.
    public void forget(String name) {
        unknown.add(idOf(new UserId(name)));
        generation.merge(new UserId(name), 1, Integer::sum);
        setGroups(name);
    }

    /// Simulates a partition in which two accounts were created with this name, after which the first account was
    /// renamed.
    public void rename(String name, String newName) {
        heirs.put(idOf(new UserId(name)), new UserId(newName));
        generation.merge(new UserId(name), 1, Integer::sum);
        setGroups(name);
    }

    /// Transfers the property of the name's first account to the user who has the name now.
    public void handOver(String name) {
        handOver(name, name);
    }

    /// Works like `handOver`, but the recipient does not take the first account's place in anything else.
    public void handOverOwnedOnly(String name) {
        recipients.put(AccountId.derived(new UserId(name), 0), new UserId(name));
        version.incrementAndGet();
    }

    /// Transfers the property of the name's first account to the given user.
    public void handOver(String name, String heir) {
        heirs.put(AccountId.derived(new UserId(name), 0), new UserId(heir));
        version.incrementAndGet();
    }

    @Override
    public Optional<UserId> ownerOf(AccountId account) {
        return Optional.ofNullable(recipients.get(account)).or(() -> nameOf(account));
    }

    @Override
    public AccountId idOf(UserId name) {
        return AccountId.derived(name, generation.getOrDefault(name, 0));
    }

    @Override
    public Optional<UserId> nameOf(AccountId account) {
        if (heirs.containsKey(account)) return Optional.of(heirs.get(account));
        return removed.contains(account) || unknown.contains(account)
                ? Optional.empty()
                : Optional.of(account.originalName());
    }

    @Override
    public Optional<AccountId> formerAccountOf(UserId name) {
        return Optional.ofNullable(generation.get(name))
                .map(current -> AccountId.derived(name, current - 1))
                .filter(former -> !isAccountOf(name, former));
    }

    @Override
    public boolean isRemoved(AccountId account) {
        return removed.contains(account);
    }

    @Override
    public long version() {
        return version.get();
    }

    @Override
    public void onChange(Runnable listener) {
        throw new UnsupportedOperationException("the access checks read the version instead");
    }
}
