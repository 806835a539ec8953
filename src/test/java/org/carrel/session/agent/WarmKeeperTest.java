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
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.carrel.domain.app.AppChanges;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Choice;
import org.carrel.domain.app.Choices;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.Selection;
import org.carrel.domain.app.Warm;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.FencingToken;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.user.Owner.Role;
import org.carrel.base.http.RequestId;
import org.carrel.launch.Launcher.Life;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.session.Begun;
import org.carrel.cluster.view.View;
import org.carrel.support.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Warm sessions over a fake machine: kept, claimed, replaced, and taken up again after a restart.
@Timeout(120)
class WarmKeeperTest {
    private static final AppId DESK = new AppId("desk");

    private AgentBench bench;

    @BeforeEach
    void set(@TempDir Path root) throws IOException {
        bench = new AgentBench(root).app("desk", "answers");
        warm(2, Duration.ofHours(1));
    }

    @AfterEach
    void away() throws IOException {
        bench.close();
    }

    private void warm(int minFree, Duration ttl) {
        bench.apps.computeIfPresent(
                DESK,
                (_, entry) -> new AppCatalog.Entry(
                        entry.app().launched(Launching.ORDINARY.with(new Warm(minFree, 100, ttl))), entry.obstacle()));
    }

    private Agent open(AgentParts.Failpoint failpoint) throws IOException {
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
        return ready(AgentBench.await(agent, view -> ready(view).size() == number));
    }

    @Test
    void a_user_gets_a_warm_one_and_another_takes_its_place() throws Exception {
        try (Agent agent = open(AgentParts.Failpoint.NONE)) {
            Set<SessionId> before = awaitWarm(agent, 2);
            Session ada = bench.ready(agent, "ada", "desk");
            assertThat(before).contains(ada.id());
            assertThat(ada.key()).isEqualTo(AgentBench.key("ada", "desk"));
            assertThat(awaitWarm(agent, 2)).doesNotContain(ada.id());
            assertThat(agent.current().nodes().getFirst().sessions())
                    .as("in use")
                    .isEqualTo(1);
        }
    }

    /// Whoever looks for a machine prefers one with a warm session.
    @Test
    void who_chooses_something_else_is_told_of_no_warm_one() throws Exception {
        Choice size = new Choice(
                "size",
                "Size",
                Stream.of("small", "large")
                        .map(name -> new Choice.Option(name, name, Audience.EVERYBODY, AppChanges.NONE))
                        .toList());
        bench.apps.computeIfPresent(
                DESK,
                (_, entry) -> new AppCatalog.Entry(
                        entry.app().offering(new Choices(List.of(size), Selection.NONE)), entry.obstacle()));
        try (Agent agent = open(AgentParts.Failpoint.NONE)) {
            awaitWarm(agent, 2);
            assertThat(isToldOfWarm(agent, "size=small")).isTrue();
            assertThat(isToldOfWarm(agent, "size=large")).isFalse();
        }
    }

    @Test
    void another_version_of_a_published_app_gets_no_warm_one() throws Exception {
        try (Agent agent = open(AgentParts.Failpoint.NONE)) {
            Set<SessionId> before = awaitWarm(agent, 2);
            Published other = new Published("guid", "another release", Map.of());
            bench.apps.computeIfPresent(
                    DESK,
                    (_, entry) -> new AppCatalog.Entry(
                            entry.app().launched(entry.app().launching().of(other)), entry.obstacle()));

            assertThat(agent.begin(AgentBench.key("ada", "desk"), new RequestId("trial")))
                    .isInstanceOfSatisfying(
                            Begun.Granted.class,
                            it -> assertThat(before).doesNotContain(it.session().id()));
        }
    }

    private static boolean isToldOfWarm(Agent agent, String selection) throws InterruptedException {
        NodeEvent.Ask ask = new NodeEvent.Ask(
                AgentBench.key("ada", "desk"),
                new Resources(100, 1L << 20),
                selection,
                "asker",
                new FencingToken(1, new NodeName("n9"), 1),
                Optional.empty(),
                Duration.ofSeconds(1));
        return agent.answer(new PlacementCall.Look(ask, Selection.parse(selection)))
                                .orElseThrow()
                        instanceof NodeAnswer.Report report
                && report.warm();
    }

    @Test
    void one_that_has_just_died_is_given_to_nobody() throws Exception {
        try (Agent agent = open(AgentParts.Failpoint.NONE)) {
            Set<SessionId> dead = awaitWarm(agent, 2);
            dead.forEach(id -> bench.machine.end(id, new Life.Exited(137)));
            Session ada = bench.ready(agent, "ada", "desk");
            assertThat(dead).doesNotContain(ada.id());
        }
    }

    @Test
    void a_new_image_takes_the_place_of_those_that_wait_and_leaves_the_one_in_use() throws Exception {
        bench.machine.edition = Optional.of("sha256:1");
        try (Agent agent = open(AgentParts.Failpoint.NONE)) {
            Set<SessionId> old = awaitWarm(agent, 2);
            Session ada = bench.ready(agent, "ada", "desk");
            assertThat(old).contains(ada.id());
            bench.machine.edition = Optional.of("sha256:2");
            AgentBench.await(agent, view -> {
                Set<SessionId> now = ready(view);
                return now.size() == 2 && now.stream().noneMatch(old::contains);
            });
            assertThat(agent.current().session(ada.id()).orElseThrow().state()).isInstanceOf(Ready.class);
        }
    }

    @Test
    void a_restart_keeps_who_has_one_and_those_that_wait() throws Exception {
        SessionId ada;
        Set<SessionId> waiting;
        try (Agent agent = open(AgentParts.Failpoint.NONE)) {
            awaitWarm(agent, 2);
            ada = bench.ready(agent, "ada", "desk").id();
            waiting = awaitWarm(agent, 2);
        }
        try (Agent agent = open(AgentParts.Failpoint.NONE)) {
            assertThat(agent.current().session(ada).orElseThrow().key()).isEqualTo(AgentBench.key("ada", "desk"));
            assertThat(awaitWarm(agent, 2)).isEqualTo(waiting);
            assertThat(bench.ready(agent, "ben", "desk").id()).isIn(waiting);
        }
    }

    @Test
    void nobody_enters_before_it_is_written_down_whose_it_is() throws Exception {
        CountDownLatch held = new CountDownLatch(1);
        SessionId ada;
        try (Agent agent = open(step -> {
            if (step.equals("before claim")) awaitIgnoringInterrupts(held);
        })) {
            awaitWarm(agent, 2);
            ada = bench.granted(agent, "ada", "desk").id();
            assertThat(AgentBench.await(agent, ada, "starting").owner().value()).isEqualTo("ada");
            Thread.sleep(300); // it would answer at once
            assertThat(agent.current().session(ada).orElseThrow().state().word())
                    .isEqualTo("starting");
            held.countDown();
            AgentBench.await(agent, ada, "ready");
        }
    }

    /// Stands for `kill -9`: the errand gets no further.
    private static final class Killed extends Error {
        Killed(String step) {
            super(step, null, false, false);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"before claim", "after claim"})
    void a_death_in_the_middle_of_a_claim_gives_it_to_nobody_else(String step) throws Exception {
        CountDownLatch reached = new CountDownLatch(1);
        SessionId ada;
        try (Agent agent = open(at -> {
            if (!at.equals(step)) return;
            reached.countDown();
            throw new Killed(step);
        })) {
            awaitWarm(agent, 2);
            ada = bench.granted(agent, "ada", "desk").id();
            assertThat(reached.await(60, TimeUnit.SECONDS)).isTrue();
        }
        try (Agent agent = open(AgentParts.Failpoint.NONE)) {
            Session after = agent.current().session(ada).orElseThrow();
            // she had never been let in when nothing was written yet
            if (step.equals("before claim"))
                assertThat(after.owner().is(Role.WARM)).isTrue();
            else {
                assertThat(after.owner().value()).isEqualTo("ada");
                AgentBench.await(agent, ada, "ready");
                assertThat(bench.ready(agent, "ben", "desk").id()).isNotEqualTo(ada);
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
    void what_an_app_no_longer_has_goes_and_what_users_have_stays() throws Exception {
        try (Agent agent = open(AgentParts.Failpoint.NONE)) {
            awaitWarm(agent, 2);
            SessionId ada = bench.ready(agent, "ada", "desk").id();
            bench.app("desk", "answers");
            awaitWarm(agent, 0);
            assertThat(agent.current().session(ada).orElseThrow().state()).isInstanceOf(Ready.class);
        }
    }

    /// Its files may be on their way after a restart, or its engine begins anew.
    @Test
    void what_can_not_be_started_just_now_keeps_those_that_wait() throws Exception {
        try (Agent agent = open(AgentParts.Failpoint.NONE)) {
            Set<SessionId> before = awaitWarm(agent, 2);
            bench.apps.computeIfPresent(
                    DESK, (_, entry) -> new AppCatalog.Entry(entry.app(), Optional.of("downloading the app's files")));
            SessionId other = addOther(agent);
            assertThat(ready(agent.current())).containsAll(before).contains(other);
        }
    }

    /// When its first one is there, the settings have been read again.
    private SessionId addOther(Agent agent) throws InterruptedException {
        AppId other = new AppId("other");
        bench.app("other", "answers");
        bench.apps.computeIfPresent(
                other,
                (_, entry) -> new AppCatalog.Entry(
                        entry.app().launched(Launching.ORDINARY.with(new Warm(1, 100, Duration.ofHours(1)))),
                        Optional.empty()));
        View view = AgentBench.await(agent, now -> ready(now).stream().anyMatch(id -> isOf(now, id, other)));
        return ready(view).stream()
                .filter(id -> isOf(view, id, other))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isOf(View view, SessionId id, AppId app) {
        return view.session(id).orElseThrow().app().equals(app);
    }

    @Test
    @Tag("slow")
    void an_app_that_changes_its_own_files_is_begun_ever_more_seldom_and_told() throws Exception {
        AtomicInteger starts = new AtomicInteger();
        try (Agent agent = open(step -> {
            if (step.equals("after launch")) bench.machine.edition = Optional.of("sha256:" + starts.incrementAndGet());
        })) {
            Await.until(
                    "it is told",
                    AgentBench.PATIENCE,
                    () -> !agent.troubles().present().isEmpty());
            assertThat(agent.troubles().present().getFirst().what())
                    .contains("the files in the app's directory keep changing");
            assertThat(starts.get()).as("two at a time").isLessThanOrEqualTo(8);
        }
    }

    @Test
    void one_that_is_stopped_is_replaced_and_a_drained_node_keeps_none() throws Exception {
        try (Agent agent = open(AgentParts.Failpoint.NONE)) {
            SessionId one = awaitWarm(agent, 2).iterator().next();
            agent.stop(one, new End.Stopped("an administrator"));
            AgentBench.await(agent, one, "ended");
            assertThat(awaitWarm(agent, 2)).doesNotContain(one);
            agent.drain(true);
            awaitWarm(agent, 0);
            assertThat(List.copyOf(agent.troubles().present())).isEmpty();
        }
    }
}
