package org.carrel.feature.usage;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;

/// Queries the row versions in a node's ledger. Each write gives its rows a new, higher version, so replication needs
/// only the rows after the last copied version.
final class LedgerRowVersions {
    private static final List<String> TABLES = List.of("spell", "run", "arrival");

    private LedgerRowVersions() {}

    static long newest(Connection connection) throws SQLException {
        long newest = 0;
        for (String table : TABLES)
            newest = Math.max(newest, queryLong(connection, "select max(version) from " + table));
        return newest;
    }

    static long countAfter(Connection connection, long version) throws SQLException {
        long rows = 0;
        for (String table : TABLES)
            rows += queryLong(connection, "select count(*) from " + table + " where version > " + version);
        return rows;
    }

    /// Deletes the rows that ended before the given time.
    /// @param version rows with a higher version are kept
    /// @return the number of deleted rows
    static int deleteExpired(Connection connection, Instant endedBefore, long version) throws SQLException {
        int rows = 0;
        for (String table : TABLES)
            try (PreparedStatement delete =
                    connection.prepareStatement("delete from " + table + " where ended < ? and version <= ?")) {
                delete.setLong(1, endedBefore.toEpochMilli());
                delete.setLong(2, version);
                rows += delete.executeUpdate();
            }
        return rows;
    }

    private static long queryLong(Connection connection, String sql) throws SQLException {
        try (PreparedStatement select = connection.prepareStatement(sql);
                ResultSet row = select.executeQuery()) {
            return row.next() ? row.getLong(1) : 0;
        }
    }
}
