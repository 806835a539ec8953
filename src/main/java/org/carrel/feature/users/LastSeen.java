package org.carrel.feature.users;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import org.carrel.auth.identity.Accounts;
import org.carrel.auth.registry.UserRegistry;
import org.carrel.base.Loop;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records when each account was last used. The time has its own record type, because users from a users file have no
/// record in the registry.
public final class LastSeen implements AutoCloseable {
    /// The records are keyed by account ID.
    static final RecordType<Visit> TYPE = RecordType.of(
            "last-seen", Visit.class, BinaryOperator.maxBy(Comparator.comparing(Visit::at)), UserRegistry.MAX_USERS);

    /// Limits the writes for each user. It applies in memory and in the store, so a time is accurate to one hour.
    static final Duration INTERVAL = Duration.ofMinutes(30);

    private static final Logger LOG = LoggerFactory.getLogger(LastSeen.class);

    private final ReplicatedMap<Visit> records;
    private final Accounts accounts;
    private final Map<UserId, Instant> ignoredUntil = new ConcurrentHashMap<>();
    private final Set<AccountId> unsaved = ConcurrentHashMap.newKeySet();
    private final Loop loop = Loop.onDemand("last-seen", Duration.ofSeconds(5), this::save);

    record Visit(Instant at) {}

    public LastSeen(ReplicatedStore store, Accounts accounts) throws IOException {
        this.records = store.map(TYPE);
        this.accounts = accounts;
        // A name may now belong to another account.
        accounts.onChange(ignoredUntil::clear);
    }

    ReplicatedMap<?> records() {
        return records;
    }

    Optional<Instant> of(UserId user) {
        return of(accounts.idOf(user));
    }

    private Optional<Instant> of(AccountId account) {
        return records.get(account.value()).map(Visit::at);
    }

    /// Never blocks, because it is called on event loops.
    void note(UserId user) {
        Instant now = records.now();
        if (now.isBefore(ignoredUntil.getOrDefault(user, Instant.MIN))) return;
        ignoredUntil.put(user, now.plus(INTERVAL));
        AccountId account = accounts.idOf(user);
        if (now.isBefore(of(account).orElse(Instant.MIN).plus(INTERVAL))) return;
        unsaved.add(account);
        loop.request();
    }

    private boolean save() {
        for (AccountId account : unsaved)
            try {
                unsaved.remove(account);
                records.update(account.value(), _ -> new Visit(records.now().truncatedTo(ChronoUnit.SECONDS)));
            } catch (IOException failed) {
                // The disk is full, which has its own alert, or this node is not a gateway.
                LOG.debug("could not record a visit account={}", account, failed);
            }
        return false;
    }

    @Override
    public void close() {
        loop.finish(Loop.SHORT_CLOSE_TIMEOUT);
    }
}
