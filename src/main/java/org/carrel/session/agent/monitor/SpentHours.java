package org.carrel.session.agent.monitor;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.carrel.base.LoopGuard;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.session.WeeklyHours;

/// Finds out in the background which sessions belong to users who have no weekly hours left. The limit applies only
/// to new sessions, so it would never reach a user whose editor is kept from one week to the next.
final class SpentHours implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMinutes(10);
    /// A grant must take effect before the idle warning runs out.
    private static final Duration INTERVAL_IF_SPENT = Duration.ofMinutes(1);

    private record Result(boolean areSpent, Instant validUntil) {}

    private final ExecutorService checker = Executors.newSingleThreadExecutor(
            Thread.ofVirtual().name("agent hours").factory());
    private final LoopGuard guard = new LoopGuard("agent hours");
    private final Map<SessionId, Result> results = new ConcurrentHashMap<>();
    private volatile WeeklyHours hours = _ -> false;

    void follow(WeeklyHours source) {
        hours = source;
    }

    /// Returns the last known result without blocking.
    boolean includes(Session session, Instant now) {
        Result last = results.getOrDefault(session.id(), new Result(false, now));
        if (!now.isBefore(last.validUntil())) {
            results.put(session.id(), new Result(last.areSpent(), Instant.MAX));
            checker.execute(() -> guard.run(() -> check(session, now)));
        }
        return last.areSpent();
    }

    private void check(Session session, Instant now) {
        boolean areSpent = false;
        try {
            areSpent = hours.areSpent(session.key());
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } finally {
            results.put(session.id(), new Result(areSpent, now.plus(areSpent ? INTERVAL_IF_SPENT : INTERVAL)));
        }
    }

    void retain(Set<SessionId> sessions) {
        results.keySet().retainAll(sessions);
    }

    @Override
    public void close() {
        guard.close();
        checker.shutdownNow();
    }
}
