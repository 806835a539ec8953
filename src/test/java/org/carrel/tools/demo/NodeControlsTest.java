package org.carrel.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.Answer;
import org.carrel.domain.text.Message;
import org.carrel.support.Await;
import org.carrel.support.TestRequest;
import org.carrel.tools.demo.DemoCluster.LiveSession;
import org.carrel.tools.demo.NodeControls.State;
import org.carrel.tools.demo.NodeControls.Timing;
import org.carrel.web.rest.Reauthenticator;
import org.carrel.web.rest.RestApi;
import org.carrel.web.rest.RestApiFixture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the guards of *Stop this node*. The nodes are real processes under the real supervisor, but they only sleep.
class NodeControlsTest {
    private static final List<String> NODE =
            List.of("sh", "-c", "read -r password; echo \"got $password\"; exec sleep 120");
    private static final Duration POLL = Duration.ofMillis(5);
    private static final Duration NEVER = Duration.ofHours(1);

    @TempDir
    private Path directory;

    private final FakeDemoCluster cluster = new FakeDemoCluster();
    private SupervisedNode n2;
    private SupervisedNode n3;
    private NodeControls controls;

    @BeforeEach
    void launchNodes() throws IOException {
        n2 = SupervisedNode.launch(new DemoNode(2, 3), NODE, "a \\ $(secret)", directory.resolve("n2"));
        n3 = SupervisedNode.launch(new DemoNode(3, 3), NODE, "secret", directory.resolve("n3"));
        controls = controls(true, NEVER, NEVER);
    }

    private NodeControls controls(boolean hasRsync, Duration quiet, Duration timeout) {
        return new NodeControls(cluster, List.of(n2, n3), hasRsync, new Timing(POLL, quiet, timeout));
    }

    @AfterEach
    void endNodes() {
        controls.close();
        for (SupervisedNode node : List.of(n2, n3)) {
            node.releaseSupervisor();
            node.kill();
        }
    }

    @Test
    void a_stop_kills_only_the_named_node_and_the_node_comes_back_as_a_new_process() throws Exception {
        ProcessHandle before = n3.process().orElseThrow();
        assertThat(post("/nodes/n3/stop")).isEqualTo(202);
        awaitStopped(n3);
        assertThat(before.isAlive()).isFalse();
        assertThat(n3.wasKilled()).isTrue();
        assertThat(n2.process()).isPresent();

        assertThat(post("/nodes/n3/start")).isEqualTo(202);
        assertThat(n3.process().orElseThrow()).isNotEqualTo(before);
    }

    @Test
    void bringing_back_a_running_node_does_not_undo_a_later_stop() throws Exception {
        ProcessHandle supervisor = n3.process().orElseThrow().parent().orElseThrow();
        controls.bringBack(n3);
        controls.stop(n3);
        awaitStopped(n3);
        n3.releaseSupervisor();
        Await.until("the supervisor has exited", () -> !supervisor.isAlive());
    }

    @Test
    void every_run_gets_the_password_as_text_on_its_standard_input() throws Exception {
        awaitPasswordLines(1);
        n2.kill();
        awaitStopped(n2);
        n2.restart();
        awaitPasswordLines(2);
    }

    @Test
    void a_node_whose_exit_is_reported_late_is_started_once_more_to_stop_its_sessions() throws Exception {
        awaitPasswordLines(1);
        ProcessHandle first = n2.process().orElseThrow();
        n2.stopWithSessions(
                () -> {
                    first.destroyForcibly();
                    return n2.process()
                            .filter(process -> !process.equals(first))
                            .isPresent();
                },
                NEVER,
                NEVER);
        assertThat(n2.isRunning()).isFalse();
        assertThat(n2.wasKilled()).as("the last run ended with SIGKILL").isFalse();
    }

    @Test
    void a_node_that_is_still_starting_gets_no_signal() throws Exception {
        n2.stopWithSessions(() -> false, Duration.ofMillis(300), NEVER);
        assertThat(n2.kill()).isTrue();
        assertThat(n2.wasKilled()).isTrue();
    }

    private void awaitPasswordLines(int count) throws Exception {
        Await.until(
                "the node has printed the password",
                () -> Files.readAllLines(n2.logFile()).stream()
                                .filter("got a \\ $(secret)"::equals)
                                .count()
                        == count);
    }

    @Test
    void the_first_node_cannot_be_stopped() throws Exception {
        assertThat(post("/nodes/n1/stop")).isEqualTo(409);
    }

    @Test
    void only_the_name_of_a_child_is_accepted() throws Exception {
        for (String name :
                List.of("n4", "N2", Long.toString(n2.process().orElseThrow().pid())))
            for (String action : List.of("stop", "start"))
                assertThat(post("/nodes/" + name + "/" + action)).as(name).isEqualTo(404);
        assertThat(controls.stateOf(n2)).isEqualTo(State.UP);
    }

    @Test
    void a_stop_waits_for_a_replica_that_is_newer_than_the_click() throws Exception {
        controls = controls(true, Duration.ZERO, NEVER);
        cluster.sessions.add(new LiveSession("a", DemoUsers.ADA, "n2", true, true));
        cluster.replica = Optional.of(Instant.now().minusSeconds(1));
        assertThat(controls.stop(n2)).isEmpty();
        Await.until("the stop has looked again", () -> cluster.replicaLookups.get() > 2 || !n2.isRunning());
        assertThat(controls.stateOf(n2)).isEqualTo(State.STOPPING);
        cluster.replica = Optional.of(Instant.now());
        awaitStopped(n2);
    }

    @Test
    void an_older_replica_is_enough_for_a_home_that_nobody_uses() throws Exception {
        controls = controls(true, Duration.ZERO, NEVER);
        cluster.replica = Optional.of(Instant.EPOCH);
        assertThat(controls.stop(n2)).isEmpty();
        awaitStopped(n2);
    }

    @Test
    void a_stop_is_given_up_if_no_replica_arrives() throws Exception {
        controls = controls(true, Duration.ZERO, Duration.ofMillis(20));
        assertThat(controls.stop(n2)).isEmpty();
        Await.until("the stop has ended", () -> controls.stateOf(n2) != State.STOPPING);
        assertThat(controls.problem()).map(Message::key).contains("demo.no-replica");
        assertThat(n2.process()).isPresent();
    }

    @Test
    void without_rsync_the_node_with_adas_home_is_not_stopped() {
        controls = controls(false, NEVER, NEVER);
        assertThat(controls.stop(n2)).map(Message::key).contains("demo.no-rsync");
    }

    @Test
    void a_second_node_cannot_be_stopped_while_one_is_stopping_or_down() throws Exception {
        assertThat(controls.stop(n2)).isEmpty();
        assertThat(controls.stop(n3)).map(Message::key).contains("demo.one-at-a-time");
        cluster.replica = Optional.of(Instant.now());
        awaitStopped(n2);
        // The first stop's thread may not have ended yet, which would also be a reason to refuse.
        controls = controls(true, NEVER, NEVER);
        assertThat(controls.stop(n3)).map(Message::key).contains("demo.one-at-a-time");
    }

    @Test
    void draining_the_node_with_adas_home_stops_only_her_sessions() throws Exception {
        LiveSession ben = new LiveSession("b", DemoUsers.BEN, "n2", true, true);
        cluster.sessions.addAll(List.of(new LiveSession("a", DemoUsers.ADA, "n2", true, true), ben));
        assertThat(post("/nodes/n1/drain")).isEqualTo(202);
        assertThat(cluster.sessions).hasSize(2);
        assertThat(post("/nodes/n2/drain")).isEqualTo(202);
        assertThat(cluster.sessions).containsExactly(ben);
        assertThat(post("/nodes/n1/undrain")).isEqualTo(202);
        assertThat(cluster.draining).containsExactly("n2");
    }

    @Test
    void a_drain_is_refused_for_an_unknown_node_and_if_adas_home_could_not_move() throws Exception {
        controls = controls(false, NEVER, NEVER);
        assertThat(post("/nodes/n9/drain")).isEqualTo(404);
        assertThat(post("/nodes/n2/drain")).isEqualTo(409);
        assertThat(cluster.draining).isEmpty();
    }

    private void awaitStopped(SupervisedNode node) throws Exception {
        Await.until("the node is stopped", () -> controls.stateOf(node) == State.STOPPED);
    }

    private int post(String path) throws Exception {
        RestApiFixture fixture = new RestApiFixture();
        DemoResources resources =
                new DemoResources(new DemoNode(1, 3), cluster, new DemoClass(cluster, Duration.ZERO), controls);
        RestApi api = new RestApi(
                resources.routes(),
                fixture,
                fixture.agent.users.statuses,
                new Reauthenticator(fixture, fixture, fixture),
                "test");
        TestRequest request = TestRequest.post(ApiProtocol.ROOT + "/demo" + path)
                .as("ada")
                .with(ApiProtocol.CSRF_HEADER, RestApiFixture.CSRF)
                .json("{}");
        return ((Answer.Whole) api.answer(request)).status();
    }
}
