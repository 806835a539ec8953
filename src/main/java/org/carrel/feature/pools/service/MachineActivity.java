package org.carrel.feature.pools.service;

import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.domain.machine.SlotToken;

/// Records when this node's gateway last forwarded user activity to each machine. This class is thread-safe.
final class MachineActivity {
    private final Map<SlotToken, Instant> last = new ConcurrentHashMap<>();

    void saw(SlotToken token, Instant at) {
        last.merge(token, at, (one, other) -> one.isAfter(other) ? one : other);
    }

    Optional<Instant> last(SlotToken token) {
        return Optional.ofNullable(last.get(token));
    }

    void retainOnly(Collection<SlotToken> tokens) {
        last.keySet().retainAll(tokens);
    }
}
