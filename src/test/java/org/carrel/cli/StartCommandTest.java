package org.carrel.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.carrel.main.Main;
import org.carrel.support.Await;
import org.carrel.support.ChildJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs `carrel start` as a process, against a server that is always full.
@Tag("slow")
class StartCommandTest {
    private static final String WAITING =
            "{\"type\": \"urn:carrel:in-line\", \"title\": \"busy\", \"status\": 503, \"ticket\": \"t\"}";
    private static final int TERMINATED = 143;

    @Test
    void an_interrupted_command_leaves_the_queue() throws Exception {
        List<String> requests = new CopyOnWriteArrayList<>();
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/", exchange -> {
            requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
            if (exchange.getRequestMethod().equals("POST")) {
                exchange.getResponseHeaders().add("Content-Type", "application/problem+json");
                exchange.sendResponseHeaders(503, 0);
                exchange.getResponseBody().write(WAITING.getBytes(StandardCharsets.UTF_8));
            } else exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        String address = "http://127.0.0.1:" + server.getAddress().getPort();
        Process command = ChildJvm.start(
                Main.class, Map.of("CARREL_TOKEN", "token"), "start", "lab", "--queue", "--url", address);
        try {
            Await.until("the command waits", Duration.ofMinutes(2), () -> requests.size() >= 2 || !command.isAlive());
            // Java handles SIGTERM like Ctrl-C, which a background process ignores.
            command.destroy();
            assertThat(command.waitFor()).isEqualTo(TERMINATED);
            assertThat(requests).endsWith("DELETE /api/v1/tickets/lab/default/t");
        } finally {
            command.destroyForcibly();
            server.stop(0);
        }
    }
}
