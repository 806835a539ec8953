package org.carrel.feature.usage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests merging the ledgers of two machines when only one machine remains.
class LedgerMergeTest {
    @TempDir
    Path directory;

    private Path machine(String name, String... runs) throws SQLException {
        Path own = directory.resolve(name);
        try (Connection connection = LedgerStore.file(own).open();
                Statement statement = connection.createStatement()) {
            for (String run : runs)
                statement.execute("insert into run values ('" + run + "', 1, 2, '" + name + "', 'small', 3, 1)");
        }
        return own;
    }

    @Test
    void adds_the_rows_that_exist_only_in_the_other_ledger() throws Exception {
        Path one = machine("one", "a", "b");
        LedgerStore.merge(one, machine("two", "b", "c"));
        LedgerStore.merge(one, machine("two"));
        try (Connection connection = LedgerStore.file(one).open();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(
                        "select group_concat(token || '-' || pool, ' ') from (select * from run order by token)")) {
            assertThat(rows.getString(1)).isEqualTo("a-one b-one c-two");
        }
    }
}
