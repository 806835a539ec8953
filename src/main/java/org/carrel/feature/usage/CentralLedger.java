package org.carrel.feature.usage;

import java.io.IOException;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.carrel.feature.usage.model.MachinePeriods.Ran;
import org.carrel.feature.usage.model.PoolArrival;
import org.carrel.feature.usage.api.Tally;
import org.carrel.feature.usage.model.UsagePeriod;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageReports;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One database for the ledgers of all machines. Each machine writes its own file first, as always, and copies
/// from it what has changed: so when the database is away nothing waits for it, and nothing is lost. How far it
/// has come stands in the file and in the database, and the lesser holds: a new database, or one that was restored
/// from a backup, gets what it lacks. Rows that are copied twice replace themselves.
public final class CentralLedger implements UsageReports, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CentralLedger.class);
    private static final Duration COPY_EVERY = Duration.ofSeconds(10);
    private static final Duration FAREWELL = Duration.ofSeconds(10);
    private static final int AT_ONCE = 1000;
    /// in the file: the version of the last row that was copied, and by what number the database knows this file
    private static final String COPIED = "copied";

    private static final String FILE = "file";

    private final Books own;
    private final Books central;
    private final Duration kept;
    private final InstantSource time;
    private final CountDownLatch closing = new CountDownLatch(1);
    private Optional<Thread> thread = Optional.empty();
    private volatile Optional<String> trouble = Optional.empty();
    private volatile long behind;
    private Instant forgot = Instant.MIN;

    CentralLedger(Books own, Books central, Duration kept, InstantSource time) {
        this.own = own;
        this.central = central;
        this.kept = kept;
        this.time = time;
    }

    /// @param own  this machine's file
    /// @param kept how long a period is kept after its end
    public static CentralLedger open(Books own, Books central, Duration kept, InstantSource time) {
        CentralLedger ledger = new CentralLedger(own, central, kept, time);
        ledger.thread =
                Optional.of(Thread.ofPlatform().daemon().name("central-ledger").start(ledger::run));
        return ledger;
    }

    @Override
    public Report report(UsageQuery usageQuery) throws IOException {
        Tally tally = new Tally(usageQuery);
        Reading reading = new Reading(central);
        if (usageQuery.machines()) tally.add(reading.machines(usageQuery.from(), usageQuery.until()));
        else reading.spells(usageQuery, tally::add);
        return new Report(tally.lines(), Set.of());
    }

    /// Why nothing can be copied just now.
    public Optional<String> trouble() {
        return trouble;
    }

    /// Rows of this machine that are not there yet.
    public long behind() {
        return behind;
    }

    @Override
    public void close() {
        closing.countDown();
        try {
            if (thread.isPresent()) thread.get().join(FAREWELL);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            while (!closing.await(COPY_EVERY.toMillis(), TimeUnit.MILLISECONDS)) attempt();
            attempt(); // what was written last
        } catch (InterruptedException nobodyDoes) {
            Thread.currentThread().interrupt();
        }
    }

    /// @return whether all is there now
    boolean attempt() {
        try {
            copy();
            if (trouble.isPresent())
                log.info("usage records are being copied to the ledger database again database={}", central.name());
            trouble = Optional.empty();
            return true;
        } catch (SQLException | LinkageError away) {
            return waits(Books.why(away));
        } catch (RuntimeException broken) {
            // the next attempt comes all the same
            if (trouble.isEmpty()) log.error("could not copy usage records to the ledger database", broken);
            return waits(Books.why(broken));
        }
    }

    private boolean waits(String why) {
        if (trouble.isEmpty())
            log.warn(
                    "the ledger database is unavailable, so new rows are kept"
                            + " on this node for now database={} cause=\"{}\"",
                    central.name(),
                    why);
        trouble = Optional.of("could not write to the ledger database " + central.name() + ": " + why + "; " + behind
                + " rows are waiting on this node");
        return false;
    }

    /// Everything that is not there yet, in pieces that are there whole or not at all.
    void copy() throws SQLException {
        try (Connection from = own.open()) {
            PeriodTable spells = new PeriodTable(from);
            RunTable runs = new RunTable(from);
            ArrivalTable arrivals = new ArrivalTable(from);
            long copied = mark(from);
            behind = Versions.countAfter(from, copied);
            try (Connection to = central.open()) {
                String file = file(from);
                long mark = Math.min(copied, mark(to, file));
                if (mark < copied) {
                    behind = Versions.countAfter(from, mark);
                    log.info(
                            "this node is resending usage records that are missing from the ledger database rows={}",
                            behind);
                }
                long newest = Versions.newest(from);
                to.setAutoCommit(false);
                while (mark < newest) {
                    long next = Math.min(newest, mark + AT_ONCE);
                    List<UsagePeriod> changed = spells.changed(mark, next);
                    new PeriodTable(to).write(changed, 0);
                    List<Ran> ended = runs.changed(mark, next);
                    new RunTable(to).write(ended, 0);
                    List<PoolArrival> came = arrivals.changed(mark, next);
                    new ArrivalTable(to).write(came, 0);
                    mark(to, file, next);
                    to.commit();
                    mark(from, COPIED, next);
                    mark = next;
                    behind -= changed.size() + ended.size() + came.size();
                }
                forgetOld(to);
            }
        }
    }

    /// Random, since a machine's name may come again with another file.
    private static String file(Connection own) throws SQLException {
        long number = mark(own, FILE);
        if (number == 0) {
            number = new SecureRandom().nextLong();
            mark(own, FILE, number);
        }
        return FILE + "-" + Long.toHexString(number);
    }

    /// Each machine does, now and then: who is gone can't.
    private void forgetOld(Connection to) throws SQLException {
        Instant now = time.instant();
        if (forgot.isAfter(now.minus(LocalBooks.FORGET_EVERY))) return;
        Versions.forget(to, now.minus(kept), 0);
        to.commit();
        forgot = now;
    }

    /// The version of the last row that was copied.
    static long mark(Connection own) throws SQLException {
        return mark(own, COPIED);
    }

    private static long mark(Connection books, String name) throws SQLException {
        try (PreparedStatement select = books.prepareStatement("select version from mark where name = ?")) {
            select.setString(1, name);
            try (ResultSet row = select.executeQuery()) {
                return row.next() ? row.getLong(1) : 0;
            }
        }
    }

    private static void mark(Connection books, String name, long version) throws SQLException {
        try (PreparedStatement write = books.prepareStatement("insert into mark (name, version) values (?, ?)"
                + " on conflict (name) do update set version = excluded.version")) {
            write.setString(1, name);
            write.setLong(2, version);
            write.executeUpdate();
        }
    }
}
