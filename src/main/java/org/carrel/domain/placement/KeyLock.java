package org.carrel.domain.placement;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.FencingToken;
import org.carrel.domain.session.SessionKey;

/// Serializes the start requests for each session key, so that the second request of a double click finds the session
/// that the first started. Every node is the lock server for a share of the keys (`KnownNodes.lockServer`), regardless
/// of which apps it can run.
///
/// The lock only orders requests. The queried nodes guarantee that a key is not started twice (`FencingTokens`).
/// Without the lock server, competing requests would only delay each other for longer.
///
/// The state is immutable and is kept only in memory. A restarted lock server has a new epoch and no locks.
public final class KeyLock {
    /// The time after which a token expires.
    public static final Duration TOKEN_TTL = Duration.ofSeconds(3);
    /// How long the outcome of a token is remembered. This is longer than a new session takes to appear in every
    /// node's view.
    static final Duration OUTCOME_RETENTION = Duration.ofSeconds(60);
    /// The retry interval while another request holds the lock.
    static final Duration RETRY_INTERVAL = Duration.ofMillis(100);
    /// The maximum number of keys, which together use about 2 MiB.
    static final int MAX_KEYS = 4096;

    /// @param after the requester's previous token number, from the call that acquired this token
    /// @param running whether the token has not been released. It may still have expired
    /// @param until when the token expires or, after its release, when its outcome is discarded
    private record Entry(
            String requester,
            long after,
            FencingToken token,
            boolean running,
            Instant until,
            Optional<NodeName> holder,
            boolean unsettled) {
        boolean isHeld(Instant now) {
            return running && now.isBefore(until);
        }

        /// Returns whether the call is a delayed duplicate of the call whose token was already released. A new
        /// call would carry the number of the released token.
        boolean isLateDuplicate(KeyLockCall.Acquire take) {
            return !running && requester.equals(take.requester()) && after == take.after();
        }

        boolean canBeEvicted(Instant now) {
            return !running && !now.isBefore(until) || running && !now.isBefore(until.plus(OUTCOME_RETENTION));
        }
    }

    public record Step(KeyLock next, KeyLockAnswer answer) {}

    private final NodeName node;
    private final long epoch;
    private final long lastTokenNumber;
    private final Map<SessionKey, Entry> entries;

    private KeyLock(NodeName node, long epoch, long lastTokenNumber, Map<SessionKey, Entry> entries) {
        this.node = node;
        this.epoch = epoch;
        this.lastTokenNumber = lastTokenNumber;
        this.entries = Collections.unmodifiableMap(entries);
    }

    /// @param epoch the node's epoch, which increases each time the node starts
    public static KeyLock of(NodeName node, long epoch) {
        return new KeyLock(node, epoch, 0, new LinkedHashMap<>());
    }

    /// @param now the current time from a monotonic clock
    public Step on(KeyLockCall call, Instant now) {
        return switch (call) {
            case KeyLockCall.Acquire take -> acquire(take, now);
            case KeyLockCall.Release end -> release(end, now);
        };
    }

    /// Returns the number of stored keys.
    public int size() {
        return entries.size();
    }

    private Step acquire(KeyLockCall.Acquire take, Instant now) {
        Entry entry = entries.get(take.key());
        if (entry != null && entry.isHeld(now)) {
            Duration left = Duration.between(now, entry.until());
            if (!entry.requester().equals(take.requester()))
                return new Step(
                        this,
                        new KeyLockAnswer.HeldByOther(left.compareTo(RETRY_INTERVAL) < 0 ? left : RETRY_INTERVAL));
            if (entry.token().number() > take.after()) return new Step(this, acquired(entry, left));
        }
        // No requester is waiting for this duplicate call. Issuing a token would block other requesters until the token
        // expired.
        if (entry != null && entry.isLateDuplicate(take)) return new Step(this, new KeyLockAnswer.Acknowledged());
        return issueToken(take, Optional.ofNullable(entry), now);
    }

    private Step issueToken(KeyLockCall.Acquire take, Optional<Entry> before, Instant now) {
        Map<SessionKey, Entry> next = new LinkedHashMap<>(entries);
        next.values().removeIf(old -> old.canBeEvicted(now));
        Optional<Entry> known = before.filter(entry -> !entry.canBeEvicted(now));
        next.remove(take.key());
        if (next.size() >= MAX_KEYS && !evictOldest(next))
            return new Step(this, new KeyLockAnswer.Overloaded(RETRY_INTERVAL));
        long number = Math.max(lastTokenNumber, take.after()) + 1;
        Entry given = new Entry(
                take.requester(),
                take.after(),
                new FencingToken(number, node, epoch),
                true,
                now.plus(TOKEN_TTL),
                known.flatMap(Entry::holder),
                known.filter(entry -> isOutcomeUnknown(entry, take.requester())).isPresent());
        next.put(take.key(), given);
        return new Step(new KeyLock(node, epoch, number, next), acquired(given, TOKEN_TTL));
    }

    /// Returns whether the outcome of an earlier token is unknown. A requester always knows the outcome of its own
    /// token.
    private static boolean isOutcomeUnknown(Entry before, String requester) {
        return before.unsettled() || before.running() && !before.requester().equals(requester);
    }

    /// Evicts the oldest released entry. Returns false if there is none.
    private static boolean evictOldest(Map<SessionKey, Entry> entries) {
        Optional<SessionKey> oldest = entries.entrySet().stream()
                .filter(entry -> !entry.getValue().running())
                .map(Map.Entry::getKey)
                .findFirst();
        oldest.ifPresent(entries::remove);
        return oldest.isPresent();
    }

    private Step release(KeyLockCall.Release end, Instant now) {
        Entry entry = entries.get(end.key());
        if (entry == null || !entry.running() || !entry.token().equals(end.token()))
            return new Step(this, new KeyLockAnswer.Acknowledged());
        Entry ended = new Entry(
                entry.requester(),
                entry.after(),
                entry.token(),
                false,
                now.plus(OUTCOME_RETENTION),
                end.at().or(entry::holder),
                end.at().isEmpty() && entry.unsettled());
        Map<SessionKey, Entry> next = new LinkedHashMap<>(entries);
        next.remove(end.key());
        next.put(end.key(), ended);
        return new Step(new KeyLock(node, epoch, lastTokenNumber, next), new KeyLockAnswer.Acknowledged());
    }

    private static KeyLockAnswer.Acquired acquired(Entry entry, Duration left) {
        return new KeyLockAnswer.Acquired(entry.token(), left, entry.holder(), entry.unsettled());
    }
}
