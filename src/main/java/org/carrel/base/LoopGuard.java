package org.carrel.base;

import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs the failures of one loop, and keeps the latest one in [LoopFailures] until a round succeeds. Every [Loop] has
/// a guard. Use a guard directly only for work that cannot be a `Loop`, such as a timer on one of Netty's threads.
public final class LoopGuard implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LoopGuard.class);

    private final String name;
    private final LoopFailures failures = LoopFailures.current();
    private volatile @Nullable String lastCause;
    private long firstFailureNanos;
    private volatile boolean isClosed;

    public LoopGuard(String name) {
        this.name = name;
    }

    /// Runs one round on the calling thread, and never throws.
    public void run(Runnable round) {
        try {
            round.run();
            recordSuccess();
        } catch (RuntimeException | Error failure) {
            recordFailure(failure);
        }
    }

    public void recordSuccess() {
        if (lastCause == null || isClosed) return;
        lastCause = null;
        failures.remove(this);
        log.info("background task recovered task=\"{}\"", name);
    }

    public void recordFailure(Throwable failure) {
        String previous = lastCause;
        String cause = failure.toString();
        synchronized (this) {
            // Closing a loop interrupts its round, which can then fail in any way.
            if (isClosed) return;
            if (previous == null) firstFailureNanos = System.nanoTime();
            lastCause = cause;
            Duration duration = Duration.ofNanos(System.nanoTime() - firstFailureNanos);
            failures.put(this, new LoopFailures.Failure(name, failure, duration));
        }
        if (cause.equals(previous)) return;
        if (failure instanceof IOException)
            log.warn("could not complete a background task task=\"{}\" cause=\"{}\"", name, cause);
        else log.error("could not complete a background task task=\"{}\"", name, failure);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        failures.remove(this);
    }
}
