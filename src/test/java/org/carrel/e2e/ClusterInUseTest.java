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
                String id = StartBurstTest.begin(gateway, user, "diary", "default");
                awaitAsThePageDoes(gateway, user, "/api/v1/sessions/" + id);
                return gateway.raw(user, id, "GET", "/", "");
            });
            System.out.printf(
                    "%d users have their page after %d ms, bare starts after %d ms%n", size, millis, bareMillis);
            assertThat(millis).isLessThan(2 * bareMillis);
        }
    }

    /// `waiting.js` follows the session's events, and asks every five seconds beside them.
    private static void awaitAsThePageDoes(RunningCarrel gateway, String user, String session) throws Exception {
        try (ScheduledExecutorService beside = Executors.newSingleThreadScheduledExecutor();
                Stream<String> events = gateway.follow(user, session + "/events")) {
            beside.scheduleAtFixedRate(() -> look(gateway, user, session), 0, 5, TimeUnit.SECONDS);
            assertThat(events.anyMatch(line -> line.contains("\"state\":\"ready\"")))
                    .as("%s is told that it is ready", user)
                    .isTrue();
        }
    }

    /// For its load alone: the events say what becomes of the session.
    private static void look(RunningCarrel gateway, String user, String session) {
        try {
            gateway.get(user, session);
        } catch (Exception failed) {
            throw new IllegalStateException(failed);
        }
    }

    /// The parameter `from` is a built checkout of the older version.
    @Test
    @LongScenario("upgrade-from-release")
    void pages_and_files_go_on_while_one_machine_after_the_other_leaves_an_older_version() throws Exception {
        try (ThreeMachines lab = new ThreeMachines(NUMBERS.size());
                Playwright playwright = Chromium.playwright();
                Browser browser = Chromium.launch(playwright)) {
            for (int number : NUMBERS)
                lab.node(number).program = List.of(System.getProperty("carrel.from") + "/carrel");
            lab.start();
            List<Page> pages = new ArrayList<>();
            for (int number : NUMBERS) {
                atWork(lab, number);
                for (int gateway : NUMBERS) {
                    Page page = browser.newPage();
                    Visit.signIn(page, lab.node(gateway), userOf(number));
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
                allBeginWithTheirFiles(lab, "desk", "after" + upgraded);
                for (int number : NUMBERS) listsAllNodesAsUp(lab.node(number));
            }
        }
    }

    private static void listsAllNodesAsUp(RunningCarrel node) throws Exception {
        RunningCarrel.Said nodes = node.command("nodes");
        System.out.print(nodes.said());
        assertThat(nodes.status()).isZero();
        for (int number : NUMBERS) assertThat(nodes.said()).containsPattern("(?m)^n" + number + " +up ");
    }

    @Test
    @LongScenario("cluster-restore")
    void a_backup_makes_the_same_cluster_of_three_empty_machines() throws Exception {
        try (ThreeMachines lab = new ThreeMachines(NUMBERS.size())) {
            lab.start();
            for (int number : NUMBERS) {
                RunningCarrel node = lab.node(number);
                String bens = node.startAt("n" + number, "ben", "stub", "s" + number)
                        .get("id")
                        .asText();
                atWork(lab, number);
                node.send("ben", "DELETE", "/api/v1/sessions/" + bens, "");
                node.awaitState("admin", bens, "ended");
            }
            SignedInBrowser browser = SignedInBrowser.at(lab.node(1).port, "ada");
            // ledgers follow their sessions by a moment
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
                lab.lan.mend(number);
            }
            lab.start();
            // all by the cookie and the tokens of before
            for (int number : NUMBERS) {
                assertThat(browser.me(lab.node(number).port).statusLine()).contains(" 200 ");
                assertThat(usedByBen(lab.node(number))).isNotEmpty().isEqualTo(used);
                assertThat(lab.sessions(number)).isEmpty();
            }
            allBeginWithTheirFiles(lab, "diary", "restored");
        }
    }

    private static String userOf(int machine) {
        return "u" + (machine - 1);
    }

    private static void atWork(ThreeMachines lab, int number) throws Exception {
        lab.node(number).startAt("n" + number, userOf(number), "diary", "default");
        Files.writeString(lab.home(number, userOf(number)).resolve("thesis"), userOf(number));
    }

    private static void allBeginWithTheirFiles(ThreeMachines lab, String app, String name) throws Exception {
        for (int number : NUMBERS)
            for (int gateway : NUMBERS) {
                String user = userOf(number);
                JsonNode session = lab.node(gateway).start(user, app, name + "-" + gateway);
                assertThat(session.get("node").asText()).isEqualTo("n" + number);
                assertThat(lab.ask(gateway, user, session.get("id").asText())).isEqualTo(200);
                assertThat(lab.home(number, user).resolve("thesis")).hasContent(user);
            }
    }

    /// @return the exit code
    private int withPassphrase(RunningCarrel node, String... words) throws Exception {
        Path file = Files.writeString(directory.resolve("words"), "three quiet desks\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        List<String> all = new ArrayList<>(List.of(words));
        all.add("--passphrase-file=" + file);
        RunningCarrel.Said said = node.command(all.toArray(String[]::new));
        System.out.print(said.said());
        return said.status();
    }

    private static JsonNode usedByBen(RunningCarrel node) throws Exception {
        JsonNode[] usage = new JsonNode[1];
        Await.until("all machines tell their part", () -> {
            usage[0] = node.get("admin", "/api/v1/usage?by=user&user=ben");
            return usage[0].path("silent").isEmpty();
        });
        return usage[0].path("items");
    }

    /// @param start gives the app's page
    private static long millisOfAll(int count, IntFunction<Callable<String>> start) throws Exception {
        long began = System.nanoTime();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<String> page :
                    threads.invokeAll(IntStream.range(0, count).mapToObj(start).toList()))
                assertThat(page.get()).contains("Count");
        }
        return (System.nanoTime() - began) / 1_000_000;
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
