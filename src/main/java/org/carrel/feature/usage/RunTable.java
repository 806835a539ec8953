package org.carrel.feature.usage;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.carrel.feature.pools.model.PoolEffect.Run;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.feature.usage.model.MachinePeriods.Model;
import org.carrel.feature.usage.model.MachinePeriods.Ran;

/// Runs of rented machines as rows. A run that is entered again changes nothing.
final class RunTable {
    private static final String WRITE = "insert into run (token, began, ended, pool, type, hour_cost, version)"
            + " values (?, ?, ?, ?, ?, ?, ?) on conflict (token, began) do nothing";

    private final Connection connection;

    /// @param connection stays the caller's, its transactions too
    RunTable(Connection connection) {
        this.connection = connection;
    }

    /// @param version of all of them
    void write(Collection<Ran> runs, long version) throws SQLException {
        try (PreparedStatement row = connection.prepareStatement(WRITE)) {
            for (Ran ran : runs) {
                row.setString(1, ran.run().token().text());
                row.setLong(2, ran.run().from().toEpochMilli());
                row.setLong(3, ran.run().until().toEpochMilli());
                row.setString(4, ran.run().token().pool());
                row.setString(5, ran.model().type());
                row.setLong(6, ran.model().hourCost());
                row.setLong(7, version);
                row.addBatch();
            }
            row.executeBatch();
        }
    }

    /// Those of all pools that were under way in this time.
    List<Ran> read(Instant from, Instant until) throws SQLException {
        return select("ended >= ? and began < ?", from.toEpochMilli(), until.toEpochMilli());
    }

    /// @param after version before the first, `until` that of the last
    List<Ran> changed(long after, long until) throws SQLException {
        return select("version > ? and version <= ?", after, until);
    }

    private List<Ran> select(String where, long first, long second) throws SQLException {
        try (PreparedStatement select =
                connection.prepareStatement("select token, began, ended, type, hour_cost from run where " + where)) {
            select.setLong(1, first);
            select.setLong(2, second);
            List<Ran> runs = new ArrayList<>();
            try (ResultSet row = select.executeQuery()) {
                while (row.next()) {
                    Optional<SlotToken> token = SlotToken.parse(row.getString("token"));
                    if (token.isPresent()) runs.add(ran(row, token.get()));
                }
            }
            return runs;
        }
    }

    private static Ran ran(ResultSet row, SlotToken token) throws SQLException {
        return new Ran(
                new Run(token, Instant.ofEpochMilli(row.getLong("began")), Instant.ofEpochMilli(row.getLong("ended"))),
                new Model(row.getString("type"), row.getLong("hour_cost")));
    }
}
