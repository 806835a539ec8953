package org.carrel.feature.compat.shinyproxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.http.RequestId;
import org.carrel.base.http.Routes;
import org.carrel.base.json.Json;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.session.StartResult;
import org.carrel.support.AccessMatrix;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.TestRequest;
import org.carrel.web.rest.RestApiFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the ShinyProxy compatibility API on top of the real REST API. The expected responses come from ShinyProxy's
/// own API tests.
class ShinyProxyApiTest {
    private static final Principal JACK = user("jack");
    private static final Principal JEFF = user("jeff");
    private static final String FORBIDDEN = "{\"status\":\"fail\",\"data\":\"forbidden\"}";
    private static final String GONE = "{\"status\":\"fail\",\"data\":\"app_stopped_or_non_existent\"}";
    private static final String UNAUTHENTICATED =
            "{\"status\":\"fail\",\"data\":\"shinyproxy_authentication_required\"}";

    private final RestApiFixture fixture = new RestApiFixture();
    private final ShinyProxyApi api = new ShinyProxyApi(fixture.api, fixture.agent);

    ShinyProxyApiTest() {
        fixture.agent.offer(FakeAgent.app("01_hello", "Hello Application", Audience.EVERYBODY), Optional.empty());
    }

    @ParameterizedTest
    @CsvSource({
        "/app_direct/01_hello,                  /app/01_hello",
        "/app_direct/01_hello/,                 /app/01_hello",
        "/app_direct/01_hello/a%20b/c?x=1&y,    /app/01_hello?carrel-to=a%2520b%2Fc&x=1&y",
        "/app_i/01_hello/_/?x=1,                /app/01_hello?x=1",
        "/app_i/01_hello/second,                /app/01_hello/second",
        "/app_direct_i/01_hello/second/deep/er, /app/01_hello/second?carrel-to=deep%2Fer",
        "/app/Sales.Report?_state_id_=3f,       /app/sales-report?_state_id_=3f",
        "/app/01_hello/report/3,                /app/01_hello?carrel-to=report%2F3",
        "/login,                                /sign-in",
        "/logout,                               /sign-out"
    })
    void shinyproxy_links_redirect_to_carrel_pages(String link, String ours) throws Exception {
        Answer.Whole answer = send(TestRequest.get(link).navigation());
        assertThat(answer.status()).isEqualTo(302);
        assertThat(location(answer)).isEqualTo(ours);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/",
                "/app/01_hello",
                "/app/01_hello/",
                "/app/01_hello/second",
                "/app/01_hello/second/",
                "/admin",
                "/api/v1/sessions",
                "/s/abc/",
                "/app_direct/",
                "/app_i/01_hello",
                "/app_direct/..."
            })
    void does_not_intercept_carrels_own_paths(String path) {
        assertThat(ShinyProxyApi.handles(path)).isFalse();
    }

    @Test
    void a_script_is_redirected_to_its_app_once_the_app_is_ready() throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<Answer.Whole> answer =
                    threads.submit(() -> send(as(JACK, "POST", "/app_direct/01_hello/predict?n=3")));
            Await.until("a session", () -> fixture.agent.current().sessions().size() == 1);
            assertThat(answer.isDone()).isFalse();
            fixture.agent.ready(onlySession().id());
            Answer.Whole led = answer.get(60, TimeUnit.SECONDS);
            assertThat(led.status()).isEqualTo(307);
            assertThat(location(led)).isEqualTo("http://" + onlySession().id() + ".localhost:8080/predict?n=3");
        }
    }

    @Test
    void a_script_gets_an_error_if_its_app_fails_to_start() throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<Answer.Whole> answer = threads.submit(() -> send(as(JACK, "GET", "/app_direct/01_hello/")));
            Await.until("a session", () -> fixture.agent.current().sessions().size() == 1);
            fixture.agent.end(onlySession().id(), new End.Failed(Message.plain("no package called shiny"), List.of()));
            assertThat(answer.get(60, TimeUnit.SECONDS).status()).isEqualTo(500);
            assertThat(text(answer.get()))
                    .contains("Failed to start app 01_hello")
                    .contains("no package");
        }
    }

    @Test
    void limits_concurrent_watch_requests_per_user() throws Exception {
        String watch = "/api/proxy/%s/status?watch=true&timeout=60";
        String jacks =
                data(send(as(JACK, "POST", "/api/proxy/01_hello"))).path("id").asText();
        String jeffs =
                data(send(as(JEFF, "POST", "/api/proxy/01_hello"))).path("id").asText();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Answer.Whole>> answers = new ArrayList<>();
            for (int i = 0; i <= SessionStateWaiter.MAX_WAITING_PER_USER; i++)
                answers.add(threads.submit(() -> send(as(JACK, "GET", watch.formatted(jacks)))));
            Await.until(
                    "one is refused",
                    Duration.ofMinutes(1),
                    () -> answers.stream().anyMatch(Future::isDone));
            Future<Answer.Whole> other = threads.submit(() -> send(as(JEFF, "GET", watch.formatted(jeffs))));
            fixture.agent.ready(new SessionId(jacks));
            fixture.agent.ready(new SessionId(jeffs));
            List<Integer> statuses = new ArrayList<>();
            for (Future<Answer.Whole> answer : answers)
                statuses.add(answer.get(60, TimeUnit.SECONDS).status());
            assertThat(statuses).containsOnlyOnce(429).contains(200);
            assertThat(other.get(60, TimeUnit.SECONDS).status()).isEqualTo(200);
        }
    }

    @Test
    void apps_are_listed_for_those_who_may_start_them() throws Exception {
        JsonNode specs = data(send(as(JACK, "GET", "/api/proxyspec")));
        assertThat(specs.findValuesAsText("id")).containsExactly("faithful", "counter", "01_hello");
        assertThat(data(send(as(JACK, "GET", "/api/proxyspec/01_hello"))).toString())
                .isEqualTo("{\"id\":\"01_hello\",\"displayName\":\"Hello Application\","
                        + "\"description\":\"An app named Hello Application.\"}");
        assertResponse(send(as(JACK, "GET", "/api/proxyspec/secret")), 403, FORBIDDEN);
    }

    @Test
    void a_proxy_is_started_shown_watched_and_stopped() throws Exception {
        Answer.Whole started = send(as(JACK, "POST", "/api/proxy/01_hello"));
        assertThat(started.status()).isEqualTo(201);
        String id = data(started).path("id").asText();
        assertThat(data(started).path("status").asText()).isEqualTo("New");
        fixture.agent.ready(onlySession().id());
        JsonNode up = data(send(as(JACK, "GET", "/api/proxy/" + id + "/status?watch=true")));
        assertThat(up.toString())
                .startsWith("{\"id\":\"" + id + "\",\"status\":\"Up\",\"startupTimestamp\":1795341600000,"
                        + "\"createdTimestamp\":1795341600000,\"userId\":\"jack\",\"specId\":\"01_hello\","
                        + "\"displayName\":\"Hello Application\",\"containers\":[],\"targetId\":\"" + id + "\"");
        assertThat(up.at("/runtimeValues/SHINYPROXY_PUBLIC_PATH").asText()).isEqualTo("/s/" + id + "/");
        assertThat(data(send(as(JACK, "GET", "/api/proxy"))).size()).isEqualTo(1);

        assertResponse(send(as(JACK, "POST", "/heartbeat/" + id)), 200, "{\"status\":\"success\",\"data\":null}");
        assertThat(fixture.agent.extended()).containsExactly(JACK.user());
        assertThat(location(send(as(JACK, "GET", "/api/route/" + id + "/a/b?c"))))
                .isEqualTo("http://" + id + ".localhost:8080/a/b?c");

        TestRequest stop = as(JACK, "PUT", "/api/proxy/" + id + "/status").json("{\"status\":\"Stopping\"}");
        assertResponse(send(stop), 200, "{\"status\":\"success\",\"data\":null}");
        assertThat(data(send(as(JACK, "GET", "/api/proxy"))).size()).isZero();
        assertResponse(send(as(JACK, "GET", "/app_proxy/" + id + "/")), 410, GONE);
        assertResponse(send(as(JACK, "POST", "/heartbeat/" + id)), 410, GONE);
    }

    @Test
    void an_existing_instance_is_not_started_again() throws Exception {
        assertThat(send(as(JACK, "POST", "/app_i/01_hello/_/")).status()).isEqualTo(200);
        Answer.Whole again = send(as(JACK, "POST", "/app_i/01_hello/_/"));
        assertThat(again.status()).isEqualTo(400);
        assertThat(text(again)).contains("You already have an instance of this app with the given name");
        assertThat(send(as(JACK, "POST", "/app_i/01_hello/mine")).status()).isEqualTo(200);
        assertThat(fixture.agent.current().sessions()).hasSize(2);
    }

    @Test
    void another_users_session_is_indistinguishable_from_a_nonexistent_one() throws Exception {
        send(as(JACK, "POST", "/api/proxy/01_hello"));
        fixture.agent.ready(onlySession().id());
        for (String id :
                List.of(onlySession().id().value(), "aaaaaaaaaaaaaaaa", "8402e8c3-eaef-4fc7-9f23-9e843739dd0f")) {
            assertResponse(send(as(JEFF, "GET", "/api/proxy/" + id)), 403, FORBIDDEN);
            assertResponse(send(as(JEFF, "DELETE", "/api/proxy/" + id)), 403, FORBIDDEN);
            assertResponse(send(as(JEFF, "GET", "/app_proxy/" + id + "/")), 410, GONE);
            assertResponse(send(as(JEFF, "POST", "/heartbeat/" + id)), 410, GONE);
            assertThat(data(send(as(JEFF, "GET", "/api/proxy/" + id + "/status")))
                            .toString())
                    .isEqualTo("{\"id\":\"" + id + "\",\"status\":\"Stopped\",\"startupTimestamp\":0,"
                            + "\"createdTimestamp\":0,\"userId\":null,\"specId\":null,\"displayName\":null,"
                            + "\"containers\":[],\"targetId\":null,\"runtimeValues\":{}}");
        }
        assertThat(data(send(as(JEFF, "GET", "/api/proxy"))).size()).isZero();
        assertResponse(send(as(JEFF, "POST", "/api/proxy/secret")), 403, FORBIDDEN);
        assertThat(onlySession().state().isLive()).isTrue();
    }

    @Test
    void rejects_requests_without_a_token() throws Exception {
        for (String path : List.of("/api/proxyspec", "/api/proxy", "/api/proxy/aaaaaaaaaaaaaaaa/status"))
            assertResponse(send(TestRequest.get(path)), 401, UNAUTHENTICATED);
        assertResponse(send(TestRequest.post("/api/proxy/01_hello")), 401, UNAUTHENTICATED);
        assertResponse(send(TestRequest.post("/app_direct/01_hello/")), 401, UNAUTHENTICATED);
        // A cross-site request must not be able to start or stop a session.
        assertResponse(send(TestRequest.post("/api/proxy/01_hello").as("jack")), 403, FORBIDDEN);
        assertResponse(send(TestRequest.post("/app_i/01_hello/_/").as("jack")), 403, FORBIDDEN);
        assertThat(fixture.agent.current().sessions()).isEmpty();
    }

    @Test
    void a_full_node_responds_with_retry_after() throws Exception {
        for (int i = 0; i < 3; i++) send(as(JEFF, "POST", "/app_i/01_hello/n" + i));
        Answer.Whole full = send(as(JACK, "POST", "/api/proxy/01_hello"));
        assertThat(full.status()).isEqualTo(503);
        assertThat(full.headers()).contains(new Header("Retry-After", "30"));
        assertThat(Json.readTree(full.body()).path("status").asText()).isEqualTo("error");
    }

    private Session onlySession() {
        return fixture.agent.current().sessions().values().iterator().next();
    }

    private Answer.Whole send(TestRequest request) throws Exception {
        assertThat(ShinyProxyApi.handles(request.path())).as(request.path()).isTrue();
        return (Answer.Whole) api.answer(request);
    }

    private static TestRequest as(Principal who, String method, String target) {
        return TestRequest.of(method, target).by(who, AuthMethod.TOKEN).with("Accept", "application/json");
    }

    private static Principal user(String name) {
        return new Principal(new UserId(name), Set.of(), Set.of(Scope.USE));
    }

    private static JsonNode data(Answer.Whole answer) throws Exception {
        JsonNode body = Json.readTree(answer.body());
        assertThat(body.path("status").asText()).as(body.toString()).isEqualTo("success");
        return body.path("data");
    }

    private static void assertResponse(Answer.Whole answer, int status, String body) {
        assertThat(text(answer)).isEqualTo(body);
        assertThat(answer.status()).isEqualTo(status);
    }

    private static String text(Answer.Whole answer) {
        return new String(answer.body(), java.nio.charset.StandardCharsets.UTF_8);
    }

    private static String location(Answer.Whole answer) {
        return answer.headers().stream()
                .filter(header -> header.name().equals("Location"))
                .map(Header::value)
                .findFirst()
                .orElse("none: " + text(answer));
    }

    @Test
    void only_callers_that_the_rule_allows_reach_apps_and_sessions() throws Exception {
        assertThat(api.routes().rows())
                .filteredOn(row -> row.rule() != AccessRule.USE)
                .extracting(Routes.Row::pattern)
                .containsOnly("/login", "/logout", "/app*");
        Predicate<String> isDenial = it -> it.matches("(?s)4(01|03|10) .*");
        SessionId id = fixture.agent.startSession(
                                new SessionKey(new UserId("ada"), new AppId("faithful"), "default"),
                                new RequestId("r1"))
                        instanceof StartResult.Granted(var session)
                ? session.id()
                : fail();
        fixture.agent.ready(id);
        for (String route : List.of(
                "GET /api/proxyspec",
                "GET /api/proxy",
                "GET /api/proxy/ID/status",
                "POST /api/proxy/faithful",
                "GET /api/route/ID/",
                "GET /app_proxy/ID/",
                "POST /heartbeat/ID",
                "POST /app_direct/faithful/")) {
            String[] parts = route.replace("ID", id.value()).split(" ");
            TestRequest request = TestRequest.of(parts[0], parts[1]).with(ApiProtocol.CSRF_HEADER, "right-token");
            // The local socket has no user, so it cannot start sessions.
            Handler router = it -> it.authMethod() == AuthMethod.LOCAL ? Answer.empty(204) : api.answer(it);
            AccessMatrix.check(router, request, AccessRule.USE, isDenial);
        }
    }
}
