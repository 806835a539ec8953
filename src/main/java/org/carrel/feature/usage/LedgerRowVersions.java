package org.carrel.feature.usage;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;

/// Queries the row versions in a node's ledger. Each write gives its rows a new, higher version. [CentralLedger]
/// therefore only has to copy the rows whose version is above the last one that it copied.
final class LedgerRowVersions {
    private static final List<String> TABLES = List.of("spell", "run", "arrival");

    private LedgerRowVersions() {}

    static long newest(Connection connection) throws SQLException {
        long newest = 0;
        for (String table : TABLES)
            newest = Math.max(newest, Sql.number(connection, "select max(version) from " + table));
        return newest;
    }

    static long countAfter(Connection connection, long version) throws SQLException {
        long rows = 0;
        for (String table : TABLES)
            rows += Sql.number(connection, "select count(*) from " + table + " where version > " + version);
        return rows;
    }

    /// Deletes the rows that ended before the given time.
    /// @param version rows with a higher version are kept
    /// @return the number of deleted rows
    static int deleteExpired(Connection connection, Instant endedBefore, long version) throws SQLException {
        int rows = 0;
        for (String table : TABLES) {
            String sql = "delete from " + table + " where ended < ? and version <= ?";
            rows += Sql.update(connection, sql, endedBefore.toEpochMilli(), version);
        }
        return rows;
    }
}
