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
import org.carrel.feature.pools.model.Generation;
import org.carrel.feature.pools.model.PoolEffect.Run;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.feature.usage.api.Drawn;
import org.carrel.feature.usage.model.MachinePeriods.Model;
import org.carrel.feature.usage.model.MachinePeriods.Ran;
import org.carrel.feature.usage.model.UsagePeriod;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageQuery.By;
import org.carrel.feature.usage.model.Use;
import org.carrel.domain.user.UserId;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.Postgres;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Ledgers that an older or newer Carrel has made.
class SchemaTest {
    /// As version 1 made it, with a row in each table. It never changes: such ledgers are out there.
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
    private static final UsagePeriod SPELL = new UsagePeriod(
            new UsagePeriod.Subject("s1", false),
            Instant.ofEpochSecond(1),
            Instant.ofEpochSecond(61),
            Use.USED,
            new UserId("ada"),
            Set.of("stats"),
            new AppId("notebook"),
            "n1",
            "process",
            new Drawn(5, 6, 7));
    private static final Ran RAN =
            new Ran(new Run(TOKEN, Instant.ofEpochSecond(2), Instant.ofEpochSecond(62)), new Model("t3.large", 80_000));

    @TempDir
    private Path directory;

    private interface Raw {
        Connection open() throws SQLException;
    }

    @Test
    void a_file_of_the_first_version_is_upgraded_and_keeps_its_rows() throws Exception {
        Path old = Files.createDirectory(directory.resolve("old"));
        Raw raw = () -> DriverManager.getConnection("jdbc:sqlite:" + old.resolve(Books.FileBooks.NAME));
        isUpgraded(raw, Books.file(old), Books.file(directory.resolve("fresh")));
        isRefusedWhenNewer(raw, Books.file(old));
    }

    @Test
    @Needs(Thing.POSTGRES)
    void so_is_a_database_for_all() throws Exception {
        try (Postgres postgres = Postgres.open()) {
            Raw raw = () -> DriverManager.getConnection(postgres.url(), Postgres.USER, Postgres.PASSWORD);
            run(raw, "create database fresh");
            String fresh = postgres.url().replaceFirst("/postgres$", "/fresh");
            isUpgraded(raw, server(postgres.url()), server(fresh));
            isRefusedWhenNewer(raw, server(postgres.url()));
        }
    }

    private static Books server(String url) {
        return Books.server(url, Postgres.USER, Postgres.PASSWORD);
    }

    private static void isUpgraded(Raw raw, Books old, Books fresh) throws Exception {
        for (String sql : VERSION_1.split(";")) run(raw, sql);
        Instant from = Instant.EPOCH;
        Instant until = Instant.ofEpochSecond(100);
        List<UsagePeriod> spells = new ArrayList<>();
        new Reading(old)
                .spells(
                        new UsageQuery(By.ALL, List.of(from, until), false, Optional.empty(), Optional.empty()),
                        spells::add);
        assertThat(spells).containsExactly(SPELL);
        assertThat(new Reading(old).machines(from, until).runs()).containsExactly(RAN);
        try (Connection upgraded = old.open();
                Connection made = fresh.open()) {
            assertThat(CentralLedger.mark(upgraded)).isEqualTo(4);
            assertThat(shape(upgraded)).isEqualTo(shape(made)).anyMatch(column -> column.startsWith("arrival.given"));
        }
    }

    private static void isRefusedWhenNewer(Raw raw, Books books) throws Exception {
        run(raw, "update ledger_schema set version = 1000");
        assertThatThrownBy(books::open)
                .isInstanceOf(SQLException.class)
                .hasMessage(
                        "the ledger was created by a newer version of Carrel (the ledger has schema version 1000, but this Carrel supports only versions up to "
                                + Schema.newest() + "); upgrade Carrel on this node");
    }

    /// Columns and indexes.
    private static Set<String> shape(Connection books) throws SQLException {
        Set<String> shape = new TreeSet<>();
        for (String table : List.of("ledger_schema", "spell", "run", "mark", "arrival")) {
            try (ResultSet column = books.getMetaData().getColumns(null, null, table, null)) {
                while (column.next())
                    shape.add(table + "." + column.getString("COLUMN_NAME") + " " + column.getString("TYPE_NAME") + " "
                            + column.getInt("COLUMN_SIZE") + " " + column.getString("IS_NULLABLE"));
            }
            try (ResultSet index = books.getMetaData().getIndexInfo(null, null, table, false, true)) {
                while (index.next())
                    shape.add(index.getString("INDEX_NAME") + " " + index.getInt("ORDINAL_POSITION") + " "
                            + index.getString("COLUMN_NAME"));
            }
        }
        return shape;
    }

    private static void run(Raw raw, String sql) throws SQLException {
        try (Connection connection = raw.open();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
