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
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.MachineOrder;
import org.carrel.feature.pools.model.Ownership;
import org.carrel.feature.pools.service.MachineAgentProtocol;
import org.carrel.feature.pools.service.MachineAgentProtocol.OrderRequest;
import org.carrel.feature.pools.service.OrderKey;
import org.carrel.support.Await;
import org.carrel.support.FreePort;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests which orders the agent on a cloud instance accepts, and which state survives a restart. A small web server
/// stands in for the instance.
class PoolMachineAgentServerTest {
    private static final SlotToken HERE = SlotToken.parse("carrel-lab-1-7-1").orElseThrow();
    private static final SlotToken ELSEWHERE =
            SlotToken.parse("carrel-lab-2-7-1").orElseThrow();
    private static final MachineOrder CLAIM = new MachineOrder.Claim(new UserId("ada"));

    private final TestClock time = new TestClock();
    private final OrderKey key = new OrderKey(new byte[OrderKey.SEED_BYTES]);
    private HttpServer web;
    private int port;
    private PoolMachineAgentServer keeper;
    private volatile Optional<SpotNotice> notice = Optional.empty();

    @TempDir
    Path disk;

    @BeforeEach
    void setUp() throws Exception {
        web = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        web.createContext("/", exchange -> {
            exchange.sendResponseHeaders(302, -1);
            exchange.close();
        });
        web.start();
        port = FreePort.next();
        boot("first");
        Await.until("it is ready", Duration.ofMinutes(1), () -> keeper.ownership() instanceof Ownership.Free);
    }

    private void boot(String boot) throws Exception {
        keeper = PoolMachineAgentServer.open(
                new PoolMachineAgentServer.Environment(
                        HERE, key.publicKey(), web.getAddress(), new Idle(), time, () -> {}),
                new OwnershipFile(disk),
                time.instant(),
                boot,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }

    @AfterEach
    void tearDown() {
        keeper.close();
        web.stop(0);
    }

    private final class Idle implements MachineLoad {
        @Override
        public boolean isBeingReclaimed() {
            return notice.filter(SpotNotice::isIssued).isPresent();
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
    void the_first_claim_wins_and_survives_agent_restarts_and_reboots() throws Exception {
        assertThat(sendOrder(key, HERE, time.instant(), 1, CLAIM))
                .startsWith("200")
                .contains("\"user\":\"ada\"");
        MachineOrder other = new MachineOrder.Claim(new UserId("ben"));
        assertThat(sendOrder(key, HERE, time.instant(), 1, other)).contains("\"whose\":\"held\",\"user\":\"ada\"");
        for (String boot : new String[] {"first", "second"}) {
            keeper.close();
            boot(boot);
            assertThat(keeper.ownership()).isEqualTo(new Ownership.Held(new UserId("ada")));
        }
    }

    @Test
    void accepts_only_recent_orders_that_a_manager_signed_for_this_machine() throws Exception {
        Instant now = time.instant();
        byte[] stranger = new byte[OrderKey.SEED_BYTES];
        stranger[0] = 1;
        assertThat(sendOrder(new OrderKey(stranger), HERE, now, 1, CLAIM)).startsWith("403");
        assertThat(sendOrder(key, ELSEWHERE, now, 1, CLAIM)).startsWith("403");
        assertThat(sendOrder(key, HERE, now.minus(MachineAgentProtocol.MAX_AGE).minusSeconds(1), 1, CLAIM))
                .startsWith("403");
        byte[] body = MachineAgentProtocol.bytes(OrderRequest.of(HERE, now, 1, CLAIM, Optional.empty()));
        String signature = key.sign(body);
        body[body.length - 2]++;
        assertThat(sendOrder(body, signature)).startsWith("403");
        assertThat(sendOrder(body, "nonsense!")).startsWith("403");
        assertThat(keeper.ownership()).isEqualTo(new Ownership.Free());
    }

    @Test
    void a_superseded_manager_gets_409_with_the_current_epoch() throws Exception {
        assertThat(sendOrder(key, HERE, time.instant(), 7, new MachineOrder.Query()))
                .startsWith("200");
        assertThat(sendOrder(key, HERE, time.instant(), 6, CLAIM))
                .startsWith("409")
                .contains("\"epoch\":7");
        assertThat(keeper.ownership()).isEqualTo(new Ownership.Free());
    }

    /// The test server imitates IMDSv2 as described in the EC2 user guide.
    @Test
    void a_spot_interruption_notice_retires_the_machine() throws Exception {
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
        keeper.tick();
        assertThat(keeper.ownership()).isEqualTo(new Ownership.Free());
        isGiven.set(true);
        keeper.tick();
        assertThat(keeper.ownership()).isEqualTo(new Ownership.Retired());
    }

    private String sendOrder(OrderKey by, SlotToken to, Instant at, long epoch, MachineOrder machineOrder)
            throws Exception {
        byte[] body = MachineAgentProtocol.bytes(OrderRequest.of(to, at, epoch, machineOrder, Optional.empty()));
        return sendOrder(body, by.sign(body));
    }

    private String sendOrder(byte[] body, String signature) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> answer = client.send(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/order"))
                            .header(MachineAgentProtocol.SIGNATURE, signature)
                            .timeout(Duration.ofMinutes(1))
                            .POST(BodyPublishers.ofByteArray(body))
                            .build(),
                    BodyHandlers.ofString(StandardCharsets.UTF_8));
            return answer.statusCode() + " " + answer.body();
        }
    }
}
