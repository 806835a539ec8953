package org.carrel.session.agent.state;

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
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.carrel.cluster.view.SafeStartReport;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.machine.MemoryUse;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionObservation;
import org.carrel.domain.user.UserId;
import org.carrel.launch.Usage;
import org.carrel.session.agent.storage.LastUseFile;
import org.carrel.session.agent.storage.SessionRecord;

/// Holds one session's record and recent activity in memory. The session's lifecycle state is in `NodeState` instead.
/// This class is thread-safe.
public final class SessionRuntime {
    private static final long STOP_WAIT_NANOS = Duration.ofSeconds(5).toNanos();

    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicInteger openLeases = new AtomicInteger();
    /// The number of open connections of each user other than the owner.
    private final Map<UserId, Integer> participants = new ConcurrentHashMap<>();
    private final ReentrantLock writeLock = new ReentrantLock();
    private final MemoryHistory memory = new MemoryHistory();
    private volatile SessionRecord record;
    private volatile Optional<IdlePolicy> lastIdlePolicy = Optional.empty();
    private volatile boolean unwritten;
    private volatile Instant lastInput;
    private volatile Instant lastBusy;
    private volatile LastUseFile savedIdleTimes;
    private volatile Optional<Usage> usage = Optional.empty();
    private volatile Optional<Instant> launched = Optional.empty();
    private volatile Optional<Instant> lastPage = Optional.empty();
    private volatile Optional<Sleeper> sleeper = Optional.empty();
    private volatile MemoryUse pagedMemory = MemoryUse.NONE;
    private volatile boolean isOutdatedCheckDue;
    private volatile boolean isOutdated;
    private volatile Optional<SafeStartReport> safeStart = Optional.empty();
    private volatile boolean visited = true;
    private volatile boolean queued;
    private volatile Optional<Instant> disconnectedSince = Optional.empty();
    /// The last time that a thread was waiting for the session to stop, as a `System.nanoTime` value.
    private volatile OptionalLong lastStopWaitNanos = OptionalLong.empty();

    /// Creates the runtime for a new session. Starting the session counts as activity.
    public SessionRuntime(SessionRecord record, Instant now) {
        this(record, now, new LastUseFile(Duration.ZERO, Duration.ZERO));
        visited = false;
    }

    /// @param before how long the session has already been idle
    public SessionRuntime(SessionRecord record, Instant now, LastUseFile before) {
        this.record = record;
        this.lastInput = now.minus(before.sinceInput());
        this.lastBusy = now.minus(before.sinceBusy());
        this.savedIdleTimes = before;
    }

    /// Remembers the idle times that are being saved and returns the previously saved values.
    public LastUseFile swapSavedIdleTimes(LastUseFile next) {
        LastUseFile before = savedIdleTimes;
        savedIdleTimes = next;
        return before;
    }

    public SessionRecord record() {
        return record;
    }

    public MemoryHistory memory() {
        return memory;
    }

    /// Writes a session record durably.
    public interface RecordWriter {
        void write(SessionRecord record) throws IOException;
    }

    /// Applies a change to the session record and writes the result to disk. If the write fails, the record still
    /// changes in memory.
    ///
    /// Changes run one at a time. Otherwise, a concurrent change could undo the assignment of a warm session to a
    /// user.
    public void change(UnaryOperator<SessionRecord> change, RecordWriter writer) throws IOException {
        writeLock.lock();
        try {
            record = change.apply(record);
            writer.write(record);
            unwritten = false;
        } catch (IOException refused) {
            unwritten = true;
            throw refused;
        } finally {
            writeLock.unlock();
        }
    }

    /// Waits for any write in progress, and returns whether the reason for the session's end is on disk.
    boolean hasSavedEnd() {
        writeLock.lock();
        try {
            return record.progress().end().isPresent() && !unwritten;
        } finally {
            writeLock.unlock();
        }
    }

    /// Returns true if the latest change could not be written to disk.
    boolean isUnwritten() {
        return unwritten;
    }

    public Instant lastInput() {
        return lastInput;
    }

    public void recordInput(Instant at) {
        lastInput = at;
    }

    /// Returns the last time that the session was observed to be busy or computing.
    public Instant lastBusy() {
        return lastBusy;
    }

    public void recordBusy(Instant at) {
        lastBusy = at;
    }

    /// Excludes a period from the session's idle time.
    public void pauseIdleTime(Duration period, Instant now) {
        Instant shifted = lastUse().plus(period);
        lastBusy = shifted.isBefore(now) ? shifted : now;
    }

    private Instant lastUse() {
        return lastInput.isAfter(lastBusy) ? lastInput : lastBusy;
    }

    /// Records when the launcher is called or, on an engine, when the workload starts to run.
    public void recordLaunch(Instant at) {
        launched = Optional.of(at);
        queued = false;
    }

    /// Records that the session waits for an engine. It counts as not launched, although it has a handle.
    public void recordQueued() {
        queued = true;
        launched = Optional.empty();
    }

    /// Records whether a workload on an engine is connected, and returns how long it has been disconnected.
    public Duration recordConnection(boolean isConnected, Instant now) {
        Instant since = isConnected ? now : disconnectedSince.orElse(now);
        disconnectedSince = isConnected ? Optional.empty() : Optional.of(since);
        return Duration.between(since, now);
    }

    public Optional<Sleeper> sleeper() {
        return sleeper;
    }

    public void recordSleeper(Optional<Sleeper> next) {
        isOutdatedCheckDue = sleeper.isPresent() && next.isEmpty();
        sleeper = next;
    }

    /// Records that the user has opened a session that a course started early.
    public void recordOpened() {
        isOutdatedCheckDue = true;
    }

    /// Runs the check if the session has woken or was opened since the last call.
    public void checkOutdatedIfDue(BooleanSupplier check) {
        if (!isOutdatedCheckDue) return;
        isOutdatedCheckDue = false;
        isOutdated = check.getAsBoolean();
    }

    public boolean isOutdated() {
        return isOutdated;
    }

    public Optional<SafeStartReport> safeStart() {
        return safeStart;
    }

    public void recordSafeStart(Optional<SafeStartReport> report) {
        safeStart = report;
    }

    /// Returns where the session's memory was when it was last measured asleep.
    public MemoryUse pagedMemory() {
        return pagedMemory;
    }

    void recordPagedMemory(MemoryUse measured) {
        pagedMemory = measured;
    }

    public Optional<Usage> usage() {
        return usage;
    }

    public void recordUsage(Usage measured) {
        usage = Optional.of(measured);
    }

    /// Returns the session's measurements for the usage ledger. After Carrel restarts, the CPU and memory values
    /// are 0 until the first sample. That sample includes the usage from before the restart.
    public SessionObservation observation() {
        return new SessionObservation(
                launched,
                record.progress().readyAt(),
                lastUse(),
                usage.map(it -> it.cpuNanos() / 1_000_000).orElse(0L),
                // The ledger's price is that of RAM.
                Math.max(
                        0, usage.map(Usage::pssBytes).orElse(0L) - (sleeper.isPresent() ? pagedMemory.swapBytes() : 0)),
                queued ? "" : record.handle().map(Handle::launcher).orElse(""));
    }

    /// Returns when a browser was last seen to have the session open, or empty if that has not happened since
    /// Carrel started.
    public Optional<Instant> lastPage() {
        return lastPage;
    }

    public void recordOpenPage(Instant at) {
        lastPage = Optional.of(at);
    }

    public int connections() {
        return Math.max(0, connections.get());
    }

    public void connections(int change) {
        connections.addAndGet(change);
    }

    public void connections(UserId participant, int change) {
        participants.compute(participant, (_, before) -> {
            int now = (before == null ? 0 : before) + change;
            return now > 0 ? now : null;
        });
    }

    /// Returns the participants who have a page open.
    public Set<UserId> connectedParticipants() {
        return participants.keySet();
    }

    /// Returns the number of open leases, through which requests may still reach the session.
    public int openLeases() {
        return openLeases.get();
    }

    public void openLeases(int change) {
        if (change > 0) visited = true;
        openLeases.addAndGet(change);
    }

    /// Returns whether the session has received a request. Always true for a session that was already running when
    /// Carrel started.
    public boolean wasVisited() {
        return visited;
    }

    /// Records that the session was asked to stop and that a thread is still waiting for it to do so.
    public void markAwaitingStop() {
        lastStopWaitNanos = OptionalLong.of(System.nanoTime());
    }

    public boolean isAwaitingStop() {
        OptionalLong last = lastStopWaitNanos;
        return last.isPresent() && System.nanoTime() - last.getAsLong() < STOP_WAIT_NANOS;
    }

    public void recordIdlePolicy(IdlePolicy policy) {
        lastIdlePolicy = Optional.of(policy);
    }

    public IdlePolicy lastIdlePolicy() {
        return lastIdlePolicy.orElseGet(() -> record().settings().idle());
    }
}
