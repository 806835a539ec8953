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
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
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
import org.carrel.base.http.RequestId;
import org.carrel.launch.Launcher.Life;
import org.carrel.launch.Launcher.Signal;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.session.Begun;
import org.carrel.session.access.Lease;
import org.carrel.session.Progress;
import org.carrel.session.Progress.Stage;
import org.carrel.session.SessionExtras;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgentTest {
    private AgentBench bench;

    @BeforeEach
    void set(@TempDir Path root) throws IOException {
        bench = new AgentBench(root);
        bench.app("desk", "answers").app("slow", "slow");
    }

    @AfterEach
    void away() throws IOException {
        bench.close();
    }

    @Test
    void a_session_that_was_begun_becomes_ready_by_itself() throws Exception {
        try (Agent agent = bench.open()) {
            Session session = bench.ready(agent, "ada", "desk");
            assertThat(((Ready) session.state()).workload().endpoint())
                    .isEqualTo(new Endpoint.Unix(bench.run + "/" + session.id() + "/s"));
            assertThat(bench.machine.alive(session.id())).isEqualTo(1);
        }
    }

    @Test
    void a_session_is_given_its_outfit_beside_what_its_app_says() throws Exception {
        bench.outfit = (session, app, path) -> new SessionExtras.Pieces(
                Map.of("OLD_USER", session.owner().value(), "OLD_PATH", path, "OLD_APP", "x"), Map.of("old/is", "yes"));
        bench.environment = Map.of("OLD_APP", "said by the app");
        bench.app("dressed", "answers");
        try (Agent agent = bench.open()) {
            Session session = bench.ready(agent, "ada", "dressed");
            assertThat(bench.machine.works.values())
                    .singleElement()
                    .satisfies(work -> assertThat(work.spec.labels()).containsEntry("old/is", "yes"))
                    .satisfies(work -> assertThat(work.spec.environment())
                            .containsEntry("OLD_USER", "ada")
                            .containsEntry("OLD_PATH", "/s/" + session.id())
                            .containsEntry("OLD_APP", "said by the app"));
        }
    }

    @Test
    void a_session_with_its_users_own_account_alone_has_a_place_for_their_access_token() throws Exception {
        bench.outfit = (_, _, _) -> new SessionExtras.Pieces(Map.of(), Map.of(), true);
        try (Agent agent = bench.open()) {
            SessionId own = bench.ready(agent, "ada", "desk").id();
            Path file = bench.machine.directory(own).resolve("access-token");
            assertThat(bench.machine.of(own).orElseThrow().spec.files()).containsEntry("access-token", "");
            assertThat(bench.machine.of(own).orElseThrow().spec.environment())
                    .containsEntry("CARREL_OIDC_ACCESS_TOKEN_FILE", file.toString());
            Files.writeString(file, "");
            agent.accessToken(own, "t1");
            assertThat(file).hasContent("t1");

            bench.kind.account = Optional.of(Role.ITSELF.of("desk"));
            SessionId forked = bench.ready(agent, "ben", "desk").id();
            assertThat(bench.machine.of(forked).orElseThrow().spec.files()).doesNotContainKey("access-token");
            agent.accessToken(forked, "t2");
            assertThat(bench.machine.directory(forked).resolve("access-token")).doesNotExist();
        }
    }

    @Test
    void a_node_counts_what_is_kept_free_and_the_launcher_holds_the_limit() throws Exception {
        bench.app("wide", "answers");
        bench.apps.computeIfPresent(new AppId("wide"), (_, entry) -> {
            App app = entry.app();
            return new AppCatalog.Entry(app.launched(app.launching().withMemoryLimit(3L << 30)), Optional.empty());
        });
        try (Agent agent = bench.open()) {
            Session session = bench.ready(agent, "ada", "wide");
            assertThat(session.demand().memoryBytes()).isEqualTo(1L << 30);
            assertThat(bench.machine.works.values())
                    .singleElement()
                    .extracting(work -> work.spec.limits().memoryBytes())
                    .isEqualTo(3L << 30);
        }
    }

    @Test
    void a_session_has_what_was_chosen_and_a_gpu_of_its_own_also_after_a_restart() throws Exception {
        bench.capacity = new Capacity(new Resources(4000, 8L << 30, 1), 10, 2);
        bench.app("sized", "answers");
        bench.apps.computeIfPresent(
                new AppId("sized"),
                (_, entry) -> new AppCatalog.Entry(
                        entry.app()
                                .counting(new Resources(100, 1L << 30, 1))
                                .offering(new Choices(
                                        List.of(new Choice(
                                                "size",
                                                "Size",
                                                List.of(new Choice.Option(
                                                        "small", "Small", Audience.EVERYBODY, AppChanges.NONE)))),
                                        Selection.NONE)),
                        Optional.empty()));
        Session before;
        try (Agent agent = bench.open()) {
            before = bench.ready(agent, "ada", "sized");
            assertThat(before.gpus()).containsExactly("0");
            assertThat(before.chosen()).hasToString("size=small");
            assertThat(bench.machine.of(before.id()).orElseThrow().spec.environment())
                    .containsEntry("CUDA_VISIBLE_DEVICES", "0")
                    .containsEntry("CUDA_DEVICE_ORDER", "PCI_BUS_ID")
                    .containsEntry("CARREL_CHOICE_SIZE", "small");
        }
        try (Agent agent = bench.open()) {
            assertThat(agent.current().session(before.id()).orElseThrow())
                    .extracting(Session::gpus, Session::chosen, Session::demand)
                    .containsExactly(before.gpus(), before.chosen(), before.demand());
        }
    }

    @Test
    void a_container_is_not_told_the_numbers_that_its_gpus_have_outside() throws Exception {
        bench.capacity = new Capacity(new Resources(4000, 8L << 30, 1), 10, 2);
        bench.app("boxed", "answers");
        bench.apps.computeIfPresent(
                new AppId("boxed"),
                (_, entry) -> new AppCatalog.Entry(
                        entry.app()
                                .counting(new Resources(100, 1L << 30, 1))
                                .launched(entry.app().launching().in(new Container("cuda"))),
                        Optional.empty()));
        try (Agent agent = bench.open()) {
            SessionId boxed = bench.ready(agent, "ada", "boxed").id();
            assertThat(bench.machine.of(boxed).orElseThrow().spec.environment())
                    .containsEntry("NVIDIA_VISIBLE_DEVICES", "0")
                    .doesNotContainKey("CUDA_VISIBLE_DEVICES");
        }
    }

    @Test
    void asking_twice_finds_the_same_session() throws Exception {
        try (Agent agent = bench.open()) {
            Session first = bench.granted(agent, "ada", "desk");
            assertThat(bench.begin(agent, "ada", "desk"))
                    .isInstanceOfSatisfying(
                            Begun.Existing.class,
                            again -> assertThat(again.session().id()).isEqualTo(first.id()));
        }
    }

    @Test
    void the_same_request_gets_the_same_answer() throws Exception {
        try (Agent agent = bench.open()) {
            RequestId once = new RequestId("click");
            Begun first = agent.begin(AgentBench.key("ada", "desk"), once);
            Begun second = agent.begin(AgentBench.key("ada", "desk"), once);
            assertThat(second).isInstanceOf(Begun.Granted.class);
            assertThat(((Begun.Granted) second).session().id())
                    .isEqualTo(((Begun.Granted) first).session().id());
        }
    }

    @Test
    void an_unknown_app_is_impossible_and_says_so() throws Exception {
        try (Agent agent = bench.open()) {
            assertThat(bench.begin(agent, "ada", "nothing"))
                    .isInstanceOfSatisfying(
                            Begun.Impossible.class, no -> assertThat(no.why()).contains("app nothing was not found"));
        }
    }

    @Test
    void a_waiting_user_sees_every_stage_up_to_ready() throws Exception {
        bench.capacity = new Capacity(new Resources(64_000, 64L << 30), 40, 1);
        bench.startTimeout = Duration.ofMinutes(1);
        bench.app("slow", "slow").machine.slownessMillis = 600_000;
        try (Agent agent = bench.open()) {
            SessionId ahead = bench.granted(agent, "ada", "slow").id();
            List<Progress> seen = new ArrayList<>();
            try (var feed = agent.watch(bench.granted(agent, "ben", "slow").id())) {
                seen.add(feed.next(AgentBench.PATIENCE).orElseThrow());
                agent.stop(ahead, new End.Stopped("ada"));
                while (!seen.getLast().equals(Progress.at(Stage.ANSWERING)))
                    seen.add(feed.next(AgentBench.PATIENCE).orElseThrow());
                bench.machine.slownessMillis = 0;
                while (!feed.ended()) feed.next(AgentBench.PATIENCE).ifPresent(seen::add);
            }
            assertThat(seen).first().isEqualTo(new Progress(Stage.QUEUED, 0, java.util.Optional.empty()));
            assertThat(seen).last().isEqualTo(Progress.at(Stage.READY));
            assertThat(seen).contains(Progress.at(Stage.ANSWERING));
        }
    }

    @Test
    void what_a_session_starts_from_is_fetched_first_and_its_user_sees_how_far() throws Exception {
        CountDownLatch there = new CountDownLatch(1);
        bench.machine.fetching = there;
        try (Agent agent = bench.open()) {
            SessionId id = bench.granted(agent, "ada", "desk").id();
            try (var feed = agent.watch(id)) {
                Progress half = new Progress(Stage.FETCHING, 0, 50, Optional.empty());
                while (!feed.next(AgentBench.PATIENCE).orElseThrow().equals(half))
                    assertThat(bench.machine.launches).hasValue(0);
                there.countDown();
                while (!feed.ended()) feed.next(AgentBench.PATIENCE);
            }
            assertThat(agent.current().session(id).orElseThrow().state().word()).isEqualTo("ready");
        }
    }

    @Test
    void a_program_that_ends_while_starting_gives_its_status_and_its_last_lines() throws Exception {
        bench.app("broken", "exits", "3");
        try (Agent agent = bench.open()) {
            Session session = AgentBench.await(
                    agent, bench.granted(agent, "ada", "broken").id(), "ended");
            End.Failed end = (End.Failed) ((Ended) session.state()).end();
            assertThat(end.cause()).isEqualTo("the process exited with status 3 before the app was ready");
            assertThat(end.lastLines()).contains("Error: no such package");
            assertThat(agent.current().nodes().getFirst().committed()).isEqualTo(Resources.NONE);
        }
    }

    @Test
    void a_program_that_can_not_be_launched_says_why() throws Exception {
        bench.app("missing", "unlaunchable").app("lost", "wrong-directory");
        try (Agent agent = bench.open()) {
            Session session = AgentBench.await(
                    agent, bench.granted(agent, "ada", "missing").id(), "ended");
            assertThat(((Ended) session.state()).end().sentence()).contains("there is no such program");
            Session lost =
                    AgentBench.await(agent, bench.granted(agent, "ada", "lost").id(), "ended");
            assertThat(((Ended) lost.state()).end().sentence()).contains("there is no app.R in /srv/nowhere");
        }
    }

    @Test
    @Tag("slow")
    void a_program_that_never_answers_is_stopped_and_says_what_it_did_instead() throws Exception {
        bench.startTimeout = Duration.ofSeconds(5);
        bench.app("mute", "silent").app("deaf", "deaf").app("sick", "failing");
        try (Agent agent = bench.open()) {
            SessionId mute = bench.granted(agent, "ada", "mute").id();
            SessionId deaf = bench.granted(agent, "ada", "deaf").id();
            SessionId sick = bench.granted(agent, "ada", "sick").id();
            assertThat(endOf(agent, sick).sentence())
                    .isEqualTo("the app was not ready within 5 s: the app responded with HTTP status 500");
            assertThat(endOf(agent, deaf).sentence()).startsWith("the app was not ready within 5 s: ");
            assertThat(endOf(agent, mute).sentence()).contains("did not respond");
            assertThat(bench.machine.running).hasValue(0);
        }
    }

    @Test
    @Tag("slow")
    void a_port_that_a_stranger_holds_is_never_trusted() throws Exception {
        bench.app("honest", "answers", "port");
        bench.startTimeout = Duration.ofSeconds(5);
        bench.app("squat", "squatted", "port");
        try (Agent agent = bench.open()) {
            assertThat(bench.ready(agent, "ada", "honest").state()).isInstanceOf(Ready.class);
            assertThat(endOf(agent, bench.granted(agent, "ada", "squat").id()).sentence())
                    .contains("is in use by another process");
        }
    }

    @Test
    void a_stopped_session_is_asked_politely_first_and_leaves_nothing() throws Exception {
        bench.app("stubborn", "stubborn");
        try (Agent agent = bench.open()) {
            Session session = bench.ready(agent, "ada", "stubborn");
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
    void what_saves_itself_is_given_the_time_for_it() throws Exception {
        bench.app("saves", "saving");
        try (Agent agent = bench.open()) {
            Session session = bench.ready(agent, "ada", "saves");
            agent.stop(session.id(), new End.Stopped("ada"));
            awaitTrue(() -> bench.machine.askedWhileSaving.get() > 5); // each time its patience was over
            assertThat(bench.machine.of(session.id()).orElseThrow().signals).containsExactly(Signal.INT);
            bench.machine.end(session.id(), new Life.Exited(101));
            assertThat(endOf(agent, session.id())).isEqualTo(new End.Stopped("ada"));
        }
    }

    /// By a request that was on its way, while nobody looked.
    @Test
    void a_process_that_a_server_began_while_the_one_before_ended_is_asked_too() throws Exception {
        bench.app("attached", "answers");
        try (Agent agent = bench.open()) {
            Session session = bench.ready(agent, "ada", "attached");
            bench.machine.followers = Optional.of(new AtomicInteger(1));
            agent.stop(session.id(), new End.Stopped("ada"));
            assertThat(endOf(agent, session.id())).isEqualTo(new End.Stopped("ada"));
            assertThat(bench.machine.of(session.id()).orElseThrow().signals).containsExactly(Signal.INT, Signal.INT);
        }
    }

    @Test
    void a_program_that_ends_by_itself_is_noticed_within_a_second_or_so() throws Exception {
        try (Agent agent = bench.open()) {
            Session session = bench.ready(agent, "ada", "desk");
            bench.machine.print(session.id(), "Execution halted");
            bench.machine.end(session.id(), new Life.Exited(1));
            assertThat(endOf(agent, session.id())).isInstanceOfSatisfying(End.Exited.class, end -> {
                assertThat(end.status()).isEqualTo(1);
                assertThat(end.lastLines()).endsWith("Execution halted");
            });
        }
    }

    @Test
    void only_its_owner_is_let_in_and_an_administrator_is_not() throws Exception {
        try (Agent agent = bench.open()) {
            Session session = bench.ready(agent, "ada", "desk");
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
            Session session = bench.ready(agent, "ada", "desk");
            Lease lease = ((Verdict.Open) request(agent, session, "ada")).lease();
            agent.stop(session.id(), new End.Stopped("ada"));
            assertThat(lease.stillAllowed()).isFalse();
            assertThat(request(agent, session, "ada")).isEqualTo(new Verdict.Gone(new End.Stopped("ada")));
        }
    }

    @Test
    void input_and_connections_of_leases_are_shown_in_the_samples() throws Exception {
        try (Agent agent = bench.open()) {
            Session session = bench.ready(agent, "ada", "desk");
            Lease lease = ((Verdict.Open) request(agent, session, "ada")).lease();
            lease.connections(2);
            AgentBench.await(
                    agent,
                    view -> view.sample(session.id())
                            .filter(sample -> sample.connections() == 2 && sample.memoryBytes() == 50L << 20)
                            .isPresent());
            lease.close();
            AgentBench.await(
                    agent,
                    view -> view.sample(session.id())
                            .filter(sample -> sample.connections() == 0
                                    && !sample.cpuHistory().isEmpty())
                            .isPresent());
        }
    }

    @Test
    void extending_is_for_the_owner_and_counts_as_use() throws Exception {
        try (Agent agent = bench.open()) {
            Session session = bench.ready(agent, "ada", "desk");
            assertThat(agent.extend(session.id(), new UserId("ben"))).isEmpty();
            bench.pushed.set(Duration.ofMinutes(30));
            assertThat(agent.extend(session.id(), new UserId("ada"))).isPresent();
            AgentBench.await(
                    agent,
                    view -> view.sample(session.id())
                            .filter(sample ->
                                    sample.lastInput().isAfter(session.since().plus(Duration.ofMinutes(20))))
                            .isPresent());
        }
    }

    @Test
    void a_draining_node_takes_no_new_session_and_keeps_the_old() throws Exception {
        try (Agent agent = bench.open()) {
            Session session = bench.ready(agent, "ada", "desk");
            agent.drain(true);
            assertThat(bench.begin(agent, "ben", "desk")).isEqualTo(new Begun.Draining());
            assertThat(bench.begin(agent, "ada", "desk")).isEqualTo(new Begun.Existing(session));
        }
    }

    @Test
    void the_usual_start_is_known_after_the_first() throws Exception {
        try (Agent agent = bench.open()) {
            assertThat(agent.usualStart(AgentBench.key("ada", "desk"))).isEmpty();
            bench.ready(agent, "ada", "desk");
            awaitTrue(() -> agent.usualStart(AgentBench.key("ben", "desk")).isPresent());
        }
        try (Agent agent = bench.open()) {
            awaitTrue(() -> agent.usualStart(AgentBench.key("ben", "desk")).isPresent());
        }
    }

    @Test
    void stopping_all_leaves_nothing_running_and_takes_nothing_new() throws Exception {
        try (Agent agent = bench.open()) {
            bench.ready(agent, "ada", "desk");
            bench.granted(agent, "ben", "slow");
            assertThat(agent.stopAll(new End.Stopped("carrel"), Duration.ofSeconds(10)))
                    .isZero();
            assertThat(bench.machine.running).hasValue(0);
            assertThat(bench.begin(agent, "cy", "desk")).isEqualTo(new Begun.Draining());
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
        return agent.admit(new AccessRequest(session.id(), AgentBench.principal(user), AccessRequest.Traffic.HTTP));
    }

    private static End endOf(Agent agent, SessionId id) throws InterruptedException {
        return ((Ended) AgentBench.await(agent, id, "ended").state()).end();
    }

    static void awaitTrue(java.util.function.BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + AgentBench.PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) throw new AssertionError("never came true");
            Thread.sleep(10);
        }
    }
}
