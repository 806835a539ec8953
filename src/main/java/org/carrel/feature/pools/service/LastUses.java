package org.carrel.feature.pools.service;

import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.feature.pools.model.SlotToken;

/// When users last did something on their machines, as far as this node's gateway carried it. Any thread may tell.
final class LastUses {
    private final Map<SlotToken, Instant> last = new ConcurrentHashMap<>();

    void saw(SlotToken token, Instant at) {
        last.merge(token, at, (one, other) -> one.isAfter(other) ? one : other);
    }

    Optional<Instant> last(SlotToken token) {
        return Optional.ofNullable(last.get(token));
    }

    void forgetBut(Collection<SlotToken> there) {
        last.keySet().retainAll(there);
    }
}
