package org.carrel.session.agent;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionObservation;
import org.carrel.domain.user.UserId;
import org.carrel.launch.Launcher.Usage;

/// What the agent holds of one session besides its state: its record, and how it is being used. Any thread.
final class SessionRuntime {
    private static final long AWAITED_NANOS = Duration.ofSeconds(5).toNanos();

    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicInteger ways = new AtomicInteger();
    /// open connections of others than its owner
    private final Map<UserId, Integer> participants = new ConcurrentHashMap<>();
    private final ReentrantLock writing = new ReentrantLock();
    private volatile SessionRecord record;
    private volatile boolean unwritten;
    private volatile Instant lastInput;
    private volatile Instant lastBusy;
    private volatile LastUseFile noted;
    private volatile Optional<Usage> usage = Optional.empty();
    private volatile Optional<Instant> launched = Optional.empty();
    private volatile Optional<Instant> lastPage = Optional.empty();
    private volatile boolean visited = true;
    /// as `System.nanoTime`: when somebody last waited for its end
    private volatile OptionalLong awaited = OptionalLong.empty();

    /// Of a session that begins, which counts as its use.
    SessionRuntime(SessionRecord record, Instant now) {
        this(record, now, new LastUseFile(Duration.ZERO, Duration.ZERO));
        visited = false;
    }

    /// @param before how long it was not used
    SessionRuntime(SessionRecord record, Instant now, LastUseFile before) {
        this.record = record;
        this.lastInput = now.minus(before.sinceInput());
        this.lastBusy = now.minus(before.sinceBusy());
        this.noted = before;
    }

    /// @return the one before
    LastUseFile noted(LastUseFile next) {
        LastUseFile before = noted;
        noted = next;
        return before;
    }

    SessionRecord record() {
        return record;
    }

    /// Makes it durable.
    interface Write {
        void of(SessionRecord record) throws IOException;
    }

    /// One change after the other, whoever makes them: so a user who gets the session is never forgotten for something
    /// that was under way. It counts also where writing fails.
    void change(UnaryOperator<SessionRecord> change, Write write) throws IOException {
        writing.lock();
        try {
            record = change.apply(record);
            write.of(record);
            unwritten = false;
        } catch (IOException refused) {
            unwritten = true;
            throw refused;
        } finally {
            writing.unlock();
        }
    }

    /// The disk didn't take the last change.
    boolean isUnwritten() {
        return unwritten;
    }

    Instant lastInput() {
        return lastInput;
    }

    void used(Instant at) {
        lastInput = at;
    }

    /// when it was last seen to work or to compute
    Instant lastBusy() {
        return lastBusy;
    }

    void busy(Instant at) {
        lastBusy = at;
    }

    /// Its launcher is asked now.
    void launching(Instant at) {
        launched = Optional.of(at);
    }

    void takes(Usage measured) {
        usage = Optional.of(measured);
    }

    /// For the ledger. What it took of an earlier program's time is known with the first look.
    SessionObservation observed() {
        return new SessionObservation(
                launched,
                record.readyAt(),
                lastInput.isAfter(lastBusy) ? lastInput : lastBusy,
                usage.map(it -> it.cpuNanos() / 1_000_000).orElse(0L),
                usage.map(Usage::pssBytes).orElse(0L),
                record.handle().map(Handle::launcher).orElse(""));
    }

    /// when a page of it was last seen to be open, since this program looks
    Optional<Instant> lastPage() {
        return lastPage;
    }

    void page(Instant at) {
        lastPage = Optional.of(at);
    }

    int connections() {
        return Math.max(0, connections.get());
    }

    void connections(int change) {
        connections.addAndGet(change);
    }

    void connections(UserId participant, int change) {
        participants.compute(participant, (_, before) -> {
            int now = (before == null ? 0 : before) + change;
            return now > 0 ? now : null;
        });
    }

    /// Participants with a page open.
    Set<UserId> present() {
        return participants.keySet();
    }

    /// leases by which requests may still be under way to it
    int ways() {
        return ways.get();
    }

    void ways(int change) {
        if (change > 0) visited = true;
        ways.addAndGet(change);
    }

    /// Somebody has asked for something of it; or may have, before this program began.
    boolean wasVisited() {
        return visited;
    }

    /// It was asked to end, and somebody waits for that.
    void awaitsEnd() {
        awaited = OptionalLong.of(System.nanoTime());
    }

    boolean isEnding() {
        OptionalLong last = awaited;
        return last.isPresent() && System.nanoTime() - last.getAsLong() < AWAITED_NANOS;
    }
}
