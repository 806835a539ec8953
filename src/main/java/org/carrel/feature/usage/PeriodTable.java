package org.carrel.feature.usage;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.carrel.domain.app.AppId;
import org.carrel.feature.usage.api.Drawn;
import org.carrel.feature.usage.model.SessionPeriods;
import org.carrel.feature.usage.model.UsagePeriod;
import org.carrel.feature.usage.model.UsagePeriod.Subject;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.model.Use;
import org.carrel.domain.user.Owner;

/// Periods as rows. A period that is written again replaces itself, and never by a shorter one: so it doesn't matter
/// how often, by whom and in which order they come.
final class PeriodTable {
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
    private static final String BETWEEN_GROUPS = "\n";
    private static final int FETCH = 1000;

    private final Connection connection;

    /// @param connection stays the caller's, its transactions too
    PeriodTable(Connection connection) {
        this.connection = connection;
    }

    /// @param version of all of them
    void write(Collection<UsagePeriod> usagePeriods, long version) throws SQLException {
        try (PreparedStatement row = connection.prepareStatement(WRITE)) {
            for (UsagePeriod spell : usagePeriods) {
                row.setString(1, spell.subject().name());
                row.setLong(2, spell.from().toEpochMilli());
                row.setLong(3, spell.until().toEpochMilli());
                row.setInt(4, spell.subject().machine() ? 1 : 0);
                row.setString(5, spell.use().word());
                row.setString(6, spell.owner().value());
                row.setString(7, text(spell.groups()));
                row.setString(8, spell.app().value());
                row.setString(9, spell.place());
                row.setString(10, spell.launcher());
                row.setLong(11, spell.drawn().cpuMillis());
                row.setLong(12, spell.drawn().memoryMibSeconds());
                row.setLong(13, spell.drawn().money());
                row.setLong(14, version);
                row.addBatch();
            }
            row.executeBatch();
        }
    }

    /// Where the account of a session stands, as far as it is written.
    Optional<SessionPeriods.Line> line(String subject) throws SQLException {
        try (PreparedStatement sum =
                        connection.prepareStatement("select sum(cpu_millis) from spell where subject = ?");
                PreparedStatement last = connection.prepareStatement(
                        "select " + COLUMNS + " from spell where subject = ? order by began desc limit 1")) {
            sum.setString(1, subject);
            last.setString(1, subject);
            try (ResultSet cpu = sum.executeQuery();
                    ResultSet row = last.executeQuery()) {
                if (!row.next() || !cpu.next()) return Optional.empty();
                return Optional.of(SessionPeriods.Line.goingOn(spell(row), cpu.getLong(1)));
            }
        }
    }

    /// All that touch the question's time, and maybe some that don't.
    void read(UsageQuery usageQuery, Consumer<UsagePeriod> reader) throws SQLException {
        String sql = "select " + COLUMNS + " from spell where ended >= ? and began < ? and machine = ?"
                + (usageQuery.owner().isPresent() ? " and owner = ?" : "")
                + (usageQuery.app().isPresent() ? " and app = ?" : "");
        try (PreparedStatement select = connection.prepareStatement(sql)) {
            int next = 1;
            select.setLong(next++, usageQuery.from().toEpochMilli());
            select.setLong(next++, usageQuery.until().toEpochMilli());
            select.setInt(next++, usageQuery.machines() ? 1 : 0);
            if (usageQuery.owner().isPresent())
                select.setString(next++, usageQuery.owner().get().value());
            if (usageQuery.app().isPresent())
                select.setString(next, usageQuery.app().get().value());
            select.setFetchSize(FETCH);
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) reader.accept(spell(rows));
            }
        }
    }

    /// @param after version before the first, `until` that of the last
    List<UsagePeriod> changed(long after, long until) throws SQLException {
        try (PreparedStatement select =
                connection.prepareStatement("select " + COLUMNS + " from spell where version > ? and version <= ?")) {
            select.setLong(1, after);
            select.setLong(2, until);
            List<UsagePeriod> usagePeriods = new ArrayList<>();
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) usagePeriods.add(spell(rows));
            }
            return usagePeriods;
        }
    }

    static String text(Set<String> groups) {
        return groups.stream().sorted().collect(Collectors.joining(BETWEEN_GROUPS));
    }

    static Set<String> groups(String text) {
        return text.isEmpty() ? Set.of() : Set.of(text.split(BETWEEN_GROUPS));
    }

    private static UsagePeriod spell(ResultSet row) throws SQLException {
        return new UsagePeriod(
                new Subject(row.getString("subject"), row.getInt("machine") != 0),
                Instant.ofEpochMilli(row.getLong("began")),
                Instant.ofEpochMilli(row.getLong("ended")),
                Use.valueOf(row.getString("state").toUpperCase(Locale.ROOT)),
                Owner.parse(row.getString("owner")),
                groups(row.getString("member_of")),
                new AppId(row.getString("app")),
                row.getString("place"),
                row.getString("launcher"),
                new Drawn(row.getLong("cpu_millis"), row.getLong("memory_mib_seconds"), row.getLong("money")));
    }
}
