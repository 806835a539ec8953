package org.carrel.gateway;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.gateway.support.GatewayFixture.ADA_SESSION;
import static org.carrel.gateway.support.GatewayFixture.BEN_SESSION;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.carrel.gateway.context.GatewayLimits;
import org.carrel.gateway.context.GatewaySettings;
import org.carrel.gateway.support.Backend;
import org.carrel.gateway.support.EchoSocket;
import org.carrel.gateway.support.GatewayFixture;
import org.carrel.gateway.support.LoopMeter;
import org.carrel.gateway.support.LoopMeter.Work;
import org.carrel.gateway.support.RawClient;
import org.carrel.gateway.tls.FileCertificate;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.PemFiles;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks the gateway's cost per request and per WebSocket message in machine-independent units: allocated bytes and
/// system calls. For timings, see `bench/run`.
@ParameterizedClass
@ValueSource(strings = {"http", "https"})
class GatewayCostTest {
    private static final int TIMES = 1000;
    /// Allows one wait, one read and one write in each direction, plus a margin for timer ticks.
    private static final double MAX_SYSTEM_CALLS = 6.5;

    private static final long MAX_BYTES_PER_REQUEST = 1400;
    private static final long MAX_BYTES_PER_ECHO = 100;
    /// The extra allowance with TLS, for the arguments and results of `SSLEngine`.
    private static final long MAX_TLS_OVERHEAD_BYTES = 550;

    private static final String BROWSER = """
            User-Agent: Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0\r
            Accept: */*\r
            Accept-Language: en-US,en;q=0.5\r
            Accept-Encoding: gzip, deflate, br, zstd\r
            Cookie: theme=dark; carrel_user=ada\r
            Sec-Fetch-Dest: script\r
            Sec-Fetch-Mode: no-cors\r
            Sec-Fetch-Site: same-origin\r
            """;
    private static final String SCRIPT =
            "HTTP/1.1 200 OK\r\nContent-Type: text/javascript\r\nContent-Length: 1024\r\n\r\n" + "x".repeat(1024);

    private static PemFiles pem;

    @Parameter
    String scheme;

    private FileCertificate certificate;
    private Backend files;
    private Backend echo;
    private GatewayFixture stage;
    private RawClient client;

    @BeforeAll
    static void make(@TempDir Path directory) throws Exception {
        pem = PemFiles.make(directory, "portal");
    }

    @BeforeEach
    void open() throws Exception {
        certificate = FileCertificate.open(pem.certificate(), pem.key(), InstantSource.system());
        files = Backend.answering(_ -> SCRIPT);
        echo = new Backend(new EchoSocket());
        GatewaySettings plain = GatewayFixture.settings(GatewayLimits.DEFAULT);
        stage = new GatewayFixture(scheme.equals("https") ? plain.with(certificate::context) : plain);
        client = scheme.equals("https")
                ? RawClient.encrypted(stage.gateway().address(), List.of("TLSv1.3"))
                : stage.client();
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        stage.close();
        files.close();
        echo.close();
        certificate.close();
    }

    @Test
    @Tag("slow")
    void a_request_allocates_little() throws IOException {
        assertThat(LoopMeter.allocated(TIMES, request())).isBetween(0L, MAX_BYTES_PER_REQUEST + forTls());
    }

    @Test
    @Tag("slow")
    void an_echo_allocates_next_to_nothing() throws IOException {
        assertThat(LoopMeter.allocated(TIMES, message())).isBetween(0L, MAX_BYTES_PER_ECHO + forTls());
    }

    @Test
    @Needs({Thing.ROOT, Thing.STRACE})
    void a_request_takes_six_system_calls() throws Exception {
        assertFew(LoopMeter.systemCalls(TIMES, request()));
    }

    @Test
    @Needs({Thing.ROOT, Thing.STRACE})
    void an_echo_takes_six_system_calls() throws Exception {
        assertFew(LoopMeter.systemCalls(TIMES, message()));
    }

    private long forTls() {
        return scheme.equals("https") ? MAX_TLS_OVERHEAD_BYTES : 0;
    }

    /// Checks the number of system calls. Fewer than two reads and two writes means that the wrong threads were
    /// traced.
    private static void assertFew(Map<String, Double> calls) {
        assertThat(calls.values().stream().mapToDouble(it -> it).sum())
                .as(calls.toString())
                .isBetween(3.9, MAX_SYSTEM_CALLS);
    }

    /// Returns work that requests two sessions alternately in path mode, where one connection serves all sessions
    /// of a user.
    private Work request() {
        stage.with(ADA_SESSION, "ada", files).with(BEN_SESSION, "ada", files);
        int[] turn = {0};
        String host = "127.0.0.1:" + stage.gateway().address().getPort();
        return () -> {
            String head =
                    "GET /s/" + (turn[0]++ % 2 == 0 ? ADA_SESSION : BEN_SESSION) + "/shared/shiny.js HTTP/1.1\r\nHost: "
                            + host + "\r\nConnection: keep-alive\r\n" + BROWSER + "\r\n";
            assertThat(client.exchange(head).body()).hasSize(1024);
        };
    }

    private Work message() throws IOException {
        stage.with(ADA_SESSION, "ada", echo);
        client.send("GET /websocket/ HTTP/1.1\r\nHost: " + stage.origin(ADA_SESSION) + "\r\nOrigin: " + scheme + "://"
                + stage.origin(ADA_SESSION)
                + "\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n" + BROWSER + "\r\n");
        assertThat(Backend.head(client.in())).startsWith("HTTP/1.1 101 ");
        byte[] frame = EchoSocket.frame(0x81, "x".repeat(100).getBytes(US_ASCII), true);
        return () ->
                assertThat(EchoSocket.read(client.send(frame).in()).payload()).hasSize(100);
    }
}
