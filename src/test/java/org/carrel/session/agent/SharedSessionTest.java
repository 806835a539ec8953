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
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.Warm;
import org.carrel.domain.session.Seats;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.user.Owner.Role;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.cluster.view.View;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Users who share a session, over a fake machine: with a warm one, and over deaths of Carrel while somebody sits down.
@Timeout(120)
class SharedSessionTest {
    private AgentBench bench;

    @BeforeEach
    void set(@TempDir Path root) throws IOException {
        bench = new AgentBench(root).app("desk", "answers");
        launch(Launching.ORDINARY.withSeats(2));
    }

    @AfterEach
    void away() throws IOException {
        bench.close();
    }

    private void launch(Launching launching) {
        bench.apps.computeIfPresent(
                new AppId("desk"),
                (_, entry) -> new AppCatalog.Entry(entry.app().launched(launching), entry.obstacle()));
    }

    private static SessionId sharedBy(Session seat) {
        return Seats.sharedBy(((Ready) seat.state()).workload()).orElseThrow();
    }

    @Test
    void a_warm_one_is_shared_by_the_first_and_the_next() throws Exception {
        launch(Launching.ORDINARY.withSeats(2).with(new Warm(1, 100, Duration.ofHours(1))));
        try (Agent agent = bench.open()) {
            agent.keepWarm(_ -> OptionalInt.of(1));
            SessionId warm = warm(AgentBench.await(agent, view -> warm(view).isPresent()))
                    .orElseThrow();
            assertThat(sharedBy(bench.ready(agent, "ada", "desk"))).isEqualTo(warm);
            assertThat(sharedBy(bench.ready(agent, "ben", "desk"))).isEqualTo(warm);
            assertThat(sharedBy(bench.ready(agent, "cleo", "desk"))).isNotEqualTo(warm);
        }
    }

    private static Optional<SessionId> warm(View view) {
        return view.sessions().values().stream()
                .filter(session -> session.owner().is(Role.WARM) && session.state() instanceof Ready)
                .map(Session::id)
                .findFirst();
    }

    /// Stands for `kill -9`: the errand gets no further.
    private static final class Killed extends Error {
        Killed(String step) {
            super(step, null, false, false);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"before claim", "after claim"})
    void a_death_while_one_sits_down_harms_nobody_who_sits(String step) throws Exception {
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
            Session first = bench.ready(agent, "ada", "desk");
            ada = first.id();
            shared = sharedBy(first);
            ben = bench.granted(agent, "ben", "desk").id();
            assertThat(reached.await(60, TimeUnit.SECONDS)).isTrue();
        }
        try (Agent agent = bench.open()) {
            assertThat(sharedBy(agent.current().session(ada).orElseThrow())).isEqualTo(shared);
            if (step.equals("before claim")) {
                assertThat(agent.current().session(ben)).isEmpty();
                assertThat(sharedBy(bench.ready(agent, "ben", "desk"))).isEqualTo(shared);
            } else assertThat(sharedBy(AgentBench.await(agent, ben, "ready"))).isEqualTo(shared);
        }
    }

    @Test
    void who_waits_for_the_start_gets_a_seat_though_carrel_dies_meanwhile() throws Exception {
        bench.app("desk", "slow");
        launch(Launching.ORDINARY.withSeats(2));
        bench.machine.slownessMillis = 600_000;
        CountDownLatch written = new CountDownLatch(2);
        SessionId ada;
        SessionId ben;
        try (Agent agent = bench.open(step -> {
            if (step.equals("after claim")) written.countDown();
        })) {
            ada = bench.granted(agent, "ada", "desk").id();
            ben = bench.granted(agent, "ben", "desk").id();
            assertThat(written.await(60, TimeUnit.SECONDS)).isTrue();
            assertThat(agent.current().session(ada).orElseThrow().state().word())
                    .isEqualTo("starting");
        }
        bench.machine.slownessMillis = 0;
        try (Agent agent = bench.open()) {
            assertThat(sharedBy(AgentBench.await(agent, ada, "ready")))
                    .isEqualTo(sharedBy(AgentBench.await(agent, ben, "ready")));
        }
    }
}
