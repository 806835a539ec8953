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

/// Lets only one start request per session key proceed at a time. After a double click, for example, the second request
/// waits and then finds the first request's session.
///
/// Every node is the lock server for some keys (`KnownNodes.lockServer`), regardless of which apps it can run. The lock
/// only reduces the delays that competing requests cause each other. `FencingTokens` is what prevents duplicate
/// sessions.
///
/// The state is immutable and is kept only in memory. A restarted lock server has a new epoch and no locks.
public final class KeyLock {
    /// The time after which a token expires.
    public static final Duration TOKEN_TTL = Duration.ofSeconds(3);
    /// How long the lock server remembers where a lock holder started its session. Every node learns of a new
    /// session within this time.
    static final Duration OUTCOME_RETENTION = Duration.ofSeconds(60);
    /// The retry interval while another request holds the lock.
    static final Duration RETRY_INTERVAL = Duration.ofMillis(100);
    /// The maximum number of keys, which together use about 2 MiB.
    static final int MAX_KEYS = 4096;

    /// The state of the lock for one session key.
    /// @param after the sequence number of the requester's previous token
    /// @param running true until the token is released, even if the token has expired
    /// @param until if `running`, when the token expires. Otherwise, when this entry is discarded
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

        /// Returns whether `take` is a delayed duplicate of an `Acquire` call whose lock has since been
        /// released. A duplicate has the same `after` value as the original call. A new call would pass the
        /// released token's sequence number instead.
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

    /// Returns whether a previous lock holder may have started a session without reporting it. The requester's own
    /// previous attempt does not count, because the requester knows that result.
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
