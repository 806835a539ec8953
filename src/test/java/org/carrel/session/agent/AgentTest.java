package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.base.http.RequestId;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppChanges;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Choice;
import org.carrel.domain.app.Choices;
import org.carrel.domain.app.Container;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.UserId;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.Signal;
import org.carrel.session.Progress;
import org.carrel.session.Progress.Stage;
import org.carrel.session.SessionExtras;
import org.carrel.session.StartResult;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.Lease;
import org.carrel.support.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgentTest {
    private AgentFixture bench;

    @BeforeEach
    void setUp(@TempDir Path root) throws IOException {
        bench = new AgentFixture(root);
        bench.app("desk", "answers").app("slow", "slow");
    }

    @AfterEach
    void tearDown() throws IOException {
        bench.close();
    }

    @Test
    void a_started_session_becomes_ready() throws Exception {
        try (Agent agent = bench.open()) {
            Session session = bench.startAndAwaitReady(agent, "ada", "desk");
            assertThat(((Ready) session.state()).workload().endpoint())
                    .isEqualTo(new Endpoint.Unix(bench.run + "/" + session.id() + "/s"));
            assertThat(bench.machine.alive(session.id())).isEqualTo(1);
        }
    }

    @Test
    void a_session_gets_extra_variables_and_labels_but_the_app_takes_precedence() throws Exception {
        bench.extras = (session, app, path) -> new SessionExtras.Pieces(
                Map.of("OLD_USER", session.owner().value(), "OLD_PATH", path, "OLD_APP", "x"), Map.of("old/is", "yes"));
        bench.environment = Map.of("OLD_APP", "said by the app");
        bench.app("dressed", "answers");
        try (Agent agent = bench.open()) {
            Session session = bench.startAndAwaitReady(agent, "ada", "dressed");
            assertThat(bench.machine.processes.values())
                    .singleElement()
                    .satisfies(work -> assertThat(work.spec.options().labels()).containsEntry("old/is", "yes"))
                    .satisfies(work -> assertThat(work.spec.program().environment())
                            .containsEntry("OLD_USER", "ada")
                            .containsEntry("OLD_PATH", "/s/" + session.id())
                            .containsEntry("OLD_APP", "said by the app"));
        }
    }

    @Test
    void only_a_session_under_its_users_own_account_gets_an_access_token_file() throws Exception {
        bench.extras = (_, _, _) -> new SessionExtras.Pieces(Map.of(), Map.of(), true);
        try (Agent agent = bench.open()) {
            SessionId own = bench.startAndAwaitReady(agent, "ada", "desk").id();
            Path file = bench.machine.directory(own).resolve("access-token");
            assertThat(bench.machine.of(own).orElseThrow().spec.program().files())
                    .containsEntry("access-token", "");
            assertThat(bench.machine.of(own).orElseThrow().spec.program().environment())
                    .containsEntry("CARREL_OIDC_ACCESS_TOKEN_FILE", file.toString());
            Files.writeString(file, "");
            agent.updateAccessToken(own, "t1");
            assertThat(file).hasContent("t1");

            bench.kind.account = Optional.of(Role.ITSELF.of("desk"));
            SessionId forked = bench.startAndAwaitReady(agent, "ben", "desk").id();
            assertThat(bench.machine.of(forked).orElseThrow().spec.program().files())
                    .doesNotContainKey("access-token");
            agent.updateAccessToken(forked, "t2");
            assertThat(bench.machine.directory(forked).resolve("access-token")).doesNotExist();
        }
    }

    @Test
    void the_node_counts_reserved_memory_and_the_launcher_enforces_the_limit() throws Exception {
        bench.app("wide", "answers");
        bench.apps.computeIfPresent(new AppId("wide"), (_, entry) -> {
            App app = entry.app();
            return new AppCatalog.Entry(app.withLaunching(app.launching().withMemoryLimit(3L << 30)), Optional.empty());
        });
        try (Agent agent = bench.open()) {
            Session session = bench.startAndAwaitReady(agent, "ada", "wide");
            assertThat(session.demand().memoryBytes()).isEqualTo(1L << 30);
            assertThat(bench.machine.processes.values())
                    .singleElement()
                    .extracting(work -> work.spec.limits().memoryBytes())
                    .isEqualTo(3L << 30);
        }
    }

    @Test
    void a_session_keeps_its_choices_and_its_gpu_after_a_restart() throws Exception {
        bench.capacity = new Capacity(new Resources(4000, 8L << 30, 1), 10, 2);
        bench.app("sized", "answers");
        bench.apps.computeIfPresent(
                new AppId("sized"),
                (_, entry) -> new AppCatalog.Entry(
                        entry.app()
                                .withDemand(new Resources(100, 1L << 30, 1))
                                .withChoices(new Choices(
                                        List.of(new Choice(
                                                "size",
                                                "Size",
                                                List.of(new Choice.Option(
                                                        "small", "Small", Audience.EVERYBODY, AppChanges.NONE)))),
                                        Selection.NONE)),
                        Optional.empty()));
        Session before;
        try (Agent agent = bench.open()) {
            before = bench.startAndAwaitReady(agent, "ada", "sized");
            assertThat(before.spec().gpus()).containsExactly("0");
            assertThat(before.spec().chosen()).hasToString("size=small");
            assertThat(bench.machine
                            .of(before.id())
                            .orElseThrow()
                            .spec
                            .program()
                            .environment())
                    .containsEntry("CUDA_VISIBLE_DEVICES", "0")
                    .containsEntry("CUDA_DEVICE_ORDER", "PCI_BUS_ID")
                    .containsEntry("CARREL_CHOICE_SIZE", "small");
        }
        try (Agent agent = bench.open()) {
            assertThat(agent.current().session(before.id()).orElseThrow())
                    .extracting(it -> it.spec().gpus(), it -> it.spec().chosen(), Session::demand)
                    .containsExactly(before.spec().gpus(), before.spec().chosen(), before.demand());
        }
    }

    @Test
    void a_container_does_not_get_host_gpu_indexes_in_cuda_visible_devices() throws Exception {
        bench.capacity = new Capacity(new Resources(4000, 8L << 30, 1), 10, 2);
        bench.app("boxed", "answers");
        bench.apps.computeIfPresent(
                new AppId("boxed"),
                (_, entry) -> new AppCatalog.Entry(
                        entry.app()
                                .withDemand(new Resources(100, 1L << 30, 1))
                                .withLaunching(entry.app().launching().withContainer(new Container("cuda"))),
                        Optional.empty()));
        try (Agent agent = bench.open()) {
            SessionId boxed = bench.startAndAwaitReady(agent, "ada", "boxed").id();
            assertThat(bench.machine.of(boxed).orElseThrow().spec.program().environment())
                    .containsEntry("NVIDIA_VISIBLE_DEVICES", "0")
                    .doesNotContainKey("CUDA_VISIBLE_DEVICES");
        }
    }

    @Test
    void starting_twice_returns_the_same_session() throws Exception {
        try (Agent agent = bench.open()) {
            Session first = bench.startGranted(agent, "ada", "desk");
            assertThat(bench.start(agent, "ada", "desk"))
                    .isInstanceOfSatisfying(
                            StartResult.Existing.class,
                            again -> assertThat(again.session().id()).isEqualTo(first.id()));
        }
    }

    @Test
    void the_same_request_gets_the_same_answer() throws Exception {
        try (Agent agent = bench.open()) {
            RequestId once = new RequestId("click");
            StartResult first = agent.start(AgentFixture.key("ada", "desk"), once);
            StartResult second = agent.start(AgentFixture.key("ada", "desk"), once);
            assertThat(second).isInstanceOf(StartResult.Granted.class);
            assertThat(((StartResult.Granted) second).session().id())
                    .isEqualTo(((StartResult.Granted) first).session().id());
        }
    }

    @Test
    void rejects_an_unknown_app_with_a_reason() throws Exception {
        try (Agent agent = bench.open()) {
            assertThat(bench.start(agent, "ada", "nothing"))
                    .isInstanceOfSatisfying(
                            StartResult.Impossible.class,
                            no -> assertThat(no.reason().text()).contains("app nothing was not found"));
        }
    }

    @Test
    void a_waiting_user_sees_every_stage_up_to_ready() throws Exception {
        bench.capacity = new Capacity(new Resources(64_000, 64L << 30), 40, 1);
        bench.startTimeout = Duration.ofMinutes(1);
        bench.app("slow", "slow").machine.startupDelayMillis = 600_000;
        try (Agent agent = bench.open()) {
            SessionId ahead = bench.startGranted(agent, "ada", "slow").id();
            List<Progress> seen = new ArrayList<>();
            try (var feed = agent.watch(bench.startGranted(agent, "ben", "slow").id())) {
                seen.add(feed.next(AgentFixture.TIMEOUT).orElseThrow());
                agent.stop(ahead, new End.Stopped("ada"));
                while (!seen.getLast().equals(Progress.at(Stage.ANSWERING)))
                    seen.add(feed.next(AgentFixture.TIMEOUT).orElseThrow());
                bench.machine.startupDelayMillis = 0;
                while (!feed.ended()) feed.next(AgentFixture.TIMEOUT).ifPresent(seen::add);
            }
            assertThat(seen).first().isEqualTo(new Progress(Stage.QUEUED, 0, java.util.Optional.empty()));
            assertThat(seen).last().isEqualTo(Progress.at(Stage.READY));
            assertThat(seen).contains(Progress.at(Stage.ANSWERING));
        }
    }

    @Test
    void downloads_run_before_the_launch_and_report_progress() throws Exception {
        CountDownLatch there = new CountDownLatch(1);
        bench.machine.fetching = there;
        try (Agent agent = bench.open()) {
            SessionId id = bench.startGranted(agent, "ada", "desk").id();
            try (var feed = agent.watch(id)) {
                Progress half = new Progress(Stage.FETCHING, 0, 50, Optional.empty());
                while (!feed.next(AgentFixture.TIMEOUT).orElseThrow().equals(half))
                    assertThat(bench.machine.launches).hasValue(0);
                there.countDown();
                while (!feed.ended()) feed.next(AgentFixture.TIMEOUT);
            }
            assertThat(agent.current().session(id).orElseThrow().state().word()).isEqualTo("ready");
        }
    }

    @Test
    void a_program_that_exits_during_startup_reports_its_status_and_last_lines() throws Exception {
        bench.app("broken", "exits", "3");
        try (Agent agent = bench.open()) {
            Session session = AgentFixture.await(
                    agent, bench.startGranted(agent, "ada", "broken").id(), "ended");
            End.Failed end = (End.Failed) ((Ended) session.state()).end();
            assertThat(end.sentence()).isEqualTo("the process exited with status 3 before the app was ready");
            assertThat(end.lastLines()).contains("Error: no such package");
            assertThat(agent.current().nodes().getFirst().committed()).isEqualTo(Resources.NONE);
        }
    }

    @Test
    void a_failed_launch_reports_the_reason() throws Exception {
        bench.app("missing", "unlaunchable").app("lost", "wrong-directory");
        try (Agent agent = bench.open()) {
            Session session = AgentFixture.await(
                    agent, bench.startGranted(agent, "ada", "missing").id(), "ended");
            assertThat(((Ended) session.state()).end().sentence()).contains("there is no such program");
            Session lost = AgentFixture.await(
                    agent, bench.startGranted(agent, "ada", "lost").id(), "ended");
            assertThat(((Ended) lost.state()).end().sentence()).contains("there is no app.R in /srv/nowhere");
        }
    }

    @Test
    @Tag("slow")
    void a_program_that_never_becomes_ready_is_stopped_with_the_last_probe_result() throws Exception {
        bench.startTimeout = Duration.ofSeconds(5);
        bench.app("mute", "silent").app("deaf", "deaf").app("sick", "failing");
        try (Agent agent = bench.open()) {
            SessionId mute = bench.startGranted(agent, "ada", "mute").id();
            SessionId deaf = bench.startGranted(agent, "ada", "deaf").id();
            SessionId sick = bench.startGranted(agent, "ada", "sick").id();
            assertThat(endOf(agent, sick).sentence())
                    .isEqualTo("the app was not ready within 5 s: the app responded with HTTP status 500");
            assertThat(endOf(agent, deaf).sentence()).startsWith("the app was not ready within 5 s: ");
            assertThat(endOf(agent, mute).sentence()).contains("did not respond");
            assertThat(bench.machine.running).hasValue(0);
        }
    }

    @Test
    @Tag("slow")
    void a_port_bound_by_another_process_is_never_trusted() throws Exception {
        bench.app("honest", "answers", "port");
        bench.startTimeout = Duration.ofSeconds(5);
        bench.app("squat", "squatted", "port");
        try (Agent agent = bench.open()) {
            assertThat(bench.startAndAwaitReady(agent, "ada", "honest").state()).isInstanceOf(Ready.class);
            assertThat(endOf(agent, bench.startGranted(agent, "ada", "squat").id())
                            .sentence())
                    .contains("is in use by another process");
        }
    }

    @Test
    void stopping_a_session_escalates_signals_and_cleans_up() throws Exception {
        bench.app("stubborn", "stubborn");
        try (Agent agent = bench.open()) {
            Session session = bench.startAndAwaitReady(agent, "ada", "stubborn");
            agent.stop(session.id(), new End.Stopped("ada"));
            agent.stop(session.id(), new End.Stopped("ben"));
            assertThat(endOf(agent, session.id())).isEqualTo(new End.Stopped("ada"));
            assertThat(bench.machine.of(session.id()).orElseThrow().signals)
                    .containsExactly(Signal.INT, Signal.TERM, Signal.KILL);
            awaitTrue(() -> bench.machine.cleaned.contains(session.id()));
            awaitTrue(() -> !Files.exists(bench.run.resolve(session.id().value())));
        }
    }

    @Test
    void a_session_that_must_stop_at_once_is_frozen_first_and_keeps_the_reason() throws Exception {
        bench.app("stubborn", "stubborn");
        try (Agent agent = bench.open()) {
            Session session = bench.startAndAwaitReady(agent, "ada", "stubborn");
            agent.kill(Set.of(session.id()), new End.Stopped("ben"));
            assertThat(endOf(agent, session.id())).isEqualTo(new End.Stopped("ben"));
            assertThat(bench.machine.of(session.id()).orElseThrow().signals)
                    .startsWith(Signal.STOP)
                    .contains(Signal.KILL);
        }
    }

    @Test
    void a_session_is_not_killed_while_it_saves_its_state() throws Exception {
        bench.app("saves", "saving");
        try (Agent agent = bench.open()) {
            Session session = bench.startAndAwaitReady(agent, "ada", "saves");
            agent.stop(session.id(), new End.Stopped("ada"));
            // The agent checks each time the stop timeout expires.
            awaitTrue(() -> bench.machine.checksWhileSaving.get() > 5);
            assertThat(bench.machine.of(session.id()).orElseThrow().signals).containsExactly(Signal.INT);
            bench.machine.end(session.id(), new WorkloadStatus.Exited(101));
            assertThat(endOf(agent, session.id())).isEqualTo(new End.Stopped("ada"));
        }
    }

    /// An in-flight request can make the server start a new process without the agent noticing.
    @Test
    void a_process_that_an_attached_server_starts_during_a_stop_is_also_signaled() throws Exception {
        bench.app("attached", "answers");
        try (Agent agent = bench.open()) {
            Session session = bench.startAndAwaitReady(agent, "ada", "attached");
            bench.machine.respawns = Optional.of(new AtomicInteger(1));
            agent.stop(session.id(), new End.Stopped("ada"));
            assertThat(endOf(agent, session.id())).isEqualTo(new End.Stopped("ada"));
            assertThat(bench.machine.of(session.id()).orElseThrow().signals).containsExactly(Signal.INT, Signal.INT);
        }
    }

    @Test
    void a_stop_does_not_give_up_while_a_request_of_carrel_keeps_restarting_the_process() throws Exception {
        bench.app("attached", "answers");
        try (Agent agent = bench.open()) {
            Session session = bench.startAndAwaitReady(agent, "ada", "attached");
            var process = bench.machine.of(session.id()).orElseThrow();
            Lease lease = ((Verdict.Open) request(agent, session, "ada")).lease();
            bench.machine.respawns = Optional.of(new AtomicInteger(4));
            agent.stop(session.id(), new End.Stopped("ada"));
            Await.until("a signal for each process", () -> process.signals.size() == 5);
            lease.close();
            assertThat(endOf(agent, session.id())).isEqualTo(new End.Stopped("ada"));
        }
    }

    @Test
    void a_program_that_ends_by_itself_is_noticed_within_a_second_or_so() throws Exception {
        try (Agent agent = bench.open()) {
            Session session = bench.startAndAwaitReady(agent, "ada", "desk");
            bench.machine.print(session.id(), "Execution halted");
            bench.machine.end(session.id(), new WorkloadStatus.Exited(1));
            assertThat(endOf(agent, session.id())).isInstanceOfSatisfying(End.Exited.class, end -> {
                assertThat(end.status()).isEqualTo(1);
                assertThat(end.lastLines()).endsWith("Execution halted");
            });
        }
    }

    @Test
    void admits_the_owner_but_not_an_administrator() throws Exception {
        try (Agent agent = bench.open()) {
            Session session = bench.startAndAwaitReady(agent, "ada", "desk");
            assertThat(request(agent, session, "ada")).isInstanceOfSatisfying(Verdict.Open.class, open -> {
                assertThat(open.inject()).hasSize(1);
                assertThat(open.lease().stillAllowed()).isTrue();
            });
            assertThat(request(agent, session, "ben")).isInstanceOf(Verdict.Absent.class);
        }
    }

    @Test
    void a_lease_ends_with_its_session() throws Exception {
        try (Agent agent = bench.open()) {
            Session session = bench.startAndAwaitReady(agent, "ada", "desk");
            Lease lease = ((Verdict.Open) request(agent, session, "ada")).lease();
            agent.stop(session.id(), new End.Stopped("ada"));
            assertThat(lease.stillAllowed()).isFalse();
            assertThat(request(agent, session, "ada")).isEqualTo(new Verdict.Gone(new End.Stopped("ada")));
        }
    }

    @Test
    void input_and_connections_of_leases_are_shown_in_the_samples() throws Exception {
        try (Agent agent = bench.open()) {
            Session session = bench.startAndAwaitReady(agent, "ada", "desk");
            Lease lease = ((Verdict.Open) request(agent, session, "ada")).lease();
            lease.connections(2);
            AgentFixture.await(
                    agent,
                    view -> view.sample(session.id())
                            .filter(sample -> sample.connections() == 2 && sample.memoryBytes() == 50L << 20)
                            .isPresent());
            lease.close();
            AgentFixture.await(
                    agent,
                    view -> view.sample(session.id())
                            .filter(sample -> sample.connections() == 0
                                    && !sample.cpuHistory().isEmpty())
                            .isPresent());
        }
    }

    @Test
    void only_the_owner_can_extend_a_session_and_extending_counts_as_use() throws Exception {
        try (Agent agent = bench.open()) {
            Session session = bench.startAndAwaitReady(agent, "ada", "desk");
            assertThat(agent.extend(session.id(), new UserId("ben"))).isEmpty();
            bench.clockOffset.set(Duration.ofMinutes(30));
            assertThat(agent.extend(session.id(), new UserId("ada"))).isPresent();
            AgentFixture.await(
                    agent,
                    view -> view.sample(session.id())
                            .filter(sample ->
                                    sample.lastInput().isAfter(session.since().plus(Duration.ofMinutes(20))))
                            .isPresent());
        }
    }

    @Test
    void a_draining_node_rejects_new_sessions_and_keeps_existing_ones() throws Exception {
        try (Agent agent = bench.open()) {
            Session session = bench.startAndAwaitReady(agent, "ada", "desk");
            agent.drain(true);
            assertThat(bench.start(agent, "ben", "desk")).isEqualTo(new StartResult.Draining());
            assertThat(bench.start(agent, "ada", "desk")).isEqualTo(new StartResult.Existing(session));
        }
    }

    @Test
    void the_typical_start_time_is_known_after_the_first_start() throws Exception {
        try (Agent agent = bench.open()) {
            assertThat(agent.typicalStartTime(AgentFixture.key("ada", "desk"))).isEmpty();
            bench.startAndAwaitReady(agent, "ada", "desk");
            awaitTrue(() ->
                    agent.typicalStartTime(AgentFixture.key("ben", "desk")).isPresent());
        }
        try (Agent agent = bench.open()) {
            awaitTrue(() ->
                    agent.typicalStartTime(AgentFixture.key("ben", "desk")).isPresent());
        }
    }

    @Test
    void stop_all_ends_every_session_and_rejects_new_ones() throws Exception {
        try (Agent agent = bench.open()) {
            bench.startAndAwaitReady(agent, "ada", "desk");
            bench.startGranted(agent, "ben", "slow");
            assertThat(agent.stopAll(new End.Stopped("carrel"), Duration.ofSeconds(10)))
                    .isZero();
            assertThat(bench.machine.running).hasValue(0);
            assertThat(bench.start(agent, "cy", "desk")).isEqualTo(new StartResult.Draining());
        }
    }

    @Test
    void two_agents_never_share_a_directory() throws Exception {
        try (Agent agent = bench.open()) {
            assertThat(agent.current().nodes()).hasSize(1);
            assertThatThrownBy(bench::open).isInstanceOf(IOException.class).hasMessageContaining("another Carrel");
        }
    }

    private static Verdict request(Agent agent, Session session, String user) {
        return agent.admit(new AccessRequest(session.id(), AgentFixture.principal(user), AccessRequest.Traffic.HTTP));
    }

    private static End endOf(Agent agent, SessionId id) throws InterruptedException {
        return ((Ended) AgentFixture.await(agent, id, "ended").state()).end();
    }

    static void awaitTrue(java.util.function.BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + AgentFixture.TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) throw new AssertionError("never came true");
            Thread.sleep(10);
        }
    }
}
