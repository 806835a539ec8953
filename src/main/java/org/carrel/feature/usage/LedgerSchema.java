package org.carrel.feature.usage;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/// The ledger's schema migrations, which use the same SQL for SQLite and PostgreSQL. Never change a released migration;
/// append a new one instead.
final class LedgerSchema {
    /// The migration that creates the tables for usage periods and cloud instance runs. Times are in milliseconds
    /// since the epoch. Money is in millionths of the currency unit.
    ///
    /// In a node's ledger, the `version` column increases whenever a row changes, which allows incremental
    /// replication. In the central database, that column is always 0.
    private static final List<String> PERIODS_AND_RUNS = List.of(
            """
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
              primary key (subject, began))""",
            "create index spell_ended on spell (ended)",
            "create index spell_version on spell (version)",
            """
            create table run (
              token varchar(64) not null,
              began bigint not null,
              ended bigint not null,
              pool varchar(64) not null,
              type varchar(128) not null,
              hour_cost bigint not null,
              version bigint not null,
              primary key (token, began))""",
            "create index run_ended on run (pool, ended)",
            "create table mark (name varchar(64) primary key, version bigint not null)");

    private static final List<String> ARRIVALS = List.of(
            """
            create table arrival (
              pool varchar(64) not null,
              owner varchar(64) not null,
              began bigint not null,
              ended bigint not null,
              member_of text not null,
              type varchar(128) not null,
              given smallint not null,
              version bigint not null,
              primary key (pool, owner, began))""", "create index arrival_began on arrival (began)", "create index arrival_version on arrival (version)");

    private static final List<List<String>> MIGRATIONS = List.of(PERIODS_AND_RUNS, ARRIVALS);

    private LedgerSchema() {}

    static int latestVersion() {
        return MIGRATIONS.size();
    }

    /// Applies all missing migrations in the connection's current transaction. The caller must hold a lock that
    /// prevents concurrent upgrades.
    /// @throws SQLException if a migration fails, or a newer version of Carrel created the tables
    static void upgrade(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("create table if not exists ledger_schema (version integer not null)");
            int present = (int) Sql.number(connection, "select max(version) from ledger_schema");
            if (present > latestVersion())
                throw new SQLException(
                        "the ledger was created by a newer version of Carrel (the ledger has schema version " + present
                                + ", but this Carrel supports only versions up to " + latestVersion()
                                + "); upgrade Carrel on this node");
            if (present == latestVersion()) return;
            for (List<String> step : MIGRATIONS.subList(present, latestVersion()))
                for (String sql : step) statement.execute(sql);
            statement.execute("delete from ledger_schema");
            statement.execute("insert into ledger_schema (version) values (" + latestVersion() + ")");
        }
    }
}
