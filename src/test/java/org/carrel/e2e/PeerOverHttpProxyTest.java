package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Comparator;
import java.util.stream.Stream;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.support.FreePort;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.Nginx;
import org.carrel.support.ProgramJar;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests two nodes, one of which can reach the other only through an HTTP proxy.
@Needs({Thing.ROOT, Thing.NGINX})
class PeerOverHttpProxyTest {
    /// A loopback subnet reserved for this test. Other tests may run concurrently, and cluster membership listens
    /// on its own port.
    private static final String NETWORK = "127.0.16.";

    private final Path java = Path.of(System.getProperty("java.home"), "bin", "java");

    @TempDir
    private Path temp;

    @Test
    void a_session_behind_an_http_proxy_is_usable_through_the_outside_node() throws Exception {
        Path above = Files.createTempDirectory(Path.of("/tmp"), "ck");
        Files.setPosixFilePermissions(above, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path hello = Files.copy(Path.of(ProgramJar.classPath().split(":")[0]), above.resolve("hello.jar"));
        Files.setPosixFilePermissions(hello, PosixFilePermissions.fromString("rw-r--r--"));
        ClusterKey.create(above.resolve("key"), new ClusterName("lab"), Instant.now());
        String web = "web: {door: true}";
        try (RunningCarrel behind = RunningCarrel.up(settings("n2", NETWORK + 2, above, web));
                Nginx proxy = Nginx.open(temp, "", """
                        location = /n2 {
                          proxy_pass http://127.0.0.1:%d/.carrel/door;
                          proxy_http_version 1.1;
                          proxy_set_header Upgrade $http_upgrade;
                          proxy_set_header Connection upgrade;
                        }
                        """.formatted(behind.port));
                RunningCarrel outside = RunningCarrel.up(settings(
                        "n1", NETWORK + 1, above, "web: {doors: [\"ws://127.0.0.1:" + proxy.port() + "/n2\"]}"))) {
            Path users = outside.state().resolve("users");
            Files.copy(behind.state().resolve("users"), users, StandardCopyOption.REPLACE_EXISTING);
            Files.setPosixFilePermissions(users, PosixFilePermissions.fromString("rw-r--r--"));
            String id = behind.start("ada", "hello", "default").get("id").asText();
            outside.awaitState("ada", id, "ready");
            assertThat(outside.raw("ada", id, "GET", "/who", "")).contains("ada");
            try (RawWebSocket socket = outside.webSocket("ada", id, "/echo")) {
                assertThat(socket.isOpen()).as(socket.statusLine).isTrue();
                socket.sendText("through a proxy");
                assertThat(socket.await("through a proxy"::equals)).isPresent();
            }
            // Credential updates are also replicated through the proxy.
            SignedInBrowser browser = SignedInBrowser.at(behind.port, "ada");
            RunningCarrel.await("its users are read", () -> known(browser, outside));
            browser.signOut(behind.port);
            RunningCarrel.await("out outside", () -> !known(browser, outside));
            outside.send("ada", "DELETE", "/api/v1/sessions/" + id, "");
            behind.awaitState("ada", id, "ended");
        }
        try (Stream<Path> all = Files.walk(above)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) Files.delete(path);
        }
    }

    private static boolean known(SignedInBrowser browser, RunningCarrel at) {
        try {
            return browser.me(at.port).statusLine().contains(" 200 ");
        } catch (IOException broken) {
            throw new IllegalStateException(broken);
        }
    }

    private String settings(String name, String address, Path above, String web) throws IOException {
        return """
                node: {name: %s}
                cluster: {key: %s/key, address: %s, door: %d, port: %d, mdns: off, %s}
                apps:
                  hello: {kind: web, command: [%s, -Xmx64m, -cp, %s/hello.jar, org.carrel.tools.hello.Hello, --socket, "{socket}"]}
                """.formatted(name, above, address, FreePort.next(), FreePort.next(), web, java, above);
    }
}
