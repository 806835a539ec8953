package org.carrel.feature.alerts;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.carrel.base.json.Json;
import org.carrel.cluster.view.OtherNode;
import org.carrel.domain.node.Metadata;
import org.carrel.support.FakeAgent;
import org.carrel.support.MemoryDisk;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.carrel.support.TestMembers;
import org.junit.jupiter.api.Test;

class WebhookTest {
    private final FakeAgent agent = FakeAgent.withApps();
    private final List<String> posted = new CopyOnWriteArrayList<>();

    /// The server responds with 503 at first, so the message must be sent again.
    @Test
    void a_webhook_receives_a_message_that_chat_services_can_display() throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/hook", exchange -> {
            posted.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.sendResponseHeaders(posted.size() == 1 ? 503 : 204, -1);
            exchange.close();
        });
        server.start();
        URI hook = URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/hook");
        Instant now = FakeAgent.NOW.plus(NodeOutageDetector.MIN_OUTAGE);
        var recipient = new Recipient("hook", hook.toString(), false, new Webhook(hook, WebhookFormat.of(hook)));
        var poll = new AlertPoller.Result(List.of(), true);
        try {
            var notifier = new AlertNotifier(
                    FakeAgent.NODE, hook, Stores.on(new MemoryDisk(), new TestClock()), List.of(recipient), now);
            agent.putMember(TestMembers.node(2, OtherNode.State.UP, 1, Metadata.NONE));
            notifier.update(poll, agent.current(), now);
            agent.putMember(TestMembers.unreachable(2, FakeAgent.NOW));
            for (int minute = 0; minute < 3; minute++)
                notifier.update(poll, agent.current(), now.plusSeconds(60L * minute));
            assertThat(posted).hasSize(2);
            assertThat(posted.getLast())
                    .contains("\"text\":\"Carrel: n2 has not responded since 2026-11-22T10:00:00Z.")
                    .contains("carrel forget n2")
                    .contains("\"event\":\"node-silent\"");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void google_chat_gets_only_the_text_and_teams_gets_a_card() {
        assertThat(bodyFor("https://chat.googleapis.com/v1/spaces/x")).hasToString("{\"text\":\"down\"}");
        JsonNode teams = bodyFor("https://x.environment.api.powerplatform.com:443/x");
        assertThat(teams.at("/attachments/0/content/type").asText()).isEqualTo("AdaptiveCard");
        assertThat(teams.at("/attachments/0/content/body/0/text").asText()).isEqualTo("down");
        assertThat(teams.at("/node").asText()).isEqualTo("n2");
    }

    /// Returns the request body for the URL without sending a request.
    private static JsonNode bodyFor(String url) {
        URI hook = URI.create(url);
        return Json.tree(new Webhook(hook, WebhookFormat.of(hook))
                .body(new Notification("subject", "down", "node-silent", "n2", Map.of())));
    }
}
