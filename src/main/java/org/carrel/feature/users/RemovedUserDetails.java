package org.carrel.feature.users;

import java.time.Duration;
import java.util.List;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.Loop;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.domain.user.AccountId;

/// Erases the records about removed users from this node.
/// @param maps each is keyed by account ID
record RemovedUserDetails(Accounts accounts, List<ReplicatedMap<?>> maps) {
    private static final Duration RETRY_INTERVAL = Duration.ofMinutes(1);

    Loop start() {
        Loop loop = Loop.onDemand("removed-user-details", RETRY_INTERVAL, this::erase);
        accounts.onChange(loop::request);
        for (ReplicatedMap<?> map : maps)
            map.subscribe((key, _) -> {
                if (isRemoved(key)) loop.request();
            });
        return loop;
    }

    private boolean erase() {
        for (ReplicatedMap<?> map : maps)
            if (map.all().keySet().stream().anyMatch(this::isRemoved)) {
                map.forget((key, _) -> isRemoved(key));
                map.compact();
            }
        return false;
    }

    private boolean isRemoved(String key) {
        return accounts.isRemoved(new AccountId(key));
    }
}
