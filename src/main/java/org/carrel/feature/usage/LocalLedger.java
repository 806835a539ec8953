package org.carrel.feature.usage;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.model.MachinePeriods.FinishedRun;
import org.carrel.feature.usage.model.MachineUsageRecords;
import org.carrel.feature.usage.model.PoolArrival;
import org.carrel.feature.usage.model.SessionPeriods;
import org.carrel.feature.usage.model.UsagePeriod;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node's ledger, which consists of a database file and a buffer of unwritten rows. The file is created on first
/// use. Any thread may add and read rows, but only one thread writes to the file.
public final class LocalLedger implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LocalLedger.class);
    /// The maximum number of buffered rows of each type. Beyond this limit, the oldest usage periods are dropped
    /// and counted as lost. With a hundred sessions, the buffer lasts through a disk failure of several weeks.
    static final int MAX_UNWRITTEN = 100_000;

    static final Duration PURGE_INTERVAL = Duration.ofHours(6);

    private final LedgerStore store;
    private final Duration retention;
    private final boolean isCopied;
    private final InstantSource time;
    private final Map<Key, UsagePeriod> unwritten = new LinkedHashMap<>();
    private final Set<FinishedRun> unwrittenRuns = new LinkedHashSet<>();
    private final Set<PoolArrival> unwrittenArrivals = new LinkedHashSet<>();
    private volatile Optional<String> problem = Optional.empty();
    private volatile long lost;

    // Only the writing thread uses the following fields.
    private @Nullable Connection connection;
    private long version;
    private Instant lastPurge = Instant.MIN;

    /// The primary key of a period.
    record Key(UsagePeriod.Subject subject, Instant from) {
        static Key of(UsagePeriod usagePeriod) {
            return new Key(usagePeriod.subject(), usagePeriod.from());
        }
    }

    /// @param retention how long a usage period is kept after it ends
    /// @param isCopied whether rows are replicated to a `CentralLedger`
    public LocalLedger(LedgerStore store, Duration retention, boolean isCopied, InstantSource time) {
        this.isCopied = isCopied;
        this.store = store;
        this.retention = retention;
        this.time = time;
    }

    /// Buffers the periods, replacing any with the same key. Never blocks.
    void put(Collection<UsagePeriod> periods) {
        synchronized (unwritten) {
            for (UsagePeriod usagePeriod : periods) unwritten.put(Key.of(usagePeriod), usagePeriod);
            for (Iterator<Key> eldest = unwritten.keySet().iterator(); unwritten.size() > MAX_UNWRITTEN; lost++) {
                eldest.next();
                eldest.remove();
            }
        }
    }

    /// Adds finished runs of cloud instances to the write buffer, ignoring duplicates. Never blocks.
    void add(List<FinishedRun> runs) {
        synchronized (unwritten) {
            if (unwrittenRuns.size() + runs.size() > MAX_UNWRITTEN) lost += runs.size();
            else unwrittenRuns.addAll(runs);
        }
    }

    /// Adds the record of a user's wait for a cloud instance to the write buffer. Never blocks.
    void add(PoolArrival poolArrival) {
        synchronized (unwritten) {
            if (unwrittenArrivals.size() >= MAX_UNWRITTEN) lost++;
            else unwrittenArrivals.add(poolArrival);
        }
    }

    private <T> List<T> copy(Set<T> waiting) {
        synchronized (unwritten) {
            return List.copyOf(waiting);
        }
    }

    /// Returns the buffered usage periods, whose latest state is not in the ledger file yet.
    Map<Key, UsagePeriod> unwritten() {
        synchronized (unwritten) {
            return new HashMap<>(unwritten);
        }
    }

    /// Returns a session's accounting state as stored in the file.
    Optional<SessionPeriods.AccountingState> accountingState(String subject) throws IOException {
        try {
            return new PeriodTable(connection()).accountingState(subject);
        } catch (SQLException | LinkageError broken) {
            throw recordFailure(broken);
        }
    }

    /// Writes all buffered rows in one transaction. After a failure, they stay buffered for the next call.
    void flush() {
        Map<Key, UsagePeriod> batch = unwritten();
        List<FinishedRun> runs = copy(unwrittenRuns);
        List<PoolArrival> arrivals = copy(unwrittenArrivals);
        if (batch.isEmpty() && runs.isEmpty() && arrivals.isEmpty()) return;
        try {
            Connection writing = connection();
            writing.setAutoCommit(false);
            new PeriodTable(writing).write(batch.values(), version + 1);
            new RunTable(writing).write(runs, version + 1);
            new ArrivalTable(writing).write(arrivals, version + 1);
            writing.commit();
            writing.setAutoCommit(true);
            version++;
            synchronized (unwritten) {
                batch.forEach(unwritten::remove); // A period that has grown meanwhile stays buffered.
                runs.forEach(unwrittenRuns::remove);
                arrivals.forEach(unwrittenArrivals::remove);
            }
            if (problem.isPresent()) log.info("the usage ledger is writable again rows={}", batch.size());
            problem = Optional.empty();
            purgeExpired(writing);
        } catch (SQLException | RuntimeException | LinkageError e) {
            recordFailure(e);
        }
    }

    /// Reads the stored periods that overlap the query's time range. Buffered periods are not included.
    void read(UsageQuery usageQuery, Consumer<UsagePeriod> reader) throws IOException {
        new LedgerReader(store).readPeriods(usageQuery, reader);
    }

    /// Returns the stored and buffered records of cloud instances for this time range.
    MachineUsageRecords machines(Instant from, Instant until) throws IOException {
        Map<Key, UsagePeriod> newest = unwritten();
        newest.values().removeIf(usagePeriod -> !usagePeriod.subject().machine());
        MachineUsageRecords waiting = new MachineUsageRecords(List.of(), copy(unwrittenRuns), copy(unwrittenArrivals));
        MachineUsageRecords written = new LedgerReader(store).machines(from, until);
        written.seen().forEach(usagePeriod -> newest.putIfAbsent(Key.of(usagePeriod), usagePeriod));
        return new MachineUsageRecords(List.copyOf(newest.values()), written.runs(), written.arrivals()).merge(waiting);
    }

    /// Writes a snapshot of the stored rows to a new database file, without blocking writes.
    /// @param to a path that must not exist
    public void copy(Path to) throws IOException {
        try (Connection reading = store.openToRead();
                PreparedStatement copy = reading.prepareStatement("vacuum into ?")) {
            copy.setString(1, to.toString());
            copy.execute();
        } catch (SQLException | LinkageError broken) {
            throw new IOException("could not copy the ledger: " + LedgerStore.describeFailure(broken), broken);
        }
    }

    /// Returns the reason why the last write to the ledger file failed, or empty if it succeeded.
    public Optional<String> problem() {
        return problem;
    }

    public long unwrittenCount() {
        synchronized (unwritten) {
            return unwritten.size();
        }
    }

    public long lost() {
        return lost;
    }

    @Override
    public void close() {
        Connection open = connection;
        connection = null;
        if (open == null) return;
        try {
            open.close();
        } catch (SQLException | LinkageError e) {
            log.warn("could not close the ledger cause=\"{}\"", e.toString());
        }
    }

    private Connection connection() throws SQLException {
        Connection present = connection;
        if (present != null) return present;
        Connection fresh = store.open();
        connection = fresh;
        // Also consider the replication checkpoint, because all rows may have been deleted after they were copied.
        long newest = LedgerRowVersions.newest(fresh);
        version = Math.max(newest, CentralLedger.checkpoint(fresh));
        return fresh;
    }

    private IOException recordFailure(Throwable cause) {
        close();
        String reason = LedgerStore.describeFailure(cause);
        String message = "could not write to the ledger " + store.name() + ": " + reason;
        if (problem.isEmpty())
            log.warn("could not write to the ledger, so new rows are kept in memory for now cause=\"{}\"", reason);
        problem = Optional.of(message);
        return new IOException(message, cause);
    }

    /// Deletes expired rows, except those that still have to be copied to the central ledger.
    private void purgeExpired(Connection writing) throws SQLException {
        Instant now = time.instant();
        if (lastPurge.isAfter(now.minus(PURGE_INTERVAL))) return;
        Instant before = now.minus(retention);
        long maxVersion = isCopied ? CentralLedger.checkpoint(writing) : version;
        int rows = LedgerRowVersions.deleteExpired(writing, before, maxVersion);
        lastPurge = now;
        if (rows > 0) log.info("old usage records deleted rows={} retention_days={}", rows, retention.toDays());
    }
}
