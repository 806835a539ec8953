package org.carrel.auth;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.carrel.auth.identity.HandOverCodes;
import org.carrel.domain.session.SessionId;

/// Stores the handover codes for this node's sessions. The codes exist only in memory and are lost when Carrel
/// restarts. When the store is full, the oldest code is dropped.
final class InMemoryHandoverCodes implements HandOverCodes {
    static final Duration LIFETIME = Duration.ofSeconds(60);
    static final int MAX_CODES = 10_000;
    private static final int MAX_PAYLOAD_LENGTH = 3_000;

    private final InstantSource clock;
    /// The pending codes by digest, oldest first.
    private final Map<String, PendingCode> pendingCodes = new LinkedHashMap<>();

    private record PendingCode(SessionId session, String challenge, String payload, Instant expires) {}

    InMemoryHandoverCodes(InstantSource clock) {
        this.clock = clock;
    }

    @Override
    public synchronized Optional<String> issue(SessionId session, String challenge, String payload) {
        if (!Secrets.isWellFormed(challenge) || payload.length() > MAX_PAYLOAD_LENGTH) return Optional.empty();
        Instant now = clock.instant();
        pendingCodes.values().removeIf(it -> !now.isBefore(it.expires()));
        if (pendingCodes.size() >= MAX_CODES)
            pendingCodes.remove(pendingCodes.keySet().iterator().next());
        String code = Secrets.random();
        pendingCodes.put(Secrets.digest(code), new PendingCode(session, challenge, payload, now.plus(LIFETIME)));
        return Optional.of(code);
    }

    @Override
    public synchronized Optional<String> redeem(SessionId session, String code, String challenge) {
        if (!Secrets.isWellFormed(code)) return Optional.empty();
        return Optional.ofNullable(pendingCodes.remove(Secrets.digest(code)))
                .filter(it -> clock.instant().isBefore(it.expires()))
                .filter(it -> it.session().equals(session))
                .filter(it -> Secrets.constantTimeEquals(it.challenge(), challenge))
                .map(PendingCode::payload);
    }
}
