package org.carrel.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner.Unnamed;
import org.carrel.domain.user.UserId;
import org.carrel.gateway.support.Backend;
import org.carrel.gateway.support.EchoSocket;
import org.carrel.gateway.support.FakeApi;
import org.carrel.gateway.support.GatewayFixture;
import org.carrel.gateway.support.RawClient;
import org.carrel.gateway.support.RawClient.Reply;
import org.carrel.session.access.ApiLoad;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Calls to a published API at its stable address.
class ApiCallsTest {
    private static final SessionId ONE = new SessionId("oneoneoneoneonea");
    private static final SessionId TWO = new SessionId("twotwotwotwotwot");
    private static final String ADA = "Authorization: Bearer ada\r\n";
    private static final String BEN = "Authorization: Bearer ben\r\n";
    private static final String SITE = "https://example.org";
    private static final String FROM_SITE = "Origin: " + SITE + "\r\n";
    private static final String ALLOW_ORIGIN = "Access-Control-Allow-Origin";
    private static final String UPGRADE = "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
            + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n";

    private final FakeApi api = new FakeApi();
    private final Backend one = new Backend(ApiCallsTest::answer);
    private final Backend two = new Backend(ApiCallsTest::answer);
    private GatewayFixture fixture;
    private RawClient client;

    private static boolean answer(Backend.ReceivedRequest request, InputStream in, OutputStream out)
            throws IOException {
        String path = request.line().split(" ")[1];
        if (path.equals("/socket")) return new EchoSocket().answer(request, in, out);
        if (path.equals("/crash")) return false;
        String response = switch (path) {
            case "/slow" -> "";
            case "/typed" ->
                "HTTP/1.1 200 OK\r\nContent-Type: image/png\r\nContent-Type: "
                        + request.header("X-Type").orElseThrow() + "\r\nContent-Length: 0\r\n\r\n";
            case "/stream" -> "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
            case "/error" -> "HTTP/1.1 500 Error\r\nContent-Length: 0\r\n\r\n";
            case "/cors" ->
                "HTTP/1.1 200 OK\r\nAccess-Control-Allow-Origin: *\r\n"
                        + "Access-Control-Allow-Credentials: true\r\nContent-Length: 0\r\n\r\n";
            default ->
                "HTTP/1.1 200 OK\r\nSet-Cookie: a=b\r\nClear-Site-Data: \"*\"\r\nAlt-Svc: clear\r\n"
                        + "WWW-Authenticate: Basic\r\nLocation: /next\r\nContent-Length: 2\r\n\r\nok";
        };
        out.write(response.getBytes(StandardCharsets.US_ASCII));
        out.flush();
        return true;
    }

    @BeforeEach
    void open() throws IOException {
        fixture = new GatewayFixture();
        fixture.gateway().setPublishedApis(api);
        client = fixture.client();
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        try (one;
                two;
                var _ = fixture) {
            Await.until(() -> api.load().active() == 0);
        }
    }

    private void start(SessionId id, Backend process) {
        fixture.withReplica(id, process.endpoint(), false);
    }

    private String get(String path, String headers) {
        return "GET /content/tides" + path + " HTTP/1.1\r\nHost: " + fixture.portal() + "\r\n" + headers + "\r\n";
    }

    private String post(String path) {
        return get(path, ADA + "Content-Length: 5\r\n").replaceFirst("GET", "POST") + "hello";
    }

    private static void assertUnavailable(Reply reply, String message) {
        assertThat(reply.status()).isEqualTo(503);
        assertThat(reply.header("Retry-After")).isPresent();
        assertThat(reply.header("Content-Security-Policy")).contains("sandbox");
        assertThat(reply.body()).contains(message);
    }

    @Test
    void the_app_learns_the_caller_but_no_credentials() throws IOException {
        start(ONE, one);
        client.exchange(get(
                "/a%2Fb?c=1",
                ADA + "Cookie: a=secret\r\nCookie: carrel_x=secret; b=secret\r\n"
                        + "X-Auth-Token: secret\r\nX-RSC-Authorization: secret\r\nX-Carrel-User: secret\r\n"));
        assertThat(one.last().head()).startsWith("GET /a%2Fb?c=1 ").doesNotContain("secret", "Authorization");
        assertThat(one.last().header("X-Carrel-User")).contains("ada");
        assertThat(one.last().header("X-Forwarded-Prefix")).contains("/content/tides");
    }

    @Test
    void a_response_is_sandboxed_and_stores_nothing_in_the_browser() throws IOException {
        start(ONE, one);
        Reply reply = client.exchange(get("/", ADA));
        assertThat(reply.header("Content-Security-Policy")).contains("sandbox");
        assertThat(reply.header("Location")).contains("/content/tides/next");
        assertThat(reply.header("Vary")).contains("Sec-Fetch-Dest, Origin");
        assertThat(reply.head()).doesNotContain("Cookie", "Clear-Site-Data", "Alt-Svc", "WWW-Authenticate");
    }

    @Test
    void only_a_listed_origin_can_read_a_response_whatever_the_app_sends() throws IOException {
        start(ONE, one);
        api.origins = Set.of(SITE);
        Reply reply = client.exchange(get("/cors", ADA + FROM_SITE));
        assertThat(reply.header(ALLOW_ORIGIN)).contains(SITE);
        assertThat(reply.head()).containsOnlyOnce(ALLOW_ORIGIN).doesNotContain("Credentials");
        for (String other : List.of("", "Origin: null\r\n", "Origin: " + SITE + ".test\r\n", FROM_SITE + FROM_SITE))
            assertThat(client.exchange(get("/cors", ADA + other)).head()).doesNotContain("Access-Control");
        api.origins = Set.of();
        assertThat(client.exchange(get("/cors", ADA + FROM_SITE)).head()).doesNotContain("Access-Control");
    }

    private Reply preflight(String origin) throws IOException {
        return client.exchange(get("/", "Origin: " + origin + "\r\nAccess-Control-Request-Method: PUT\r\n")
                .replaceFirst("GET", "OPTIONS"));
    }

    @Test
    void a_preflight_needs_no_key_and_no_process_and_is_not_a_call() throws IOException {
        api.origins = Set.of(SITE);
        api.rateLimitWait = Duration.ofSeconds(1);
        assertThat(preflight(SITE).head()).contains(" 204 ", SITE, "Allow-Headers: Authorization");
        assertThat(preflight("http://example.org").head()).doesNotContain("Access-Control");
        assertThat(api.calls).hasValue(0);
    }

    @Test
    void the_origin_of_a_listed_item_has_the_scheme_and_port_of_the_portal() throws IOException {
        api.origins = Set.of(ONE.value());
        String domain = ".localhost" + Addresses.portIn(fixture.portal());
        assertThat(preflight("http://" + ONE + domain).header(ALLOW_ORIGIN)).isPresent();
        for (String other : List.of(
                "http://" + TWO + domain, "https://" + ONE + domain, "http://" + ONE + ".localhost:1", ONE.value()))
            assertThat(preflight(other).header(ALLOW_ORIGIN)).as(other).isEmpty();
    }

    @Test
    void a_page_can_read_the_errors_and_redirects_of_the_gateway() throws IOException {
        api.origins = Set.of(SITE);
        api.canStart = false;
        assertThat(client.exchange(get("/", ADA + FROM_SITE)).head()).contains(" 503 ", SITE);
        assertThat(client.exchange(get("", ADA + FROM_SITE)).head()).contains(" 308 ", SITE);
    }

    @Test
    void a_call_over_the_rate_limit_does_not_reach_the_app() throws IOException {
        start(ONE, one);
        api.rateLimitWait = Duration.ofMillis(1001);
        assertThat(client.exchange(post("/")).head()).contains(" 429 ", "Retry-After: 2\r\n");
        assertThat(one.requests()).isEmpty();
        assertThat(api.calls).hasValue(0);
    }

    @Test
    void an_address_without_its_slash_is_redirected() throws IOException {
        assertThat(client.exchange(get("?a=1", ADA)).header("Location")).contains("/content/tides/?a=1");
    }

    @Test
    void callers_and_methods_share_a_lease_and_a_connection_until_the_app_fails() throws IOException {
        start(ONE, one);
        client.exchange(get("/", ADA));
        client.exchange(get("/", BEN));
        assertThat(one.last().header("X-Carrel-User")).contains("ben");
        for (int i = 0; i < 10; i++) client.exchange(post("/"));
        assertThat(fixture.admissions()).isOne();
        assertThat(one.connections()).isLessThan(5);

        client.exchange(post("/error"));
        int failed = one.last().connection();
        client.exchange(post("/"));
        assertThat(one.last().connection()).isNotEqualTo(failed);
    }

    @Test
    void other_users_cookies_and_previews_are_left_to_the_portal() throws IOException {
        start(ONE, one);
        for (String request : List.of(
                get("/", ""),
                get("/", "Authorization: Bearer eve\r\n"),
                get("/", "Cookie: carrel_user=ada\r\nAuthorization: Basic eA==\r\n"),
                get("/_bundle1/", ADA)))
            assertThat(client.exchange(request).body()).as(request).startsWith("portal");
    }

    @Test
    void a_public_api_needs_no_key_but_serves_no_pages_or_scripts() throws IOException {
        start(ONE, one);
        api.setAudience(Unnamed.ANYBODY);
        fixture.signOut("ben");
        assertThat(client.exchange(get("/", "Cookie: carrel_user=ada\r\n")).body())
                .isEqualTo("ok");
        assertThat(one.last().header("X-Carrel-User")).isEmpty();
        for (String header : List.of(BEN, "Sec-Fetch-Dest: document\r\n", "Sec-Fetch-Dest: script\r\n"))
            assertThat(client.exchange(get("/", header)).body()).as(header).startsWith("portal");
    }

    @Test
    void a_response_is_never_a_script_or_style_sheet_even_without_fetch_metadata() throws IOException {
        start(ONE, one);
        api.setAudience(Unnamed.ANYBODY);
        for (String type : List.of(
                "text/javascript", "Application/X-ECMAScript", "text/jscript", "text/livescript", "a/b, TEXT/css;a=b"))
            assertThat(client.exchange(get("/typed", "X-Type: " + type + "\r\n"))
                            .head())
                    .contains("Content-Type: text/plain", "X-Content-Type-Options: nosniff")
                    .doesNotContain(type);
        for (String type : List.of("application/json", "text/csv", "application/postscript"))
            assertThat(client.exchange(get("/typed", "X-Type: " + type + "\r\n"))
                            .head())
                    .contains(type);
    }

    @Test
    void a_public_api_cannot_supply_a_service_worker() throws IOException {
        start(ONE, one);
        api.setAudience(Unnamed.ANYBODY);
        assertThat(client.exchange(get("/", "Service-Worker: script\r\n")).status())
                .isEqualTo(403);
    }

    @Test
    void a_malformed_key_is_not_treated_as_a_visitor() throws IOException {
        start(ONE, one);
        api.setAudience(Unnamed.ANYBODY);
        for (String key : List.of("Key abc", "bearer abc", "Key", "abc"))
            assertThat(client.exchange(get("/", "Authorization: " + key + "\r\n"))
                            .body())
                    .as(key)
                    .startsWith("portal");
        assertThat(client.exchange(get("/", "Authorization: Basic eA==\r\n")).body())
                .isEqualTo("ok");
    }

    @Test
    void calls_carry_no_identity_headers_of_shiny_server_or_shinyproxy() throws IOException {
        start(ONE, one);
        for (String user : List.of("ada", "ben", "ada")) {
            client.exchange(get(
                    "/", "Authorization: Bearer " + user + "\r\nShiny-Server-Credentials: a\r\nX-SP-UserId: a\r\n"));
            assertThat(one.last().head())
                    .contains("X-Carrel-Groups: staff,stats", "RStudio-Connect-Credentials: {\"user\":\"" + user)
                    .doesNotContain("Shiny-Server", "X-SP-");
        }
    }

    @Test
    void a_call_on_a_pooled_connection_is_repeated_once_on_a_new_connection_to_another_process() throws IOException {
        start(ONE, one);
        start(TWO, two);
        for (int i = 0; i < 2; i++) client.exchange(get("/", ADA));
        assertThat(client.exchange(get("/crash", ADA)).status()).isEqualTo(502);
        assertThat(one.requests()).hasSize(2);
        assertThat(two.requests()).hasSize(2);
        assertThat(one.connections() + two.connections()).isEqualTo(3);
    }

    @Test
    void calls_avoid_a_busy_process() throws IOException {
        start(ONE, one);
        try (var _ = fixture.client().send(get("/slow", ADA))) {
            Await.until(() -> one.requests().size() == 1);
            start(TWO, two);
            for (int i = 0; i < 4; i++) client.exchange(get("/", ADA));
            assertThat(two.requests()).hasSize(4);
            assertThat(api.load().takePeak()).isEqualTo(2);
        }
    }

    @Test
    void a_call_waits_for_the_first_process() throws IOException {
        client.send(post("/"));
        Await.until(() -> api.load().active() == 1);
        start(ONE, one);
        assertThat(client.reply().body()).isEqualTo("ok");
        assertThat(one.last().bodyText()).isEqualTo("hello");
        assertThat(api.calls).hasValue(1);
    }

    @Test
    void a_caller_who_disconnects_stops_waiting() throws IOException {
        client.send(post("/"));
        Await.until(() -> api.load().active() == 1);
        client.close();
        Await.until(() -> api.load().active() == 0);
    }

    @Test
    void waiting_ends_if_no_process_starts() throws IOException {
        api.maxWait = Duration.ZERO;
        assertUnavailable(client.exchange(get("/", ADA)), "no process");
        api.canStart = false;
        assertUnavailable(client.exchange(get("/", ADA)), "could not be started");
    }

    @Test
    void too_many_calls_are_refused_whether_they_wait_or_run() throws IOException {
        List<RawClient> callers = new ArrayList<>();
        try {
            for (int i = 0; i < ApiLoad.MAX_WAITING; i++)
                callers.add(fixture.client().send(get("/slow", ADA)));
            Await.until(() -> api.load().active() == ApiLoad.MAX_WAITING);
            assertUnavailable(client.exchange(get("/", ADA)), "too many calls");
            start(ONE, one);
            Await.until(() -> api.load().inFlight(ONE) == ApiLoad.MAX_CALLS_PER_PROCESS);
            assertUnavailable(client.exchange(get("/", ADA)), "too many calls");
        } finally {
            for (RawClient caller : callers) caller.close();
        }
    }

    @Test
    void an_unsent_call_outlasts_any_number_of_dead_processes() throws IOException {
        two.close();
        for (char last : "abcd".toCharArray()) start(new SessionId("deaddeaddeaddea" + last), two);
        start(TWO, two);
        fixture.end(TWO);
        client.send(post("/"));
        Await.until(() -> fixture.admissions() >= 5);
        start(ONE, one);
        assertThat(client.reply().body()).isEqualTo("ok");
        assertThat(one.last().bodyText()).isEqualTo("hello");
    }

    @Test
    void a_sent_call_is_repeated_once_and_only_if_it_is_idempotent() throws IOException {
        start(ONE, one);
        assertThat(client.exchange(get("/crash", ADA)).status()).isEqualTo(502);
        assertThat(one.requests()).hasSize(2);
        client.exchange(get("/", ADA));
        assertThat(client.exchange(post("/crash")).status()).isEqualTo(502);
        assertThat(one.requests()).hasSize(4);
    }

    @Test
    void a_waiting_call_ends_when_its_key_is_revoked() throws IOException {
        client.send(get("/", ADA));
        Await.until(() -> api.load().active() == 1);
        fixture.signOut("ada");
        assertThat(client.reply().status()).isEqualTo(403);
    }

    @Test
    void leaving_the_audience_ends_only_that_users_open_calls() throws IOException {
        start(ONE, one);
        try (RawClient bens = fixture.client();
                RawClient socket = fixture.client();
                RawClient stream = fixture.client()) {
            assertThat(Backend.head(bens.send(get("/socket", BEN + UPGRADE)).in()))
                    .contains(" 101 ");
            assertThat(Backend.head(socket.send(get("/socket", ADA + UPGRADE)).in()))
                    .contains(" 101 ");
            assertThat(Backend.head(stream.send(get("/stream", ADA)).in())).contains(" 200 ");
            client.send(get("/slow", ADA));
            Await.until(() -> one.requests().size() == 4);
            assertThat(api.load().inFlight(ONE)).isEqualTo(4);

            api.setAudience(new UserId("ben"));
            assertThat(client.reply().status()).isEqualTo(403);
            assertThat(stream.readToEnd()).isEmpty();
            assertThat(EchoSocket.read(socket.in()).opcode()).as("close").isEqualTo(8);
            bens.send(EchoSocket.frame(0x81, new byte[] {'a'}, true));
            assertThat(EchoSocket.read(bens.in()).opcode()).as("text").isOne();
        }
    }
}
