package org.carrel.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.gateway.support.GatewayFixture.ADA_SESSION;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.gateway.support.Backend;
import org.carrel.gateway.support.GatewayFixture;
import org.carrel.gateway.support.LoopMeter;
import org.carrel.gateway.support.RawClient;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests response bodies that go through `SplicePipe`, whose single pipe is shared by all connections of an event loop.
@ParameterizedClass
@ValueSource(strings = {"unix", "tcp"})
class LargeResponsesTest {
    private static final int BYTES = (6 << 20) + 1234;
    private static final int SLOW = 8 * 1024;

    @Parameter
    String socket;

    private Backend backend;
    private GatewayFixture stage;

    /// Starts a backend that responds to `/7` with random bytes from seed 7. `/7/more` adds excess bytes, and
    /// `/7/less` sends only half.
    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        backend = new Backend((request, _, out) -> {
            String[] path = request.line().split(" ")[1].split("/");
            String how = path.length > 2 ? path[2] : "";
            int length = how.equals("more") ? BYTES + 100_000 : how.equals("less") ? BYTES / 2 : BYTES;
            out.write(("HTTP/1.1 200 OK\r\nContent-Length: " + BYTES + "\r\n\r\n").getBytes(ISO_8859_1));
            out.write(Arrays.copyOf(bytesOf(Integer.parseInt(path[1])), length));
            return length >= BYTES;
        });
        var endpoint = socket.equals("unix") ? backend.alsoOn(directory.resolve("s")) : backend.endpoint();
        stage = new GatewayFixture().with(ADA_SESSION, "ada", endpoint, ProxyRules.PLAIN, List.of());
    }

    @AfterEach
    void close() throws IOException {
        stage.close();
        backend.close();
    }

    @Test
    void concurrent_fast_and_slow_clients_get_their_own_bytes_while_others_disconnect() throws Exception {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<?>> all = new ArrayList<>();
            for (int i = 0; i < 9; i++) {
                int seed = i;
                all.add(threads.submit(() -> {
                    try (RawClient client = seed % 3 == 0 ? stage.client() : slowClient()) {
                        assertWhole(client.send(stage.get("/" + seed)), seed);
                        client.send(stage.get("/" + (seed + 100)));
                        if (seed % 3 < 2) assertWhole(client, seed + 100);
                        else {
                            client.read(BYTES / 8);
                            client.abort();
                        }
                    }
                    return seed;
                }));
            }
            for (Future<?> each : all) each.get();
        }
    }

    @Test
    void bytes_beyond_the_content_length_are_discarded() throws IOException {
        try (RawClient client = stage.client()) {
            client.send(stage.get("/1/more") + stage.get("/2"));
            assertWhole(client, 1);
            assertWhole(client, 2);
        }
    }

    @Test
    void a_truncated_response_closes_the_connection() throws IOException {
        try (RawClient client = stage.client()) {
            Backend.head(client.send(stage.get("/1/less")).in());
            byte[] came = client.in().readAllBytes();
            assertThat(came.length).isLessThanOrEqualTo(BYTES / 2);
            assertThat(Arrays.mismatch(came, bytesOf(1))).isEqualTo(came.length);
        }
    }

    @Test
    void counts_all_bytes_of_a_large_response() throws IOException {
        try (RawClient client = stage.client()) {
            int head = assertWhole(client.send(stage.get("/1")), 1).length();
            Await.until(() -> stage.metrics().bytesToClients() == head + BYTES);
        }
    }

    @Test
    @Needs({Thing.ROOT, Thing.STRACE})
    void transfers_a_large_response_with_splice() throws Exception {
        try (RawClient client = stage.client()) {
            assertThat(LoopMeter.systemCalls(2, () -> assertWhole(client.send(stage.get("/1")), 1)))
                    .containsKey("splice");
        }
    }

    private RawClient slowClient() throws IOException {
        return new RawClient(stage.gateway().address(), SLOW);
    }

    /// Asserts that the complete response arrives, and returns its status line and headers.
    private static String assertWhole(RawClient client, int seed) throws IOException {
        String head = Backend.head(client.in());
        assertThat(head).startsWith("HTTP/1.1 200 ");
        assertThat(Arrays.mismatch(client.in().readNBytes(BYTES), bytesOf(seed)))
                .as("the first wrong byte")
                .isEqualTo(-1);
        return head;
    }

    private static byte[] bytesOf(int seed) {
        byte[] bytes = new byte[BYTES];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }
}
