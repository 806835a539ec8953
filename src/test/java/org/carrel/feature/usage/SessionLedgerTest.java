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
import org.carrel.base.http.RequestId;
import org.carrel.domain.app.AppId;
import org.carrel.domain.quota.Prices;
import org.carrel.domain.session.End;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionObservation;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.usage.api.UsageCategory;
import org.carrel.feature.usage.api.UsageLine;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.model.SessionPeriods;
import org.carrel.support.FakeAgent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SessionLedgerTest {
    @TempDir
    private Path directory;

    @Test
    void an_accounting_failure_for_one_session_does_not_affect_other_sessions() throws Exception {
        FakeAgent agent = FakeAgent.withApps();
        for (String user : List.of("ada", "ben", "cleo"))
            agent.startSession(
                    new SessionKey(Owner.parse(user), new AppId("faithful"), SessionKey.DEFAULT_NAME),
                    new RequestId("once-" + user));
        Instant now = FakeAgent.NOW.plusSeconds(3600);
        try (LocalLedger store = new LocalLedger(LedgerStore.file(directory), Duration.ofDays(400), false, () -> now)) {
            SessionLedger ledger = new SessionLedger(
                    store,
                    id -> {
                        if (agent.current().session(id).orElseThrow().owner().equals(new UserId("ben")))
                            throw new IllegalStateException("an odd one");
                        return SessionObservation.NOTHING;
                    },
                    new SessionPeriods(Prices.NONE, user -> Set.of()),
                    FakeAgent.NOW,
                    () -> now);
            ledger.update(agent.current());
            assertThat(ledger.tally(new UsageQuery(
                            UsageQuery.GroupBy.USER,
                            List.of(FakeAgent.NOW, now),
                            false,
                            Optional.empty(),
                            Optional.empty())))
                    .extracting(UsageLine::name)
                    .containsExactlyInAnyOrder("ada", "cleo");
        }
    }

    @Test
    void a_job_is_charged_to_its_owner_until_it_exits() throws Exception {
        FakeAgent agent = FakeAgent.withApps();
        SessionId job = agent.startJob("ada");
        Instant start = FakeAgent.NOW;
        Instant exit = start.plusSeconds(600);
        Instant now = start.plusSeconds(3600);
        agent.ready(job);
        agent.setTime(exit);
        agent.end(job, new End.Exited(0, List.of()));
        var observation = new SessionObservation(Optional.of(start), Optional.of(start), exit, 0, 0, "process");
        try (LocalLedger store = new LocalLedger(LedgerStore.file(directory), Duration.ofDays(400), false, () -> now)) {
            SessionLedger ledger = new SessionLedger(
                    store, _ -> observation, new SessionPeriods(Prices.NONE, _ -> Set.of()), start, () -> now);
            ledger.update(agent.current());
            List<UsageLine> lines = ledger.tally(new UsageQuery(
                    UsageQuery.GroupBy.USER, List.of(start, now), false, Optional.empty(), Optional.empty()));
            assertThat(lines).extracting(UsageLine::name).containsExactly("ada");
            assertThat(lines.getFirst().sums().time(UsageCategory.USED)).hasMinutes(10);
        }
    }

    @Test
    void writes_new_sessions_immediately_and_running_sessions_periodically() throws Exception {
        FakeAgent agent = FakeAgent.withApps();
        AtomicReference<Instant> now = new AtomicReference<>(FakeAgent.NOW);
        try (LocalLedger store = new LocalLedger(LedgerStore.file(directory), Duration.ofDays(400), false, now::get)) {
            SessionPeriods periods = new SessionPeriods(Prices.NONE, _ -> Set.of());
            SessionLedger ledger =
                    new SessionLedger(store, _ -> SessionObservation.NOTHING, periods, FakeAgent.NOW, now::get);
            for (String user : List.of("ada", "ben", "cleo")) {
                agent.startSession(
                        new SessionKey(Owner.parse(user), new AppId("faithful"), SessionKey.DEFAULT_NAME),
                        new RequestId("once-" + user));
                now.set(now.get().plusSeconds(2));
                ledger.update(agent.current());
            }
            assertThat(ownersWrittenLast()).containsExactly("cleo");
            now.set(now.get().plus(SessionLedger.WRITE_INTERVAL));
            ledger.update(agent.current());
            assertThat(ownersWrittenLast()).containsExactlyInAnyOrder("ada", "ben", "cleo");
        }
    }

    private List<String> ownersWrittenLast() throws SQLException {
        try (Connection reading = LedgerStore.file(directory).openToRead()) {
            long newest = LedgerRowVersions.newest(reading);
            return new PeriodTable(reading)
                    .changed(newest - 1, newest).stream()
                            .map(period -> period.owner().value())
                            .toList();
        }
    }

    /// A database that fails as if its driver library had been removed.
    private record DatabaseWithoutDriver(String name) implements LedgerStore {
        @Override
        public Connection open() {
            throw new NoClassDefFoundError("org/sqlite/SQLiteConfig");
        }
    }

    @Test
    void a_missing_library_is_reported_and_is_not_fatal() throws Exception {
        FakeAgent agent = FakeAgent.withApps();
        agent.startSession(
                new SessionKey(new UserId("ada"), new AppId("faithful"), SessionKey.DEFAULT_NAME),
                new RequestId("once-ada"));
        try (LocalLedger store =
                new LocalLedger(new DatabaseWithoutDriver("file"), Duration.ofDays(400), false, () -> FakeAgent.NOW)) {
            SessionLedger ledger = new SessionLedger(
                    store,
                    id -> SessionObservation.NOTHING,
                    new SessionPeriods(Prices.NONE, user -> Set.of()),
                    FakeAgent.NOW,
                    () -> FakeAgent.NOW);
            ledger.update(agent.current());
            assertThat(store.problem())
                    .hasValueSatisfying(why -> assertThat(why).contains("SQLiteConfig", "reinstall"));
        }
    }
}
