package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.e2e.ThreeMachines.NUMBERS;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.FreePort;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The scenarios `class-start`, `upgrade-from-release` and `cluster-restore`: on three nodes, a whole class starts its
/// sessions, a new version is installed, and the cluster is restored from a backup.
@Needs({Thing.NAMESPACES, Thing.IPTABLES, Thing.PERL, Thing.R})
class ClusterInUseTest {
    @TempDir
    Path directory;

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    @LongScenario("class-start")
    void a_class_on_cold_machines_is_ready_within_twice_the_time_of_bare_starts() throws Exception {
        int size = Integer.getInteger("carrel.class");
        long bareMillis = millisOfAll(size, _ -> this::bareStart);
        try (ThreeMachines lab = new ThreeMachines(size)) {
            lab.start();
            long millis = millisOfAll(size, i -> () -> {
                RunningCarrel gateway = lab.node(1 + i % NUMBERS.size());
                String user = lab.users.get(i);
                String id = StartBurstTest.requestSession(gateway, user, "diary", "default");
                awaitAsThePageDoes(gateway, user, "/api/v1/sessions/" + id);
                return gateway.raw(user, id, "GET", "/", "");
            });
            System.out.printf(
                    "%d users have their page after %d ms, bare starts after %d ms%n", size, millis, bareMillis);
            if (Timings.ARE_CHECKED) assertThat(millis).isLessThan(2 * bareMillis);
        }
    }

    /// Waits for the session as `waiting.js` does: by following its events and also polling every five seconds.
    private static void awaitAsThePageDoes(RunningCarrel gateway, String user, String session) throws Exception {
        try (ScheduledExecutorService beside = Executors.newSingleThreadScheduledExecutor();
                Stream<String> events = gateway.follow(user, session + "/events")) {
            beside.scheduleAtFixedRate(() -> poll(gateway, user, session), 0, 5, TimeUnit.SECONDS);
            assertThat(events.anyMatch(line -> line.contains("\"state\":\"ready\"")))
                    .as("%s is told that it is ready", user)
                    .isTrue();
        }
    }

    /// Polls the session only to generate load. The test reads the session's state from the events.
    private static void poll(RunningCarrel gateway, String user, String session) {
        try {
            gateway.get(user, session);
        } catch (Exception failed) {
            throw new IllegalStateException(failed);
        }
    }

    /// The parameter `from` is a built checkout of the older version.
    @Test
    @LongScenario("upgrade-from-release")
    void pages_and_files_survive_a_rolling_upgrade_from_an_older_version() throws Exception {
        try (ThreeMachines lab = new ThreeMachines(NUMBERS.size());
                Playwright playwright = Chromium.playwright();
                Browser browser = Chromium.launch(playwright)) {
            for (int number : NUMBERS)
                lab.node(number).program = List.of(System.getProperty("carrel.from") + "/carrel");
            lab.start();
            List<Page> pages = new ArrayList<>();
            for (int number : NUMBERS) {
                startSessionAndWriteFile(lab, number);
                for (int gateway : NUMBERS) {
                    Page page = browser.newPage();
                    PortalSignInSteps.signIn(page, lab.node(gateway), userOf(number));
                    page.navigate(lab.node(gateway).portal() + "/app/diary");
                    assertThat(page.locator("#page")).hasText("0");
                    pages.add(page);
                }
            }
            for (int upgraded : NUMBERS) {
                lab.node(upgraded).upgrade();
                for (Page page : pages) page.locator("#count").click();
                for (Page page : pages) assertThat(page.locator("#page")).hasText(Integer.toString(upgraded));
                lab.awaitUp();
                assertAllStartWithTheirFiles(lab, "desk", "after" + upgraded);
                for (int number : NUMBERS) listsAllNodesAsUp(lab.node(number));
            }
        }
    }

    private static void listsAllNodesAsUp(RunningCarrel node) throws Exception {
        RunningCarrel.CommandResult nodes = node.command("nodes");
        System.out.print(nodes.output());
        assertThat(nodes.status()).isZero();
        for (int number : NUMBERS) assertThat(nodes.output()).containsPattern("(?m)^n" + number + " +up ");
    }

    @Test
    @LongScenario("cluster-restore")
    void a_backup_restores_the_cluster_on_three_empty_machines() throws Exception {
        try (ThreeMachines lab = new ThreeMachines(NUMBERS.size())) {
            lab.start();
            for (int number : NUMBERS) {
                RunningCarrel node = lab.node(number);
                String bens = node.startAt("n" + number, "ben", "stub", "s" + number)
                        .get("id")
                        .asText();
                startSessionAndWriteFile(lab, number);
                node.send("ben", "DELETE", "/api/v1/sessions/" + bens, "");
                node.awaitState("admin", bens, "ended");
            }
            SignedInBrowser browser = SignedInBrowser.at(lab.node(1).port, "ada");
            // The ledgers are updated shortly after the sessions change.
            Await.until(
                    "all three are in the ledgers",
                    () -> usedByBen(lab.node(1)).path(0).path("starts").asInt() == 3);
            JsonNode used = usedByBen(lab.node(1));
            Path archive = directory.resolve("lab.age");
            assertThat(withPassphrase(lab.node(1), "backup", archive.toString()))
                    .isZero();
            byte[] bytes = Files.readAllBytes(archive);
            bytes[bytes.length - 100] ^= 1;
            Path broken = Files.write(directory.resolve("broken.age"), bytes);

            for (int number : NUMBERS) lab.cutPower(number);
            for (int number : NUMBERS) {
                RunningCarrel node = lab.node(number);
                ThreeMachines.run("find", node.state(), "-mindepth", 1, "-delete");
                assertThat(withPassphrase(node, "restore", broken.toString(), "--node=n" + number, "--yes"))
                        .isOne();
                assertThat(node.state()).isEmptyDirectory();
                assertThat(withPassphrase(node, "restore", archive.toString(), "--node=n" + number, "--yes"))
                        .isZero();
                lab.lan.reconnect(number);
            }
            lab.start();
            // These checks use the cookie and the tokens from before the backup.
            for (int number : NUMBERS) {
                assertThat(browser.me(lab.node(number).port).statusLine()).contains(" 200 ");
                assertThat(usedByBen(lab.node(number))).isNotEmpty().isEqualTo(used);
                assertThat(lab.sessions(number)).isEmpty();
            }
            assertAllStartWithTheirFiles(lab, "diary", "restored");
        }
    }

    private static String userOf(int machine) {
        return "u" + (machine - 1);
    }

    private static void startSessionAndWriteFile(ThreeMachines lab, int number) throws Exception {
        lab.node(number).startAt("n" + number, userOf(number), "diary", "default");
        Files.writeString(lab.home(number, userOf(number)).resolve("thesis"), userOf(number));
    }

    private static void assertAllStartWithTheirFiles(ThreeMachines lab, String app, String name) throws Exception {
        for (int number : NUMBERS)
            for (int gateway : NUMBERS) {
                String user = userOf(number);
                JsonNode session = lab.node(gateway).start(user, app, name + "-" + gateway);
                assertThat(session.get("node").asText()).isEqualTo("n" + number);
                assertThat(lab.requestStatus(gateway, user, session.get("id").asText()))
                        .isEqualTo(200);
                assertThat(lab.home(number, user).resolve("thesis")).hasContent(user);
            }
    }

    /// Runs a command with the backup passphrase and returns its exit code.
    private int withPassphrase(RunningCarrel node, String... arguments) throws Exception {
        Path file = Files.writeString(directory.resolve("words"), "three quiet desks\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--passphrase-file=" + file);
        RunningCarrel.CommandResult result = node.command(all.toArray(String[]::new));
        System.out.print(result.output());
        return result.status();
    }

    private static JsonNode usedByBen(RunningCarrel node) throws Exception {
        JsonNode usage = node.get("admin", "/api/v1/usage?by=user&user=ben");
        assertThat(usage.path("silent")).isEmpty();
        return usage.path("items");
    }

    /// Runs the starts concurrently and returns the total time in milliseconds.
    /// @param start creates a task that starts the app and returns its page
    private static long millisOfAll(int count, IntFunction<Callable<String>> start) throws Exception {
        long startedAt = System.nanoTime();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<String> page :
                    threads.invokeAll(IntStream.range(0, count).mapToObj(start).toList()))
                assertThat(page.get()).contains("Count");
        }
        return (System.nanoTime() - startedAt) / 1_000_000;
    }

    private String bareStart() throws Exception {
        int port = FreePort.next();
        String serve = "shiny::runApp('%s', %d, launch.browser = function(url) cat('ready\\n'))";
        ProcessBuilder builder = new ProcessBuilder("Rscript", "-e", serve.formatted(ThreeMachines.DIARY, port));
        builder.environment().put("TMPDIR", directory.toString());
        Process r = builder.start();
        try {
            assertThat(r.inputReader().readLine()).isEqualTo("ready");
            return RawHttp.send(port, "localhost", "GET", "/", "").body();
        } finally {
            r.destroyForcibly();
        }
    }
}
