package org.carrel.base;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Repeats background work on a thread of its own, one round at a time (ADR 104).
///
/// No exception ends a loop. A failed round is logged, reported to administrators and tried again, so a round should
/// catch only the failures that it expects. The name appears in the log, in alerts and in thread dumps.
public final class Loop implements AutoCloseable {
    /// The timeout for closing a loop whose round may be blocked, for example on an unresponsive disk.
    public static final Duration SHORT_CLOSE_TIMEOUT = Duration.ofMillis(500);

    private static final Duration MIN_PAUSE = Duration.ofMillis(100);
    private static final Duration MAX_PACED_PAUSE = Duration.ofSeconds(10);
    private static final int PAUSE_FACTOR = 9;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final String name;
    private final Trigger retry;
    private final Round round;
    private final LoopGuard guard;
    private final Cadence cadence = new Cadence();
    private Thread.Builder threads = Thread.ofVirtual();
    private Trigger precondition = Trigger.NOW;
    private volatile Optional<Thread> thread = Optional.empty();
    private boolean isStarted;
    private boolean isRequested;
    private volatile boolean isInRound;
    private volatile boolean isClosed;

    public interface Round {
        /// @return what the next round waits for
        Trigger run() throws IOException, InterruptedException;
    }

    public interface Task {
        void run() throws IOException, InterruptedException;
    }

    public interface Backlog {
        /// @return whether work is left
        boolean run() throws IOException, InterruptedException;
    }

    private Loop(String name, Trigger retry, Round round) {
        this.name = name;
        this.retry = retry;
        this.round = round;
        this.guard = new LoopGuard(name);
    }

    /// Creates a loop in which each round chooses the next trigger.
    /// @param retryDelay the pause after a failed round
    public static Loop of(String name, Duration retryDelay, Round round) {
        return new Loop(name, Trigger.pause(retryDelay), round);
    }

    /// Creates a loop that runs at the shared cadence, and sooner on request. A burst of requests causes one round.
    public static Loop every(String name, Duration interval, Task task) {
        Trigger due = new Trigger.Timeout(interval, true, MIN_PAUSE);
        return new Loop(name, due, followedBy(task, due));
    }

    /// Like `every`, for a task whose cost grows with the installation. Requests cannot keep it busy all the time.
    public static Loop paced(String name, Duration interval, Task task) {
        return new Loop(name, new Trigger.Timeout(interval, true, MIN_PAUSE), () -> {
            long start = System.nanoTime();
            task.run();
            return new Trigger.Timeout(interval, true, pauseAfter(Duration.ofNanos(System.nanoTime() - start)));
        });
    }

    static Duration pauseAfter(Duration round) {
        long millis = PAUSE_FACTOR * round.toMillis();
        return Duration.ofMillis(Math.clamp(millis, MIN_PAUSE.toMillis(), MAX_PACED_PAUSE.toMillis()));
    }

    /// Creates a loop for a task that waits for its own input, such as a connection or an element of a queue.
    public static Loop continuous(String name, Task task) {
        return of(name, MIN_PAUSE, followedBy(task, Trigger.NOW));
    }

    /// Returns a started loop that runs on request, and then at the interval for as long as work is left.
    public static Loop onDemand(String name, Duration interval, Backlog backlog) {
        return of(name, interval, () -> backlog.run() ? Trigger.pause(interval) : Trigger.REQUEST)
                .startAfter(Trigger.REQUEST);
    }

    private static Round followedBy(Task task, Trigger next) {
        return () -> {
            task.run();
            return next;
        };
    }

    /// Use this for work that would block the carrier of a virtual thread, such as native code or a hanging disk.
    public synchronized Loop onPlatformThread() {
        threads = Thread.ofPlatform().daemon();
        return this;
    }

    /// Runs the first round at once. Does nothing if the loop has already been started or closed.
    public Loop start() {
        return startAfter(Trigger.NOW);
    }

    public synchronized Loop startAfter(Trigger first) {
        if (isStarted) return this;
        isStarted = true;
        boolean needsRequest = first instanceof Trigger.Requested;
        if (!needsRequest) precondition = first;
        if (!needsRequest || isRequested) startThread();
        return this;
    }

    /// Asks for a round that starts after this call. Never blocks.
    public synchronized void request() {
        isRequested = true;
        notifyAll();
        if (isStarted && thread.isEmpty()) startThread();
    }

    private void startThread() {
        if (!isClosed) thread = Optional.of(threads.name(name).start(this::run));
    }

    private void run() {
        Trigger next = Trigger.NOW;
        while (!isClosed)
            try {
                if (!await(next) || !await(precondition) || !startsRound()) return;
                next = round.run();
                guard.recordSuccess();
            } catch (Exception | Error failure) {
                guard.recordFailure(failure);
                next = retry;
            } finally {
                isInRound = false;
            }
    }

    /// @return false if this thread must end
    private boolean await(Trigger trigger) throws InterruptedException {
        switch (trigger) {
            case Trigger.Requested() -> {
                return keepsThread();
            }
            case Trigger.Timeout(Duration delay, boolean followsCadence, Duration minPause) -> {
                long start = System.nanoTime();
                awaitRequest(start + (followsCadence ? cadence.pause(delay) : delay).toNanos());
                // Sleeping first would cost a second wake-up in every round.
                TimeUnit.NANOSECONDS.sleep(start + minPause.toNanos() - System.nanoTime());
            }
            case Trigger.Event(Trigger.Source source) -> {
                if (!source.await()) markClosed();
            }
        }
        return !isClosed;
    }

    private synchronized void awaitRequest(long deadlineNanos) throws InterruptedException {
        while (!isRequested && deadlineNanos - System.nanoTime() > 0)
            TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
    }

    private synchronized boolean keepsThread() {
        if (!isRequested) thread = Optional.empty();
        return isRequested;
    }

    private synchronized boolean startsRound() {
        precondition = Trigger.NOW;
        isRequested = false;
        isInRound = true;
        return !isClosed;
    }

    /// Returns whether no round is running or has been requested.
    public synchronized boolean isIdle() {
        return isClosed || !isRequested && !isInRound;
    }

    private synchronized void markClosed() {
        isClosed = true;
        guard.close();
    }

    public boolean isClosed() {
        return isClosed;
    }

    /// Closes the loop and interrupts its round, without waiting for the round to end.
    public void stop() {
        markClosed();
        thread.ifPresent(Thread::interrupt);
    }

    /// Stops the loop, and waits up to five seconds for its round to end.
    @Override
    public void close() {
        close(CLOSE_TIMEOUT);
    }

    public void close(Duration timeout) {
        stop();
        finish(timeout);
    }

    /// Gives the loop time to end by itself, and then closes it. Use this if an interrupt could lose a write.
    public void finish(Duration timeout) {
        thread.ifPresent(running -> Threads.join(running, timeout));
        markClosed();
    }
}
