package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.view.View;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.AppChanges;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Choice;
import org.carrel.domain.app.Choices;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.Selection;
import org.carrel.domain.app.WarmSessionRules;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.FencingToken;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Job;
import org.carrel.domain.session.JobKeys;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.UserId;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.session.StartResult;
import org.carrel.session.agent.state.AgentContext;
import org.carrel.session.agent.steps.Launch;
import org.carrel.session.agent.steps.StartupStep;
import org.carrel.session.kind.KindDriver.Site;
import org.carrel.support.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests on a fake machine how warm sessions are maintained, claimed, replaced and adopted after a restart.
@Timeout(120)
class WarmSessionSupervisorTest {
    private static final AppId APP = new AppId("desk");

    private AgentFixture bench;

    @BeforeEach
    void setUp(@TempDir Path root) throws IOException {
        bench = new AgentFixture(root).app("desk", "answers");
        warm(2, Duration.ofHours(1));
    }

    @AfterEach
    void tearDown() throws IOException {
        bench.close();
    }

    private void warm(int minFree, Duration ttl) {
        bench.apps.computeIfPresent(
                APP,
                (_, entry) -> new AppCatalog.Entry(
                        entry.app().withLaunching(Launching.ORDINARY.with(new WarmSessionRules(minFree, 100, ttl))),
                        entry.problem()));
    }

    private Agent open(AgentContext.Failpoint failpoint) throws IOException {
        Agent agent = bench.open(failpoint);
        agent.keepWarm(
                app -> OptionalInt.of(app.launching().warm().orElseThrow().minFree()));
        return agent;
    }

    private static Set<SessionId> ready(View view) {
        Set<SessionId> ready = new HashSet<>();
        for (Session session : view.sessions().values())
            if (session.owner().is(Role.WARM) && session.state() instanceof Ready) ready.add(session.id());
        return ready;
    }

    private static Set<SessionId> awaitWarm(Agent agent, int number) throws InterruptedException {
        return ready(AgentFixture.await(agent, view -> ready(view).size() == number));
    }

    @Test
    void a_claimed_warm_session_is_replaced() throws Exception {
        try (Agent agent = open(AgentContext.Failpoint.NONE)) {
            Set<SessionId> before = awaitWarm(agent, 2);
            Session ada = bench.startAndAwaitReady(agent, "ada", "desk");
            assertThat(before).contains(ada.id());
            assertThat(ada.key()).isEqualTo(AgentFixture.key("ada", "desk"));
            assertThat(awaitWarm(agent, 2)).doesNotContain(ada.id());
            assertThat(agent.current().nodes().getFirst().sessions().inUse())
                    .as("in use")
                    .isEqualTo(1);
        }
    }

    @Test
    void a_job_does_not_claim_a_warm_session() throws Exception {
        try (Agent agent = open(AgentContext.Failpoint.NONE)) {
            var warm = awaitWarm(agent, 2);
            SessionKey key = JobKeys.of(new UserId("ada"), new AppId("desk"), new byte[8]);
            FencingToken token = new FencingToken(1, new NodeName("n1"), 1);
            Job job = new Job(List.of("make"), "", Job.DEFAULT_TIME_LIMIT);
            var reserve =
                    new PlacementCall.Reserve(key, "job", token, agent.epoch(), Duration.ZERO, Selection.NONE, job);
            var granted = (NodeAnswer.Granted) agent.answer(reserve).orElseThrow();
            assertThat(warm).doesNotContain(granted.session().id());
        }
    }

    @Test
    void a_warm_session_gets_no_personal_secrets_even_when_it_is_claimed() throws Exception {
        Set<SessionId> receivers = ConcurrentHashMap.newKeySet();
        bench.steps = List.of(new StartupStep() {
            @Override
            public Stage stage() {
                return Stage.SECRETS;
            }

            @Override
            public LaunchSpec complete(Launch launch, Site site, LaunchSpec spec) {
                if (launch.runsAsOwner()) receivers.add(spec.id());
                return spec;
            }
        });
        bench.app("cold", "answers");
        try (Agent agent = open(AgentContext.Failpoint.NONE)) {
            assertThat(awaitWarm(agent, 2))
                    .contains(bench.startAndAwaitReady(agent, "ada", "desk").id());
            Session cold = bench.startAndAwaitReady(agent, "ada", "cold");
            assertThat(receivers).containsExactly(cold.id());
        }
    }

    /// The report matters because placement prefers a node that has a warm session.
    @Test
    void no_warm_session_is_reported_for_different_options() throws Exception {
        Choice size = new Choice(
                "size",
                "Size",
                Stream.of("small", "large")
                        .map(name -> new Choice.Option(name, name, Audience.EVERYBODY, AppChanges.NONE))
                        .toList());
        bench.apps.computeIfPresent(
                APP,
                (_, entry) -> new AppCatalog.Entry(
                        entry.app().withChoices(new Choices(List.of(size), Selection.NONE)), entry.problem()));
        try (Agent agent = open(AgentContext.Failpoint.NONE)) {
            awaitWarm(agent, 2);
            assertThat(reportsWarmSession(agent, "size=small")).isTrue();
            assertThat(reportsWarmSession(agent, "size=large")).isFalse();
        }
    }

    @Test
    void another_version_of_a_published_app_gets_no_warm_session() throws Exception {
        try (Agent agent = open(AgentContext.Failpoint.NONE)) {
            Set<SessionId> before = awaitWarm(agent, 2);
            Published other = new Published("guid", "another release", Map.of());
            bench.apps.computeIfPresent(
                    APP,
                    (_, entry) -> new AppCatalog.Entry(
                            entry.app().withLaunching(entry.app().launching().withPublished(other)), entry.problem()));

            assertThat(agent.start(AgentFixture.key("ada", "desk"), new RequestId("trial")))
                    .isInstanceOfSatisfying(
                            StartResult.Granted.class,
                            it -> assertThat(before).doesNotContain(it.session().id()));
        }
    }

    private static boolean reportsWarmSession(Agent agent, String selection) throws InterruptedException {
        NodeEvent.Query ask = new NodeEvent.Query(
                AgentFixture.key("ada", "desk"),
                new Resources(100, 1L << 20),
                selection,
                "asker",
                new FencingToken(1, new NodeName("n9"), 1),
                Optional.empty(),
                Duration.ofSeconds(1));
        return agent.answer(new PlacementCall.Query(ask, Selection.parse(selection), Purpose.INTERACTIVE))
                                .orElseThrow()
                        instanceof NodeAnswer.Report report
                && report.warm();
    }

    @Test
    void a_warm_session_that_just_exited_is_not_assigned() throws Exception {
        try (Agent agent = open(AgentContext.Failpoint.NONE)) {
            Set<SessionId> dead = awaitWarm(agent, 2);
            dead.forEach(id -> bench.machine.end(id, new WorkloadStatus.Exited(137)));
            Session ada = bench.startAndAwaitReady(agent, "ada", "desk");
            assertThat(dead).doesNotContain(ada.id());
        }
    }

    @Test
    void a_new_image_replaces_only_unclaimed_warm_sessions() throws Exception {
        bench.machine.edition = Optional.of("sha256:1");
        try (Agent agent = open(AgentContext.Failpoint.NONE)) {
            Set<SessionId> old = awaitWarm(agent, 2);
            Session ada = bench.startAndAwaitReady(agent, "ada", "desk");
            assertThat(old).contains(ada.id());
            bench.machine.edition = Optional.of("sha256:2");
            AgentFixture.await(agent, view -> {
                Set<SessionId> now = ready(view);
                return now.size() == 2 && now.stream().noneMatch(old::contains);
            });
            assertThat(agent.current().session(ada.id()).orElseThrow().state()).isInstanceOf(Ready.class);
        }
    }

    @Test
    void claimed_and_unclaimed_warm_sessions_survive_a_restart() throws Exception {
        SessionId ada;
        Set<SessionId> waiting;
        try (Agent agent = open(AgentContext.Failpoint.NONE)) {
            awaitWarm(agent, 2);
            ada = bench.startAndAwaitReady(agent, "ada", "desk").id();
            waiting = awaitWarm(agent, 2);
        }
        try (Agent agent = open(AgentContext.Failpoint.NONE)) {
            assertThat(agent.current().session(ada).orElseThrow().key()).isEqualTo(AgentFixture.key("ada", "desk"));
            assertThat(awaitWarm(agent, 2)).isEqualTo(waiting);
            assertThat(bench.startAndAwaitReady(agent, "ben", "desk").id()).isIn(waiting);
        }
    }

    @Test
    void a_claimed_session_is_not_ready_until_its_owner_is_recorded() throws Exception {
        CountDownLatch held = new CountDownLatch(1);
        SessionId ada;
        try (Agent agent = open(step -> {
            if (step.equals("before claim")) awaitIgnoringInterrupts(held);
        })) {
            awaitWarm(agent, 2);
            ada = bench.startGranted(agent, "ada", "desk").id();
            assertThat(AgentFixture.await(agent, ada, "starting").owner().value())
                    .isEqualTo("ada");
            Thread.sleep(300); // This delay is long enough, because a warm session responds immediately.
            assertThat(agent.current().session(ada).orElseThrow().state().word())
                    .isEqualTo("starting");
            held.countDown();
            AgentFixture.await(agent, ada, "ready");
        }
    }

    /// Simulates `kill -9` by aborting the agent's current task.
    private static final class Killed extends Error {
        Killed(String step) {
            super(step, null, false, false);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"before claim", "after claim"})
    void a_crash_during_a_claim_does_not_give_a_claimed_session_to_another_user(String step) throws Exception {
        CountDownLatch reached = new CountDownLatch(1);
        SessionId ada;
        try (Agent agent = open(at -> {
            if (!at.equals(step)) return;
            reached.countDown();
            throw new Killed(step);
        })) {
            awaitWarm(agent, 2);
            ada = bench.startGranted(agent, "ada", "desk").id();
            assertThat(reached.await(60, TimeUnit.SECONDS)).isTrue();
        }
        try (Agent agent = open(AgentContext.Failpoint.NONE)) {
            Session after = agent.current().session(ada).orElseThrow();
            // If the claim was not recorded, Ada never had access, so the session can stay warm.
            if (step.equals("before claim"))
                assertThat(after.owner().is(Role.WARM)).isTrue();
            else {
                assertThat(after.owner().value()).isEqualTo("ada");
                AgentFixture.await(agent, ada, "ready");
                assertThat(bench.startAndAwaitReady(agent, "ben", "desk").id()).isNotEqualTo(ada);
            }
        }
    }

    private static void awaitIgnoringInterrupts(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void disabling_warm_sessions_stops_only_the_unclaimed_ones() throws Exception {
        try (Agent agent = open(AgentContext.Failpoint.NONE)) {
            awaitWarm(agent, 2);
            SessionId ada = bench.startAndAwaitReady(agent, "ada", "desk").id();
            bench.app("desk", "answers");
            awaitWarm(agent, 0);
            assertThat(agent.current().session(ada).orElseThrow().state()).isInstanceOf(Ready.class);
        }
    }

    /// For example, the app's files are still downloading after a restart, or its container engine is restarting.
    @Test
    void an_app_that_temporarily_cannot_start_keeps_its_warm_sessions() throws Exception {
        try (Agent agent = open(AgentContext.Failpoint.NONE)) {
            Set<SessionId> before = awaitWarm(agent, 2);
            bench.apps.computeIfPresent(
                    APP,
                    (_, entry) -> new AppCatalog.Entry(
                            entry.app(), Optional.of(Message.plain("downloading the app's files"))));
            SessionId other = addOtherApp(agent);
            assertThat(ready(agent.current())).containsAll(before).contains(other);
        }
    }

    /// Adds another app and waits for its first warm session, which shows that the settings have been read again.
    private SessionId addOtherApp(Agent agent) throws InterruptedException {
        AppId other = new AppId("other");
        bench.app("other", "answers");
        bench.apps.computeIfPresent(
                other,
                (_, entry) -> new AppCatalog.Entry(
                        entry.app()
                                .withLaunching(
                                        Launching.ORDINARY.with(new WarmSessionRules(1, 100, Duration.ofHours(1)))),
                        Optional.empty()));
        View view = AgentFixture.await(agent, now -> ready(now).stream().anyMatch(id -> belongsTo(now, id, other)));
        return ready(view).stream()
                .filter(id -> belongsTo(view, id, other))
                .findFirst()
                .orElseThrow();
    }

    private static boolean belongsTo(View view, SessionId id, AppId app) {
        return view.session(id).orElseThrow().app().equals(app);
    }

    @Test
    @Tag("slow")
    void an_app_that_changes_its_own_files_is_restarted_with_backoff_and_raises_an_alert() throws Exception {
        AtomicInteger starts = new AtomicInteger();
        try (Agent agent = open(step -> {
            if (step.equals("after launch")) bench.machine.edition = Optional.of("sha256:" + starts.incrementAndGet());
        })) {
            Await.until(
                    "it is told",
                    AgentFixture.TIMEOUT,
                    () -> !agent.alerts().activeAlerts().isEmpty());
            assertThat(agent.alerts().activeAlerts().getFirst().what())
                    .contains("the files in the app's directory keep changing");
            assertThat(starts.get()).as("two at a time").isLessThanOrEqualTo(8);
        }
    }

    @Test
    void a_stopped_warm_session_is_replaced_and_a_drained_node_keeps_none() throws Exception {
        try (Agent agent = open(AgentContext.Failpoint.NONE)) {
            SessionId one = awaitWarm(agent, 2).iterator().next();
            agent.stop(one, new End.Stopped("an administrator"));
            AgentFixture.await(agent, one, "ended");
            assertThat(awaitWarm(agent, 2)).doesNotContain(one);
            agent.drain(true);
            awaitWarm(agent, 0);
            assertThat(List.copyOf(agent.alerts().activeAlerts())).isEmpty();
        }
    }
}
