package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.cluster.view.View;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.WarmSessionRules;
import org.carrel.domain.session.Seats;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.user.Owner.Role;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests shared sessions on a fake machine, including warm sessions and crashes while a seat is being assigned.
@Timeout(120)
class SharedSessionTest {
    private AgentFixture bench;

    @BeforeEach
    void setUp(@TempDir Path root) throws IOException {
        bench = new AgentFixture(root).app("desk", "answers");
        launch(Launching.ORDINARY.withSeats(2));
    }

    @AfterEach
    void tearDown() throws IOException {
        bench.close();
    }

    private void launch(Launching launching) {
        bench.apps.computeIfPresent(
                new AppId("desk"),
                (_, entry) -> new AppCatalog.Entry(entry.app().withLaunching(launching), entry.problem()));
    }

    private static SessionId sharedBy(Session seat) {
        return Seats.sharedSessionOf(((Ready) seat.state()).workload()).orElseThrow();
    }

    @Test
    void a_warm_session_is_shared_until_its_seats_are_full() throws Exception {
        launch(Launching.ORDINARY.withSeats(2).with(new WarmSessionRules(1, 100, Duration.ofHours(1))));
        try (Agent agent = bench.open()) {
            agent.keepWarm(_ -> OptionalInt.of(1));
            SessionId warm = warm(AgentFixture.await(agent, view -> warm(view).isPresent()))
                    .orElseThrow();
            assertThat(sharedBy(bench.startAndAwaitReady(agent, "ada", "desk"))).isEqualTo(warm);
            assertThat(sharedBy(bench.startAndAwaitReady(agent, "ben", "desk"))).isEqualTo(warm);
            assertThat(sharedBy(bench.startAndAwaitReady(agent, "cleo", "desk")))
                    .isNotEqualTo(warm);
        }
    }

    private static Optional<SessionId> warm(View view) {
        return view.sessions().values().stream()
                .filter(session -> session.owner().is(Role.WARM) && session.state() instanceof Ready)
                .map(Session::id)
                .findFirst();
    }

    /// Simulates `kill -9` by aborting the agent's current task.
    private static final class Killed extends Error {
        Killed(String step) {
            super(step, null, false, false);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"before claim", "after claim"})
    void a_crash_while_assigning_a_seat_does_not_affect_existing_seats(String step) throws Exception {
        CountDownLatch reached = new CountDownLatch(1);
        AtomicInteger sitting = new AtomicInteger();
        SessionId shared;
        SessionId ada;
        SessionId ben;
        try (Agent agent = bench.open(at -> {
            if (!at.equals(step) || sitting.incrementAndGet() == 1) return;
            reached.countDown();
            throw new Killed(step);
        })) {
            Session first = bench.startAndAwaitReady(agent, "ada", "desk");
            ada = first.id();
            shared = sharedBy(first);
            ben = bench.startGranted(agent, "ben", "desk").id();
            assertThat(reached.await(60, TimeUnit.SECONDS)).isTrue();
        }
        try (Agent agent = bench.open()) {
            assertThat(sharedBy(agent.current().session(ada).orElseThrow())).isEqualTo(shared);
            if (step.equals("before claim")) {
                assertThat(agent.current().session(ben)).isEmpty();
                assertThat(sharedBy(bench.startAndAwaitReady(agent, "ben", "desk")))
                        .isEqualTo(shared);
            } else assertThat(sharedBy(AgentFixture.await(agent, ben, "ready"))).isEqualTo(shared);
        }
    }

    @Test
    void users_waiting_for_the_start_keep_their_seats_after_a_restart() throws Exception {
        bench.app("desk", "slow");
        launch(Launching.ORDINARY.withSeats(2));
        bench.machine.startupDelayMillis = 600_000;
        CountDownLatch written = new CountDownLatch(2);
        SessionId ada;
        SessionId ben;
        try (Agent agent = bench.open(step -> {
            if (step.equals("after claim")) written.countDown();
        })) {
            ada = bench.startGranted(agent, "ada", "desk").id();
            ben = bench.startGranted(agent, "ben", "desk").id();
            assertThat(written.await(60, TimeUnit.SECONDS)).isTrue();
            assertThat(agent.current().session(ada).orElseThrow().state().word())
                    .isEqualTo("starting");
        }
        bench.machine.startupDelayMillis = 0;
        try (Agent agent = bench.open()) {
            assertThat(sharedBy(AgentFixture.await(agent, ada, "ready")))
                    .isEqualTo(sharedBy(AgentFixture.await(agent, ben, "ready")));
        }
    }
}
