package org.carrel.feature.usage;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/// Runs SQL statements whose parameters are strings, integers or longs.
final class Sql {
    private Sql() {}

    /// Converts the current row of a result.
    interface RowReader<T> {
        T read(ResultSet row) throws SQLException;
    }

    static <T> List<T> list(Connection connection, String sql, RowReader<T> reader, Object... parameters)
            throws SQLException {
        try (PreparedStatement select = connection.prepareStatement(sql);
                ResultSet rows = bind(select, parameters).executeQuery()) {
            List<T> all = new ArrayList<>();
            while (rows.next()) all.add(reader.read(rows));
            return all;
        }
    }

    /// Returns the number that the query selects, or 0 if there is none.
    static long number(Connection connection, String sql, Object... parameters) throws SQLException {
        List<Long> numbers = list(connection, sql, row -> row.getLong(1), parameters);
        return numbers.isEmpty() ? 0 : numbers.getFirst();
    }

    /// Returns the number of changed rows.
    static int update(Connection connection, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement update = connection.prepareStatement(sql)) {
            return bind(update, parameters).executeUpdate();
        }
    }

    private static PreparedStatement bind(PreparedStatement statement, Object... parameters) throws SQLException {
        for (int i = 0; i < parameters.length; i++) statement.setObject(i + 1, parameters[i]);
        return statement;
    }
}
