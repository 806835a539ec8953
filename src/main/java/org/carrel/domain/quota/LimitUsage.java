package org.carrel.domain.quota;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.session.SessionKey;

/// Counts the sessions that fall under each limit. The caller can add queued requests to simulate admitting them.
final class LimitUsage {
    private final SessionCount sessionCount;
    private final Set<SessionKey> taken;
    /// The cached counts for the scopes that have been queried.
    private final Map<LimitScope, Integer> counts = new HashMap<>();

    /// @param permitted the sessions that have a permit but may not have started yet
    LimitUsage(SessionCount sessionCount, Set<SessionKey> permitted) {
        this.sessionCount = sessionCount;
        this.taken = new HashSet<>(permitted);
        taken.addAll(sessionCount.liveKeys());
    }

    int of(LimitScope scope) {
        return counts.computeIfAbsent(scope, any -> {
            Set<SessionKey> exempt = sessionCount.exemptKeys(scope);
            return (int) taken.stream()
                    .filter(key -> !exempt.contains(key) && sessionCount.counts(scope, key))
                    .count();
        });
    }

    Optional<Limit> reached(List<Limit> limits) {
        return limits.stream().filter(limit -> of(limit.scope()) >= limit.max()).findFirst();
    }

    void add(SessionKey key) {
        if (taken.add(key)) counts.replaceAll((scope, number) -> sessionCount.counts(scope, key) ? number + 1 : number);
    }
}
