package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.carrel.cluster.view.View;
import org.carrel.domain.app.Selection;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.machine.SwapSpace;
import org.carrel.domain.node.FencingToken;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.session.access.AccessRequest;
import org.carrel.support.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests when sessions sleep and wake, and how long sleeping sessions are kept.
class SleepingSessionsTest {
    private final FakeSwap swap = new FakeSwap();
    private AgentFixture bench;
    private Agent agent;

    @BeforeEach
    void open(@TempDir Path root) throws Exception {
        bench = new AgentFixture(root).app("desk", "answers");
        bench.capacity = bench.capacity.withOvercommit(true);
        bench.sampleInterval = Duration.ofMillis(5);
        bench.machine.swap = Optional.of(swap);
        bench.kind.traits = Set.of(KindTrait.KEEPS_FILES);
        agent = bench.open();
    }

    @AfterEach
    void close() throws Exception {
        agent.close();
        bench.close();
    }

    @Test
    void an_editor_sleeps_unprobed_through_a_restart_and_wakes_on_input() throws Exception {
        SessionId id = sleeping("ada");
        Instant since = session(id).sleep().orElseThrow().since();
        int probes = bench.kind.busyProbes.get();
        pass(Duration.ofDays(6));
        agent.close();
        agent = bench.open();
        awaitRounds();
        assertThat(session(id).sleep().orElseThrow().since()).isEqualTo(since);
        assertThat(bench.kind.busyProbes).hasValue(probes);
        assertThat(swap.pageOuts).hasValue(1);
        use(id);
        await(id, it -> it.sleep().isEmpty());
    }

    @Test
    void a_sleeping_editor_is_stopped_after_a_week() throws Exception {
        SessionId id = sleeping("ada");
        pass(Duration.ofDays(7));
        assertThat(endOf(id)).endsWith("idle for 7 d");
    }

    @ParameterizedTest
    @ValueSource(strings = {"explicit timeout", "no editor", "no swap", "no overcommit"})
    void other_sessions_are_still_stopped_after_two_hours(String difference) throws Exception {
        switch (difference) {
            case "explicit timeout" ->
                bench.idle = new IdlePolicy(IdlePolicy.DEFAULT.after(), Duration.ZERO, Optional.empty());
            case "no editor" -> bench.kind.traits = Set.of();
            case "no swap" -> swap.space = SwapSpace.NONE;
            default -> bench.capacity = bench.capacity.withOvercommit(false);
        }
        agent.close();
        agent = bench.app("desk", "answers").open();
        SessionId id = start("ada");
        pass(Duration.ofHours(2));
        assertThat(endOf(id)).endsWith("idle for 2 h");
    }

    @Test
    void a_busy_session_stays_awake_and_computing_wakes_a_sleeper() throws Exception {
        bench.kind.working = true;
        SessionId id = start("ada");
        pass(Duration.ofHours(1));
        assertThat(swap.pageOuts).hasValue(0);
        bench.kind.working = false;
        awaitRounds();
        pass(Duration.ofMinutes(10));
        await(id, Session::isAsleep);
        bench.machine.processes.values().forEach(it -> it.cpuNanos.addAndGet(60_000_000_000L));
        await(id, it -> !it.isAsleep());
    }

    @Test
    void memory_that_comes_back_is_paged_out_after_growing_pauses() throws Exception {
        sleeping("ada");
        swap.pagedOut.clear();
        pass(Duration.ofMinutes(10));
        Await.until("the second page-out", () -> !swap.pagedOut.isEmpty());
        awaitRounds();
        swap.pagedOut.clear();
        pass(Duration.ofMinutes(10));
        assertThat(swap.pageOuts).hasValue(2);
        pass(Duration.ofMinutes(10));
        Await.until("the third page-out", () -> swap.pageOuts.get() == 3);
    }

    @Test
    void one_session_is_paged_out_at_a_time_and_input_cancels_its_page_out() throws Exception {
        swap.isSlow = true;
        SessionId first = start("ada");
        pass(Duration.ofMinutes(10));
        start("ben");
        pass(Duration.ofMinutes(10));
        Await.until("the first page-out", () -> swap.pageOuts.get() > 0);
        assertThat(swap.pageOuts).hasValue(1);
        use(first);
        Await.until("the second page-out", () -> swap.pageOuts.get() == 2);
    }

    @Test
    void a_session_that_cannot_be_paged_out_is_not_kept_for_a_week() throws Exception {
        swap.fails = true;
        SessionId id = start("ada");
        pass(Duration.ofHours(2));
        AgentFixture.await(agent, view -> view.sample(id).orElseThrow().verdict() instanceof IdleVerdict.Warn);
        pass(Duration.ofMinutes(5));
        assertThat(endOf(id)).endsWith("the session can no longer sleep");
    }

    @Test
    void a_drain_stops_a_sleeper_after_two_idle_hours_and_a_warning() throws Exception {
        SessionId old = sleeping("ada");
        pass(Duration.ofDays(1));
        SessionId recent = sleeping("ben");
        agent.drain(true);
        awaitRounds();
        assertThat(agent.current().sample(old).orElseThrow().verdict()).isInstanceOf(IdleVerdict.Warn.class);
        pass(Duration.ofMinutes(5));
        assertThat(endOf(old)).endsWith("the server is being drained");
        assertThat(session(recent).isAsleep()).isTrue();
    }

    @Test
    void short_swap_stops_only_as_many_of_the_oldest_sleepers_as_needed() throws Exception {
        SessionId oldest = sleeping("ada");
        SessionId other = sleeping("ben");
        pass(Duration.ofDays(1));
        await(other, Session::isExpendable);
        swap.space = new SwapSpace(1000L << 20, 70L << 20);
        awaitRounds();
        pass(Duration.ofMinutes(5));
        assertThat(endOf(oldest)).endsWith("the server is short of swap space");
        assertThat(session(other).isAsleep()).isTrue();
    }

    @Test
    void sleep_does_not_let_a_user_outlast_the_weekly_limit() throws Exception {
        agent.enforce(_ -> true);
        SessionId id = sleeping("ada");
        AgentFixture.await(
                agent,
                view -> view.sample(id).orElseThrow().verdict() instanceof IdleVerdict.Keep keep
                        && keep.stopsAt().isBefore(bench.time.instant().plus(Duration.ofDays(1))));
        pass(Duration.ofHours(2));
        assertThat(endOf(id)).endsWith("your weekly hours are used up");
    }

    @Test
    void a_session_that_wakes_with_old_settings_is_outdated() throws Exception {
        SessionId old = sleeping("ada");
        bench.environment = Map.of("COURSE_DATA", "harvest");
        bench.app("desk", "answers");
        SessionId current = sleeping("ben");
        use(current);
        use(old);
        AgentFixture.await(agent, view -> view.sample(old).orElseThrow().isOutdated());
        assertThat(agent.current().sample(current).orElseThrow().isOutdated()).isFalse();
    }

    @Test
    void an_editor_that_started_early_with_old_settings_is_outdated_when_it_is_opened() throws Exception {
        Purpose early = new Purpose.Early(bench.time.instant().plusSeconds(3600));
        FencingToken token = new FencingToken(1, new NodeName("n1"), 1);
        var reserve = new PlacementCall.Reserve(
                AgentFixture.key("ada", "desk"), "early", token, agent.epoch(), Duration.ZERO, Selection.NONE, early);
        SessionId id = ((NodeAnswer.Granted) agent.answer(reserve).orElseThrow())
                .session()
                .id();
        AgentFixture.await(agent, view -> view.sample(id).isPresent());
        bench.environment = Map.of("COURSE_DATA", "harvest");
        bench.app("desk", "answers");
        agent.admit(new AccessRequest(id, AgentFixture.principal("ada"), AccessRequest.Traffic.HTTP));
        AgentFixture.await(agent, view -> view.sample(id).orElseThrow().isOutdated());
    }

    @Test
    void the_pause_between_page_outs_does_not_grow_on_a_full_node() throws Exception {
        agent.close();
        bench.capacity = new Capacity(new Resources(64_000, 1L << 30), 40, 4).withOvercommit(true);
        agent = bench.open();
        sleeping("ada");
        for (int round = 0; round < 2; round++) {
            awaitRounds();
            swap.pagedOut.clear();
            pass(Duration.ofMinutes(10));
            Await.until("the next page-out", () -> !swap.pagedOut.isEmpty());
        }
    }

    private SessionId start(String user) throws Exception {
        SessionId id = bench.startAndAwaitReady(agent, user, "desk").id();
        Await.until("the start is recorded", () -> agent.observation(id).ready().isPresent());
        awaitRounds();
        return id;
    }

    private SessionId sleeping(String user) throws Exception {
        SessionId id = start(user);
        pass(Duration.ofMinutes(10));
        await(id, it -> it.isAsleep() && it.sleep().orElseThrow().swapBytes() == FakeSwap.SESSION_BYTES);
        return id;
    }

    private void use(SessionId id) throws Exception {
        agent.extend(id, session(id).owner());
    }

    private void pass(Duration time) throws Exception {
        bench.clockOffset.updateAndGet(time::plus);
        awaitRounds();
    }

    /// Each round publishes a view. Eight rounds include one in which sleepers are measured.
    private void awaitRounds() throws Exception {
        for (int round = 0; round < 8; round++) {
            View before = agent.current();
            AgentFixture.await(agent, view -> view != before);
        }
    }

    private Session session(SessionId id) {
        return agent.current().session(id).orElseThrow();
    }

    private void await(SessionId id, Predicate<Session> condition) throws Exception {
        AgentFixture.await(agent, view -> view.session(id).filter(condition).isPresent());
    }

    private String endOf(SessionId id) throws Exception {
        return ((SessionState.Ended) AgentFixture.await(agent, id, "ended").state())
                .end()
                .sentence();
    }
}
