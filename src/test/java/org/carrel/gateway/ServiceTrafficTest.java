package org.carrel.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.domain.app.Service;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.SessionId;
import org.carrel.gateway.context.GatewayLimits;
import org.carrel.gateway.support.Backend;
import org.carrel.gateway.support.GatewayFixture;
import org.carrel.gateway.support.RawClient;
import org.carrel.gateway.support.RawClient.Reply;
import org.carrel.session.access.Admission.ProxyFailure;
import org.carrel.support.FreePort;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that requests to a service are distributed round-robin over its replicas.
class ServiceTrafficTest {
    private static final SessionId ONE = new SessionId("oneoneoneoneonea");
    private static final SessionId TWO = new SessionId("twotwotwotwotwot");

    private static String get(String host, String path, String... more) {
        return "GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\n" + String.join("", more) + "\r\n";
    }

    private static Backend respondingWith(String who) {
        return Backend.answering(
                seen -> "HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nContent-Length: 3\r\n\r\n" + who);
    }

    private static final String ADA = "Authorization: Bearer ada\r\n";

    @Test
    void replicas_take_turns_and_see_no_prefix() throws IOException {
        try (Backend one = respondingWith("one");
                Backend two = respondingWith("two");
                GatewayFixture stage = new GatewayFixture()
                        .withReplica(ONE, one.endpoint(), false)
                        .withReplica(TWO, two.endpoint(), false);
                RawClient client = stage.client()) {
            Map<String, Integer> answers = new HashMap<>();
            for (int i = 0; i < 10; i++) {
                Reply reply = client.exchange(get(stage.portal(), "/service/site/a?b=" + i, ADA));
                assertThat(reply.status()).isEqualTo(200);
                answers.merge(reply.body(), 1, Integer::sum);
            }
            assertThat(answers).isEqualTo(Map.of("one", 5, "two", 5));
            assertThat(one.last().line()).startsWith("GET /a?b=");
            assertThat(one.last().header("X-Forwarded-Prefix")).contains("/service/site");
            assertThat(one.last().header("X-Carrel-User")).contains("ada");
            assertThat(one.last().header("Authorization")).isEmpty();
        }
    }

    @Test
    void a_token_without_the_use_scope_does_not_identify_its_owner_to_a_service() throws IOException {
        for (boolean anonymous : new boolean[] {false, true})
            try (Backend one = respondingWith("one");
                    GatewayFixture stage = new GatewayFixture().withReplica(ONE, one.endpoint(), anonymous);
                    RawClient client = stage.client()) {
                client.exchange(get(stage.portal(), "/service/site/", "Authorization: Bearer prometheus\r\n"));
                assertThat(one.requests()).hasSize(anonymous ? 1 : 0);
                if (anonymous) assertThat(one.last().header("X-Carrel-User")).isEmpty();
            }
    }

    @Test
    void the_whole_request_goes_to_another_replica_if_one_refuses_the_connection() throws IOException {
        try (Backend two = Backend.echo();
                GatewayFixture stage = new GatewayFixture()
                        .withReplica(ONE, closedPort(), false)
                        .withReplica(TWO, two.endpoint(), false);
                RawClient client = stage.client()) {
            for (int i = 0; i < 6; i++) {
                Reply reply = client.exchange("POST /service/site/p HTTP/1.1\r\nHost: " + stage.portal() + "\r\n" + ADA
                        + "Content-Length: 5\r\n\r\nhello");
                assertThat(reply.status()).isEqualTo(200);
                assertThat(two.last().bodyText()).isEqualTo("hello");
            }
            assertThat(two.requests()).hasSize(6);
        }
    }

    @Test
    void a_post_sent_to_one_replica_is_not_retried_on_another() throws IOException {
        Backend.Script breaksOff = (request, in, out) -> false;
        try (Backend one = new Backend(breaksOff);
                Backend two = new Backend(breaksOff);
                GatewayFixture stage = new GatewayFixture()
                        .withReplica(ONE, one.endpoint(), false)
                        .withReplica(TWO, two.endpoint(), false);
                RawClient client = stage.client()) {
            Reply reply = client.exchange("POST /service/site/p HTTP/1.1\r\nHost: " + stage.portal() + "\r\n" + ADA
                    + "Content-Length: 0\r\n\r\n");
            assertThat(reply.status()).isEqualTo(502);
            assertThat(one.connections() + two.connections()).isEqualTo(1);
        }
    }

    @Test
    void an_idempotent_request_is_retried_on_another_replica_after_a_failure() throws IOException {
        AtomicInteger broken = new AtomicInteger();
        Backend.Script breaksOff = (request, in, out) -> {
            broken.incrementAndGet();
            return false;
        };
        try (Backend one = new Backend(breaksOff);
                Backend two = respondingWith("two");
                GatewayFixture stage = new GatewayFixture()
                        .withReplica(ONE, one.endpoint(), false)
                        .withReplica(TWO, two.endpoint(), false);
                RawClient client = stage.client()) {
            for (int i = 0; i < 6; i++)
                assertThat(client.exchange(get(stage.portal(), "/service/site/" + i, ADA))
                                .body())
                        .isEqualTo("two");
            assertThat(broken.get()).isPositive();
            assertThat(two.requests()).hasSize(6);
            int before = broken.get();
            for (int i = 0; i < 2; i++) {
                Reply post = client.exchange("POST /service/site/p HTTP/1.1\r\nHost: " + stage.portal() + "\r\n" + ADA
                        + "Content-Length: 5\r\n\r\nhello");
                assertThat(post.status()).isIn(200, 502);
                Reply body = client.exchange("GET /service/site/g HTTP/1.1\r\nHost: " + stage.portal() + "\r\n" + ADA
                        + "Content-Length: 5\r\n\r\nhello");
                assertThat(body.status()).isIn(200, 502);
            }
            assertThat(broken.get()).as("each was lost once and not repeated").isEqualTo(before + 2);
        }
    }

    @Test
    void returns_502_after_trying_each_failing_replica_once() throws IOException {
        Backend.Script breaksOff = (request, in, out) -> false;
        try (Backend one = new Backend(breaksOff);
                Backend two = new Backend(breaksOff);
                GatewayFixture stage = new GatewayFixture()
                        .withReplica(ONE, one.endpoint(), false)
                        .withReplica(TWO, two.endpoint(), false);
                RawClient client = stage.client()) {
            assertThat(client.exchange(get(stage.portal(), "/service/site/", ADA))
                            .status())
                    .isEqualTo(502);
            assertThat(stage.failedRequests().getLast().reason())
                    .isInstanceOfSatisfying(
                            ProxyFailure.Refused.class,
                            refusal -> assertThat(refusal.reason().text()).contains("failed to respond"));
            assertThat(one.connections() + two.connections()).isEqualTo(2);
        }
    }

    @Test
    @Tag("slow")
    void gives_up_on_a_replica_that_times_out_or_sends_a_malformed_response() throws IOException {
        GatewayLimits.Timeouts defaults = GatewayLimits.Timeouts.DEFAULT;
        GatewayLimits limits = new GatewayLimits(
                GatewayLimits.Sizes.DEFAULT,
                GatewayLimits.Counts.DEFAULT,
                new GatewayLimits.Timeouts(
                        defaults.head(),
                        defaults.body(),
                        defaults.keepAlive(),
                        defaults.connect(),
                        Duration.ofSeconds(4),
                        defaults.upstreamIdle(),
                        defaults.stall(),
                        defaults.ping(),
                        defaults.recheck()));
        Backend.Script unresponsive = (request, in, out) -> in.read() >= 0;
        try (Backend one = new Backend(unresponsive);
                Backend two = respondingWith("two");
                GatewayFixture stage = new GatewayFixture(GatewayFixture.settings(limits))
                        .withReplica(ONE, one.endpoint(), false)
                        .withReplica(TWO, two.endpoint(), false);
                RawClient client = stage.client().withLongTimeout()) {
            for (int i = 0; i < 2; i++)
                assertThat(client.exchange(get(stage.portal(), "/service/site/", ADA))
                                .body())
                        .isEqualTo("two");
            assertThat(one.requests()).isNotEmpty();
        }
        try (Backend one = Backend.answering(request -> "nonsense\r\n\r\n");
                Backend two = Backend.answering(request -> "nonsense\r\n\r\n");
                GatewayFixture stage = new GatewayFixture()
                        .withReplica(ONE, one.endpoint(), false)
                        .withReplica(TWO, two.endpoint(), false);
                RawClient client = stage.client()) {
            assertThat(client.exchange(get(stage.portal(), "/service/site/", ADA))
                            .status())
                    .isEqualTo(502);
            assertThat(one.connections() + two.connections()).isEqualTo(1);
        }
    }

    @Test
    void returns_503_if_no_replica_is_reachable() throws IOException {
        try (GatewayFixture stage = new GatewayFixture();
                RawClient client = stage.client()) {
            Reply none = client.exchange(get(stage.portal(), "/service/site/", ADA));
            assertThat(none.status()).isEqualTo(503);
            assertThat(none.header("Retry-After")).isPresent();
            stage.withReplica(ONE, closedPort(), false);
            stage.endAndShow(TWO);
            assertThat(client.exchange(get(stage.portal(), "/service/site/", ADA))
                            .status())
                    .isEqualTo(503);
            assertThat(client.exchange(get(stage.portal(), "/service/No/", ADA)).status())
                    .isEqualTo(404);
            assertThat(client.exchange(get(stage.portal(), "/service/site?x=1", ADA))
                            .header("Location"))
                    .contains("/service/site/?x=1");
        }
    }

    @Test
    void unauthenticated_requests_reach_only_anonymous_services_and_carry_no_user() throws IOException {
        try (Backend one = respondingWith("one");
                GatewayFixture stage = new GatewayFixture().withReplica(ONE, one.endpoint(), false);
                RawClient client = stage.client()) {
            assertThat(client.exchange(get(stage.portal(), "/service/site/")).status())
                    .isEqualTo(401);
            assertThat(stage.failedRequests().getLast().reason()).isInstanceOf(ProxyFailure.Unauthenticated.class);
            assertThat(one.requests()).isEmpty();
            stage.withReplica(ONE, one.endpoint(), true);
            assertThat(client.exchange(get(stage.portal(), "/service/site/", "X-Carrel-User: admin\r\n"))
                            .body())
                    .isEqualTo("one");
            assertThat(one.last().header("X-Carrel-User")).isEmpty();
        }
    }

    @Test
    void pages_on_the_portal_host_have_no_toolbar_and_are_sandboxed_unless_trusted() throws IOException {
        try (Backend one = respondingWith("one");
                GatewayFixture stage = new GatewayFixture().withReplica(ONE, one.endpoint(), true);
                RawClient client = stage.client()) {
            String page = "Sec-Fetch-Dest: document\r\nAccept: text/html\r\n";
            String bare = "127.0.0.1:" + stage.gateway().address().getPort();
            for (String host : List.of(stage.portal(), bare)) {
                Reply own = client.exchange(get(host, "/service/site/", page));
                assertThat(own.header("Content-Security-Policy").orElse(""))
                        .startsWith("sandbox ")
                        .doesNotContain("same-origin");
                assertThat(own.body()).isEqualTo("one");
            }
            stage.withSite(new Service(List.of(), true, List.of(), true));
            for (String host : List.of(stage.portal(), bare))
                assertThat(client.exchange(get(host, "/service/site/", page)).header("Content-Security-Policy"))
                        .isEmpty();
        }
    }

    /// Returns an endpoint on which nothing listens.
    private static Endpoint closedPort() throws IOException {
        return new Endpoint.Tcp(FreePort.next());
    }
}
