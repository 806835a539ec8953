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
import org.carrel.feature.usage.model.MachineFacts;
import org.carrel.feature.usage.model.MachinePeriods.Ran;
import org.carrel.feature.usage.model.PoolArrival;
import org.carrel.feature.usage.model.SessionPeriods;
import org.carrel.feature.usage.model.UsagePeriod;
import org.carrel.feature.usage.api.UsageQuery;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node's own ledger: a file, and before it what isn't written yet. The file is made when there is first
/// something to write or to read. Any thread may enter and read; one writes.
public final class LocalBooks implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LocalBooks.class);
    /// Beyond it the eldest are lost, and counted: with a hundred sessions that is weeks of a broken disk.
    static final int UNWRITTEN_MOST = 100_000;

    static final Duration FORGET_EVERY = Duration.ofHours(6);

    private final Books books;
    private final Duration kept;
    private final boolean isCopied;
    private final InstantSource time;
    private final Map<Key, UsagePeriod> unwritten = new LinkedHashMap<>();
    private final Set<Ran> unwrittenRuns = new LinkedHashSet<>();
    private final Set<PoolArrival> unwrittenArrivals = new LinkedHashSet<>();
    private volatile Optional<String> trouble = Optional.empty();
    private volatile long lost;

    // of the thread that writes
    private @Nullable Connection connection;
    private long version;
    private Instant forgot = Instant.MIN;

    /// What names a period.
    record Key(UsagePeriod.Subject subject, Instant from) {
        static Key of(UsagePeriod usagePeriod) {
            return new Key(usagePeriod.subject(), usagePeriod.from());
        }
    }

    /// @param kept     how long a period is kept after its end
    /// @param isCopied to a `CentralLedger`
    public LocalBooks(Books books, Duration kept, boolean isCopied, InstantSource time) {
        this.isCopied = isCopied;
        this.books = books;
        this.kept = kept;
        this.time = time;
    }

    /// Each replaces the one of the same name. Never blocks.
    void put(Collection<UsagePeriod> spells) {
        synchronized (unwritten) {
            for (UsagePeriod usagePeriod : spells) unwritten.put(Key.of(usagePeriod), usagePeriod);
            for (Iterator<Key> eldest = unwritten.keySet().iterator(); unwritten.size() > UNWRITTEN_MOST; lost++) {
                eldest.next();
                eldest.remove();
            }
        }
    }

    /// The same run, entered again, changes nothing. Never blocks.
    void enter(List<Ran> runs) {
        synchronized (unwritten) {
            if (unwrittenRuns.size() + runs.size() > UNWRITTEN_MOST) lost += runs.size();
            else unwrittenRuns.addAll(runs);
        }
    }

    /// Never blocks.
    void enter(PoolArrival poolArrival) {
        synchronized (unwritten) {
            if (unwrittenArrivals.size() >= UNWRITTEN_MOST) lost++;
            else unwrittenArrivals.add(poolArrival);
        }
    }

    private <T> List<T> copy(Set<T> waiting) {
        synchronized (unwritten) {
            return List.copyOf(waiting);
        }
    }

    /// Those that are in the file in an older form, or not at all.
    Map<Key, UsagePeriod> unwritten() {
        synchronized (unwritten) {
            return new HashMap<>(unwritten);
        }
    }

    /// Where the account of a session stands, as far as it is written.
    Optional<SessionPeriods.Line> line(String subject) throws IOException {
        try {
            return new PeriodTable(connection()).line(subject);
        } catch (SQLException | LinkageError broken) {
            throw broken(broken);
        }
    }

    /// All that waits, or nothing of it: then it is tried again the next time.
    void write() {
        Map<Key, UsagePeriod> batch = unwritten();
        List<Ran> runs = copy(unwrittenRuns);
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
                batch.forEach(unwritten::remove); // unless it has grown meanwhile
                runs.forEach(unwrittenRuns::remove);
                arrivals.forEach(unwrittenArrivals::remove);
            }
            if (trouble.isPresent()) log.info("the usage ledger is writable again rows={}", batch.size());
            trouble = Optional.empty();
            forgetOld(writing);
        } catch (SQLException | RuntimeException | LinkageError e) {
            broken(e);
        }
    }

    /// All that touch the question's time, but for what isn't written yet.
    void read(UsageQuery usageQuery, Consumer<UsagePeriod> reader) throws IOException {
        new Reading(books).spells(usageQuery, reader);
    }

    /// All that is known of rented machines in this time.
    MachineFacts machines(Instant from, Instant until) throws IOException {
        Map<Key, UsagePeriod> newest = unwritten();
        newest.values().removeIf(usagePeriod -> !usagePeriod.subject().machine());
        MachineFacts waiting = new MachineFacts(List.of(), copy(unwrittenRuns), copy(unwrittenArrivals));
        MachineFacts written = new Reading(books).machines(from, until);
        written.seen().forEach(usagePeriod -> newest.putIfAbsent(Key.of(usagePeriod), usagePeriod));
        return new MachineFacts(List.copyOf(newest.values()), written.runs(), written.arrivals()).and(waiting);
    }

    /// A file of its own with all that is written by now, while writing goes on.
    /// @param to not there yet
    public void copy(Path to) throws IOException {
        try (Connection reading = books.openToRead();
                PreparedStatement copy = reading.prepareStatement("vacuum into ?")) {
            copy.setString(1, to.toString());
            copy.execute();
        } catch (SQLException | LinkageError broken) {
            throw new IOException("could not copy the ledger: " + Books.why(broken), broken);
        }
    }

    /// Why nothing can be written just now.
    public Optional<String> trouble() {
        return trouble;
    }

    public long waiting() {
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
        Connection fresh = books.open();
        connection = fresh;
        // rows may all have been forgotten since they were copied
        long newest = Versions.newest(fresh);
        version = Math.max(newest, CentralLedger.mark(fresh));
        return fresh;
    }

    private IOException broken(Throwable cause) {
        close();
        String why = Books.why(cause);
        String what = "could not write to the ledger " + books.name() + ": " + why;
        if (trouble.isEmpty())
            log.warn("could not write to the ledger, so new rows are kept in memory for now cause=\"{}\"", why);
        trouble = Optional.of(what);
        return new IOException(what, cause);
    }

    /// But for what isn't copied yet, where it is to be.
    private void forgetOld(Connection writing) throws SQLException {
        Instant now = time.instant();
        if (forgot.isAfter(now.minus(FORGET_EVERY))) return;
        Instant before = now.minus(kept);
        long gone = isCopied ? CentralLedger.mark(writing) : version;
        int rows = Versions.forget(writing, before, gone);
        forgot = now;
        if (rows > 0) log.info("old usage records deleted rows={} retention_days={}", rows, kept.toDays());
    }
}
