package org.carrel.feature.usage;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.carrel.domain.app.AppId;
import org.carrel.domain.user.Owner;
import org.carrel.feature.usage.api.ResourceConsumption;
import org.carrel.feature.usage.api.UsageCategory;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.model.SessionPeriods;
import org.carrel.feature.usage.model.UsagePeriod;
import org.carrel.feature.usage.model.UsagePeriod.Subject;

/// Reads and writes the table of usage periods. Writing a period replaces the stored row unless that row is longer, so
/// writes can be repeated and can arrive in any order.
/// @param connection a connection that the caller owns; the caller also manages transactions
record PeriodTable(Connection connection) {
    private static final String COLUMNS =
            "subject, began, ended, machine, state, owner, member_of, app, place, launcher,"
                    + " cpu_millis, memory_mib_seconds, money";
    private static final String WRITE =
            "insert into spell (" + COLUMNS + ", version) values (?,?,?,?,?,?,?,?,?,?,?,?,?,?)"
                    + " on conflict (subject, began) do update set ended = excluded.ended, state = excluded.state,"
                    + " owner = excluded.owner, member_of = excluded.member_of, app = excluded.app, place = excluded.place,"
                    + " launcher = excluded.launcher, cpu_millis = excluded.cpu_millis,"
                    + " memory_mib_seconds = excluded.memory_mib_seconds, money = excluded.money, version = excluded.version"
                    + " where excluded.ended >= spell.ended";
    private static final String GROUP_SEPARATOR = "\n";
    /// Follows the launcher of an idle period to mark it as asleep. COMPAT(0.10.0): Carrel 0.10.0, which may share the
    /// central database, rejects unknown states.
    private static final String ASLEEP_SUFFIX = "+asleep";

    private static final int FETCH_SIZE = 1000;

    /// @param version the version number to store in each row
    void write(Collection<UsagePeriod> periods, long version) throws SQLException {
        try (PreparedStatement row = connection.prepareStatement(WRITE)) {
            for (UsagePeriod period : periods) {
                row.setString(1, period.subject().name());
                row.setLong(2, period.from().toEpochMilli());
                row.setLong(3, period.until().toEpochMilli());
                row.setInt(4, period.subject().machine() ? 1 : 0);
                boolean isAsleep = period.use() == UsageCategory.ASLEEP;
                row.setString(5, (isAsleep ? UsageCategory.IDLE : period.use()).word());
                row.setString(6, period.owner().value());
                row.setString(7, encodeGroups(period.groups()));
                row.setString(8, period.app().value());
                row.setString(9, period.place());
                row.setString(10, period.launcher() + (isAsleep ? ASLEEP_SUFFIX : ""));
                row.setLong(11, period.drawn().cpuMillis());
                row.setLong(12, period.drawn().memoryMibSeconds());
                row.setLong(13, period.drawn().money());
                row.setLong(14, version);
                row.addBatch();
            }
            row.executeBatch();
        }
    }

    /// Returns a session's stored accounting state.
    Optional<SessionPeriods.AccountingState> accountingState(String subject) throws SQLException {
        long cpuMillis = Sql.number(connection, "select sum(cpu_millis) from spell where subject = ?", subject);
        String newest = "select " + COLUMNS + " from spell where subject = ? order by began desc limit 1";
        return Sql.list(connection, newest, PeriodTable::toPeriod, subject).stream()
                .findFirst()
                .map(period -> SessionPeriods.AccountingState.resume(period, cpuMillis));
    }

    /// Reads all periods that overlap the query's time range, and possibly some others.
    void read(UsageQuery query, Consumer<UsagePeriod> reader) throws SQLException {
        String sql = "select " + COLUMNS + " from spell where ended >= ? and began < ? and machine = ?"
                + (query.owner().isPresent() ? " and owner = ?" : "")
                + (query.app().isPresent() ? " and app = ?" : "");
        try (PreparedStatement select = connection.prepareStatement(sql)) {
            int next = 1;
            select.setLong(next++, query.from().toEpochMilli());
            select.setLong(next++, query.until().toEpochMilli());
            select.setInt(next++, query.machines() ? 1 : 0);
            if (query.owner().isPresent())
                select.setString(next++, query.owner().get().value());
            if (query.app().isPresent())
                select.setString(next, query.app().get().value());
            select.setFetchSize(FETCH_SIZE);
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) reader.accept(toPeriod(rows));
            }
        }
    }

    /// Returns the rows whose version is greater than `after` and at most `until`.
    List<UsagePeriod> changed(long after, long until) throws SQLException {
        String sql = "select " + COLUMNS + " from spell where version > ? and version <= ?";
        return Sql.list(connection, sql, PeriodTable::toPeriod, after, until);
    }

    static String encodeGroups(Set<String> groups) {
        return groups.stream().sorted().collect(Collectors.joining(GROUP_SEPARATOR));
    }

    static Set<String> decodeGroups(String text) {
        return text.isEmpty() ? Set.of() : Set.of(text.split(GROUP_SEPARATOR));
    }

    private static UsagePeriod toPeriod(ResultSet row) throws SQLException {
        String launcher = row.getString("launcher");
        return new UsagePeriod(
                new Subject(row.getString("subject"), row.getInt("machine") != 0),
                Instant.ofEpochMilli(row.getLong("began")),
                Instant.ofEpochMilli(row.getLong("ended")),
                launcher.endsWith(ASLEEP_SUFFIX)
                        ? UsageCategory.ASLEEP
                        : UsageCategory.valueOf(row.getString("state").toUpperCase(Locale.ROOT)),
                Owner.parse(row.getString("owner")),
                decodeGroups(row.getString("member_of")),
                new AppId(row.getString("app")),
                row.getString("place"),
                launcher.replace(ASLEEP_SUFFIX, ""),
                new ResourceConsumption(
                        row.getLong("cpu_millis"), row.getLong("memory_mib_seconds"), row.getLong("money")));
    }
}
