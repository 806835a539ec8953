package org.carrel.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.gateway.support.GatewayFixture.ADA_SESSION;

import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.carrel.gateway.support.Backend;
import org.carrel.gateway.support.EchoSocket;
import org.carrel.gateway.support.GatewayFixture;
import org.carrel.gateway.support.RawClient;
import org.carrel.support.LeakedBuffers;
import org.junit.jupiter.api.Test;

/// Tests that clients which disconnect at any stage of a request leak no resources. Use `-Dcarrel.vanish=10000` for
/// more clients.
class ClientDisconnectTest {
    private static final int CLIENTS = Integer.getInteger("carrel.vanish", 1000);

    @Test
    void clients_that_disconnect_at_any_stage_leak_no_resources() throws Exception {
        EchoSocket echo = new EchoSocket();
        Backend.Script script = (request, in, out) -> {
            if (request.head().contains("Upgrade: websocket")) return echo.answer(request, in, out);
            if (request.head().contains("/slow")) TimeUnit.MILLISECONDS.sleep(50);
            byte[] body = new byte[request.head().contains("/large") ? 1 << 20 : 100];
            out.write(("HTTP/1.1 200 OK\r\nContent-Length: " + body.length + "\r\n\r\n").getBytes(ISO_8859_1));
            out.write(body);
            return true;
        };
        try (Backend backend = new Backend(script);
                GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend)) {
            run(stage, 100, new Random(1));
            settle(stage, backend);
            long files = openFiles();
            long memory = stage.gateway().pooledBytes();
            run(stage, CLIENTS, new Random(20261122));
            settle(stage, backend);
            assertThat(openFiles()).as("open files").isLessThanOrEqualTo(files + 8);
            assertThat(stage.gateway().pooledBytes()).as("pooled memory").isLessThanOrEqualTo(memory + (16L << 20));
            assertThat(stage.longConnections()).isZero();
            assertThat(stage.metrics().openWebSockets()).isZero();
            assertThat(stage.metrics().openConnections()).isZero();
        }
        assertThat(LeakedBuffers.findLeaks()).as("leaked buffers").isEmpty();
    }

    /// Waits until all connections are closed. Idle connections to the app are closed explicitly, because they
    /// would otherwise stay until they expire.
    private static void settle(GatewayFixture stage, Backend backend) {
        Await.until(() -> stage.gateway().connections() == 0);
        Await.untilStable(() -> (int) backend.openConnections());
        stage.gateway().closeIdle();
        Await.until(() -> backend.openConnections() == 0);
    }

    private static void run(GatewayFixture stage, int clients, Random random) throws Exception {
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            int how = random.nextInt(9);
            boolean orderly = random.nextBoolean();
            threads.add(Thread.ofVirtual().start(() -> vanish(stage, how, orderly)));
            if (threads.size() % 200 == 0) for (Thread thread : threads) thread.join();
        }
        for (Thread thread : threads) thread.join();
    }

    private static void vanish(GatewayFixture stage, int how, boolean orderly) {
        String post = stage.get("/p").replace("GET", "POST").replace("Cookie", "%s\r\nCookie");
        String page = "POST /x HTTP/1.1\r\nHost: " + stage.portal() + "\r\nContent-Length: 50\r\n\r\nhalf";
        String upgrade = stage.get("/ws")
                .replace(
                        "Cookie",
                        "Origin: http://" + stage.origin(ADA_SESSION)
                                + "\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nCookie");
        try (RawClient client = stage.client()) {
            switch (how) {
                case 0 -> client.send(stage.get("/").substring(0, 40));
                case 1 -> client.send(stage.get("/slow"));
                case 2 -> client.send(post.formatted("Content-Length: 100000") + "x".repeat(5000));
                case 3 -> client.send(post.formatted("Transfer-Encoding: chunked") + "5\r\nhe");
                case 4 -> client.send(stage.get("/large")).read(1000);
                case 5 -> client.send(upgrade);
                case 6 -> client.send(upgrade).read(30);
                case 7 -> client.send(page);
                default -> {
                    client.send(upgrade);
                    Backend.head(client.in());
                    client.send(EchoSocket.frame(0x82, new byte[2000], true));
                    client.send(new byte[] {(byte) 0x82, (byte) 0xfe, 5});
                }
            }
            if (!orderly) client.abort();
        } catch (IOException gone) {
            // A broken connection is expected here.
        }
    }

    private static long openFiles() {
        String[] files = new File("/proc/self/fd").list();
        return files == null ? 0 : files.length;
    }
}
