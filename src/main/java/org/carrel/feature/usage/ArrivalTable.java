package org.carrel.feature.usage;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import org.carrel.domain.app.AppId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.usage.model.PoolArrival;

/// Reads and writes pool arrivals in the `arrival` table. Writing the same arrival again has no effect.
/// @param connection a connection that the caller owns; the caller also manages transactions
record ArrivalTable(Connection connection) {
    private static final String COLUMNS = "pool, owner, began, ended, member_of, type, given";
    private static final String WRITE = "insert into arrival (" + COLUMNS + ", version) values (?, ?, ?, ?, ?, ?, ?, ?)"
            + " on conflict (pool, owner, began) do nothing";

    /// @param version the version number to store in each row
    void write(Collection<PoolArrival> arrivals, long version) throws SQLException {
        try (PreparedStatement row = connection.prepareStatement(WRITE)) {
            for (PoolArrival arrival : arrivals) {
                row.setString(1, arrival.pool().value());
                row.setString(2, arrival.user().value());
                row.setLong(3, arrival.from().toEpochMilli());
                row.setLong(4, arrival.until().toEpochMilli());
                row.setString(5, PeriodTable.encodeGroups(arrival.groups()));
                row.setString(6, arrival.type());
                row.setInt(7, arrival.given() ? 1 : 0);
                row.setLong(8, version);
                row.addBatch();
            }
            row.executeBatch();
        }
    }

    /// Returns the arrivals that started in this time range.
    List<PoolArrival> read(Instant from, Instant until) throws SQLException {
        return select("began >= ? and began < ?", from.toEpochMilli(), until.toEpochMilli());
    }

    /// Returns the rows whose version is greater than `after` and at most `until`.
    List<PoolArrival> changed(long after, long until) throws SQLException {
        return select("version > ? and version <= ?", after, until);
    }

    private List<PoolArrival> select(String where, long first, long second) throws SQLException {
        String sql = "select " + COLUMNS + " from arrival where " + where;
        return Sql.list(connection, sql, ArrivalTable::toArrival, first, second);
    }

    private static PoolArrival toArrival(ResultSet row) throws SQLException {
        return new PoolArrival(
                new AppId(row.getString("pool")),
                new UserId(row.getString("owner")),
                PeriodTable.decodeGroups(row.getString("member_of")),
                row.getString("type"),
                Instant.ofEpochMilli(row.getLong("began")),
                Instant.ofEpochMilli(row.getLong("ended")),
                row.getInt("given") != 0);
    }
}
