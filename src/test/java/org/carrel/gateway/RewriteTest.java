package org.carrel.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.gateway.support.GatewayFixture.ADA_SESSION;
import static org.carrel.gateway.support.GatewayFixture.BEN_SESSION;
import static org.carrel.gateway.support.GatewayFixture.GONE;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.http.Header;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.gateway.support.Backend;
import org.carrel.gateway.support.GatewayFixture;
import org.carrel.gateway.support.RawClient;
import org.carrel.gateway.support.RawClient.Reply;
import org.carrel.session.access.Admission.ProxyFailure;
import org.carrel.session.access.Admission.Verdict;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests how the gateway rewrites requests for apps and responses for browsers.
class RewriteTest {
    private static final ProxyRules KEPT = new ProxyRules(ProxyRules.Prefix.KEEP, ProxyRules.Host.LOCALHOST);

    private Backend backend;
    private GatewayFixture stage;

    @BeforeEach
    void open() throws IOException {
        backend = Backend.answering(request -> "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n"
                + request.header("Want").orElse("").replace("|", "\r\n") + "\r\n\r\n");
        stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
    }

    @AfterEach
    void close() throws IOException {
        stage.close();
        backend.close();
    }

    private void jupyter() {
        stage.with(ADA_SESSION, "ada", backend.endpoint(), KEPT, List.of(new Header("Authorization", "token secret")));
    }

    private Reply own(String path, String lines) throws IOException {
        return ask("GET " + path, stage.origin(ADA_SESSION), "Cookie: carrel_user=ada\r\n" + lines);
    }

    /// Sends a request in path mode, using the IP address as the host.
    private Reply path(String request, String lines) throws IOException {
        return ask(request, bare(), "Cookie: carrel_user=ada\r\n" + lines);
    }

    private String bare() {
        return "127.0.0.1:" + stage.gateway().address().getPort();
    }

    private Reply ask(String request, String host, String lines) throws IOException {
        try (RawClient client = stage.client()) {
            return client.exchange(request + " HTTP/1.1\r\nHost: " + host + "\r\n" + lines + "\r\n");
        }
    }

    @Test
    void carrels_cookies_never_reach_an_app() throws IOException {
        own("/", "Cookie: a=b; __Host-carrel_portal=secret; c=d; Carrel_x=secret\r\n");
        assertThat(backend.last().head()).contains("Cookie: a=b; c=d\r\n").doesNotContain("secret", "carrel_user");
        ask("GET /", stage.origin(ADA_SESSION), "Cookie: x=y; carrel_user=ada\r\n");
        assertThat(backend.last().header("Cookie")).contains("x=y");
    }

    @Test
    void only_the_gateway_sets_identity_and_forwarding_headers() throws IOException {
        own(
                "/",
                String.join(
                        "\r\n",
                        List.of(
                                "X-RStudio-Username: root",
                                "x-rstudio-username: root",
                                "X-Forwarded-For: 6.6.6.6",
                                "X-Forwarded-Host: evil",
                                "X-Forwarded-Proto: https",
                                "X-Forwarded-Uri: /root",
                                "X-Forwarded-Prefix: /root",
                                "X-Forwarded-User: root",
                                "Forwarded: for=6.6.6.6",
                                "X-Real-IP: 6.6.6.6",
                                "X-Carrel-User: root",
                                "X-Carrel-Groups: root",
                                "X-SP-UserId: root",
                                "Shiny-Server-Credentials: root",
                                "RStudio-Connect-Credentials: root",
                                "Posit-Connect-User-Session-Token: root",
                                "X-SP-UserGroups: root",
                                "Remote-User: root",
                                "X-Auth-Request-User: root",
                                "X-WEBAUTH-USER: root",
                                "X-RS-Server: root",
                                "Proxy: http://evil",
                                "X-Original-URL: /root",
                                "X-RS-CSRF-Token: needed",
                                "X-Other: kept",
                                "X-Request-Id: mine",
                                "")));
        String head = backend.last().head();
        assertThat(head).doesNotContain("root", "6.6.6.6", "evil", "https", "mine");
        assertThat(head)
                .contains(
                        "X-RS-CSRF-Token: needed\r\n",
                        "X-Other: kept\r\n",
                        "X-Forwarded-For: 127.0.0.1\r\n",
                        "X-Forwarded-Proto: http\r\n",
                        "X-Forwarded-Host: " + stage.origin(ADA_SESSION) + "\r\n",
                        "X-Carrel-User: ada\r\n",
                        "X-Carrel-Groups: staff,stats\r\n",
                        "X-SP-UserId: ada\r\n",
                        "Shiny-Server-Credentials: {\"user\":\"ada\",\"groups\":[\"staff\",\"stats\"]}\r\n",
                        "RStudio-Connect-Credentials: {\"user\":\"ada\",\"groups\":[\"staff\",\"stats\"]}\r\n",
                        "X-SP-UserGroups: STAFF,STATS\r\n",
                        "X-Request-Id: ");
    }

    @Test
    void drops_identity_headers_spelled_with_underscores() throws IOException {
        for (String name : List.of(
                "x_rstudio_username",
                "X-RStudio_Username",
                "X_Forwarded_For",
                "remote_user",
                "x_carrel-user",
                "shiny_server_credentials")) {
            own("/", name + ": root\r\n");
            assertThat(backend.last().head()).as(name).doesNotContain("root");
        }
        assertThat(own("/", "X-RStudio-Username : root\r\n").status()).isEqualTo(400);
    }

    @Test
    void forwards_the_apps_own_api_key_headers() throws IOException {
        String keys = "api_key: 1\r\nX-Auth-Token: 2\r\nx-api-key: 3\r\naccess_token: 4\r\n";
        own("/", keys);
        assertThat(backend.last().head()).contains(keys);
    }

    @Test
    void an_underscore_spelling_cannot_override_a_sessions_secret_header() throws IOException {
        stage.with(
                ADA_SESSION, "ada", backend.endpoint(), ProxyRules.PLAIN, List.of(new Header("X-Its-Secret", "true")));
        own("/", "x_its_secret: forged\r\n");
        assertThat(backend.last().head()).contains("X-Its-Secret: true").doesNotContain("forged");
    }

    @Test
    void does_not_forward_hop_by_hop_headers() throws IOException {
        own(
                "/",
                "Connection: X-Secret, keep-alive\r\nX-Secret: 1\r\nKeep-Alive: 5\r\nTE: trailers\r\n"
                        + "Proxy-Connection: keep-alive\r\nProxy-Authorization: Basic eDp5\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMA\r\n");
        assertThat(backend.last().head())
                .doesNotContain("X-Secret", "Keep-Alive", "TE:", "Proxy-", "Upgrade", "HTTP2", "Connection");
    }

    @Test
    void the_connection_header_cannot_remove_gateway_or_framing_headers() throws IOException {
        try (RawClient client = stage.client()) {
            Reply reply = client.exchange("POST / HTTP/1.1\r\nHost: " + stage.origin(ADA_SESSION)
                    + "\r\nCookie: carrel_user=ada\r\nConnection: X-Forwarded-For, X-Carrel-User, Content-Length, Host, close\r\n"
                    + "Content-Length: 5\r\n\r\nhello");
            assertThat(reply.status()).isEqualTo(200);
        }
        assertThat(backend.last().head())
                .contains("X-Forwarded-For: 127.0.0.1", "X-Carrel-User: ada", "Content-Length: 5", "Host: ");
        assertThat(backend.last().bodyText()).isEqualTo("hello");
    }

    @Test
    void replaces_the_authorization_header_with_the_sessions_secret() throws IOException {
        jupyter();
        ask("GET /s/" + ADA_SESSION + "/api", stage.origin(ADA_SESSION), "Authorization: Bearer ada\r\n");
        assertThat(backend.last().head())
                .contains("Authorization: token secret\r\n")
                .doesNotContain("Bearer");
        own("/s/" + ADA_SESSION + "/api", "Authorization: token forged\r\n");
        assertThat(backend.last().head())
                .contains("Authorization: token secret\r\n")
                .doesNotContain("forged");
    }

    @Test
    void strips_carrel_tokens_even_if_they_were_not_used_for_authentication() throws IOException {
        for (String token : List.of("Bearer carrel_secret", "carrel_secret", "bearer  carrel_secret")) {
            own("/", "Authorization: " + token + "\r\n");
            assertThat(backend.last().head()).as(token).doesNotContain("secret");
        }
        own("/", "Authorization: Basic eDp5\r\n");
        assertThat(backend.last().header("Authorization")).contains("Basic eDp5");
    }

    @Test
    void redirects_to_the_prefix_on_the_session_origin_if_the_app_requires_it() throws IOException {
        jupyter();
        Reply reply = own("/tree?x=1", "");
        assertThat(reply.status()).isEqualTo(302);
        assertThat(reply.header("Location")).contains("/s/" + ADA_SESSION + "/tree?x=1");
        own("/s/" + ADA_SESSION + "/tree?x=1", "");
        assertThat(backend.last().line()).isEqualTo("GET /s/" + ADA_SESSION + "/tree?x=1 HTTP/1.1");
        assertThat(backend.last().header("Host")).contains("localhost");
    }

    @Test
    void path_mode_strips_the_prefix_and_sends_it_in_a_header() throws IOException {
        path("GET /s/" + ADA_SESSION + "/a%2fb?c", "");
        assertThat(backend.last().line()).isEqualTo("GET /a%2fb?c HTTP/1.1");
        assertThat(backend.last().header("X-Forwarded-Prefix")).contains("/s/" + ADA_SESSION);
        assertThat(path("GET /s/" + ADA_SESSION, "").header("Location")).contains("/s/" + ADA_SESSION + "/");
    }

    @Test
    void path_mode_rewrites_the_cookies_and_redirects_of_an_app() throws IOException {
        Reply reply = path(
                "GET /s/" + ADA_SESSION + "/",
                "Want: Set-Cookie: a=b; Path=/|Set-Cookie: carrel_user=evil|Set-Cookie: d=e; Domain=127.0.0.1|Location: /login|X-A: b\r\n");
        assertThat(reply.head())
                .contains(
                        "Set-Cookie: a=b; Path=/s/" + ADA_SESSION + "/\r\n",
                        "Set-Cookie: d=e\r\n",
                        "Location: /s/" + ADA_SESSION + "/login\r\n",
                        "X-A: b\r\n")
                .doesNotContain("evil", "Domain");
    }

    @Test
    void path_mode_drops_response_headers_that_affect_the_whole_origin() throws IOException {
        String want =
                "Want: Service-Worker-Allowed: /|Clear-Site-Data: *|Strict-Transport-Security: x|Alt-Svc: x|NEL: x"
                        + "|Report-To: x|Access-Control-Allow-Origin: *|Keep-Alive: x|X-A: b\r\n";
        String head = path("GET /s/" + ADA_SESSION + "/", want).head();
        assertThat(head)
                .contains("X-A: b")
                .doesNotContain(
                        "Service-Worker",
                        "Clear-Site",
                        "Strict",
                        "Alt-Svc",
                        "NEL",
                        "Report-To",
                        "Access-Control",
                        "Keep-Alive");
        assertThat(own("/", want).head()).contains("Service-Worker-Allowed").doesNotContain("Clear-Site-Data");
        assertThat(ask("GET /sw.js", bare(), "Service-Worker: script\r\n").status())
                .isEqualTo(403);
    }

    @Test
    void unsafe_requests_of_other_sites_are_refused() throws IOException {
        String post = "POST /s/" + ADA_SESSION + "/";
        String empty = "Content-Length: 0\r\n";
        assertThat(path(post, empty + "Origin: http://" + bare() + "\r\n").status())
                .isEqualTo(200);
        assertThat(path(post, empty + "Origin: http://evil.example\r\n").status())
                .isEqualTo(403);
        assertThat(path(post, empty + "Origin: null\r\n").status()).isEqualTo(403);
        assertThat(path(post, empty + "Origin: null\r\nSec-Fetch-Site: cross-site\r\n")
                        .status())
                .isEqualTo(403);
        assertThat(path(post, empty + "Sec-Fetch-Site: cross-site\r\n").status())
                .isEqualTo(403);
        assertThat(path(post, empty + "Sec-Fetch-Site: same-site\r\n").status()).isEqualTo(403);
        assertThat(ask(
                                "POST /",
                                stage.origin(ADA_SESSION),
                                "Cookie: carrel_user=ada\r\n" + empty + "Origin: http://sibling.localhost\r\n")
                        .status())
                .as("a sibling is another origin")
                .isEqualTo(403);
        assertThat(backend.requests()).hasSize(1);
    }

    @Test
    void accepts_a_same_origin_post_with_a_null_origin() throws IOException {
        String own = "Content-Length: 0\r\nOrigin: null\r\nSec-Fetch-Site: same-origin\r\n";
        assertThat(path("POST /s/" + ADA_SESSION + "/", own).status()).isEqualTo(200);
    }

    @Test
    void forwards_unescaped_characters_in_a_query() throws IOException {
        own("/?p=C:\\data&q={\"a\":<1>}", "");
        assertThat(backend.last().line()).isEqualTo("GET /?p=C:\\data&q={\"a\":<1>} HTTP/1.1");
    }

    @Test
    void a_request_that_cannot_be_forwarded_gets_an_error_page() throws IOException {
        assertThat(ask("GET /", stage.origin(ADA_SESSION), "").status()).isEqualTo(401);
        assertThat(ask("GET /", stage.origin(GONE), "Cookie: carrel_user=ada\r\n")
                        .status())
                .isEqualTo(410);
        assertThat(stage.failedRequests().get(0).reason()).isInstanceOf(ProxyFailure.Unauthenticated.class);
        assertThat(stage.failedRequests().get(1).reason()).isInstanceOf(Verdict.Gone.class);
        assertThat(ask("GET /.carrel/bar.js", stage.origin(ADA_SESSION), "").body())
                .isEqualTo("beside /bar.js\n");
        assertThat(backend.connections()).isZero();
    }

    // ---- apps to which the gateway signs in on the user's behalf

    private static final ProxyRules SIGNED_ON = new ProxyRules(
            ProxyRules.Prefix.STRIP,
            ProxyRules.Host.PUBLIC,
            Optional.empty(),
            Set.of("user-id", "rs-csrf-token"),
            Optional.of(new ProxyRules.Polls(Set.of("/events/get_events"), "X-Refresh-Creds", "0")),
            Optional.of("X-RStudio-Root-Path"),
            Optional.of("/auth-sign-out"));

    private void signedOn() {
        stage.with(
                ADA_SESSION,
                "ada",
                backend.endpoint(),
                SIGNED_ON,
                List.of(new Header("Cookie", "user-id=signed; rs-csrf-token=made")));
    }

    @Test
    void browsers_can_neither_send_nor_receive_the_apps_sign_in_cookies() throws IOException {
        signedOn();
        own("/", "Cookie: user-id=forged; a=b; USER-ID=forged; rs-csrf-token=forged\r\nCookie: c=d\r\n");
        assertThat(backend.last().head())
                .contains("\r\nCookie: user-id=signed; rs-csrf-token=made; a=b; c=d\r\n")
                .doesNotContain("forged", "carrel_user")
                .containsOnlyOnce("Cookie:");
        Reply reply =
                own("/", "Want: Set-Cookie: user-id=fresh; Path=/|Set-Cookie: port-token=p; Path=/; HttpOnly\r\n");
        assertThat(reply.head()).doesNotContain("user-id").contains("port-token=p");
    }

    @Test
    void only_the_gateway_sets_the_root_path_header() throws IOException {
        signedOn();
        own("/", "X-RStudio-Root-Path: /evil\r\n");
        assertThat(backend.last().header("X-RStudio-Root-Path")).contains("/");
        path("GET /s/" + ADA_SESSION + "/", "X-RStudio-Root-Path: /evil\r\n");
        assertThat(backend.last().header("X-RStudio-Root-Path")).contains("/s/" + ADA_SESSION);
    }

    @Test
    void background_polls_do_not_count_as_activity() throws IOException {
        signedOn();
        post("/events/get_events", "");
        post("/events/get_events?x=1", "");
        post("/rpc/any", "X-Refresh-Creds: 0\r\n");
        assertThat(stage.input()).isZero();
        post("/rpc/any", "X-Refresh-Creds: 1\r\n");
        post("/events/get_events/not", "");
        assertThat(stage.input()).isEqualTo(10);
    }

    @Test
    void the_apps_sign_out_path_leads_to_carrels_sign_out() throws IOException {
        signedOn();
        asked("/auth-sign-out", "");
        assertThat(stage.failedRequests())
                .last()
                .extracting(GatewayFixture.FailedRequest::reason)
                .isEqualTo(new ProxyFailure.SigningOut());
        assertThat(backend.connections()).isZero();
        own("/auth-sign-out", "");
        assertThat(backend.connections())
                .as("a page that only asks for it signs nobody out")
                .isOne();
    }

    @Test
    void a_sign_in_link_of_an_open_page_does_not_load_the_app_a_second_time() throws IOException {
        signedOn();
        own("/auth-sign-in", "");
        own("/?carrel-signed-in", "");
        path("GET /s/" + ADA_SESSION + "/auth-sign-in", "");
        assertThat(stage.failedRequests())
                .extracting(GatewayFixture.FailedRequest::reason)
                .hasSize(3)
                .containsOnly(new ProxyFailure.SignedInAgain());
        assertThat(backend.connections()).isZero();
        own("/auth-sign-in?appUri=%2F", "");
        assertThat(backend.connections())
                .as("the app has rejected the credential")
                .isOne();
    }

    private void post(String path, String lines) throws IOException {
        assertThat(asked(path, lines).status()).isEqualTo(200);
    }

    private Reply asked(String path, String lines) throws IOException {
        try (RawClient client = stage.client()) {
            return client.exchange("POST " + path + " HTTP/1.1\r\nHost: " + stage.origin(ADA_SESSION)
                    + "\r\nCookie: carrel_user=ada\r\n" + lines + "Content-Length: 5\r\n\r\nhello");
        }
    }

    @Test
    void an_expired_app_credential_is_requested_again() throws IOException {
        stage.with(ADA_SESSION, "ada", backend, List.of(new Header("X-Proof", "1")), Duration.ofDays(1));
        own("/", "");
        own("/", "");
        int kept = stage.admissions();
        stage.with(BEN_SESSION, "ben", backend, List.of(new Header("X-Proof", "1")), Duration.ZERO);
        for (int i = 0; i < 3; i++) ask("GET /", stage.origin(BEN_SESSION), "Cookie: carrel_user=ben\r\n");
        assertThat(stage.admissions() - kept).isEqualTo(3);
        assertThat(kept).isLessThanOrEqualTo(2);
    }
}
