package org.carrel.feature.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.carrel.feature.kubernetes.PodSessions.SLEEP;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import org.carrel.base.json.Json;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.Termination.Cause;
import org.carrel.domain.user.UserId;
import org.carrel.feature.kubernetes.FakeApiServer.Response;
import org.carrel.launch.LaunchException;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.LauncherContract;
import org.carrel.support.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the engine while requests fail, responses get lost and watches break.
class KubernetesEngineTest {
    private final FakeApiServer server = new FakeApiServer();
    private final Path kubeconfig;
    private final PodSessions sessions;

    KubernetesEngineTest(@TempDir Path directory) throws IOException {
        kubeconfig = server.writeKubeconfig(directory);
        sessions = new PodSessions(kubeconfig, FakeApiServer.NAMESPACE);
    }

    @AfterEach
    void close() {
        sessions.close();
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST persistentvolumeclaims", "POST pods", "POST secrets", "PATCH pods"})
    void a_lost_response_creates_everything_once_even_at_a_full_quota(String request) throws Exception {
        server.podQuota = 1;
        server.loseResponse(request);
        SessionId id = sessions.submitAs("user1~0", "", SLEEP);
        run(id);
        assertThat(server.paths()).hasSize(3);

        server.deletePod(id);
        assertThat(server.paths()).singleElement().asString().startsWith("persistentvolumeclaims/");
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST secrets", "PATCH pods"})
    void a_pod_that_an_earlier_process_left_unfinished_never_runs(String request) throws Exception {
        server.override(request, new Response(503, ""));
        SessionId id = sessions.submit("", SLEEP);
        restart(id);

        sessions.awaitTermination(id, Cause.CANNOT_START, "Carrel stopped");
        assertThat(server.pod(id).at("/spec/schedulingGates")).isNotEmpty();
        sessions.engine().remove(id);
        assertThat(server.paths()).isEmpty();
    }

    @Test
    void a_conflict_of_the_quota_is_retried() throws Exception {
        server.override(
                "POST pods",
                Response.failure(409, "Conflict", "Operation cannot be fulfilled on resourcequotas \"q\""));
        SessionId id = sessions.submit("", SLEEP);
        server.clearOverrides();
        run(id);
    }

    @Test
    void a_start_survives_the_refusal_of_an_api_server_that_has_just_restarted() throws Exception {
        server.enqueue("POST pods", new Response(503, ""), Response.failure(403, "Forbidden", "Forbidden"));
        run(sessions.submit("", SLEEP));
    }

    @Test
    void a_refused_pod_fails_the_launch_and_leaves_nothing() {
        server.podQuota = 0;
        assertThatThrownBy(() -> sessions.submit("", SLEEP))
                .isInstanceOf(LaunchException.class)
                .hasMessageContaining("quota is used up");
        assertThat(server.paths()).isEmpty();
    }

    @Test
    void a_refused_secret_ends_the_session_so_that_its_pod_is_removed() throws Exception {
        server.override(
                "POST secrets",
                Response.failure(403, "Forbidden", "cannot create resource \"secrets\" in API group \"\""));
        sessions.awaitTermination(sessions.submit("", SLEEP), Cause.CANNOT_START, "lacks a permission");
    }

    @Test
    void a_home_is_created_once_and_never_deleted() throws Exception {
        for (int i = 0; i < 2; i++) sessions.engine().remove(sessions.submitAs("user1~0", "", SLEEP));
        assertThat(server.requests).containsOnlyOnce("POST persistentvolumeclaims");
        assertThat(server.paths()).singleElement().asString().startsWith("persistentvolumeclaims/");
    }

    @Test
    void a_home_is_refused_until_its_restore_has_finished() throws Exception {
        sessions.engine().remove(sessions.submitAs("user1~0", "", SLEEP));
        String path = server.paths().getFirst();
        JsonNode claim = server.get(path).deepCopy();
        claim.withObject("/metadata/labels").put("org.carrel.restoring", "true");
        server.put(path, claim.toString());
        assertThatThrownBy(() -> sessions.submitAs("user1~0", "", SLEEP))
                .isInstanceOf(LaunchException.class)
                .hasMessageContaining("finish restoring carrel-home-user1");

        server.override("GET persistentvolumeclaims", new Response(503, ""));
        SessionId retried = sessions.submitAs("user1~0", "", SLEEP);
        server.clearOverrides();
        sessions.awaitTermination(retried, Cause.CANNOT_START, "not fully restored");
        assertThat(server.paths()).containsExactly(path);

        claim.withObject("/metadata/labels").remove("org.carrel.restoring");
        server.put(path, claim.toString());
        run(sessions.submitAs("user1~0", "", SLEEP));
    }

    @Test
    void an_expired_watch_is_replaced_and_finds_what_happened_meanwhile() throws Exception {
        SessionId exited = run(sessions.submit("", SLEEP));
        SessionId deleted = run(sessions.submit("", SLEEP));
        Await.until("the watch is open", server::isWatched);
        server.stop();
        server.setState(exited, "exit-3");
        server.deletePod(deleted);
        server.start();

        assertThat(sessions.awaitEnd(exited)).isEqualTo(new WorkloadStatus.Exited(3));
        assertThat(sessions.awaitEnd(deleted)).isEqualTo(new WorkloadStatus.Vanished());
    }

    @Test
    void a_watch_that_delivers_nothing_is_replaced() throws Exception {
        sessions.intervals = new PollIntervals(Duration.ofMillis(10), Duration.ofMillis(200));
        SessionId id = run(sessions.submit("", SLEEP));
        Await.until("the watch is open", server::isWatched);
        server.abandonWatches();
        server.setState(id, "exit-3");
        assertThat(sessions.awaitEnd(id)).isEqualTo(new WorkloadStatus.Exited(3));
    }

    @Test
    void an_outage_raises_an_alert_and_reports_no_status_before_the_first_list() throws Exception {
        SessionId id = run(sessions.submit("", SLEEP));
        server.stop();
        restart(id);
        Await.until("the alert", () -> !sessions.engine().activeAlerts().isEmpty());
        assertThat(sessions.engine().status(id)).isEmpty();

        server.start();
        sessions.awaitRunning(id);
        Await.until("the alert ends", () -> sessions.engine().activeAlerts().isEmpty());
    }

    @Test
    void only_the_api_server_can_confirm_that_a_pod_is_missing() throws Exception {
        SessionId id = LauncherContract.newId();
        String lookup = "GET pods/" + PodNames.of(id);
        server.override(lookup, new Response(404, "<html>a proxy's error page</html>"));
        restart(id);
        Await.until("the lookup is repeated", () -> Collections.frequency(server.requests, lookup) > 1);
        assertThat(sessions.engine().status(id)).isEmpty();

        server.clearOverrides();
        assertThat(sessions.awaitEnd(id)).isEqualTo(new WorkloadStatus.Vanished());
    }

    @Test
    void the_reason_the_log_and_the_events_outlive_the_pod() throws Exception {
        SessionId id = run(sessions.submit("", SLEEP));
        addEvent("Warning", "NodeNotReady", "Node is not ready");
        server.setState(id, "drained");
        sessions.awaitEnd(id);
        server.deletePod(id);
        server.stop();

        sessions.awaitTermination(id, Cause.EVICTION, "");
        assertThat(sessions.output(id)).containsExactly("Kubernetes: Node is not ready", "started");
    }

    @ParameterizedTest
    @ValueSource(ints = {429, 503})
    void only_the_end_of_a_job_waits_for_a_log_that_cannot_be_read(int code) throws Exception {
        sessions.intervals = new PollIntervals(Duration.ofMillis(100), Duration.ofHours(1));
        SessionId id = run(sessions.submit("", SLEEP));
        KubernetesEngine engine = sessions.engine();
        server.override("GET pods/" + PodNames.of(id) + "/log", Response.failure(code, "", "try again"));
        server.setState(id, "drained");
        sessions.awaitEnd(id);
        assertThat(engine.jobStatus(id)).contains(new WorkloadStatus.Alive());

        server.clearOverrides();
        Await.until("the job has ended", () -> engine.jobStatus(id).equals(engine.status(id)));
        server.deletePod(id);
        assertThat(engine.jobOutput(id, 10)).containsExactly("started");
    }

    @Test
    void events_explain_why_a_scheduled_pod_waits() throws Exception {
        SessionId id = sessions.submit("", SLEEP);
        server.setState(id, "creating");
        addEvent("Warning", "FailedAttachVolume", "Multi-Attach error for volume \"pvc-1\"");
        sessions.awaitWaiting(id, "release your files");
        addEvent("Normal", "Pulling", "Pulling image \"tiny:1\"");
        sessions.awaitWaiting(id, "Downloading the image");
    }

    @Test
    void a_new_token_in_the_kubeconfig_is_used_without_a_restart() throws Exception {
        sessions.engine();
        Await.until("the watch is open", server::isWatched);
        server.token = "second";
        server.writeKubeconfig(kubeconfig.getParent());
        run(sessions.submit("", SLEEP));
    }

    private SessionId run(SessionId id) throws Exception {
        Await.until("the gate is removed", () -> server.requests.contains("PATCH pods/" + PodNames.of(id)));
        server.setState(id, "running");
        sessions.awaitRunning(id);
        return id;
    }

    private void restart(SessionId tracked) throws IOException {
        sessions.close();
        sessions.engine().track(tracked, new UserId("user1"), Instant.now());
    }

    private void addEvent(String type, String reason, String message) {
        server.put("events/" + reason, Json.text(Map.of("type", type, "reason", reason, "message", message)));
    }
}
