package org.carrel.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.gateway.support.GatewayFixture.ADA_SESSION;

import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.carrel.base.http.Answer;
import org.carrel.gateway.context.GatewayLimits;
import org.carrel.gateway.support.Backend;
import org.carrel.gateway.support.GatewayFixture;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

@DisabledIfSystemProperty(named = "carrel.nio", matches = "true")
class LocalListenerTest {
    private static final int OTHER_UID = 79_999;

    @TempDir
    Path directory;

    private Path path;
    private GatewayFixture stage;

    @BeforeEach
    void open() throws Exception {
        path = directory.resolve("l");
        Files.createFile(path); // Simulate the stale socket file of a killed process.
        stage = new GatewayFixture(
                        GatewayFixture.settings(GatewayLimits.DEFAULT).with(path))
                .withPortal(asked -> Answer.text(
                        200,
                        asked.head().path() + " " + asked.authMethod() + " "
                                + asked.principal().orElseThrow().user()
                                + (asked.principal().orElseThrow().isAdmin() ? " admin" : "")));
    }

    @AfterEach
    void close() {
        stage.close();
    }

    @Test
    void the_user_who_runs_carrel_can_call_the_api_without_a_token() throws Exception {
        assertThat(Files.getPosixFilePermissions(path)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(ask("GET /api/v1/sessions HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 200 ")
                .endsWith("/api/v1/sessions LOCAL local admin");
    }

    @Test
    void ignores_cookies_and_tokens() throws Exception {
        assertThat(ask("GET /api/v1/me HTTP/1.1\r\nHost: localhost\r\nCookie: carrel_user=ada\r\n"
                        + "Authorization: Bearer ada\r\nConnection: close\r\n\r\n"))
                .endsWith("LOCAL local admin");
        assertThat(stage.identifications()).isZero();
    }

    @Test
    void serves_the_health_check() throws Exception {
        assertThat(ask("GET /health/ready HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 200 ");
    }

    @Test
    void serves_no_portal_pages_or_sessions() throws Exception {
        try (Backend backend = Backend.echo()) {
            stage.with(ADA_SESSION, "local", backend);
            for (String target : new String[] {
                "GET / HTTP/1.1\r\nHost: localhost",
                "GET /app/faithful HTTP/1.1\r\nHost: localhost",
                "GET /apis HTTP/1.1\r\nHost: localhost",
                "GET /healthy HTTP/1.1\r\nHost: localhost",
                "GET / HTTP/1.1\r\nHost: " + stage.origin(ADA_SESSION),
                "GET /.carrel/state HTTP/1.1\r\nHost: " + stage.origin(ADA_SESSION),
                "GET /s/" + ADA_SESSION + "/ HTTP/1.1\r\nHost: localhost"
            })
                assertThat(ask(target + "\r\nConnection: close\r\n\r\n"))
                        .as(target)
                        .startsWith("HTTP/1.1 403 ")
                        .contains("only the REST API");
            assertThat(backend.requests()).isEmpty();
        }
    }

    @Test
    @Needs({Needs.Thing.ROOT, Needs.Thing.PERL})
    void rejects_another_user_even_if_the_file_permissions_allow_access() throws Exception {
        assertThat(askedBy(0)).startsWith("HTTP/1.1 200 ");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        assertThat(askedBy(OTHER_UID)).as("by the file").isEqualTo("not connected");
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-rw-rw-"));
        assertThat(askedBy(OTHER_UID)).as("by its user").isEmpty();
        assertThat(askedBy(0)).startsWith("HTTP/1.1 200 ");
    }

    @Test
    void the_socket_is_removed_on_hot_restart_and_the_successor_can_bind_it() throws Exception {
        try (SocketChannel waiting = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
            stage.gateway().startHandoff();
            assertThat(path).doesNotExist();
            try (GatewayFixture _ = new GatewayFixture(
                    GatewayFixture.settings(GatewayLimits.DEFAULT).with(path))) {
                Await.until(
                        "the next one answers",
                        () -> ask("GET /api/v1/me HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
                                .startsWith("HTTP/1.1 200 "));
                stage.close();
                assertThat(path).as("the next one's").exists();
            }
        }
    }

    private String ask(String request) throws Exception {
        try (SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
            socket.write(ByteBuffer.wrap(request.getBytes(ISO_8859_1)));
            return new String(Channels.newInputStream(socket).readAllBytes(), ISO_8859_1);
        }
    }

    private String askedBy(int uid) throws Exception {
        String script = "use Socket; my ($u, $p) = @ARGV; $( = $) = $u; $< = $> = $u; die if $> != $u;"
                + " socket(S, PF_UNIX, SOCK_STREAM, 0) or die;"
                + " connect(S, sockaddr_un($p)) or do { print qq(not connected); exit };"
                + " $SIG{PIPE} = 'IGNORE'; $| = 1;"
                + " syswrite S, qq(GET /api/ HTTP/1.1\\r\\nHost: localhost\\r\\nConnection: close\\r\\n\\r\\n);"
                + " print while <S>";
        Process process = new ProcessBuilder("perl", "-e", script, Integer.toString(uid), path.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), ISO_8859_1);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
