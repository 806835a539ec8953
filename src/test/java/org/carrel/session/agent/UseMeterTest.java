package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.config.MachineSize;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.Selection;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.Guarantees;
import org.carrel.domain.machine.MemoryUse;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.FencingToken;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.session.StartResult;
import org.carrel.session.agent.background.BackgroundQueue;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests admission on a node that has room for one session's demand, or for the use of three sessions.
class UseMeterTest {
    private static final long MIB = 1L << 20;
    private static final long MORE_THAN_ANY_MACHINE = 1L << 50;

    private final FakeSwap swap = new FakeSwap();
    private AgentFixture fixture;
    private Agent agent;

    @BeforeEach
    void open(@TempDir Path root) throws Exception {
        fixture = new AgentFixture(root).app("desk", "answers");
        fixture.apps.replaceAll((_, it) -> new AppCatalog.Entry(
                it.app()
                        .withDemand(new Resources(50, 400 * MIB))
                        .withLaunching(Launching.ORDINARY.with(Guarantees.NONE)),
                Optional.empty()));
        fixture.capacity = new Capacity(new Resources(1000, 450 * MIB), 3, 2).withOvercommit(true);
        fixture.sampleInterval = Duration.ofMillis(5);
        fixture.machine.swap = Optional.of(swap);
        swap.canCap = true;
        agent = fixture.open();
    }

    @AfterEach
    void close() throws Exception {
        agent.close();
        fixture.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void background_work_takes_capacity_only_while_it_uses_memory(boolean canCap) throws Exception {
        swap.canCap = canCap;
        restart();
        try (var turn = agent.background().newTurn()) {
            assertThat(turn.await(Duration.ZERO)).isTrue();
            assertThat(turn.mustStop(MORE_THAN_ANY_MACHINE)).isTrue();
            assertThat(fixture.start(agent, "ada", "desk")).isInstanceOf(StartResult.Full.class);
        }
        start("ada");
    }

    @Test
    void background_work_starts_in_order_on_a_full_node() throws Exception {
        swap.cappedUse = new MemoryUse(MORE_THAN_ANY_MACHINE, 0);
        var turns = Stream.generate(agent.background()::newTurn).limit(4).toList();
        turns.getFirst().resume();
        for (var turn : turns.subList(1, 4))
            assertThat(turn.await(Duration.ZERO)).isFalse();
        turns.get(1).close();
        turns.getFirst().close();
        assertThat(turns.get(3).await(Duration.ZERO)).isFalse();
        assertThat(turns.get(2).await(Duration.ZERO)).isTrue();
    }

    @Test
    @Needs(Thing.PERL)
    void an_install_command_waits_visibly_and_stops_when_memory_runs_out(@TempDir Path logs) throws Exception {
        swap.cappedUse = new MemoryUse(MORE_THAN_ANY_MACHINE, 0);
        var other = agent.background().newTurn();
        other.resume();
        var install = ServiceInstallation.start(
                fixture.apps.values().iterator().next().app(),
                List.of("perl", "-e", "vec($data, 2e8, 8) = 1; sleep 20"),
                logs,
                agent.background());
        Await.until("it waits", () -> install.outputSince(0).lines().contains(BackgroundQueue.waitingLine()));
        other.close();
        Await.until("it ends", install::isFinished);
        assertThat(install.failure().orElseThrow()).contains("too little free memory");
        assertThat(agent.alerts().activeAlerts()).anyMatch(it -> it.key().equals("memory.background"));
    }

    @Test
    void a_build_goes_before_a_run_that_has_waited_longer() throws Exception {
        try (var run = agent.background().newTurnForRun();
                var build = agent.background().newTurn()) {
            try (var large = agent.background().newTurn()) {
                large.resume();
                large.mustStop(MORE_THAN_ANY_MACHINE);
                assertThat(run.await(Duration.ZERO)).isFalse();
                assertThat(build.await(Duration.ZERO)).isFalse();
            }
            assertThat(run.await(Duration.ZERO)).isFalse();
            assertThat(build.await(Duration.ZERO)).isTrue();
        }
    }

    @Test
    void a_start_on_a_full_node_puts_the_longest_idle_session_to_sleep() throws Exception {
        SessionId oldest = start("ada");
        fixture.clockOffset.set(Duration.ofSeconds(10));
        start("ben");
        start("cy");
        assertThat(fixture.start(agent, "dan", "desk")).isInstanceOf(StartResult.Full.class);
        fixture.clockOffset.set(Duration.ofMinutes(2));
        AgentFixture.await(agent, _ -> facts().overcommit().orElseThrow().idleSessions() == 3);

        swap.isSlow = true;
        SessionId next = fixture.startGranted(agent, "dan", "desk").id();
        AgentFixture.await(agent, view -> view.session(oldest).orElseThrow().isAsleep());
        assertThat(agent.current().session(next).orElseThrow().state().word()).isEqualTo("reserved");
        swap.isSlow = false;
        AgentFixture.await(agent, next, "ready");
        assertThat(facts().sessions().asleep()).isOne();
    }

    @Test
    void charges_are_right_as_soon_as_the_agent_has_restarted() throws Exception {
        start("ada");
        start("ben");
        fixture.clockOffset.set(Duration.ofMinutes(2));
        restart();
        assertThat(facts().committed().memoryBytes()).isEqualTo(120 * MIB);
    }

    @Test
    void without_a_cap_a_session_is_charged_in_full_for_its_whole_life() throws Exception {
        swap.canCap = false;
        restart();
        start("ada");
        assertThat(fixture.start(agent, "ben", "desk")).isInstanceOf(StartResult.Full.class);
        swap.canCap = true;
        restart();
        assertThat(facts().committed().memoryBytes()).isEqualTo(400 * MIB);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_small_node_lowers_a_demand_that_is_not_guaranteed(boolean canCap) throws Exception {
        swap.canCap = canCap;
        fixture.capacity = fixture.capacity.withMemory(300 * MIB);
        restart();
        SessionId id = start("ada");
        assertThat(agent.current().session(id).orElseThrow().demand().memoryBytes())
                .isEqualTo(300 * MIB);
    }

    @Test
    void sessions_that_use_all_of_the_memory_raise_an_alert_for_ten_minutes() throws Exception {
        SessionId id = start("ada");
        assertThat(agent.alerts().activeAlerts()).isEmpty();
        fixture.capacity = new Capacity(new Resources(1000, FakeSwap.SESSION_BYTES), 3, 2).withOvercommit(true);
        restart();
        assertThat(agent.alerts().activeAlerts().toString()).contains("almost all of their memory");
        fixture.clockOffset.set(Duration.ofMinutes(11));
        AgentFixture.await(agent, view -> view.session(id).orElseThrow().isAsleep());
        fixture.clockOffset.set(Duration.ofMinutes(22));
        assertThat(agent.alerts().activeAlerts()).isEmpty();
    }

    @Test
    void memory_that_ended_sessions_left_behind_is_charged() throws Exception {
        swap.cappedUse = new MemoryUse(400 * MIB, 0);
        restart();
        assertThat(fixture.start(agent, "ada", "desk")).isInstanceOf(StartResult.Full.class);
        swap.cappedUse = MemoryUse.NONE;
        AgentFixture.await(agent, _ -> facts().committed().memoryBytes() == 0);
    }

    @Test
    void the_capacity_ends_at_what_the_cap_allows() throws Exception {
        fixture.capacity = new Capacity(new Resources(1000, 1L << 50), 3, 2).withOvercommit(true);
        restart();
        assertThat(facts().capacity().total().memoryBytes())
                .isLessThan(MachineSize.detect().memoryBytes());
    }

    @Test
    void a_waiting_user_displaces_no_further_sleeper_while_one_is_stopping() throws Exception {
        swap.lockedBytes = 20 * MIB;
        threeExpendableSleepers();
        // The first two signals have no effect, so the stop lasts for many measurements.
        fixture.machine.respawns = Optional.of(new AtomicInteger(2));
        waitInLineFor400MiB();
        assertThat(readySessions()).isEqualTo(2);
    }

    @Test
    void a_sleeper_whose_memory_came_back_is_paged_out_instead_of_stopped() throws Exception {
        threeExpendableSleepers();
        swap.pagedOut.clear();
        AgentFixture.await(agent, _ -> facts().committed().memoryBytes() == 3 * FakeSwap.SESSION_BYTES);
        waitInLineFor400MiB();
        assertThat(readySessions()).isEqualTo(3);
    }

    @Test
    void a_granted_start_displaces_a_sleeper_if_sleep_frees_less_than_expected() throws Exception {
        swap.lockedBytes = 30 * MIB;
        fixture.kind.traits = Set.of(KindTrait.KEEPS_FILES);
        SessionId expendable = start("ada");
        fixture.clockOffset.set(Duration.ofHours(3));
        AgentFixture.await(
                agent,
                view -> view.session(expendable).orElseThrow().isExpendable()
                        && facts().committed().memoryBytes() == swap.lockedBytes
                        && facts().overcommit().orElseThrow().reclaimable().equals(Resources.NONE));
        SessionId idle = start("ben");
        fixture.clockOffset.set(Duration.ofHours(3).plusMinutes(2));
        AgentFixture.await(agent, _ -> facts().overcommit().orElseThrow().idleSessions() == 1);
        addAppOf400MiB();
        fixture.startAndAwaitReady(agent, "dan", "large");
        assertThat(agent.current().session(expendable).orElseThrow().state().toString())
                .contains("short of memory");
        assertThat(agent.current().session(idle).orElseThrow().isAsleep()).isTrue();
    }

    @Test
    void only_a_session_under_the_cap_gets_its_drivers_variables_for_sleep() throws Exception {
        fixture.kind.environmentForSleep = Map.of("GRACE", "week");
        assertThat(fixture.machine.of(start("ada")).orElseThrow().spec.program().environment())
                .containsEntry("GRACE", "week");
        fixture.capacity = new Capacity(new Resources(1000, 800 * MIB), 3, 2);
        restart();
        assertThat(fixture.machine.of(start("ben")).orElseThrow().spec.program().environment())
                .doesNotContainKey("GRACE");
    }

    private void threeExpendableSleepers() throws Exception {
        fixture.kind.traits = Set.of(KindTrait.KEEPS_FILES);
        for (String user : List.of("ada", "ben", "cy")) start(user);
        fixture.clockOffset.set(Duration.ofHours(3));
        AgentFixture.await(
                agent,
                view -> view.sessions().values().stream().allMatch(Session::isExpendable)
                        && facts().committed().memoryBytes() == 3 * swap.lockedBytes
                        && facts().overcommit().orElseThrow().reclaimable().equals(Resources.NONE));
    }

    private Resources addAppOf400MiB() {
        Resources demand = new Resources(50, 400 * MIB);
        fixture.app("large", "answers")
                .apps
                .compute(
                        new AppId("large"),
                        (_, it) -> new AppCatalog.Entry(it.app().withDemand(demand), Optional.empty()));
        return demand;
    }

    private void waitInLineFor400MiB() throws Exception {
        Resources demand = addAppOf400MiB();
        var query = new NodeEvent.Query(
                AgentFixture.key("dan", "large"),
                demand,
                "click",
                "gateway",
                new FencingToken(1, new NodeName("n1"), 1),
                Optional.of(Duration.ZERO),
                Duration.ofSeconds(10));
        agent.answer(new PlacementCall.Query(query, Selection.NONE, Purpose.INTERACTIVE));
        AgentFixture.await(agent, _ -> facts().committed().memoryBytes() <= 50 * MIB);
    }

    private long readySessions() {
        return agent.current().sessions().values().stream()
                .filter(it -> it.state().word().equals("ready"))
                .count();
    }

    private SessionId start(String user) throws Exception {
        SessionId id = fixture.startAndAwaitReady(agent, user, "desk").id();
        Await.until("the start is recorded", () -> agent.observation(id).ready().isPresent());
        return id;
    }

    private void restart() throws Exception {
        agent.close();
        agent = fixture.open();
    }

    private NodeFacts facts() {
        return agent.current().nodes().getFirst();
    }
}
