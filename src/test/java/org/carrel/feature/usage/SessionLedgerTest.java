package org.carrel.feature.usage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.quota.Prices;
import org.carrel.domain.session.SessionObservation;
import org.carrel.feature.usage.model.SessionPeriods;
import org.carrel.feature.usage.api.Tally;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.RequestId;
import org.carrel.support.FakeAgent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SessionLedgerTest {
    @TempDir
    private Path directory;

    @Test
    void one_session_that_cannot_be_accounted_for_keeps_no_other_from_it() throws Exception {
        FakeAgent agent = FakeAgent.withApps();
        for (String user : List.of("ada", "ben", "cleo"))
            agent.begin(
                    new SessionKey(Owner.parse(user), new AppId("faithful"), SessionKey.DEFAULT_NAME),
                    new RequestId("once-" + user));
        Instant now = FakeAgent.NOW.plusSeconds(3600);
        try (LocalBooks books = new LocalBooks(Books.file(directory), Duration.ofDays(400), false, () -> now)) {
            SessionLedger ledger = new SessionLedger(
                    books,
                    id -> {
                        if (agent.current().session(id).orElseThrow().owner().equals(new UserId("ben")))
                            throw new IllegalStateException("an odd one");
                        return SessionObservation.NOTHING;
                    },
                    new SessionPeriods(Prices.NONE, user -> Set.of()),
                    FakeAgent.NOW,
                    () -> now);
            ledger.look(agent.current());
            assertThat(ledger.tally(new UsageQuery(
                            UsageQuery.By.USER,
                            List.of(FakeAgent.NOW, now),
                            false,
                            Optional.empty(),
                            Optional.empty())))
                    .extracting(Tally.Line::name)
                    .containsExactlyInAnyOrder("ada", "cleo");
        }
    }

    @Test
    void a_session_that_begins_is_written_at_once_and_those_that_go_on_in_their_time() throws Exception {
        FakeAgent agent = FakeAgent.withApps();
        AtomicReference<Instant> now = new AtomicReference<>(FakeAgent.NOW);
        try (LocalBooks books = new LocalBooks(Books.file(directory), Duration.ofDays(400), false, now::get)) {
            SessionPeriods periods = new SessionPeriods(Prices.NONE, _ -> Set.of());
            SessionLedger ledger =
                    new SessionLedger(books, _ -> SessionObservation.NOTHING, periods, FakeAgent.NOW, now::get);
            for (String user : List.of("ada", "ben", "cleo")) {
                agent.begin(
                        new SessionKey(Owner.parse(user), new AppId("faithful"), SessionKey.DEFAULT_NAME),
                        new RequestId("once-" + user));
                now.set(now.get().plusSeconds(2));
                ledger.look(agent.current());
            }
            assertThat(ownersWrittenLast()).containsExactly("cleo");
            now.set(now.get().plus(SessionLedger.WRITE_EVERY));
            ledger.look(agent.current());
            assertThat(ownersWrittenLast()).containsExactlyInAnyOrder("ada", "ben", "cleo");
        }
    }

    private List<String> ownersWrittenLast() throws SQLException {
        try (Connection reading = Books.file(directory).openToRead()) {
            long newest = Versions.newest(reading);
            return new PeriodTable(reading)
                    .changed(newest - 1, newest).stream()
                            .map(period -> period.owner().value())
                            .toList();
        }
    }

    /// As after somebody removed its library.
    private record Bare(String name) implements Books {
        @Override
        public Connection open() {
            throw new NoClassDefFoundError("org/sqlite/SQLiteConfig");
        }
    }

    @Test
    void a_missing_library_is_told_and_ends_nothing() throws Exception {
        FakeAgent agent = FakeAgent.withApps();
        agent.begin(
                new SessionKey(new UserId("ada"), new AppId("faithful"), SessionKey.DEFAULT_NAME),
                new RequestId("once-ada"));
        try (LocalBooks books = new LocalBooks(new Bare("file"), Duration.ofDays(400), false, () -> FakeAgent.NOW)) {
            SessionLedger ledger = new SessionLedger(
                    books,
                    id -> SessionObservation.NOTHING,
                    new SessionPeriods(Prices.NONE, user -> Set.of()),
                    FakeAgent.NOW,
                    () -> FakeAgent.NOW);
            ledger.look(agent.current());
            assertThat(books.trouble())
                    .hasValueSatisfying(why -> assertThat(why).contains("SQLiteConfig", "reinstall"));
        }
    }
}
