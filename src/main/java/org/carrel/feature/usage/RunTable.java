package org.carrel.feature.usage;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.machine.SlotToken;
import org.carrel.feature.usage.api.MachineRun;
import org.carrel.feature.usage.model.MachinePeriods.FinishedRun;
import org.carrel.feature.usage.model.MachinePeriods.Model;

/// Reads and writes the table of cloud instance runs. Writing the same run again has no effect.
/// @param connection a connection that the caller owns; the caller also manages transactions
record RunTable(Connection connection) {
    private static final String WRITE = "insert into run (token, began, ended, pool, type, hour_cost, version)"
            + " values (?, ?, ?, ?, ?, ?, ?) on conflict (token, began) do nothing";

    /// @param version the version number to store in each row
    void write(Collection<FinishedRun> runs, long version) throws SQLException {
        try (PreparedStatement row = connection.prepareStatement(WRITE)) {
            for (FinishedRun finishedRun : runs) {
                row.setString(1, finishedRun.run().token().text());
                row.setLong(2, finishedRun.run().from().toEpochMilli());
                row.setLong(3, finishedRun.run().until().toEpochMilli());
                row.setString(4, finishedRun.run().token().pool());
                row.setString(5, finishedRun.model().type());
                row.setLong(6, finishedRun.model().hourCost());
                row.setLong(7, version);
                row.addBatch();
            }
            row.executeBatch();
        }
    }

    /// Returns the runs of all pools that overlap this time range.
    List<FinishedRun> read(Instant from, Instant until) throws SQLException {
        return select("ended >= ? and began < ?", from.toEpochMilli(), until.toEpochMilli());
    }

    /// Returns the rows whose version is greater than `after` and at most `until`.
    List<FinishedRun> changed(long after, long until) throws SQLException {
        return select("version > ? and version <= ?", after, until);
    }

    private List<FinishedRun> select(String where, long first, long second) throws SQLException {
        String sql = "select token, began, ended, type, hour_cost from run where " + where;
        return Sql.list(connection, sql, RunTable::toRun, first, second).stream()
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<FinishedRun> toRun(ResultSet row) throws SQLException {
        Optional<SlotToken> token = SlotToken.parse(row.getString("token"));
        if (token.isEmpty()) return Optional.empty();
        MachineRun run = new MachineRun(
                token.get(), Instant.ofEpochMilli(row.getLong("began")), Instant.ofEpochMilli(row.getLong("ended")));
        return Optional.of(new FinishedRun(run, new Model(row.getString("type"), row.getLong("hour_cost"))));
    }
}
