package org.carrel.feature.usage;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.carrel.feature.usage.model.MachineFacts;
import org.carrel.feature.usage.model.UsagePeriod;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageQuery.By;

/// Reads books, each time by a connection of its own. Any thread.
record Reading(Books books) {
    /// All that touch the question's time, and maybe some that don't.
    void spells(UsageQuery usageQuery, Consumer<UsagePeriod> reader) throws IOException {
        try (Connection connection = books.openToRead()) {
            connection.setAutoCommit(false); // else PostgreSQL's driver holds all rows at once
            new PeriodTable(connection).read(usageQuery, reader);
            connection.rollback();
        } catch (SQLException | LinkageError broken) {
            throw unreadable(broken);
        }
    }

    /// What is known of rented machines.
    MachineFacts machines(Instant from, Instant until) throws IOException {
        UsageQuery usageQuery = new UsageQuery(By.ALL, List.of(from, until), true, Optional.empty(), Optional.empty());
        List<UsagePeriod> seen = new ArrayList<>();
        try (Connection connection = books.openToRead()) {
            new PeriodTable(connection).read(usageQuery, seen::add);
            return new MachineFacts(
                    seen, new RunTable(connection).read(from, until), new ArrivalTable(connection).read(from, until));
        } catch (SQLException | LinkageError broken) {
            throw unreadable(broken);
        }
    }

    private IOException unreadable(Throwable cause) {
        return new IOException("could not read the ledger " + books.name() + ": " + Books.why(cause), cause);
    }
}
