package org.carrel.peer.membership;

import com.typesafe.config.Config;
import java.io.Closeable;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.AbstractScheduler;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.SchedulerTask;
import org.apache.pekko.event.LoggingAdapter;
import org.carrel.base.Cadence;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/// Runs Pekko's timers, and sleeps until the next one is due. Pekko's own scheduler wakes at every tick. Pekko
/// instantiates this class by its name in `cluster.conf`.
///
/// Repeated tasks run together at the full second (see `Cadence`), and never later than requested. Nodes with
/// synchronized clocks therefore send and answer their heartbeats in one burst. Timeouts are exact.
public final class TicklessScheduler extends AbstractScheduler implements Closeable {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final ScheduledThreadPoolExecutor timers;
    /// The pending timers that Pekko expects to run at shutdown. They stop its dispatchers' threads.
    private final Set<PendingTask> dueOnClose = ConcurrentHashMap.newKeySet();

    /// Pekko requires this signature.
    public TicklessScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {
        timers = new ScheduledThreadPoolExecutor(1, threads);
        timers.setRemoveOnCancelPolicy(true);
    }

    /// Pekko repeats a task by passing it to this method again after each run, wrapped in a `SchedulerTask`.
    /// @throws IllegalStateException if this scheduler is closed, except that a repeated task just ends
    @Override
    public synchronized Cancellable scheduleOnce(FiniteDuration delay, Runnable task, ExecutionContext executor) {
        boolean repeats = task instanceof SchedulerTask;
        if (timers.isShutdown()) {
            if (repeats) return Cancellable.alreadyCancelled();
            throw new IllegalStateException("could not start a timer, because the membership service has stopped");
        }
        long nanos = repeats ? align(Duration.ofNanos(delay.toNanos())).toNanos() : delay.toNanos();
        PendingTask pending = new PendingTask(task);
        if (task instanceof TaskRunOnClose) dueOnClose.add(pending);
        pending.timer = timers.schedule(
                () -> {
                    if (pending.claim()) executor.execute(task);
                },
                nanos,
                TimeUnit.NANOSECONDS);
        return pending;
    }

    private static Duration align(Duration delay) {
        if (!delay.isPositive()) return delay;
        if (delay.compareTo(SECOND) < 0) return Cadence.untilNext(delay, Duration.ZERO);
        return Cadence.untilNext(SECOND, Duration.ZERO).plusSeconds(delay.toSeconds() - 1);
    }

    /// Repeats a task at a fixed rate. Aligned delays do not drift, so they serve for that too.
    @Override
    @SuppressWarnings("deprecation") // Every scheduler must still implement this method.
    public Cancellable schedule(
            FiniteDuration initialDelay, FiniteDuration interval, Runnable task, ExecutionContext executor) {
        return scheduleWithFixedDelay(initialDelay, interval, task, executor);
    }

    @Override
    public double maxFrequency() {
        return SECOND.toMillis();
    }

    @Override
    public void close() {
        synchronized (this) {
            timers.shutdownNow();
        }
        for (PendingTask pending : dueOnClose) if (pending.claim()) pending.task.run();
    }

    /// A task that is either run or canceled, whichever is claimed first.
    private final class PendingTask implements Cancellable {
        private final Runnable task;
        private final AtomicBoolean isClaimed = new AtomicBoolean();
        private volatile boolean isCanceled;
        private volatile @Nullable Future<?> timer;

        PendingTask(Runnable task) {
            this.task = task;
        }

        boolean claim() {
            if (task instanceof TaskRunOnClose) dueOnClose.remove(this);
            return !isClaimed.getAndSet(true);
        }

        @Override
        public boolean cancel() {
            if (!claim()) return false;
            isCanceled = true;
            Objects.requireNonNull(timer).cancel(false);
            if (task instanceof SchedulerTask repeated) repeated.cancelled();
            return true;
        }

        @Override
        public boolean isCancelled() {
            return isCanceled;
        }
    }
}
