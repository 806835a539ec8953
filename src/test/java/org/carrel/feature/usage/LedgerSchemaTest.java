package org.carrel.feature.usage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.Generation;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.usage.api.MachineRun;
import org.carrel.feature.usage.api.ResourceConsumption;
import org.carrel.feature.usage.api.UsageCategory;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageQuery.GroupBy;
import org.carrel.feature.usage.model.MachinePeriods.FinishedRun;
import org.carrel.feature.usage.model.MachinePeriods.Model;
import org.carrel.feature.usage.model.UsagePeriod;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.Postgres;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests opening ledgers that an older or a newer version of Carrel created.
class LedgerSchemaTest {
    /// Schema version 1, with one row in each table. Never change this text, because existing installations have
    /// such ledgers.
    private static final String VERSION_1 = """
            create table ledger_schema (version integer not null);
            create table spell (
              subject varchar(64) not null,
              began bigint not null,
              ended bigint not null,
              machine smallint not null,
              state varchar(16) not null,
              owner varchar(64) not null,
              member_of text not null,
              app varchar(64) not null,
              place varchar(128) not null,
              launcher varchar(64) not null,
              cpu_millis bigint not null,
              memory_mib_seconds bigint not null,
              money bigint not null,
              version bigint not null,
              primary key (subject, began));
            create index spell_ended on spell (ended);
            create index spell_version on spell (version);
            create table run (
              token varchar(64) not null,
              began bigint not null,
              ended bigint not null,
              pool varchar(64) not null,
              type varchar(128) not null,
              hour_cost bigint not null,
              version bigint not null,
              primary key (token, began));
            create index run_ended on run (pool, ended);
            create table mark (name varchar(64) primary key, version bigint not null);
            insert into ledger_schema values (1);
            insert into spell values ('s1', 1000, 61000, 0, 'used', 'ada', 'stats', 'notebook', 'n1', 'process', 5, 6, 7, 3);
            insert into run values ('carrel-rstudio-7-41-3', 2000, 62000, 'rstudio', 't3.large', 80000, 4);
            insert into mark values ('copied', 4)""";

    private static final SlotToken TOKEN = new SlotToken("rstudio", 7, new Generation(41, 3));
    private static final UsagePeriod PERIOD = new UsagePeriod(
            new UsagePeriod.Subject("s1", false),
            Instant.ofEpochSecond(1),
            Instant.ofEpochSecond(61),
            UsageCategory.USED,
            new UserId("ada"),
            Set.of("stats"),
            new AppId("notebook"),
            "n1",
            "process",
            new ResourceConsumption(5, 6, 7));
    private static final FinishedRun RAN = new FinishedRun(
            new MachineRun(TOKEN, Instant.ofEpochSecond(2), Instant.ofEpochSecond(62)), new Model("t3.large", 80_000));

    @TempDir
    private Path directory;

    private interface RawDatabase {
        Connection open() throws SQLException;
    }

    @Test
    void sleep_is_stored_with_a_state_that_older_versions_know() throws Exception {
        UsagePeriod asleep = new UsagePeriod(
                new UsagePeriod.Subject("s", false),
                Instant.EPOCH,
                Instant.ofEpochSecond(60),
                UsageCategory.ASLEEP,
                new UserId("ada"),
                Set.of(),
                new AppId("desk"),
                "n1",
                "process",
                ResourceConsumption.NOTHING);
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite::memory:")) {
            LedgerSchema.upgrade(connection);
            PeriodTable table = new PeriodTable(connection);
            table.write(List.of(asleep), 1);
            assertThat(table.changed(0, 1)).containsExactly(asleep);
            assertThat(Sql.number(connection, "select count(*) from spell where state = 'idle'"))
                    .isOne();
        }
    }

    @Test
    void a_file_of_the_first_version_is_upgraded_and_keeps_its_rows() throws Exception {
        Path old = Files.createDirectory(directory.resolve("old"));
        RawDatabase raw = () -> DriverManager.getConnection("jdbc:sqlite:" + old.resolve(LedgerStore.SqliteStore.NAME));
        assertUpgraded(raw, LedgerStore.file(old), LedgerStore.file(directory.resolve("fresh")));
        assertRejectsNewerSchema(raw, LedgerStore.file(old));
    }

    @Test
    @Needs(Thing.POSTGRES)
    void a_central_database_of_the_first_version_is_upgraded_and_keeps_its_rows() throws Exception {
        try (Postgres postgres = Postgres.open()) {
            RawDatabase raw = () -> DriverManager.getConnection(postgres.url(), Postgres.USER, Postgres.PASSWORD);
            run(raw, "create database fresh");
            String fresh = postgres.url().replaceFirst("/postgres$", "/fresh");
            assertUpgraded(raw, server(postgres.url()), server(fresh));
            assertRejectsNewerSchema(raw, server(postgres.url()));
        }
    }

    private static LedgerStore server(String url) {
        return LedgerStore.server(url, Postgres.USER, Postgres.PASSWORD);
    }

    private static void assertUpgraded(RawDatabase raw, LedgerStore old, LedgerStore fresh) throws Exception {
        for (String sql : VERSION_1.split(";")) run(raw, sql);
        Instant from = Instant.EPOCH;
        Instant until = Instant.ofEpochSecond(100);
        List<UsagePeriod> spells = new ArrayList<>();
        new LedgerReader(old)
                .readPeriods(
                        new UsageQuery(GroupBy.ALL, List.of(from, until), false, Optional.empty(), Optional.empty()),
                        spells::add);
        assertThat(spells).containsExactly(PERIOD);
        assertThat(new LedgerReader(old).machines(from, until).runs()).containsExactly(RAN);
        try (Connection upgraded = old.open();
                Connection made = fresh.open()) {
            assertThat(CentralLedger.checkpoint(upgraded)).isEqualTo(4);
            assertThat(describeSchema(upgraded))
                    .isEqualTo(describeSchema(made))
                    .anyMatch(column -> column.startsWith("arrival.given"));
        }
    }

    private static void assertRejectsNewerSchema(RawDatabase raw, LedgerStore database) throws Exception {
        run(raw, "update ledger_schema set version = 1000");
        assertThatThrownBy(database::open)
                .isInstanceOf(SQLException.class)
                .hasMessage(
                        "the ledger was created by a newer version of Carrel (the ledger has schema version 1000, but this Carrel supports only versions up to "
                                + LedgerSchema.latestVersion() + "); upgrade Carrel on this node");
    }

    /// Returns a description of each column and index.
    private static Set<String> describeSchema(Connection connection) throws SQLException {
        Set<String> shape = new TreeSet<>();
        for (String table : List.of("ledger_schema", "spell", "run", "mark", "arrival")) {
            try (ResultSet column = connection.getMetaData().getColumns(null, null, table, null)) {
                while (column.next())
                    shape.add(table + "." + column.getString("COLUMN_NAME") + " " + column.getString("TYPE_NAME") + " "
                            + column.getInt("COLUMN_SIZE") + " " + column.getString("IS_NULLABLE"));
            }
            try (ResultSet index = connection.getMetaData().getIndexInfo(null, null, table, false, true)) {
                while (index.next())
                    shape.add(index.getString("INDEX_NAME") + " " + index.getInt("ORDINAL_POSITION") + " "
                            + index.getString("COLUMN_NAME"));
            }
        }
        return shape;
    }

    private static void run(RawDatabase raw, String sql) throws SQLException {
        try (Connection connection = raw.open();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
