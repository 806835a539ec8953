package org.carrel.session.kind;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.TimeoutError;
import com.microsoft.playwright.assertions.LocatorAssertions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests the browser end of the resumable Shiny link in a real browser, connected to R only through a
/// [InterruptibleProxy].
@Tag("browser")
@Tag("slow")
@Needs({Thing.R, Thing.CHROMIUM})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LinkedBrowserTest {
    private static final int ROUNDS = Integer.getInteger("carrel.rounds", 5);
    private static final int BURST_TICKS = 200;
    private static final double TIMEOUT_MILLIS = 60_000;
    private static final Path APP = Path.of("src/test/resources/link/desk");

    /// A script that returns the link's state in the browser. The socket may be missing, because Shiny discards it
    /// once it is closed.
    private static final String LINK_STATE_SCRIPT = """
            () => {
              const { dialled, carrier, away, over, sent, received } = Shiny.shinyapp.$socket?.link ?? {};
              const state = (ws) => ws && ws.readyState;
              return JSON.stringify({ links, dialled: state(dialled), carrier: state(carrier), away, over, sent, received });
            }
            """;

    private Playwright playwright;
    private Browser browser;
    private Path directory;
    private LinkedApp shared;
    private LinkedApp app;
    private InterruptibleProxy proxy;

    @BeforeAll
    void openBrowserAndApp() throws Exception {
        playwright = Chromium.playwright();
        browser = Chromium.launchShell(playwright);
        directory = Files.createTempDirectory(Path.of("/tmp"), "c");
        // The resume window exceeds all test timeouts. Without a gateway, a busy R process accepts a reconnection only
        // after a burst has finished.
        shared = new LinkedApp(directory, APP, Map.of("CARREL_LINK_WINDOW", "120"));
    }

    @AfterAll
    void closeBrowserAndApp() throws Exception {
        if (browser != null) browser.close();
        if (playwright != null) playwright.close();
        if (shared != null) shared.close();
        if (directory == null) return;
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) Files.delete(path);
        }
    }

    @BeforeEach
    void open() throws Exception {
        app = shared;
        proxy = new InterruptibleProxy(app.socket());
    }

    @AfterEach
    void close() throws Exception {
        proxy.close();
        if (app != shared) app.close();
    }

    /// Returns the number of the page's Shiny session. R counts the sessions of all tests.
    private static String sessionNumber(Page page) {
        assertThat(page.locator("#pages")).not().isEmpty();
        return page.locator("#pages").textContent();
    }

    private Page openApp() throws Exception {
        Page page = browser.newPage();
        page.navigate("http://127.0.0.1:" + proxy.port() + "/");
        assertThat(page.locator("#page")).hasText("0", within());
        return page;
    }

    @Test
    void every_click_and_output_arrives_once_despite_disconnects_during_a_burst() throws Exception {
        Random random = new Random(Long.getLong("carrel.seed", 7));
        try (Page page = openApp()) {
            String session = sessionNumber(page);
            int clicks = 0;
            for (int round = 0; round < ROUNDS; round++) {
                // R accepts the reconnection only after a burst has finished, so each round needs its own burst.
                page.evaluate("(n) => Shiny.setInputValue('more_ticks', n, { priority: 'event' })", BURST_TICKS);
                Chromium.clickByScript(page, "count");
                int before = states(page, "resumed");
                // This sleep only randomizes the time of the disconnect.
                TimeUnit.MILLISECONDS.sleep(random.nextInt(300));
                proxy.disconnect();
                Chromium.clickByScript(page, "count");
                clicks += 2;
                proxy.restore();
                awaitResume(page, before);
            }
            assertThat(page.locator("#page")).hasText(Integer.toString(clicks), within());
            assertThat(page.locator("#tick")).hasText(Integer.toString(ROUNDS * BURST_TICKS), within());
            assertThat(page.evaluate("() => window.ticks"))
                    .isEqualTo(IntStream.rangeClosed(0, ROUNDS * BURST_TICKS)
                            .boxed()
                            .toList());
            assertThat(page.locator("#pages")).hasText(session);
            assertThat(page.locator("#shiny-disconnected-overlay").count()).isZero();
            assertThat(states(page, "gone") + states(page, "plain")).isZero();
        }
    }

    @Test
    void detects_dropped_traffic_and_reconnects() throws Exception {
        try (Page page = openApp()) {
            String session = sessionNumber(page);
            proxy.dropTraffic();
            page.locator("#count").click();
            await(page, "cut");
            proxy.disconnect();
            proxy.restore();
            await(page, "resumed");
            assertThat(page.locator("#page")).hasText("1", within());
            assertThat(page.locator("#pages")).hasText(session);
        }
    }

    @Test
    void a_hanging_gateway_probe_does_not_prevent_reconnecting() throws Exception {
        try (Page page = openApp()) {
            page.locator("#count").click();
            assertThat(page.locator("#page")).hasText("1", within());
            page.evaluate("""
                    () => {
                      const real = window.fetch;
                      window.fetch = () => { window.fetch = real; return new Promise(() => {}) };
                      Shiny.shinyapp.$socket.link.look();
                    }
                    """);
            proxy.disconnect();
            await(page, "cut");
            proxy.restore();
            awaitResume(page, 0);
        }
    }

    @Test
    void a_page_that_reconnects_too_late_is_shown_as_disconnected() throws Exception {
        proxy.close();
        app = new LinkedApp(Files.createDirectory(directory.resolve("late")), APP, Map.of("CARREL_LINK_WINDOW", "1"));
        proxy = new InterruptibleProxy(app.socket());
        try (Page page = openApp()) {
            page.locator("#count").click();
            assertThat(page.locator("#page")).hasText("1", within());
            proxy.disconnect();
            app.awaitLog("SESSION ENDED 1");
            assertThat(page.locator("#shiny-disconnected-overlay").count()).isZero();
            proxy.restore();
            await(page, "gone");
            assertThat(page.locator("#shiny-disconnected-overlay").count()).isOne();
        }
    }

    @Test
    void leaving_the_page_or_closing_the_session_ends_it_immediately() throws Exception {
        try (Page page = openApp()) {
            String session = sessionNumber(page);
            page.navigate("about:blank");
            app.awaitLog("SESSION ENDED " + session + "\n");
        }
        try (Page page = openApp()) {
            String session = sessionNumber(page);
            page.locator("#close").click();
            await(page, "gone");
            assertThat(page.locator("#shiny-disconnected-overlay").count()).isOne();
            app.awaitLog("SESSION ENDED " + session + "\n");
        }
    }

    @Test
    void an_interrupted_upload_arrives_exactly_once() throws Exception {
        Path file = directory.resolve("upload");
        Files.write(file, new byte[20 << 20]);
        try (Page page = openApp()) {
            for (int round = 1; round <= 3; round++) {
                page.locator("#file").setInputFiles(file);
                TimeUnit.MILLISECONDS.sleep(30L * round); // This sleep varies the time of the disconnect.
                proxy.disconnect();
                proxy.restore();
                assertThat(page.locator("#got"))
                        .hasText(java.util.regex.Pattern.compile(round + " " + (20 << 20) + " .*"), within());
            }
        }
    }

    private void awaitResume(Page page, int before) throws Exception {
        try {
            page.waitForFunction(
                    "(before) => window.links.filter((l) => l.state === 'resumed').length > before",
                    before,
                    new Page.WaitForFunctionOptions().setTimeout(TIMEOUT_MILLIS));
        } catch (TimeoutError never) {
            throw new AssertionError(page.evaluate(LINK_STATE_SCRIPT) + "\n" + app.logText(), never);
        }
    }

    private static void await(Page page, String state) {
        page.waitForFunction(
                "(state) => document.documentElement.dataset.carrelLink === state",
                state,
                new Page.WaitForFunctionOptions().setTimeout(TIMEOUT_MILLIS));
    }

    private static int states(Page page, String state) {
        return ((Number) page.evaluate("(s) => window.links.filter((l) => l.state === s).length", state)).intValue();
    }

    private static LocatorAssertions.HasTextOptions within() {
        return new LocatorAssertions.HasTextOptions().setTimeout(TIMEOUT_MILLIS);
    }
}
