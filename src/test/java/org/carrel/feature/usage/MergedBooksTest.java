package org.carrel.feature.usage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The ledgers of two machines of which one is left.
class MergedBooksTest {
    @TempDir
    Path directory;

    private Path machine(String name, String... runs) throws SQLException {
        Path own = directory.resolve(name);
        try (Connection connection = Books.file(own).open();
                Statement statement = connection.createStatement()) {
            for (String run : runs)
                statement.execute("insert into run values ('" + run + "', 1, 2, '" + name + "', 'small', 3, 1)");
        }
        return own;
    }

    @Test
    void what_only_the_other_knows_is_added() throws Exception {
        Path one = machine("one", "a", "b");
        Books.merge(one, machine("two", "b", "c"));
        Books.merge(one, machine("two"));
        try (Connection connection = Books.file(one).open();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(
                        "select group_concat(token || '-' || pool, ' ') from (select * from run order by token)")) {
            assertThat(rows.getString(1)).isEqualTo("a-one b-one c-two");
        }
    }
}
