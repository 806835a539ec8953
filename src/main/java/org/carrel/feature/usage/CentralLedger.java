package org.carrel.feature.usage;

import java.io.IOException;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageReports;
import org.carrel.feature.usage.model.MachinePeriods.FinishedRun;
import org.carrel.feature.usage.model.PoolArrival;
import org.carrel.feature.usage.model.UsageAggregator;
import org.carrel.feature.usage.model.UsagePeriod;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies this node's usage ledger to a central database that all nodes share. Each node writes to its local ledger
/// file first and copies the rows later. An outage of the central database therefore blocks nothing and loses nothing.
///
/// Both the local file and the central database record how far copying has progressed. Copying resumes from the earlier
/// of the two positions, so a new or restored database receives the rows that it lacks. Copying a row twice is
/// harmless.
public final class CentralLedger implements UsageReports, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CentralLedger.class);
    private static final Duration COPY_INTERVAL = Duration.ofSeconds(10);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);
    private static final int BATCH_VERSIONS = 1000;
    /// The names of two checkpoints in the local ledger file. `COPIED` holds the version of the last row that was
    /// copied to the central database. `FILE` holds the ID by which the central database knows the local file.
    private static final String COPIED = "copied";

    private static final String FILE = "file";

    private final LedgerStore local;
    private final LedgerStore central;
    private final Duration retention;
    private final InstantSource time;
    private volatile boolean isClosing;
    private final Loop loop =
            Loop.of("central-ledger", COPY_INTERVAL, this::runRound).onPlatformThread();
    private volatile Optional<String> problem = Optional.empty();
    private volatile long backlog;
    private Instant lastPurge = Instant.MIN;

    CentralLedger(LedgerStore local, LedgerStore central, Duration retention, InstantSource time) {
        this.local = local;
        this.central = central;
        this.retention = retention;
        this.time = time;
    }

    /// @param local this node's local database
    /// @param retention how long a usage period is kept after it ends
    public static CentralLedger open(LedgerStore local, LedgerStore central, Duration retention, InstantSource time) {
        CentralLedger ledger = new CentralLedger(local, central, retention, time);
        ledger.loop.startAfter(Trigger.after(COPY_INTERVAL));
        return ledger;
    }

    @Override
    public Report report(UsageQuery usageQuery) throws IOException {
        UsageAggregator tally = new UsageAggregator(usageQuery);
        LedgerReader reader = new LedgerReader(central);
        if (usageQuery.machines()) tally.add(reader.machines(usageQuery.from(), usageQuery.until()));
        else reader.readPeriods(usageQuery, tally::add);
        return new Report(tally.lines(), Set.of());
    }

    /// Returns the reason why the last attempt to copy rows to the central database failed, or empty if it
    /// succeeded.
    public Optional<String> problem() {
        return problem;
    }

    /// Returns the number of local rows that have not been copied yet.
    public long backlog() {
        return backlog;
    }

    @Override
    public void close() {
        isClosing = true;
        loop.request();
        loop.finish(CLOSE_TIMEOUT);
    }

    private Trigger runRound() {
        // Only a copy that starts after `close` includes the final rows.
        boolean isLast = isClosing;
        tryCopy();
        return isLast ? Trigger.END : Trigger.cadence(COPY_INTERVAL);
    }

    /// @return whether all rows have been copied
    boolean tryCopy() {
        try {
            copy();
            if (problem.isPresent())
                log.info("usage records are being copied to the ledger database again database={}", central.name());
            problem = Optional.empty();
            return true;
        } catch (SQLException | LinkageError unavailable) {
            return recordFailure(LedgerStore.describeFailure(unavailable));
        } catch (RuntimeException broken) {
            // An unexpected error must not prevent later attempts.
            if (problem.isEmpty()) log.error("could not copy usage records to the ledger database", broken);
            return recordFailure(LedgerStore.describeFailure(broken));
        }
    }

    private boolean recordFailure(String reason) {
        if (problem.isEmpty())
            log.warn(
                    "the ledger database is unavailable, so new rows are kept"
                            + " on this node for now database={} cause=\"{}\"",
                    central.name(),
                    reason);
        problem = Optional.of("could not write to the ledger database " + central.name() + ": " + reason + "; "
                + backlog + " rows are waiting on this node");
        return false;
    }

    /// Copies all rows that the central database lacks, with one transaction per batch.
    void copy() throws SQLException {
        try (Connection from = local.open()) {
            PeriodTable periods = new PeriodTable(from);
            RunTable runs = new RunTable(from);
            ArrivalTable arrivals = new ArrivalTable(from);
            long copied = checkpoint(from);
            backlog = LedgerRowVersions.countAfter(from, copied);
            try (Connection to = central.open()) {
                String fileId = fileId(from);
                long checkpoint = Math.min(copied, checkpoint(to, fileId));
                if (checkpoint < copied) {
                    backlog = LedgerRowVersions.countAfter(from, checkpoint);
                    log.info(
                            "this node is resending usage records that are missing from the ledger database rows={}",
                            backlog);
                }
                long newest = LedgerRowVersions.newest(from);
                to.setAutoCommit(false);
                while (checkpoint < newest) {
                    long next = Math.min(newest, checkpoint + BATCH_VERSIONS);
                    List<UsagePeriod> changed = periods.changed(checkpoint, next);
                    new PeriodTable(to).write(changed, 0);
                    List<FinishedRun> ended = runs.changed(checkpoint, next);
                    new RunTable(to).write(ended, 0);
                    List<PoolArrival> newArrivals = arrivals.changed(checkpoint, next);
                    new ArrivalTable(to).write(newArrivals, 0);
                    checkpoint(to, fileId, next);
                    to.commit();
                    checkpoint(from, COPIED, next);
                    checkpoint = next;
                    backlog -= changed.size() + ended.size() + newArrivals.size();
                }
                purgeExpired(to);
            }
        }
    }

    /// Returns the random ID of the local ledger file. The node name cannot serve as the ID, because a new node
    /// with a different file may reuse the name.
    private static String fileId(Connection local) throws SQLException {
        long number = checkpoint(local, FILE);
        if (number == 0) {
            number = new SecureRandom().nextLong();
            checkpoint(local, FILE, number);
        }
        return FILE + "-" + Long.toHexString(number);
    }

    /// Periodically deletes expired rows from the central database. Each node deletes the expired rows of all
    /// nodes, because a node that has left the cluster cannot delete its own rows.
    private void purgeExpired(Connection to) throws SQLException {
        Instant now = time.instant();
        if (lastPurge.isAfter(now.minus(LocalLedger.PURGE_INTERVAL))) return;
        LedgerRowVersions.deleteExpired(to, now.minus(retention), 0);
        to.commit();
        lastPurge = now;
    }

    /// Returns the version of the last row that was copied.
    static long checkpoint(Connection local) throws SQLException {
        return checkpoint(local, COPIED);
    }

    private static long checkpoint(Connection connection, String name) throws SQLException {
        return Sql.number(connection, "select version from mark where name = ?", name);
    }

    private static void checkpoint(Connection connection, String name, long version) throws SQLException {
        String sql = "insert into mark (name, version) values (?, ?)"
                + " on conflict (name) do update set version = excluded.version";
        Sql.update(connection, sql, name, version);
    }
}
