package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PortalPagesFixture.header;
import static org.carrel.web.page.PortalPagesFixture.text;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Feed;
import org.carrel.base.json.Json;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.EngineOptions;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.route.Destination;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.text.Message;
import org.carrel.session.access.Admission.ProxyFailure;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.support.FakeAgent;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the toolbar routes of a session, and the error pages for a session that cannot respond.
class ToolbarPagesTest {
    @TempDir
    Path directory;

    private PortalPagesFixture fixture;
    private PortalTestBrowser ada;
    private Session session;
    private String origin;

    @BeforeEach
    void open() throws IOException {
        fixture = new PortalPagesFixture(directory);
        ada = fixture.newBrowser();
        ada.signIn("ada");
        session = fixture.readySession("ada");
        origin = session.id() + ".localhost:8080";
        ada.visit("http://" + origin + "/");
    }

    @AfterEach
    void close() throws IOException {
        fixture.close();
    }

    @Test
    void a_booting_machine_shows_a_wait_page_that_retries_automatically() throws Exception {
        Destination.InSession place = new Destination.InSession(new SessionId("a".repeat(16)), "", true);
        Answer.Whole page = (Answer.Whole)
                fixture.pages.proxyError(at("GET", "/").as("ada").navigation(), place, new Verdict.Booting());
        assertThat(page.status()).isEqualTo(200);
        assertThat(header(page, "Retry-After")).isEqualTo("5");
        assertThat(text(page)).contains("\"kind\":\"booting\"", "\"nextUrl\":\"\"", "\"retryAfterSeconds\":5");
        Answer.Whole script =
                (Answer.Whole) fixture.pages.proxyError(at("GET", "/").as("ada").fetch(), place, new Verdict.Booting());
        assertThat(header(script, "Content-Type")).isEqualTo("application/problem+json");
        assertThat(header(script, "Retry-After")).isEqualTo("5");
    }

    @Test
    void the_state_route_returns_the_toolbars_data() {
        fixture.agent.observe(session.id(), 0, new IdleVerdict.Warn("nobody used it", FakeAgent.NOW.plusSeconds(300)));
        Answer.Whole answer = ada.send(at("GET", "/.carrel/state").fetch());
        assertThat(answer.status()).isEqualTo(200);
        assertThat(text(answer))
                .contains("\"state\":\"ready\"")
                .contains("\"verdict\":\"warn\"")
                .contains("\"reason\":\"nobody used it\"")
                .contains("\"stopsAt\":\"2026-11-22T10:05:00Z\"")
                .contains("\"appTitle\":\"Old Faithful\"")
                .contains("\"portalUrl\":\"http://localhost:8080/\"");
    }

    @Test
    void the_toolbar_and_the_portal_name_the_same_cached_folder() throws IOException {
        String version = Json.readTree(
                        ada.send(at("GET", "/.carrel/state").fetch()).body())
                .path("filesVersion")
                .asText();
        assertThat(text(ada.visit("http://localhost:8080/"))).contains("src=\"/web/" + version + "/home.js\"");
        Answer.Whole file =
                ada.send(at("GET", "/.carrel/web/" + version + "/bar.css").fetch());
        assertThat(header(file, "Cache-Control")).contains("immutable");
    }

    @Test
    void only_an_editor_with_a_memory_limit_has_a_gauge() {
        fixture.agent.observe(session.id(), 0, new IdleVerdict.Warn("nobody used it", FakeAgent.NOW.plusSeconds(300)));
        assertThat(text(ada.send(at("GET", "/.carrel/state").fetch()))).doesNotContain("limitBytes");
        App editor = new App(
                session.app(),
                new KindId("vscode"),
                "VS Code",
                "",
                Optional.empty(),
                List.of(),
                Map.of(),
                new Resources(500, 1 << 28),
                Audience.EVERYBODY,
                IdlePolicy.DEFAULT,
                App.DEFAULT_START_TIMEOUT);
        fixture.agent.redefine(editor.withLaunching(editor.launching().withMemoryLimit(1L << 30)));
        assertThat(text(ada.send(at("GET", "/.carrel/state").fetch())))
                .contains("\"percent\":11", "\"limitBytes\":1073741824");
    }

    @Test
    void an_unknown_session_may_still_run_on_an_engine_while_a_node_is_missing() {
        moveAppToEngine();
        fixture.agent.forget(session.id());
        assertThat(ada.send(at("GET", "/.carrel/state").fetch()).status()).isEqualTo(404);
        fixture.agent.addAbsentMember(new NodeName("n2"));
        assertThat(ada.send(at("GET", "/.carrel/state").fetch()).status()).isEqualTo(503);
    }

    @Test
    void without_engines_an_unknown_session_is_gone_even_if_a_node_is_missing() {
        fixture.agent.forget(session.id());
        fixture.agent.addAbsentMember(new NodeName("n2"));
        assertThat(ada.send(at("GET", "/.carrel/state").fetch()).status()).isEqualTo(404);
    }

    @Test
    void pages_and_the_toolbar_learn_whether_they_need_the_messages_of_engines() {
        for (boolean hasEngine : List.of(false, true)) {
            if (hasEngine) moveAppToEngine();
            assertThat(text(ada.send(at("GET", "/.carrel/state").fetch()))).contains("\"onEngine\":" + hasEngine);
            assertThat(text(ada.visit("http://localhost:8080/"))).contains("\"hasEngines\":" + hasEngine);
        }
    }

    private void moveAppToEngine() {
        App app = fixture.agent.definition(session.app()).orElseThrow();
        fixture.agent.redefine(app.withLaunching(app.launching().with(new EngineOptions("batch", Map.of()))));
    }

    @Test
    void unauthenticated_requests_get_401() {
        assertThat(fixture.send(at("GET", "/.carrel/state").fetch()).status()).isEqualTo(401);
        assertThat(fixture.send(at("GET", "/.carrel/events").fetch()).status()).isEqualTo(401);
    }

    @Test
    void another_signed_in_user_cannot_read_or_stop_the_session() throws Exception {
        Destination.SessionResource place = new Destination.SessionResource(session.id(), "", true, "/stop");
        Answer.Whole stop = (Answer.Whole)
                fixture.pages.sessionResource(toolbarPost("/.carrel/stop").as("ben"), place);
        assertThat(stop.status()).isEqualTo(404);
        for (String path : new String[] {"/state", "/events"}) {
            Destination.SessionResource read = new Destination.SessionResource(session.id(), "", true, path);
            TestRequest request = at("GET", "/.carrel" + path).as("ben").fetch();
            assertThat(((Answer.Whole) fixture.pages.sessionResource(request, read)).status())
                    .isEqualTo(404);
        }
        assertThat(fixture.agent.current().session(session.id()).orElseThrow().state())
                .isInstanceOf(SessionState.Ready.class);
    }

    @Test
    void the_toolbar_stops_its_session() {
        Answer.Whole answer = ada.send(toolbarPost("/.carrel/stop"));
        assertThat(answer.status()).isEqualTo(200);
        assertThat(text(answer)).contains("\"state\":\"ended\"").contains("stopped by ada");
    }

    @Test
    void reporting_input_needs_the_csrf_header_and_admission_to_the_session() {
        assertThat(ada.send(at("POST", "/.carrel/input").with("Origin", "http://" + origin))
                        .status())
                .isEqualTo(403);
        assertThat(ada.send(toolbarPost("/.carrel/input")).status())
                .as("the fixture admits nobody")
                .isEqualTo(404);
    }

    @Test
    void the_toolbar_extends_its_session() {
        assertThat(ada.send(toolbarPost("/.carrel/extend")).status()).isEqualTo(200);
        assertThat(fixture.agent.extended()).containsExactly(session.owner());
    }

    @Test
    void a_request_that_fails_the_csrf_check_changes_nothing() {
        TestRequest named = at("POST", "/.carrel/stop").with(ApiProtocol.CSRF_HEADER, "bar");
        for (String wrong : new String[] {"null", "http://localhost:8080", "http://evil.example", "https://" + origin})
            assertThat(ada.send(named.with("Origin", wrong)).status()).isEqualTo(403);
        assertThat(ada.send(named).status()).isEqualTo(403);
        assertThat(ada.send(at("POST", "/.carrel/stop").with("Origin", "http://" + origin))
                        .status())
                .isEqualTo(403);
        assertThat(ada.send(at("GET", "/.carrel/stop").fetch()).status()).isEqualTo(405);
        assertThat(fixture.agent.current().session(session.id()).orElseThrow().state())
                .isInstanceOf(SessionState.Ready.class);
    }

    @Test
    void the_feed_sends_the_current_state_and_each_change_until_sign_out() throws Exception {
        Answer.Events events =
                (Answer.Events) ada.sendAny(at("GET", "/.carrel/events").fetch());
        try (Feed<Answer.Event> feed = events.feed()) {
            assertThat(feed.next(Duration.ofSeconds(5)).orElseThrow().data()).contains("\"state\":\"ready\"");
            fixture.agent.observe(session.id(), 0, new IdleVerdict.Keep("in use", FakeAgent.NOW.plusSeconds(60)));
            assertThat(feed.next(Duration.ofSeconds(5)).orElseThrow().data()).contains("in use");
            fixture.auth.signOut(ada.withCookies(TestRequest.get("/")));
            assertThat(feed.next(Duration.ofSeconds(5))).isEmpty();
            assertThat(feed.ended()).isTrue();
        }
        assertThat(fixture.agent.readers()).isZero();
    }

    /// When the portal is opened by its IP address, all sessions are served under that same host.
    @Test
    void multiplexes_the_event_streams_of_a_host_and_reports_refused_streams() throws Exception {
        PortalTestBrowser there = fixture.newBrowser();
        there.send(TestRequest.post("/sign-in")
                .at("http", "127.0.0.1:8080")
                .with("Origin", "http://127.0.0.1:8080")
                .form("user=ada&password=ada-pw&next=/"));
        String mine = "/s/" + session.id() + "/.carrel/events";
        String bens = "/s/" + fixture.readySession("ben").id() + "/.carrel/events";
        String query = "?of=" + PortalLinks.encoded(bens) + "&of=" + PortalLinks.encoded(mine);
        Answer.Events events = (Answer.Events)
                there.sendAny(TestRequest.get("/.carrel/events" + query).at("http", "127.0.0.1:8080"));
        try (Feed<Answer.Event> feed = events.feed()) {
            List<Answer.Event> first = List.of(
                    feed.next(Duration.ofSeconds(5)).orElseThrow(),
                    feed.next(Duration.ofSeconds(5)).orElseThrow());
            assertThat(first)
                    .contains(new Answer.Event("shut", "0"))
                    .anyMatch(it -> it.name().equals("state") && it.data().startsWith("1 {"));
            fixture.auth.signOut(there.withCookies(TestRequest.get("/").at("http", "127.0.0.1:8080")));
            assertThat(feed.next(Duration.ofSeconds(5))).contains(new Answer.Event("shut", "1"));
            assertThat(feed.ended()).isTrue();
        }
        assertThat(fixture.agent.readers()).isZero();
    }

    @Test
    void a_busy_session_returns_504_and_a_dead_session_returns_502() throws InterruptedException {
        Destination.InSession place = new Destination.InSession(session.id(), "", true);
        TestRequest page = at("GET", "/").as("ada").navigation();
        Answer.Whole busy = (Answer.Whole) fixture.pages.proxyError(
                page, place, new ProxyFailure.NotResponding(true, "connect to /run/carrel/x.sock"));
        assertThat(busy.status()).isEqualTo(504);
        assertThat(header(busy, "Retry-After")).isEqualTo("5");
        assertThat(text(busy)).contains("\"kind\":\"busy\"").doesNotContain("/run/carrel");
        Answer.Whole dead = (Answer.Whole) fixture.pages.proxyError(
                at("GET", "/").as("ada").fetch(), place, new ProxyFailure.NotResponding(false, "127.0.0.1:4321"));
        assertThat(dead.status()).isEqualTo(502);
        assertThat(text(dead)).contains("urn:carrel:dead").doesNotContain("4321");
    }

    @Test
    void a_closed_connection_is_not_reported_as_a_bug_in_the_app() throws InterruptedException {
        Destination.InSession place = new Destination.InSession(session.id(), "", true);
        Answer.Whole page = (Answer.Whole) fixture.pages.proxyError(
                at("GET", "/").as("ada").navigation(),
                place,
                new ProxyFailure.ConnectionClosed(Message.plain("It closed the connection.")));
        assertThat(page.status()).isEqualTo(502);
        assertThat(header(page, "Retry-After")).isEqualTo("2");
        assertThat(text(page))
                .contains("\"kind\":\"dead\"", "It closed the connection. Try again")
                .doesNotContain("contact the app");
    }

    @Test
    void an_invalid_response_from_the_app_is_reported_with_details() throws InterruptedException {
        Destination.InSession place = new Destination.InSession(session.id(), "", true);
        Answer.Whole page = (Answer.Whole) fixture.pages.proxyError(
                at("GET", "/").as("ada").navigation(),
                place,
                new ProxyFailure.InvalidResponse(Message.plain("It sent nothing.")));
        assertThat(page.status()).isEqualTo(502);
        assertThat(text(page)).contains("\"kind\":\"unsound\"", "The app sent an invalid response", "It sent nothing.");
    }

    @Test
    void an_options_request_returns_204() throws Exception {
        Answer.Whole answer = (Answer.Whole) fixture.pages.portal(TestRequest.of("OPTIONS", "/"));
        assertThat(answer.status()).isEqualTo(204);
    }

    @Test
    void every_page_has_the_security_headers() {
        Answer.Whole page = ada.visit("/");
        assertThat(header(page, "Content-Security-Policy"))
                .contains("default-src 'none'")
                .contains("frame-ancestors 'none'")
                .contains("base-uri 'none'")
                .contains(
                        "form-action 'self' http://example.org:8080 http://www.example.org:8080 http://*.localhost:8080;")
                .doesNotContain("unsafe");
        assertThat(header(page, "Cross-Origin-Opener-Policy")).isEqualTo("same-origin");
        assertThat(header(page, "X-Content-Type-Options")).isEqualTo("nosniff");
        assertThat(header(page, "Cache-Control")).isEqualTo("no-store");
        assertThat(text(page)).doesNotContain("{{");
    }

    @Test
    void escapes_json_that_is_embedded_in_a_script_element() {
        assertThat(PageWriter.escapeForScript("{\"a\":\"</script><!--&\u2028\"}"))
                .isEqualTo("{\"a\":\"\\u003c/script\\u003e\\u003c!--\\u0026\\u2028\"}");
    }

    private TestRequest at(String method, String target) {
        return TestRequest.of(method, target).at("http", origin);
    }

    private TestRequest toolbarPost(String target) {
        return at("POST", target).with("Origin", "http://" + origin).with(ApiProtocol.CSRF_HEADER, "bar");
    }
}
