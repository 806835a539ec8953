package org.carrel.launch.engine;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.carrel.base.Loop;
import org.carrel.base.Threads;
import org.carrel.base.Trigger;
import org.carrel.domain.session.SessionId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes the pods or jobs of ended sessions, and those for which this node has no record. Failed removals are
/// repeated until they succeed. The records say what is left to do, so the work continues after a restart.
final class EngineCleaner implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EngineCleaner.class);
    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);
    private static final Duration MIN_RETRY_PAUSE = Duration.ofMillis(250);
    private static final Duration MAX_RETRY_PAUSE = Duration.ofSeconds(30);
    /// A pod or job may need some time to stop, so the first failures are normal.
    private static final int REPORTED_ATTEMPT = 8;
    private static final int MAX_PARALLEL_REMOVALS = 8;

    private final Engine engine;
    private final EngineStore store;
    private final Map<SessionId, EngineSession> sessions;
    private final Set<SessionId> submitting;
    private final Map<SessionId, Thread> removals = new ConcurrentHashMap<>();
    private final Semaphore permits = new Semaphore(MAX_PARALLEL_REMOVALS, true);
    private final Loop sweeper = Loop.of("engine-cleaner", SWEEP_INTERVAL, this::sweep);

    /// @param submitting the sessions whose pod or job could still appear after a removal
    EngineCleaner(Engine engine, EngineStore store, Map<SessionId, EngineSession> sessions, Set<SessionId> submitting) {
        this.engine = engine;
        this.store = store;
        this.sessions = sessions;
        this.submitting = submitting;
        sweeper.start();
    }

    void wake() {
        sweeper.request();
    }

    private Trigger sweep() {
        removals.values().removeIf(thread -> !thread.isAlive());
        sessions.forEach((id, session) -> {
            session.retryFailedSave();
            EngineRecord record = session.record();
            if (record.stage() == EngineRecord.Stage.ENDED) startRemoval(id);
            else if (record.isForgotten()) deleteRecord(id, session);
        });
        // A record exists before its pod or job does, so a session that is starting is never mistaken for a leftover.
        for (SessionId id : engine.list()) {
            EngineSession session = sessions.get(id);
            if (session == null || session.record().hasEnded()) startRemoval(id);
        }
        return Trigger.cadence(SWEEP_INTERVAL);
    }

    private void startRemoval(SessionId id) {
        if (!submitting.contains(id))
            removals.computeIfAbsent(id, _ -> Threads.start("engine-remove", () -> remove(id)));
    }

    private void remove(SessionId id) throws InterruptedException {
        Optional<EngineSession> session =
                Optional.ofNullable(sessions.get(id)).filter(it -> it.record().stage() == EngineRecord.Stage.ENDED);
        long pauseMillis = MIN_RETRY_PAUSE.toMillis();
        for (int attempt = 1; !tryRemove(id, session, attempt); attempt++) {
            Thread.sleep(pauseMillis);
            pauseMillis = Math.min(2 * pauseMillis, MAX_RETRY_PAUSE.toMillis());
        }
        if (session.isPresent()) {
            session.get().output().markFinal();
            session.get().update(EngineRecord::removed);
            wake();
        } else log.info("removed a pod or job that belongs to no running session session={}", id);
        // The engine's list may be out of date. No other removal of this session starts while this thread is alive.
        Thread.sleep(MAX_RETRY_PAUSE);
    }

    private boolean tryRemove(SessionId id, Optional<EngineSession> session, int attempt) throws InterruptedException {
        permits.acquire();
        try {
            session.ifPresent(it -> it.output().save());
            if (Thread.interrupted()) throw new InterruptedException();
            engine.remove(id);
            return true;
        } catch (IOException | RuntimeException e) {
            if (attempt == REPORTED_ATTEMPT)
                log.warn("could not remove a pod or job; Carrel keeps trying session={} cause={}", id, e.toString());
            return false;
        } finally {
            permits.release();
        }
    }

    private void deleteRecord(SessionId id, EngineSession session) {
        session.close();
        try {
            store.delete(id);
        } catch (IOException e) {
            log.warn("could not delete the record of a pod or job session={} cause={}", id, e.toString());
        }
        sessions.remove(id);
    }

    @Override
    public void close() {
        sweeper.close();
        removals.values().forEach(Thread::interrupt);
        long deadline = System.nanoTime() + InsideServer.CLOSE_TIMEOUT.toNanos();
        for (Thread removal : removals.values()) Threads.join(removal, Duration.ofNanos(deadline - System.nanoTime()));
    }
}
