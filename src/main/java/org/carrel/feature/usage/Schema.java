package org.carrel.feature.usage;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/// The tables of the ledger, and how those of an older version become them. The same words for SQLite and
/// PostgreSQL. A step that was once released never changes: a change is a new one at the end.
final class Schema {
    /// Times in milliseconds since 1970, money in millionths. `version` rises with each change of a row, so that
    /// it can be told what somebody doesn't have yet; where many nodes write, it is 0.
    private static final List<String> SPELLS_AND_RUNS = List.of(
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

    private static final List<List<String>> STEPS = List.of(SPELLS_AND_RUNS, ARRIVALS);

    private Schema() {}

    static int newest() {
        return STEPS.size();
    }

    /// All steps that are missing, in the transaction of this connection; the caller holds a lock against others
    /// who do the same.
    /// @throws SQLException also when a newer program made these tables
    static void upgrade(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("create table if not exists ledger_schema (version integer not null)");
            int present = version(statement);
            if (present > newest())
                throw new SQLException(
                        "the ledger was created by a newer version of Carrel (the ledger has schema version " + present
                                + ", but this Carrel supports only versions up to " + newest()
                                + "); upgrade Carrel on this node");
            if (present == newest()) return;
            for (List<String> step : STEPS.subList(present, newest())) for (String sql : step) statement.execute(sql);
            statement.execute("delete from ledger_schema");
            statement.execute("insert into ledger_schema (version) values (" + newest() + ")");
        }
    }

    private static int version(Statement statement) throws SQLException {
        try (ResultSet row = statement.executeQuery("select max(version) from ledger_schema")) {
            return row.next() ? row.getInt(1) : 0;
        }
    }
}
