package org.carrel.feature.pools.inside;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.carrel.feature.pools.model.MachineOrder;
import org.carrel.feature.pools.model.Ownership;
import org.carrel.feature.pools.model.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.service.OrderKey;
import org.carrel.feature.pools.service.OrderWords;
import org.carrel.feature.pools.service.OrderWords.Asked;
import org.carrel.support.Await;
import org.carrel.support.FreePort;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What an agent inside a machine heeds, and what outlives it. The machine itself is a small web server.
class OwnershipKeeperTest {
    private static final SlotToken HERE = SlotToken.parse("carrel-lab-1-7-1").orElseThrow();
    private static final SlotToken ELSEWHERE =
            SlotToken.parse("carrel-lab-2-7-1").orElseThrow();
    private static final MachineOrder CLAIM = new MachineOrder.Claim(new UserId("ada"));

    private final TestClock time = new TestClock();
    private final OrderKey key = new OrderKey(new byte[OrderKey.SEED_BYTES]);
    private HttpServer web;
    private int port;
    private OwnershipKeeper inside;
    private volatile Optional<SpotNotice> notice = Optional.empty();

    @TempDir
    Path disk;

    @BeforeEach
    void begin() throws Exception {
        web = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        web.createContext("/", exchange -> {
            exchange.sendResponseHeaders(302, -1);
            exchange.close();
        });
        web.start();
        port = FreePort.next();
        boot("first");
        Await.until("it is ready", Duration.ofMinutes(1), () -> inside.whose() instanceof Ownership.Free);
    }

    private void boot(String boot) throws Exception {
        inside = OwnershipKeeper.open(
                new OwnershipKeeper.Site(HERE, key.open(), web.getAddress(), new Idle(), time, () -> {}),
                new OwnershipFile(disk),
                time.instant(),
                boot,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }

    @AfterEach
    void end() {
        inside.close();
        web.stop(0);
    }

    private final class Idle implements Load {
        @Override
        public boolean isDoomed() {
            return notice.filter(SpotNotice::isGiven).isPresent();
        }

        @Override
        public double cpuPercent() {
            return 0;
        }

        @Override
        public int connections(int port) {
            return 0;
        }
    }

    @Test
    void the_first_claim_counts_and_outlives_the_agent_and_the_machine_s_boots() throws Exception {
        assertThat(told(key, HERE, time.instant(), 1, CLAIM)).startsWith("200").contains("\"user\":\"ada\"");
        MachineOrder other = new MachineOrder.Claim(new UserId("ben"));
        assertThat(told(key, HERE, time.instant(), 1, other)).contains("\"whose\":\"held\",\"user\":\"ada\"");
        for (String boot : new String[] {"first", "second"}) {
            inside.close();
            boot(boot);
            assertThat(inside.whose()).isEqualTo(new Ownership.Held(new UserId("ada")));
        }
    }

    @Test
    void an_order_counts_only_when_it_is_a_manager_s_for_this_machine_and_new() throws Exception {
        Instant now = time.instant();
        byte[] stranger = new byte[OrderKey.SEED_BYTES];
        stranger[0] = 1;
        assertThat(told(new OrderKey(stranger), HERE, now, 1, CLAIM)).startsWith("403");
        assertThat(told(key, ELSEWHERE, now, 1, CLAIM)).startsWith("403");
        assertThat(told(key, HERE, now.minus(OrderWords.LIFE).minusSeconds(1), 1, CLAIM))
                .startsWith("403");
        byte[] words = OrderWords.bytes(Asked.of(HERE, now, 1, CLAIM, Optional.empty()));
        String signature = key.sign(words);
        words[words.length - 2]++;
        assertThat(told(words, signature)).startsWith("403");
        assertThat(told(words, "nonsense!")).startsWith("403");
        assertThat(inside.whose()).isEqualTo(new Ownership.Free());
    }

    @Test
    void a_manager_that_was_followed_by_another_hears_of_it() throws Exception {
        assertThat(told(key, HERE, time.instant(), 7, new MachineOrder.Ask())).startsWith("200");
        assertThat(told(key, HERE, time.instant(), 6, CLAIM)).startsWith("409").contains("\"epoch\":7");
        assertThat(inside.whose()).isEqualTo(new Ownership.Free());
    }

    /// IMDS of version 2, as EC2's user guide describes it
    @Test
    void a_machine_that_is_taken_back_is_nobody_s_any_more() throws Exception {
        AtomicBoolean isGiven = new AtomicBoolean();
        web.createContext("/latest/api/token", exchange -> {
            boolean isPut = exchange.getRequestMethod().equals("PUT");
            exchange.sendResponseHeaders(isPut ? 200 : 405, isPut ? 5 : -1);
            if (isPut) exchange.getResponseBody().write("proof".getBytes(StandardCharsets.US_ASCII));
            exchange.close();
        });
        web.createContext("/latest/meta-data/spot/instance-action", exchange -> {
            boolean isProved = "proof".equals(exchange.getRequestHeaders().getFirst("X-aws-ec2-metadata-token"));
            exchange.sendResponseHeaders(!isProved ? 401 : isGiven.get() ? 200 : 404, -1);
            exchange.close();
        });
        notice = Optional.of(
                new SpotNotice(URI.create("http://127.0.0.1:" + web.getAddress().getPort())));
        inside.beat();
        assertThat(inside.whose()).isEqualTo(new Ownership.Free());
        isGiven.set(true);
        inside.beat();
        assertThat(inside.whose()).isEqualTo(new Ownership.Retired());
    }

    private String told(OrderKey by, SlotToken to, Instant at, long epoch, MachineOrder machineOrder) throws Exception {
        byte[] words = OrderWords.bytes(Asked.of(to, at, epoch, machineOrder, Optional.empty()));
        return told(words, by.sign(words));
    }

    private String told(byte[] words, String signature) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> answer = client.send(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/order"))
                            .header(OrderWords.SIGNATURE, signature)
                            .timeout(Duration.ofMinutes(1))
                            .POST(BodyPublishers.ofByteArray(words))
                            .build(),
                    BodyHandlers.ofString(StandardCharsets.UTF_8));
            return answer.statusCode() + " " + answer.body();
        }
    }
}
