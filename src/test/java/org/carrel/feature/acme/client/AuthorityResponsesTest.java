package org.carrel.feature.acme.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.base.http.client.OutboundHttp;
import org.carrel.cluster.trust.ServerKey;
import org.carrel.feature.acme.AcmeSettings;
import org.carrel.feature.acme.OrderException;
import org.carrel.support.ConnectProxy;
import org.carrel.support.PemFiles;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the responses that pebble never sends. They follow the examples in RFC 8555.
class AuthorityResponsesTest {
    private static final String RETRY_AFTER = "Fri, 01 Jan 2100 00:00:00 GMT";
    private static final Instant RETRY_TIME = Instant.parse("2100-01-01T00:00:00Z");

    private record Reply(int status, String json) {}

    private final Map<String, Reply> replies = new ConcurrentHashMap<>();
    private PemFiles files;
    private HttpsServer server;
    private String url;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        files = PemFiles.make(directory, "authority");
        server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(files.serverContext()));
        url = "https://127.0.0.1:" + server.getAddress().getPort();
        server.createContext("/", exchange -> {
            try (exchange) {
                Reply reply = replies.get(exchange.getRequestURI().getPath());
                var headers = exchange.getResponseHeaders();
                headers.add("Content-Type", reply.status() == 429 ? "application/problem+json" : "application/json");
                headers.add("Replay-Nonce", "abcd");
                headers.add("Location", url + exchange.getRequestURI());
                headers.add("Retry-After", RETRY_AFTER);
                exchange.sendResponseHeaders(reply.status(), 0);
                exchange.getResponseBody()
                        .write(reply.json()
                                .replace('\'', '"')
                                .replace("URL", url)
                                .getBytes(StandardCharsets.UTF_8));
            }
        });
        server.start();
        replies.put("/", new Reply(200, "{'newAccount': 'URL/account', 'newOrder': 'URL/order'}"));
        replies.put("/account", new Reply(201, "{'status': 'valid'}"));
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void a_rate_limit_gives_the_time_of_the_next_order() throws Exception {
        replies.put(
                "/account",
                new Reply(429, "{'type': 'urn:ietf:params:acme:error:rateLimited', 'detail': 'too\\nmany'}"));
        OrderException failure = order(url, Map.of());
        assertThat(failure).hasMessageEndingWith(": too many. Wait until the rate limit ends");
        assertThat(failure.retryAfter()).contains(RETRY_TIME);
    }

    @Test
    void an_outage_gives_the_time_of_the_next_order() throws Exception {
        replies.put("/", new Reply(503, ""));
        OrderException failure = order(url, Map.of());
        assertThat(failure).hasMessageContaining("HTTP 503");
        assertThat(failure.retryAfter()).contains(RETRY_TIME);
    }

    @Test
    void an_order_that_would_take_too_long_is_given_up() throws Exception {
        replies.put("/order", new Reply(201, "{'status': 'processing', 'authorizations': []}"));
        assertThat(order(url, Map.of())).hasMessageContaining("more than 5 minutes");
    }

    @Test
    void a_name_that_was_not_ordered_is_not_validated() throws Exception {
        replies.put("/order", new Reply(201, "{'status': 'pending', 'authorizations': ['URL/name']}"));
        replies.put(
                "/name",
                new Reply(200, "{'status': 'pending', 'identifier': {'type': 'dns', 'value': 'other.example'}}"));
        assertThat(order(url, Map.of())).hasMessageContaining("other.example, which was not ordered");
    }

    @Test
    void a_plain_http_link_is_not_followed() throws Exception {
        replies.put("/", new Reply(200, "{'newAccount': '" + url.replace("https", "http") + "'}"));
        assertThat(order(url, Map.of())).hasMessageContaining("does not use HTTPS");
    }

    @Test
    void a_web_page_in_place_of_the_directory_is_explained() throws Exception {
        replies.put("/", new Reply(200, "<html>"));
        assertThat(order(url, Map.of())).hasMessageContaining("is the URL of an ACME directory");
    }

    @Test
    void requests_use_the_proxy_of_the_environment() throws Exception {
        replies.put("/", new Reply(503, ""));
        try (ConnectProxy proxy = new ConnectProxy()) {
            assertThat(order(url.replace("127.0.0.1", "ca.localhost"), Map.of("https_proxy", proxy.url())))
                    .hasMessageContaining("HTTP 503");
            assertThat(proxy.heads().getFirst()).startsWith("CONNECT ca.localhost:");
        }
    }

    @Test
    void missing_renewal_information_differs_from_an_outage() throws Exception {
        var certificate = ServerKey.certificates(files.certificate()).getFirst();
        assertThat(client(url, Map.of()).renewalWindow(certificate)).isEmpty();
        replies.put("/", new Reply(503, ""));
        assertThat(catchThrowableOfType(
                        IOException.class, () -> client(url, Map.of()).renewalWindow(certificate)))
                .hasMessageContaining("HTTP 503");
    }

    private AcmeClient client(String base, Map<String, String> environment) {
        AcmeSettings settings = new AcmeSettings(
                List.of("r.lab.example"),
                URI.create(base + "/"),
                Optional.empty(),
                Optional.of(files.certificate()),
                Optional.empty(),
                Optional.empty());
        return new AcmeClient(settings, new OutboundHttp(settings.caFile(), environment));
    }

    private OrderException order(String base, Map<String, String> environment) throws Exception {
        KeyPairGenerator keys = KeyPairGenerator.getInstance("EC");
        keys.initialize(256);
        AcmeClient client = client(base, environment);
        return catchThrowableOfType(
                OrderException.class, () -> client.order(keys.generateKeyPair(), List.of("r.lab.example"), _ -> {}));
    }
}
