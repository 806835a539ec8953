package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.carrel.auth.file.PasswordHash;
import org.carrel.gateway.support.RawClient;
import org.carrel.gateway.support.RawClient.Reply;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.ProgramJar;
import org.carrel.support.ReverseProxyProcess;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests browser requests through each reverse proxy for which the guide has a configuration. Caddy is optional and is
/// tested only if it is installed.
@ParameterizedClass
@MethodSource("kinds")
@Needs({Thing.NGINX, Thing.APACHE, Thing.HAPROXY})
class ShinyProxyRestEndpointsTest {
    @TempDir
    static Path directory;

    private static RunningCarrel carrel;
    private static String session;
    private static ReverseProxyProcess proxy;
    private static String cookie = "";

    @Parameter
    ReverseProxyProcess.Kind kind;

    static Stream<ReverseProxyProcess.Kind> kinds() {
        return Stream.of(ReverseProxyProcess.Kind.values()).filter(ReverseProxyProcess.Kind::isInstalled);
    }

    @BeforeAll
    static void start() throws Exception {
        ReverseProxyProcess.prepare(directory);
        carrel = RunningCarrel.upWithSettings(ShinyProxyRestEndpointsTest::write);
        session = carrel.start("ada", "hello", "main").get("id").asText();
    }

    private static void write(Path at, int port) throws Exception {
        Path jar = Files.copy(Path.of(ProgramJar.classPath().split(":")[0]), at.resolve("hello.jar"));
        Path users = Files.writeString(
                at.resolve("users"),
                "ada:" + PasswordHash.of(RunningCarrel.PASSWORD).text() + ":\n");
        for (Path file : List.of(jar, users))
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        Files.writeString(at.resolve("carrel.yaml"), """
                listen: 127.0.0.1:%d
                trusted-proxies: [127.0.0.1]
                sessions: {domain: none}
                sign-in: {file: users}
                state-directory: n
                run-directory: r
                apps:
                  hello:
                    kind: web
                    command: [%s, -Xmx64m, -cp, %s, org.carrel.tools.hello.Hello, --socket, "{socket}"]
                """.formatted(
                        port, Path.of(System.getProperty("java.home"), "bin", "java"), jar));
    }

    @AfterAll
    static void stop() throws Exception {
        if (carrel != null) carrel.close();
    }

    @BeforeParameterizedClassInvocation
    static void signIn(ReverseProxyProcess.Kind kind) throws Exception {
        cookie = "";
        proxy = ReverseProxyProcess.open(kind, directory, carrel.port);
        String form = "user=ada&next=%2F&password=" + URLEncoder.encode(RunningCarrel.PASSWORD, StandardCharsets.UTF_8);
        try (RawClient client = client()) {
            Reply reply = client.exchange("POST /sign-in HTTP/1.1\r\n" + headers()
                    + "Content-Type: application/x-www-form-urlencoded\r\nContent-Length: " + form.length() + "\r\n\r\n"
                    + form);
            assertThat(reply.status()).as(reply.toString()).isEqualTo(303);
            cookie = reply.header("Set-Cookie").orElseThrow().split(";")[0];
        }
    }

    @AfterParameterizedClassInvocation
    static void close() throws InterruptedException {
        if (proxy != null) proxy.close();
    }

    private static RawClient client() throws IOException {
        return RawClient.encrypted(proxy.address(), List.of("TLSv1.3", "TLSv1.2"));
    }

    private static String headers() {
        String host = "localhost:" + proxy.address().getPort();
        return "Host: " + host + "\r\nOrigin: https://" + host + "\r\nCookie: " + cookie + "\r\n";
    }

    private static String requestHead(String method, String path) {
        return method + " /s/" + session + path + " HTTP/1.1\r\n" + headers();
    }

    @Test
    void a_user_who_signs_in_through_the_proxy_is_known_to_an_app_in_path_mode() throws IOException {
        assertThat(cookie).startsWith("__Host-");
        try (RawClient client = client()) {
            assertThat(client.exchange(requestHead("GET", "/who") + "\r\n").body())
                    .contains("\"user\":\"ada\"");
        }
    }

    @Test
    void a_websocket_passes() throws IOException {
        try (RawClient client = client()) {
            String upgrade = "Connection: keep-alive, Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                    + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n";
            assertThat(client.exchange(requestHead("GET", "/echo") + upgrade).status())
                    .isEqualTo(101);
            client.send("\u0081\u0082\0\0\0\0hi");
            assertThat(client.read(4)).isEqualTo("\u0081\u0002hi");
        }
    }

    @Test
    void a_streaming_response_is_not_buffered() throws IOException {
        try (RawClient client = client()) {
            client.send(requestHead("GET", "/ticks") + "\r\n");
            StringBuilder received = new StringBuilder();
            for (String next = client.read(1); !next.isEmpty(); next = client.read(1))
                if (received.append(next).indexOf("\"tick\":1") >= 0) return;
            throw new AssertionError("it ended: " + received);
        }
    }
}
