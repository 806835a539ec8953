package org.carrel.feature.publishing.service;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.auth.identity.Accounts;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;

/// Fake accounts that let a test replace an account with a new account of the same name.
public final class ChangingAccounts implements Accounts {
    private final Map<UserId, Integer> generations = new ConcurrentHashMap<>();

    public void replaceByNewcomer(String name) {
        generations.merge(new UserId(name), 1, Integer::sum);
    }

    @Override
    public AccountId idOf(UserId name) {
        return AccountId.derived(name, generations.getOrDefault(name, 0));
    }

    @Override
    public Optional<UserId> nameOf(AccountId account) {
        return Optional.of(account.originalName()).filter(_ -> !isRemoved(account));
    }

    @Override
    public boolean isRemoved(AccountId account) {
        return !idOf(account.originalName()).equals(account);
    }

    @Override
    public long version() {
        return generations.values().stream().mapToInt(Integer::intValue).sum();
    }

    @Override
    public void onChange(Runnable listener) {
        throw new UnsupportedOperationException("published apps follow the version");
    }
}
