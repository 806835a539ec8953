package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.options.Cookie;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.FreePort;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.RStudioPage;
import org.carrel.support.RStudioServerDouble;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/// Tests a two-node cluster in which each node has its own `RStudioServerDouble` and uses system accounts. The app
/// "rstudio" has shared home directories. The app "desk" has separate homes on each node, which are simulated with
/// separate accounts because all nodes run on one machine.
@Tag("browser")
@Tag("slow")
@Needs({Thing.ROOT, Thing.PERL, Thing.CHROMIUM})
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RStudioTest {
    /// A loopback subnet reserved for this test. Other tests may run concurrently, and cluster membership listens
    /// on its own port.
    private static final String NETWORK = "127.0.15.";

    private static final List<String> SHARED = List.of("ada", "ben", "admin");
    private static final double TIMEOUT_MILLIS = 60_000;
    private static final int MAX_POLLS = 20;

    private final List<RunningCarrel> nodes = new ArrayList<>();
    private final List<RStudioServerDouble> servers = new ArrayList<>();
    private Path directory;
    /// The session of ada on n1, accessed through the gateway of n2.
    private RStudioSessionClient first;

    private CompletableFuture<Integer> poll;

    @BeforeAll
    void open() throws Exception {
        directory = Files.createTempDirectory(Path.of("/tmp"), "ck");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.createDirectory(directory.resolve("homes"));
        Files.setPosixFilePermissions(directory.resolve("homes"), PosixFilePermissions.fromString("rwxr-xr-x"));
        ClusterKey.create(directory.resolve("cluster"), new ClusterName("lab"), Instant.now());
        for (String account : accounts()) RStudioServerDouble.makeAccount(account, directory);
        List<Integer> peerPorts = new ArrayList<>();
        for (int i = 1; i <= 2; i++) peerPorts.add(FreePort.next());
        for (int i = 1; i <= 2; i++) {
            servers.add(RStudioServerDouble.open(directory.resolve("r" + i), directory.resolve("key")));
            nodes.add(RunningCarrel.prepared(settings(i, peerPorts)));
        }
        // Copy the users file so that a sign-in is valid on all nodes, because the cookie is bound to the password
        // hash.
        Files.writeString(
                nodes.getLast().state().resolve("users"),
                Files.readString(nodes.getFirst().state().resolve("users")));
        for (RunningCarrel node : nodes) node.startAgain();
        Map<String, String> all = Map.of("n1", "up", "n2", "up");
        for (RunningCarrel node : nodes)
            RunningCarrel.await("all see all", () -> node.nodeStates().equals(all));
        RunningCarrel gateway = nodes.getLast();
        Path settings = directory.resolve("carrel-t-ada1/.config/rstudio");
        RStudioServerDouble.makeDirectories("carrel-t-ada1", settings.getParent(), settings);
        Files.writeString(settings.resolve("rstudio-prefs.json"), "{\"show_memory_usage\": false}\n");
        first = RStudioSessionClient.of(gateway, "ada", gateway.startAt("n1", "ada", "desk", "default"));
        poll = startLongPoll(first);
    }

    /// Starts a long poll that lasts for the server's full timeout. Memory usage reports are disabled in the user's
    /// preferences, so that no event ends the poll early.
    private CompletableFuture<Integer> startLongPoll(RStudioSessionClient client) throws Exception {
        RStudioPage page = client.page();
        page.initialize();
        page.value("\"all events so far\"");
        // Use a separate thread, because the common pool has only one thread on a two-core machine.
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        // A newly started R session sends many events.
                        for (int polls = 0; polls < MAX_POLLS; polls++) {
                            long startNanos = System.nanoTime();
                            int eventCount = page.events().size();
                            long seconds = (System.nanoTime() - startNanos) / 1_000_000_000;
                            if (seconds >= 48) return eventCount;
                        }
                        throw new AssertionError("no poll was as long as RStudio's");
                    } catch (Exception e) {
                        throw new IllegalStateException(e);
                    }
                },
                Thread::startVirtualThread);
    }

    private static List<String> accounts() {
        return Stream.concat(SHARED.stream(), Stream.of("1", "2").flatMap(n -> Stream.of("ada" + n, "ben" + n)))
                .map(name -> "carrel-t-" + name)
                .toList();
    }

    private String settings(int n, List<Integer> peerPorts) throws Exception {
        List<String> peers = new ArrayList<>();
        for (int other = 1; other <= 2; other++)
            if (other != n) peers.add("\"" + NETWORK + other + ":" + peerPorts.get(other - 1) + "\"");
        String server = "kind: rstudio, rserver: %s, secure-cookie-key: %s, memory: 100M"
                .formatted(servers.get(n - 1).socket(), directory.resolve("key"));
        return """
                node: {name: n%1$d, capacity: {memory: 8G}}
                cluster: {key: %2$s, address: %7$s%1$d, door: %3$d, peers: [%4$s], mdns: off}
                homes: {shared: %5$s}
                apps:
                  rstudio: {%6$s, accounts: {ada: carrel-t-ada, ben: carrel-t-ben, admin: carrel-t-admin},
                            idle: 12s, idle-warning: 3s}
                  desk: {%6$s, accounts: {ada: carrel-t-ada%1$d, ben: carrel-t-ben%1$d}, files: false, idle: never}
                """.formatted(
                        n,
                        directory.resolve("cluster"),
                        peerPorts.get(n - 1),
                        String.join(", ", peers),
                        directory.resolve("homes"),
                        server,
                        NETWORK);
    }

    @AfterAll
    void close() throws Exception {
        for (RunningCarrel node : nodes) node.close();
        for (RStudioServerDouble server : servers) server.close();
        for (String account : accounts()) RStudioServerDouble.removeAccount(account);
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) Files.delete(path);
        }
    }

    @Test
    void one_sign_in_opens_the_ide_and_its_sign_out_button_signs_out_of_carrel() throws Exception {
        RunningCarrel one = nodes.getFirst();
        try (Playwright playwright = Chromium.playwright();
                Browser browser = Chromium.launchShell(playwright);
                Page page = browser.newPage()) {
            page.setDefaultTimeout(TIMEOUT_MILLIS);
            PortalSignInSteps.signIn(page, one, "ada");
            page.navigate(one.portal() + "/app/rstudio");
            page.click("#rstudio_console_input");
            page.keyboard().type("cat(\"<<\", getwd(), \">>\", sep = \"\")\n");
            page.waitForFunction("() => document.querySelector('#rstudio_console_output').textContent"
                    + ".includes('/carrel-t-ada>>')");
            assertThat(page.context().cookies().stream().map((Cookie it) -> it.name))
                    .as("the browser holds no proof of the server's")
                    .doesNotContain("user-id", "rs-csrf-token", "persist-auth")
                    .contains("port-token");
            page.click("[title='Sign out']");
            page.waitForURL(one.portal() + "/sign-out");
            page.click("button.primary");
            page.waitForURL(one.portal() + "/sign-in?out");
        }
        for (JsonNode session : one.get("ada", "/api/v1/sessions").get("items"))
            if (session.get("app").asText().equals("rstudio"))
                RStudioSessionClient.of(one, "ada", session).stop();
    }

    @Test
    void credentials_sent_by_the_browser_never_reach_rstudio() throws Exception {
        RStudioServerDouble.assumeDouble();
        JsonNode session = nodes.getFirst().start("ada", "rstudio", "default");
        int node = Integer.parseInt(session.get("node").asText().substring(1));
        RunningCarrel otherNode = node == 1 ? nodes.getLast() : nodes.getFirst();
        RStudioSessionClient ada = RStudioSessionClient.of(otherNode, "ada", session);
        otherNode.awaitState("ada", ada.session(), "ready");
        Instant later = Instant.now().plusSeconds(3600);
        String ben = RStudioServerDouble.cookie(RStudioServerDouble.KEY, "carrel-t-ben", later);
        List<String> forged = List.of(
                ben,
                RStudioServerDouble.cookie(RStudioServerDouble.KEY, "carrel-t-ben", Instant.EPOCH),
                RStudioServerDouble.cookie("another key, of enough bytes as well", "carrel-t-ben", later),
                ben.replace("ben", "ada"),
                "garbage");
        for (String cookie : forged) {
            JsonNode seen = ada.gateway()
                    .json(ada.send(
                                    "GET",
                                    "/session/headers",
                                    "",
                                    "Cookie: user-id=" + cookie + "; USER-ID=" + cookie
                                            + "; rs-csrf-token=evil; mine=1",
                                    "X-RStudio-Username: root",
                                    "X-RStudio-Root-Path: /evil",
                                    "X-RStudio-Request: https://evil/",
                                    "X-Forwarded-Host: evil",
                                    "Forwarded: host=evil")
                            .body());
            assertThat(seen.get("cookie").asText())
                    .startsWith("user-id=carrel-t-ada|")
                    .endsWith("; mine=1")
                    .doesNotContain("evil", "ben")
                    .containsOnlyOnce("user-id")
                    .containsOnlyOnce("rs-csrf-token");
            assertThat(seen.toString()).doesNotContain("evil", "root\"", "Bearer");
            assertThat(seen.get("x-rstudio-root-path").asText()).isEqualTo("/");
        }
        ada.page().initialize();
        servers.get(node - 1).halfAMinuteLater("carrel-t-ada");
        RawHttp used = ada.send("POST", "/rpc/console_input", ada.page().body("console_input", "1", "", 0));
        assertThat(used.head())
                .as("made anew by the server, and kept from the browser")
                .doesNotContain("user-id");
        assertThat(ada.state().get("user").asText()).isEqualTo("carrel-t-ada");
        ada.stop();
    }

    @Test
    void a_second_named_session_runs_on_another_node_and_long_polls_are_not_cut_short() throws Exception {
        RunningCarrel gateway = nodes.getFirst();
        RStudioSessionClient second =
                RStudioSessionClient.of(gateway, "ada", gateway.startAt("n2", "ada", "desk", "big"));
        second.page().initialize();
        assertThat(second.page().value("getwd()")).endsWith("/carrel-t-ada2");
        assertThat(RStudioServerDouble.sessions("carrel-t-ada1")).hasSize(1);
        var third = first.gateway()
                .send("ada", "POST", "/api/v1/sessions", "{\"app\":\"desk\",\"name\":\"third\",\"node\":\"n1\"}");
        assertThat(third.statusCode() / 100).as(third.body()).isEqualTo(4);
        assertThat(third.body()).contains("you already have a session of");
        assertThat(poll.get()).as("events").isZero();
        first.stop();
        second.stop();
    }

    @Test
    void a_busy_session_is_kept_and_one_that_only_polls_is_suspended_with_a_reason() throws Exception {
        RunningCarrel gateway = nodes.get(1);
        RStudioSessionClient busy = RStudioSessionClient.of(gateway, "ada", gateway.start("ada", "rstudio", "default"));
        RStudioSessionClient polling =
                RStudioSessionClient.of(gateway, "ben", gateway.start("ben", "rstudio", "default"));
        busy.page().initialize();
        busy.page().value("\"it listens\"");
        busy.page().compute(40);
        long busyPid = RStudioServerDouble.sessions("carrel-t-ada").getFirst();
        polling.page().initialize();
        polling.page().value("\"x\"");
        CompletableFuture<Integer> tab =
                CompletableFuture.supplyAsync(() -> pollUntilEnded(polling), Thread::startVirtualThread);
        try {
            // The threshold is low because the machine may be under heavy load.
            RunningCarrel.await(
                    "it is shown",
                    () -> uncheckedSessionInfo(busy).path("cpuPercent").asDouble() > 1);
        } catch (TimeoutException late) {
            throw new AssertionError(
                    "not shown: " + busy.sessionInfo() + ", of " + RStudioServerDouble.sessions("carrel-t-ada")
                            + ", begun " + busyPid,
                    late);
        }
        gateway.awaitState("ben", polling.session(), "ended");
        assertThat(polling.sessionInfo().get("reason").asText())
                .contains("has been idle for", "will restore your R objects");
        assertThat(RStudioServerDouble.sessions("carrel-t-ben")).as("suspended").isEmpty();
        assertThat(tab.get()).isPositive();
        assertThat(busy.sessionInfo().get("state").asText()).as("R computes").isEqualTo("ready");
        assertThat(RStudioServerDouble.sessions("carrel-t-ada")).containsExactly(busyPid);
        gateway.awaitState("ada", busy.session(), "ended");
        assertThat(busy.sessionInfo().get("reason").asText()).contains("has been idle for");
    }

    private static JsonNode uncheckedSessionInfo(RStudioSessionClient client) {
        try {
            return client.sessionInfo();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /// Polls like an open tab until the session ends. Each poll returns immediately, because there is an
    /// unacknowledged event.
    private static int pollUntilEnded(RStudioSessionClient client) {
        int polls = 0;
        try {
            while (client.send(
                            "POST",
                            "/events/get_events",
                            client.page().body("get_events", -1),
                            "X-RStudio-Refresh-Auth-Creds: 0")
                    .statusLine()
                    .contains(" 200 ")) {
                polls++;
                Thread.sleep(500);
            }
        } catch (Exception ended) {
            return polls;
        }
        return polls;
    }

    @Test
    void a_workspace_that_r_cannot_load_is_kept() throws Exception {
        assumeTrue(RStudioServerDouble.isReal(), "RStudioScriptsTest covers this without RStudio");
        Path state = directory.resolve("carrel-t-admin/.local/share/rstudio");
        workAndStop("thesis <- 1");
        try (Stream<Path> files = Files.walk(state)) {
            Files.writeString(
                    files.filter(path -> path.endsWith("suspended-session-data/environment"))
                            .findFirst()
                            .orElseThrow(),
                    "unreadable");
        }
        workAndStop("other <- 2");
        assertThat(state.resolve("replaced-workspaces").toFile().listFiles())
                .anySatisfy(file -> assertThat(file).hasContent("unreadable"));
    }

    private void workAndStop(String command) throws Exception {
        RunningCarrel gateway = nodes.getFirst();
        RStudioSessionClient client =
                RStudioSessionClient.of(gateway, "admin", gateway.start("admin", "rstudio", "default"));
        client.page().initialize();
        client.page().type(command);
        client.page().value("1");
        client.stop();
    }

    /// Runs last, because draining n1 would also suspend the session with the long poll.
    @Test
    @Order(Integer.MAX_VALUE)
    void draining_a_node_suspends_the_session_and_the_next_visit_resumes_it_elsewhere() throws Exception {
        RunningCarrel gateway = nodes.getFirst();
        RStudioSessionClient before =
                RStudioSessionClient.of(gateway, "admin", gateway.start("admin", "rstudio", "default"));
        String here = before.sessionInfo().get("node").asText();
        before.page().initialize();
        before.page().type("x <- \"kept\"");
        before.page().value("x");
        before.page().compute(3);
        assertThat(gateway.send("admin", "POST", "/api/v1/nodes/" + here + "/drain", "")
                                .statusCode()
                        / 100)
                .isEqualTo(2);
        try {
            gateway.awaitState("admin", before.session(), "ended");
            assertThat(before.sessionInfo().get("reason").asText()).contains("drained", "suspended");
            assertThat(RStudioServerDouble.sessions("carrel-t-admin")).isEmpty();
            RStudioSessionClient after =
                    RStudioSessionClient.of(gateway, "admin", gateway.start("admin", "rstudio", "default"));
            assertThat(after.sessionInfo().get("node").asText()).isNotEqualTo(here);
            assertThat(after.page().initialize().path("resumed").asBoolean()).isTrue();
            assertThat(after.page().value("x")).isEqualTo("kept");
            assertThat(RStudioServerDouble.sessions("carrel-t-admin"))
                    .as("never two at once")
                    .hasSize(1);
            after.stop();
            RunningCarrel remote = nodes.get(Integer.parseInt(here.substring(1)) - 1);
            assertThat(remote.awaitState("admin", after.session(), "ended")
                            .at("/workspace/bytes")
                            .asLong())
                    .isPositive();
            // All nodes share this machine, so the drained node takes another node's R for a direct sign-in.
            Await.until(
                    "the drained node has noticed that R ended",
                    Duration.ofMinutes(1),
                    () -> !remote.get("admin", "/api/v1/guests")
                            .findValuesAsText("account")
                            .contains("carrel-t-admin"));
            remote.requestSession("admin", "{\"app\":\"rstudio\",\"fresh\":true}");
            RStudioSessionClient fresh =
                    RStudioSessionClient.of(remote, "admin", remote.start("admin", "rstudio", "default"));
            fresh.page().initialize();
            assertThat(fresh.page().value("exists(\"x\")")).isEqualTo("FALSE");
            fresh.stop();
        } finally {
            gateway.send("admin", "POST", "/api/v1/nodes/" + here + "/undrain", "");
        }
    }
}
