package org.carrel.feature.usage;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageQuery.GroupBy;
import org.carrel.feature.usage.model.MachineUsageRecords;
import org.carrel.feature.usage.model.UsagePeriod;

/// Queries a ledger database. It is thread-safe, because each call opens its own connection.
record LedgerReader(LedgerStore store) {
    /// Reads all periods that overlap the query's time range, and possibly some others.
    void readPeriods(UsageQuery query, Consumer<UsagePeriod> reader) throws IOException {
        try (Connection connection = store.openToRead()) {
            connection.setAutoCommit(false); // Otherwise, the PostgreSQL driver loads all rows into memory.
            new PeriodTable(connection).read(query, reader);
            connection.rollback();
        } catch (SQLException | LinkageError broken) {
            throw unreadable(broken);
        }
    }

    /// Returns the records of cloud instances for this time range.
    MachineUsageRecords machines(Instant from, Instant until) throws IOException {
        UsageQuery query = new UsageQuery(GroupBy.ALL, List.of(from, until), true, Optional.empty(), Optional.empty());
        List<UsagePeriod> seen = new ArrayList<>();
        try (Connection connection = store.openToRead()) {
            new PeriodTable(connection).read(query, seen::add);
            return new MachineUsageRecords(
                    seen, new RunTable(connection).read(from, until), new ArrivalTable(connection).read(from, until));
        } catch (SQLException | LinkageError broken) {
            throw unreadable(broken);
        }
    }

    private IOException unreadable(Throwable cause) {
        return new IOException(
                "could not read the ledger " + store.name() + ": " + LedgerStore.describeFailure(cause), cause);
    }
}
