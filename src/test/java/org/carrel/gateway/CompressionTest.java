package org.carrel.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.gateway.support.GatewayFixture.ADA_SESSION;
import static org.carrel.gateway.support.Scripts.HEADERS;
import static org.carrel.gateway.support.Scripts.gunzip;
import static org.carrel.gateway.support.Scripts.ok;
import static org.carrel.gateway.support.Scripts.script;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.carrel.gateway.context.GatewayLimits;
import org.carrel.gateway.support.Backend;
import org.carrel.gateway.support.GatewayFixture;
import org.carrel.gateway.support.RawClient;
import org.carrel.gateway.support.RawClient.Reply;
import org.carrel.gateway.support.RawHttp2Client;
import org.carrel.gateway.tls.FileCertificate;
import org.carrel.support.PemFiles;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompressionTest {
    private static final String SCRIPT = script("ada", 200_000);
    private static final String GZIP = "Accept-Encoding: br, gzip;q=0.5\r\n";

    private volatile String response = ok(HEADERS + "Vary: Origin\r\n", SCRIPT);
    private final Backend backend = new Backend((request, _, out) -> {
        boolean cut = request.line().contains("/cut");
        out.write(response.getBytes(ISO_8859_1));
        return !cut;
    });
    private final GatewayFixture stage = new GatewayFixture().with(ADA_SESSION, "ada", backend);
    private final RawClient client = stage.client();

    CompressionTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        client.close();
        stage.close();
        backend.close();
    }

    @Test
    void a_static_script_is_compressed_and_both_connections_stay_usable() throws Exception {
        client.send(get("/a.js", GZIP).repeat(2));
        for (int i = 0; i < 2; i++) {
            Reply reply = client.reply();
            assertThat(gunzip(reply.body())).isEqualTo(SCRIPT);
            assertThat(reply.head())
                    .contains("Content-Encoding: gzip", "ETag: W/\"1\"", "Vary: Origin", "Vary: Accept-Encoding")
                    .doesNotContain("ETag: \"1\"", "Accept-Ranges: bytes");
        }
        assertThat(backend.connections()).isOne();
    }

    @Test
    void a_changed_body_is_sent_although_its_address_length_and_validator_are_the_same() throws Exception {
        for (String title : List.of("ada", "ben")) {
            response = ok(HEADERS, script(title, 2_000));
            assertThat(gunzip(client.exchange(get("/a.js", GZIP)).body())).isEqualTo(script(title, 2_000));
        }
    }

    @Test
    void a_request_that_does_not_allow_gzip_gets_the_original() throws Exception {
        for (String headers : List.of(
                "",
                "Accept-Encoding: gzip;q=0.0, br\r\n",
                GZIP + "Range: bytes=0-\r\n",
                GZIP + "Cache-Control: no-transform\r\n"))
            assertThat(client.exchange(get("/a.js", headers)).body())
                    .as(headers)
                    .isEqualTo(SCRIPT);
        assertThat(client.exchange(get("/a.js", GZIP).replace("GET", "POST")).body())
                .isEqualTo(SCRIPT);
        response = response.replace(SCRIPT, "");
        assertThat(client.send(get("/a.js", GZIP).replace("GET", "HEAD"))
                        .reply(true)
                        .head())
                .isEqualTo(response);
    }

    @Test
    void other_responses_are_streamed_unchanged() throws Exception {
        for (String whole : List.of(
                ok("Content-Type: text/javascript\r\n", SCRIPT),
                ok(HEADERS.replace("text/javascript", "application/json"), SCRIPT),
                ok(HEADERS.replace("javascript", "event-stream"), SCRIPT),
                ok(HEADERS + "Cache-Control: no-store\r\n", SCRIPT),
                ok(HEADERS + "Cache-Control: public\r\nCache-Control: No-Transform\r\n", SCRIPT),
                ok(HEADERS + "Content-Encoding: gzip\r\n", SCRIPT),
                ok(HEADERS + "Content-Disposition: attachment\r\n", SCRIPT),
                ok(HEADERS, SCRIPT).replace("200 OK", "206 Partial Content"),
                "HTTP/1.1 200 OK\r\n" + HEADERS + "Content-Length: 9000000000\r\n\r\n" + SCRIPT,
                "HTTP/1.1 200 OK\r\n" + HEADERS + "Transfer-Encoding: chunked\r\n\r\nffff\r\n" + SCRIPT))
            try (RawClient other = stage.client()) {
                response = whole.substring(0, 500);
                assertThat(other.send(get("/a.js", GZIP)).read(500)).isEqualTo(response);
            }
    }

    @Test
    void a_truncated_file_is_an_error_and_frees_its_memory() throws Exception {
        // The first request leaves a pooled connection, so that the gateway retries the second one.
        client.exchange(get("/a.js", GZIP));
        response = "HTTP/1.1 200 OK\r\n" + HEADERS + "Content-Length: " + (16 << 20) + "\r\n\r\ncut";
        assertThat(client.exchange(get("/cut.js", GZIP)).status()).isEqualTo(502);
        response = ok(HEADERS, SCRIPT);
        assertThat(gunzip(client.exchange(get("/a.js", GZIP)).body())).isEqualTo(SCRIPT);
    }

    @Test
    void a_paused_http2_stream_continues_and_blocks_no_other_stream(@TempDir Path directory) throws Exception {
        PemFiles files = PemFiles.make(directory, "portal");
        try (FileCertificate certificate =
                        FileCertificate.open(files.certificate(), files.key(), InstantSource.system());
                GatewayFixture secure = new GatewayFixture(
                                GatewayFixture.settings(GatewayLimits.DEFAULT).with(certificate::context))
                        .with(ADA_SESSION, "ada", backend);
                RawHttp2Client browser = new RawHttp2Client(secure.gateway().address())) {
            String fields =
                    ":method GET :scheme https :authority %s :path /a.js cookie carrel_user=ada accept-encoding gzip";
            List<String> request =
                    List.of(fields.formatted(secure.origin(ADA_SESSION)).split(" "));
            RawHttp2Client.Stream paused = browser.open(true, request).pauseReading();
            browser.await(() -> paused.received() > 0);
            assertThat(gunzip(browser.open(true, request).body())).isEqualTo(SCRIPT);
            assertThat(gunzip(paused.resumeReading().body())).isEqualTo(SCRIPT);
        }
    }

    private String get(String path, String headers) {
        return stage.get(path).replace("Cookie", headers + "Cookie");
    }
}
