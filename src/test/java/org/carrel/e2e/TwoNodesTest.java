package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.LocatorAssertions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.support.Chromium;
import org.carrel.support.FreePort;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.ProgramJar;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/// Tests a two-node cluster on two loopback addresses. Sessions on the second node are used through the first.
@Tag("real")
@Needs(Thing.ROOT)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TwoNodesTest {
    /// A loopback subnet reserved for this test. Other tests may run concurrently, and cluster membership listens
    /// on its own port.
    private static final String NETWORK = "127.0.12.";

    private static final double TIMEOUT_MILLIS = 60_000;

    private final Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    private Path key;
    private Path hello;
    private RunningCarrel one;
    private RunningCarrel two;

    @BeforeAll
    void open() throws Exception {
        Path above = Files.createTempDirectory(Path.of("/tmp"), "ck");
        // Use the permissions of /etc/carrel, where any user can see that a key exists.
        Files.setPosixFilePermissions(above, PosixFilePermissions.fromString("rwxr-xr-x"));
        key = above.resolve("key");
        hello = Files.copy(Path.of(ProgramJar.classPath().split(":")[0]), above.resolve("hello.jar"));
        Files.setPosixFilePermissions(hello, PosixFilePermissions.fromString("rw-r--r--"));
        ClusterKey.create(key, new ClusterName("lab"), Instant.now());
        int first = FreePort.next();
        int second = FreePort.next();
        one = RunningCarrel.up(settings("n1", NETWORK + 1, first, NETWORK + "2:" + second));
        two = RunningCarrel.up(settings("n2", NETWORK + 2, second, NETWORK + "1:" + first));
        // Copy the users file so that a sign-in is valid on both nodes, because the cookie is bound to the password
        // hash.
        Files.copy(one.state().resolve("users"), two.state().resolve("users"), StandardCopyOption.REPLACE_EXISTING);
        Files.setPosixFilePermissions(two.state().resolve("users"), PosixFilePermissions.fromString("rw-r--r--"));
        awaitBothUp();
    }

    private void awaitBothUp() throws Exception {
        for (RunningCarrel each : List.of(one, two))
            RunningCarrel.await("both see each other", () -> each.nodeStates().equals(Map.of("n1", "up", "n2", "up")));
    }

    @AfterAll
    void close() throws Exception {
        if (two != null) two.close();
        if (one != null) one.close();
        try (Stream<Path> all = Files.walk(key.getParent())) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) Files.delete(path);
        }
    }

    @Test
    void a_session_of_one_node_is_used_through_the_other() throws Exception {
        String id = startedAtTwoSeenAtOne("ada", "default");
        String who = one.raw("ada", id, "GET", "/who", "");
        assertThat(who).contains("ada");
        try (RawWebSocket socket = one.webSocket("ada", id, "/echo")) {
            assertThat(socket.statusLine).contains(" 101 ");
            socket.sendText("through two doors");
            assertThat(socket.await("through two doors"::equals)).isPresent();
        }
        assertThat(one.send("ada", "GET", "/api/v1/sessions/" + id + "/logs", "")
                        .body())
                .contains("hello is listening");
        // Stop the session through the node on which it does not run.
        assertThat(one.send("ada", "DELETE", "/api/v1/sessions/" + id, "").statusCode() / 100)
                .isEqualTo(2);
        two.awaitState("ada", id, "ended");
        one.awaitState("ada", id, "ended");
    }

    @Test
    void sessions_are_placed_on_both_nodes_and_each_session_key_starts_once() throws Exception {
        Set<String> nodes = new HashSet<>();
        for (int i = 0; i < 4; i++) {
            JsonNode started = one.start("ada", "hello", "spread" + i);
            nodes.add(started.get("node").asText());
            // Repeat the request immediately on the other gateway, which may not know the session yet.
            JsonNode found = two.start("ada", "hello", "spread" + i);
            assertThat(found.get("id")).isEqualTo(started.get("id"));
        }
        assertThat(nodes).containsExactlyInAnyOrder("n1", "n2");
        for (int i = 0; i < 4; i++) {
            String id = one.start("ada", "hello", "spread" + i).get("id").asText();
            one.send("ada", "DELETE", "/api/v1/sessions/" + id, "");
        }
    }

    @Test
    void a_limit_is_enforced_for_concurrent_starts_on_both_gateways() throws Exception {
        endAllOf("admin");
        List<Future<Integer>> answers = new ArrayList<>();
        try (ExecutorService many = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 8; i++) {
                RunningCarrel at = i % 2 == 0 ? one : two;
                String wanted = "{\"app\":\"hello\",\"name\":\"many" + i + "\"}";
                answers.add(many.submit(() -> at.requestSession("admin", wanted).statusCode()));
            }
        }
        List<Integer> statuses = new ArrayList<>();
        for (Future<Integer> answer : answers) statuses.add(answer.get());
        assertThat(statuses).containsOnly(201, 409);
        assertThat(statuses.stream().filter(status -> status == 201)).hasSize(2);
        endAllOf("admin");
    }

    private void endAllOf(String user) throws Exception {
        for (JsonNode session : one.get(user, "/api/v1/sessions").get("items")) {
            if (session.get("state").asText().equals("ended")) continue;
            String id = session.get("id").asText();
            one.send(user, "DELETE", "/api/v1/sessions/" + id, "");
            one.awaitState(user, id, "ended");
        }
    }

    @Test
    void a_node_drained_through_the_other_node_accepts_no_new_sessions() throws Exception {
        assertThat(one.send("admin", "POST", "/api/v1/nodes/n2/drain", "").statusCode())
                .isEqualTo(200);
        RunningCarrel.await("n1 knows", () -> "draining".equals(one.nodeStates().get("n2")));
        try {
            for (int i = 0; i < 3; i++)
                assertThat(two.start("ben", "hello", "drained" + i).get("node").asText())
                        .isEqualTo("n1");
        } finally {
            one.send("admin", "POST", "/api/v1/nodes/n2/undrain", "");
        }
        RunningCarrel.await("n1 knows again", () -> "up".equals(one.nodeStates().get("n2")));
    }

    @Test
    void another_user_cannot_access_a_session_through_any_gateway() throws Exception {
        String id = startedAtTwoSeenAtOne("ada", "private");
        String host = id + ".localhost:" + one.port;
        for (String user : new String[] {"ben", "admin"})
            assertThat(RawHttp.send(one.port, host, "GET", "/who", "", "Authorization: Bearer " + one.token(user))
                            .statusLine())
                    .contains(" 404 ");
        assertThat(one.send("ben", "GET", "/api/v1/sessions/" + id, "").statusCode())
                .isEqualTo(404);
        assertThat(one.send("ben", "DELETE", "/api/v1/sessions/" + id, "").statusCode())
                .isEqualTo(404);
    }

    @Test
    void a_session_running_on_the_other_node_is_found_and_not_started_twice() throws Exception {
        String id = startedAtTwoSeenAtOne("ben", "default");
        JsonNode found = one.start("ben", "hello", "default");
        assertThat(found.get("id").asText()).isEqualTo(id);
        assertThat(found.get("node").asText()).isEqualTo("n2");
    }

    @Test
    void a_websocket_through_the_other_node_ends_with_its_session() throws Exception {
        String id = startedAtTwoSeenAtOne("ada", "ending");
        try (RawWebSocket socket = one.webSocket("ada", id, "/echo")) {
            socket.sendText("here");
            assertThat(socket.await("here"::equals)).isPresent();
            two.send("ada", "DELETE", "/api/v1/sessions/" + id, "");
            two.awaitState("ada", id, "ended");
            assertThat(socket.awaitClose()).as("what the page is told").isIn(1001, 1006, 1008);
        }
    }

    @Test
    void a_sign_out_applies_on_both_gateways_closes_connections_and_survives_a_restart() throws Exception {
        String id = startedAtTwoSeenAtOne("ada", "signing-out");
        SignedInBrowser browser = SignedInBrowser.at(one.port, "ada");
        SignedInBrowser other = SignedInBrowser.at(one.port, "ada");
        RunningCarrel.await("the second node has read its users", () -> isKnown(browser, two));
        try (RawWebSocket out = browser.webSocket(two.port, id);
                RawWebSocket stays = other.webSocket(two.port, id)) {
            assertThat(out.isOpen()).as(out.statusLine).isTrue();
            long startNanos = System.nanoTime();
            browser.signOut(one.port);
            RunningCarrel.await("refused at the other gateway", () -> !isKnown(browser, two));
            System.out.println("refused elsewhere after " + (System.nanoTime() - startNanos) / 1_000_000 + " ms");
            assertThat(out.awaitClose()).isEqualTo(1008);
            System.out.println("closed elsewhere after " + (System.nanoTime() - startNanos) / 1_000_000 + " ms");
            stays.sendText("still here");
            assertThat(stays.await("still here"::equals)).isPresent();
        }
        // After a restart, a node remembers earlier sign-outs and receives those that it missed.
        two.kill9();
        other.signOut(one.port);
        two.startAgain();
        assertThat(isKnown(browser, two))
                .as("what it had learned is on its disk")
                .isFalse();
        RunningCarrel.await("what it missed", () -> !isKnown(other, two));
    }

    @Test
    void a_token_is_valid_on_both_gateways_until_it_is_revoked_on_either() throws Exception {
        String token = one.tokenAt(one.port, "ben");
        String bearer = "Authorization: Bearer " + token;
        RunningCarrel.await("known at the other gateway", () -> status(two, "GET", "/api/v1/me", bearer) == 200);
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.US_ASCII));
        String id = Base64.getUrlEncoder().encodeToString(digest).substring(0, 12);
        assertThat(status(two, "DELETE", "/api/v1/tokens/" + id, bearer)).isEqualTo(204);
        RunningCarrel.await("revoked at the first", () -> status(one, "GET", "/api/v1/me", bearer) == 401);
    }

    @Test
    void a_handover_works_across_two_gateways_and_its_code_is_single_use() throws Exception {
        String id = startedAtTwoSeenAtOne("ada", "handed");
        String origin = id + ".localhost";
        for (List<RunningCarrel> way : List.of(List.of(one, two), List.of(two, one))) {
            RunningCarrel first = way.getFirst();
            RunningCarrel second = way.getLast();
            SignedInBrowser browser = SignedInBrowser.at(first.port, "ada");
            RunningCarrel.await("its users are read", () -> isKnown(browser, second));
            String portal = SignedInBrowser.target(browser.visit(first.port, origin, "/who"));
            assertThat(portal).startsWith("/handover?");
            String enter = SignedInBrowser.target(browser.visit(second.port, "localhost", portal));
            RawHttp entered = browser.visit(first.port, origin, enter);
            assertThat(entered.statusLine()).as(entered.head()).contains(" 302 ");
            assertThat(browser.has("carrel_session")).isTrue();
            assertThat(browser.visit(first.port, origin, "/who").body()).contains("ada");
            for (RunningCarrel each : way)
                assertThat(browser.visit(each.port, origin, enter).statusLine())
                        .as("used once")
                        .contains(" 400 ");
        }
    }

    @Test
    @Tag("browser")
    @Needs({Thing.R, Thing.CHROMIUM})
    void a_shiny_page_on_the_second_node_works_in_a_browser_through_the_first() throws Exception {
        TestApp.install(one, "link/desk");
        TestApp.install(two, "link/desk");
        JsonNode session = one.startAt("n2", "ada", "desk", "default");
        seenAtOne("ada", session.get("id").asText());
        try (Playwright playwright = Chromium.playwright();
                Browser browser = Chromium.launchShell(playwright);
                BrowserContext context = browser.newContext(new Browser.NewContextOptions().setLocale("en"))) {
            Page page = context.newPage();
            page.navigate(one.portal() + "/");
            page.locator("input[name=user]").fill("ada");
            page.locator("input[name=password]").fill(RunningCarrel.PASSWORD);
            page.keyboard().press("Enter");
            page.waitForURL(one.portal() + "/");
            page.navigate(one.portal() + "/app/desk");
            page.waitForURL(
                    Pattern.compile("http://" + session.get("id").asText() + "\\.localhost:" + one.port + "/.*"));
            Locator clicks = page.locator("#page");
            assertThat(clicks).hasText("0", within());
            for (int click = 1; click <= 5; click++) {
                page.locator("#count").click();
                assertThat(clicks).hasText(Integer.toString(click), within());
            }
        }
    }

    private static boolean isKnown(SignedInBrowser browser, RunningCarrel at) {
        try {
            return browser.me(at.port).statusLine().contains(" 200 ");
        } catch (IOException broken) {
            throw new IllegalStateException(broken);
        }
    }

    private static int status(RunningCarrel at, String method, String path, String header) {
        try {
            String line = RawHttp.send(at.port, "localhost:" + at.port, method, path, "", header)
                    .statusLine();
            return Integer.parseInt(line.split(" ")[1]);
        } catch (IOException broken) {
            throw new IllegalStateException(broken);
        }
    }

    @Test
    void a_user_who_is_taken_off_an_apps_audience_is_disconnected_at_both_gateways() throws Exception {
        String id = two.startAt("n2", "ben", "members", "default").get("id").asText();
        seenAtOne("ben", id);
        RunningCarrel.await(
                "the session is ready at the first node", () -> answers(one, id).contains("ben"));
        try (RawWebSocket remote = one.webSocket("ben", id, "/echo");
                RawWebSocket local = two.webSocket("ben", id, "/echo")) {
            assertThat(List.of(remote, local)).allMatch(RawWebSocket::isOpen);
            for (RunningCarrel node : List.of(one, two)) {
                Path settings = node.state().resolve("carrel.yaml");
                Files.writeString(settings, Files.readString(settings).replace("[ada, ben]", "[ada]"));
            }
            assertThat(local.awaitClose()).isEqualTo(1008);
            assertThat(remote.awaitClose()).isIn(1008, 1006);
        }
        for (RunningCarrel node : List.of(one, two))
            RunningCarrel.await("the user is told why", () -> answers(node, id).contains("no-access"));
        assertThat(one.send("ben", "POST", "/api/v1/sessions/" + id + "/sharing/links", "{}")
                        .statusCode())
                .isEqualTo(409);
        two.awaitState("ben", id, "ready");
        one.send("ben", "DELETE", "/api/v1/sessions/" + id, "");
        two.awaitState("ben", id, "ended");
    }

    /// Runs last, because it restarts the first node.
    @Test
    @Order(Integer.MAX_VALUE)
    void two_replicas_of_a_service_are_started_balanced_restarted_adopted_and_stopped() throws Exception {
        awaitBothUp();
        for (String user : List.of("ada", "ben")) endAllOf(user);
        try (ServiceLifecycle services = new ServiceLifecycle(one, two)) {
            services.run();
        }
    }

    private static String answers(RunningCarrel gateway, String bensSession) {
        try {
            return gateway.raw("ben", bensSession, "GET", "/who", "");
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private String startedAtTwoSeenAtOne(String user, String name) throws Exception {
        String id = two.startAt("n2", user, "hello", name).get("id").asText();
        seenAtOne(user, id);
        return id;
    }

    private void seenAtOne(String user, String id) throws Exception {
        RunningCarrel.await("the first node knows of the session", () -> {
            try {
                return one.send(user, "GET", "/api/v1/sessions/" + id, "").statusCode() == 200;
            } catch (Exception broken) {
                throw new IllegalStateException(broken);
            }
        });
        one.awaitState(user, id, "ready");
    }

    private String settings(String name, String address, int peerPort, String peer) {
        return """
                node: {name: %s}
                cluster: {key: %s, address: %s, door: %d, peers: ["%s"], mdns: off}
                groups: {admin: {per-user: 2}}
                apps:
                  hello: {kind: web, command: [%s, -Xmx64m, -cp, %s, org.carrel.tools.hello.Hello, --socket, "{socket}"]}
                  members:
                    kind: web
                    command: [%6$s, -Xmx64m, -cp, %7$s, org.carrel.tools.hello.Hello, --socket, "{socket}"]
                    users: [ada, ben]
                  site:
                    kind: web
                    service: true
                    anonymous: true
                    memory: 200M
                    install: [/bin/sh, -c, "echo made ready"]
                    command: &hello [%6$s, -Xmx64m, -cp, %7$s, org.carrel.tools.hello.Hello, --socket, "{socket}"]
                  club: {kind: web, service: true, host: %8$s, memory: 200M, command: *hello}
                """.formatted(name, key, address, peerPort, peer, java, hello, ServiceLifecycle.CLUB);
    }

    private static LocatorAssertions.HasTextOptions within() {
        return new LocatorAssertions.HasTextOptions().setTimeout(TIMEOUT_MILLIS);
    }
}
