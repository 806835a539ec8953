package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests a page that polls for events like RStudio's, across a crash of Carrel and across `carrel upgrade`. The page
/// retries by itself and receives the output that it missed. The server is `RStudioDouble`, not a real RStudio.
///
/// The real page has two limitations that no gateway can fix. First, it stops retrying after six attempts (about 3
/// seconds) until the user does something. The test therefore simulates input if Carrel takes longer to restart.
/// Second, it restarts polling at event -1 after a failure, and also one second after a call that produced no event.
/// Events that it has received but not acknowledged are then repeated. The test therefore kills Carrel only when all
/// events are acknowledged, and extends the one-second timeout.
@Tag("browser")
@Tag("slow")
@Needs(Thing.CHROMIUM)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RStudioPageTest {
    private static final double TIMEOUT_MILLIS = 60_000;
    private static final int LINES = 200;
    private static final String PING_SCRIPT = """
            () => {
              window.knocks = {};
              window.knocking = true;
              // one at a time: a browser has six connections, and the page's polls would wait behind them
              const knock = async () => {
                let what = 'nobody there';
                try {
                  const answer = await fetch('rpc/ping', { method: 'POST', body: '{}', redirect: 'manual' });
                  what = answer.type === 'opaqueredirect' ? 'redirect'
                      : answer.status + ' ' + answer.headers.get('Content-Type');
                } catch { }
                knocks[what] = (knocks[what] || 0) + 1;
                if (knocking) setTimeout(knock, 25);
              };
              knock();
            }""";

    private Path program;
    private RunningCarrel carrel;
    private Playwright playwright;
    private Browser browser;

    @BeforeAll
    void open() throws Exception {
        program = installDouble();
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        carrel = RunningCarrel.up("apps:\n  rstudio: {kind: web, command: [%s, -Xmx64m, -cp, %s, %s, \"{port}\"]}\n"
                .formatted(java, program, RStudioDouble.class.getName()));
        playwright = Chromium.playwright();
        browser = Chromium.launchShell(playwright);
    }

    @AfterAll
    void close() throws Exception {
        if (browser != null) browser.close();
        if (playwright != null) playwright.close();
        if (carrel != null) carrel.close();
        try (Stream<Path> all = Files.walk(program)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) Files.delete(path);
        }
    }

    @Test
    void output_printed_while_carrel_was_down_arrives_once_and_in_order() throws Exception {
        JsonNode session = carrel.start("ada", "rstudio", "default");
        try (Page page = openIde("ada", session)) {
            Path dead = program.resolve("dead");
            type(page, "say 100000 6 100 40 " + dead);
            await(page, "desk.lines.length >= 40");
            RunningCarrel.await(
                    "the session knows what the page has heard",
                    () -> page.evaluate("async () => (await fetch('unacknowledged')).text()")
                            .equals("0"));
            page.evaluate(PING_SCRIPT);
            long killed = System.nanoTime();
            carrel.kill9();
            Files.createFile(dead);
            int seen = lines(page).size();
            carrel.startAgain();
            long back = (System.nanoTime() - killed) / 1_000_000;
            await(page, "desk.gaveUp > 0 || desk.lines.length > " + seen);
            boolean gaveUp = page.evaluate("() => desk.gaveUp > 0").equals(true);
            if (gaveUp) type(page, "");
            await(page, "desk.lines.length >= " + Math.max(LINES, seen + 50));
            await(page, "knocks['200 application/json'] > 0");
            page.evaluate("() => knocking = false");
            List<?> lines = lines(page);
            try {
                assertThat(lines).hasToString(oneTo(lines.size()));
                assertThat(page.evaluate("() => desk.again")).isEqualTo(0);
                assertThat(page.evaluate("() => desk.state")).isEqualTo("working");
                assertThat(page.evaluate("() => desk.failures.length"))
                        .as("the page was cut")
                        .isNotEqualTo(0);
                assertThat(page.evaluate("() => desk.failures.filter((f) => f.code !== 'transmission')"))
                        .as("what a page doesn't try again after")
                        .isEqualTo(List.of());
                assertThat(((Map<?, ?>) page.evaluate("() => knocks")).keySet())
                        .as("answers to a page while Carrel was gone and coming")
                        .allMatch(what -> what.equals("nobody there")
                                || what.equals("200 application/json")
                                || what.toString().startsWith("5"));
            } catch (AssertionError failure) {
                throw carrel.withLogs(failure);
            }
            System.out.printf(
                    "rstudio: carrel was back after %d ms, the page %s; its failures %s; other requests %s%n",
                    back,
                    gaveUp ? "had given up" : "came by itself",
                    page.evaluate("() => desk.failures.map((f) => f.status).join(' ')"),
                    page.evaluate("() => JSON.stringify(knocks)"));
        }
        assertThat(pid("ada", session)).isEqualTo(session.get("pid").asLong());
    }

    @Test
    void the_page_does_not_notice_an_upgrade() throws Exception {
        JsonNode session = carrel.start("ben", "rstudio", "default");
        try (Page page = openIde("ben", session)) {
            type(page, "say 100000 1 50");
            await(page, "desk.lines.length >= 20");
            carrel.upgrade();
            int then = lines(page).size();
            await(page, "desk.lines.length >= " + (then + 20));
            List<?> lines = lines(page);
            try {
                assertThat(lines).hasToString(oneTo(lines.size()));
                assertThat(page.evaluate("() => desk.failures")).isEqualTo(List.of());
            } catch (AssertionError failure) {
                throw carrel.withLogs(failure);
            }
        }
        assertThat(pid("ben", session)).isEqualTo(session.get("pid").asLong());
    }

    /// Copies the test double into a directory that all session users can read.
    private static Path installDouble() throws IOException {
        Path directory = Files.createTempDirectory(Path.of("/tmp"), "cr");
        Path from = Path.of("target", "test-classes");
        try (Stream<Path> all = Stream.concat(
                Files.walk(from.resolve("rstudio")).filter(Files::isRegularFile),
                Files.list(from.resolve("org/carrel/e2e"))
                        .filter(file -> file.getFileName().toString().matches("RStudio(Double|Events).*\\.class")))) {
            for (Path file : (Iterable<Path>) all::iterator) {
                Path copy = directory.resolve(from.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
        }
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : (Iterable<Path>) all::iterator)
                Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        return directory;
    }

    private Page openIde(String user, JsonNode session) {
        Page page = browser.newPage();
        page.setDefaultTimeout(TIMEOUT_MILLIS);
        PortalSignInSteps.signIn(page, carrel, user);
        page.navigate(session.get("url").asText());
        await(page, "window.desk && desk.state === 'working'");
        page.evaluate("millis => desk.patience = millis", TIMEOUT_MILLIS);
        return page;
    }

    private static void type(Page page, String input) {
        page.locator("#input").fill(input);
        page.locator("#input").press("Enter");
    }

    private static void await(Page page, String condition) {
        page.waitForFunction("() => " + condition, null, new Page.WaitForFunctionOptions().setTimeout(TIMEOUT_MILLIS));
    }

    private static List<?> lines(Page page) {
        return (List<?>) page.evaluate("() => desk.lines");
    }

    /// Returns the numbers from 1 to `last` as a string, so that a failure message fits on one line.
    private static String oneTo(int last) {
        return IntStream.rangeClosed(1, last).boxed().toList().toString();
    }

    private long pid(String user, JsonNode session) throws Exception {
        return carrel.get(user, "/api/v1/sessions/" + session.get("id").asText())
                .get("pid")
                .asLong();
    }
}
