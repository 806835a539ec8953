package org.carrel.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.http.RequestId;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.End;
import org.carrel.domain.session.QueueStatus;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.server.metrics.OpsHandler.Check;
import org.carrel.session.SessionRequest;
import org.carrel.session.StartResult;
import org.carrel.support.AccessMatrix;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MetricsTest {
    private final FakeAgent agent = FakeAgent.withApps();
    private final Metrics metrics = new Metrics(agent);
    private final CountingStarts starts = new CountingStarts(agent, metrics);
    private final AtomicReference<Optional<String>> problem = new AtomicReference<>(Optional.empty());
    private final OpsHandler ops = new OpsHandler(metrics, List.of(new Check("agent", problem::get, true)));

    @AfterEach
    void close() throws Exception {
        metrics.close();
    }

    @Test
    void sessions_are_counted_by_state_and_app() throws Exception {
        start("ada");
        agent.ready(start("ben"));
        assertThat(scraped())
                .contains("carrel_sessions{app=\"faithful\",state=\"reserved\"} 1.0")
                .contains("carrel_sessions{app=\"faithful\",state=\"ready\"} 1.0");
    }

    @Test
    void the_series_of_a_state_without_sessions_is_removed() throws Exception {
        SessionId id = start("ada");
        assertThat(scraped()).contains("state=\"reserved\"");
        agent.ready(id);
        assertThat(scraped()).doesNotContain("state=\"reserved\"");
    }

    @Test
    void start_results_are_counted() throws Exception {
        for (String user : List.of("ada", "ben", "cyd", "dan", "ada")) tryStart(user);
        assertThat(scraped())
                .contains("carrel_begin_total{answer=\"granted\"} 3.0")
                .contains("carrel_begin_total{answer=\"full\"} 1.0")
                .contains("carrel_begin_total{answer=\"existing\"} 1.0");
    }

    @Test
    void starts_failures_and_ends_are_counted_from_the_view() throws Exception {
        SessionId adopted = start("ada");
        agent.ready(adopted);
        try (SessionMetricsRecorder tally =
                new SessionMetricsRecorder(agent, metrics, InstantSource.fixed(FakeAgent.NOW))) {
            Await.until("the tally knows what was there", () -> tally.sessions() == 1);
            SessionId started = start("ben");
            SessionId failed = start("cyd");
            agent.ready(started);
            agent.end(failed, new End.Failed(Message.plain("a sentence with /paths and numbers 17"), List.of()));
            awaitMetric("carrel_session_start_failures_total{app=\"faithful\",cause=\"failed\"} 1.0");
            awaitMetric("carrel_session_start_seconds_count{app=\"faithful\"} 1");
            agent.end(adopted, End.Idle.because(Message.plain("no input for 2 h")));
            agent.end(started, new End.Stopped("ben"));
            awaitMetric("carrel_session_ends_total{app=\"faithful\",reason=\"idle\"} 1.0");
            awaitMetric("carrel_session_ends_total{app=\"faithful\",reason=\"stopped\"} 1.0");
        }
        assertThat(scraped()).doesNotContain("a sentence").doesNotContain("ben");
        Await.until("the feed is closed", () -> agent.readers() == 0);
    }

    @Test
    void a_job_that_exits_at_once_counts_as_started_and_ended() throws Exception {
        SessionId job = agent.startJob("ada");
        try (SessionMetricsRecorder recorder =
                new SessionMetricsRecorder(agent, metrics, InstantSource.fixed(FakeAgent.NOW))) {
            Await.until("the job is tracked", () -> recorder.sessions() == 1);
            agent.end(job, new End.Exited(3, List.of()));
            awaitMetric("carrel_session_ends_total{app=\"faithful\",reason=\"exited\"} 1.0");
        }
        assertThat(scraped())
                .contains("carrel_session_start_seconds_count{app=\"faithful\"} 1")
                .doesNotContain("cause=\"exited\"} 1.0");
    }

    @Test
    void the_wait_for_an_engine_is_not_part_of_the_startup_time() throws Exception {
        SessionId id = start("ada");
        agent.waitForEngine(id, QueueStatus.of(Message.plain("All GPUs are in use.")));
        AtomicReference<Instant> now = new AtomicReference<>(FakeAgent.NOW);
        try (SessionMetricsRecorder recorder = new SessionMetricsRecorder(agent, metrics, now::get)) {
            Await.until("the session is tracked", () -> recorder.sessions() == 1);
            now.set(FakeAgent.NOW.plusSeconds(7200));
            agent.ready(id);
            awaitMetric("carrel_session_start_seconds_count{app=\"faithful\"} 1");
        }
        assertThat(scraped()).contains("carrel_session_start_seconds_sum{app=\"faithful\"} 0.0");
    }

    @Test
    void exports_jvm_node_and_registered_metrics() throws Exception {
        metrics.gauge("carrel.gateway.connections", "open", Map.of(), () -> 42);
        metrics.counter("carrel.gateway.requests", "answered", Map.of("status", "2xx"), () -> 7);
        System.gc(); // The registered suppliers must not be weakly referenced.
        assertThat(scraped())
                .contains("carrel_gateway_connections 42.0")
                .contains("carrel_gateway_requests_total{status=\"2xx\"} 7.0")
                .contains("jvm_memory_used_bytes")
                .contains("jvm_threads_live_threads")
                .contains("process_files_open_files")
                .contains("process_start_time_seconds")
                .contains("carrel_node_capacity_sessions 3.0");
    }

    @Test
    void metrics_require_a_local_client_or_the_metrics_scope() throws Exception {
        TestRequest ask = TestRequest.get("/metrics");
        Principal meter = new Principal(new UserId("prom"), Set.of(), Set.of(Scope.METRICS));
        assertThat(status(ask)).isEqualTo(200);
        assertThat(status(ask.from(remoteAddress()))).isEqualTo(401);
        assertThat(status(ask.from(remoteAddress()).as("ada"))).isEqualTo(403);
        assertThat(status(ask.from(remoteAddress()).by(meter, AuthMethod.TOKEN)))
                .isEqualTo(200);
        assertThat(status(ask.with("X-Forwarded-For", "192.0.2.7"))).isEqualTo(401);
    }

    @Test
    void liveness_always_returns_200_and_readiness_lists_the_failing_checks() throws Exception {
        TestRequest ready = TestRequest.get("/health/ready");
        assertThat(status(ready)).isEqualTo(200);
        problem.set(Optional.of("adopting 3 sessions in /var/lib/carrel"));
        assertThat(status(TestRequest.get("/health/live"))).isEqualTo(200);
        assertThat(status(ready)).isEqualTo(503);
        assertThat(body(ready)).contains("\"notReady\":{\"agent\":\"adopting 3 sessions");
        assertThat(body(ready.from(remoteAddress()))).isEqualTo("{\"ready\":false}");
    }

    @Test
    void a_check_that_throws_counts_as_failed() throws Exception {
        OpsHandler broken = new OpsHandler(
                metrics,
                List.of(new Check(
                        "disk",
                        () -> {
                            throw new IllegalStateException("boom");
                        },
                        true)));
        Answer.Whole ready = (Answer.Whole) broken.answer(TestRequest.get("/health/ready"));
        assertThat(ready.status()).isEqualTo(503);
        assertThat(ready.body()).asString().contains("boom");
    }

    @Test
    void a_mistake_in_the_settings_is_a_warning_that_leaves_the_node_ready() throws Exception {
        OpsHandler mistaken =
                new OpsHandler(metrics, List.of(new Check("settings", () -> Optional.of("a typo"), false)));
        Answer.Whole ready = (Answer.Whole) mistaken.answer(TestRequest.get("/health/ready"));
        assertThat(ready.status()).isEqualTo(200);
        assertThat(ready.body()).asString().isEqualTo("{\"ready\":true,\"warnings\":{\"settings\":\"a typo\"}}");
    }

    @Test
    void other_methods_and_pages_are_refused() throws Exception {
        assertThat(status(TestRequest.post("/metrics"))).isEqualTo(405);
        assertThat(status(TestRequest.get("/health/else"))).isEqualTo(404);
    }

    private SessionId start(String user) throws InterruptedException {
        return ((StartResult.Granted) tryStart(user)).session().id();
    }

    private StartResult tryStart(String user) throws InterruptedException {
        SessionKey key = new SessionKey(new UserId(user), new AppId("faithful"), SessionKey.DEFAULT_NAME);
        return starts.start(SessionRequest.now(key, new RequestId("r")));
    }

    private void awaitMetric(String line) throws Exception {
        Await.until(line, () -> scraped().contains(line));
    }

    private String scraped() throws Exception {
        return body(TestRequest.get("/metrics"));
    }

    private int status(TestRequest request) throws Exception {
        return ((Answer.Whole) ops.answer(request)).status();
    }

    private String body(TestRequest request) throws Exception {
        return new String(((Answer.Whole) ops.answer(request)).body(), StandardCharsets.UTF_8);
    }

    private static InetAddress remoteAddress() throws Exception {
        return InetAddress.getByAddress(new byte[] {(byte) 192, 0, 2, 7});
    }

    @Test
    void every_route_admits_exactly_the_callers_that_its_rule_allows() throws Exception {
        assertThat(AccessMatrix.check(ops, ops.routes(), it -> !it.startsWith("200 ")))
                .containsOnly("/health/live", "/health/ready");
    }
}
