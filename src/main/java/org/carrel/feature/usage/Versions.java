package org.carrel.feature.usage;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;

/// Rows of a node's own file have a version: it rises with each write, for all rows of it. So who copies the file
/// needs only those after the last one it has.
final class Versions {
    private static final List<String> TABLES = List.of("spell", "run", "arrival");

    private Versions() {}

    static long newest(Connection connection) throws SQLException {
        long newest = 0;
        for (String table : TABLES) newest = Math.max(newest, number(connection, "select max(version) from " + table));
        return newest;
    }

    static long countAfter(Connection connection, long version) throws SQLException {
        long rows = 0;
        for (String table : TABLES)
            rows += number(connection, "select count(*) from " + table + " where version > " + version);
        return rows;
    }

    /// @param version those that changed after it stay
    /// @return how many rows are gone
    static int forget(Connection connection, Instant endedBefore, long version) throws SQLException {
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

    private static long number(Connection connection, String sql) throws SQLException {
        try (PreparedStatement select = connection.prepareStatement(sql);
                ResultSet row = select.executeQuery()) {
            return row.next() ? row.getLong(1) : 0;
        }
    }
}
