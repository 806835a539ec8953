package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.FrameLocator;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.carrel.support.Chromium;
import org.carrel.support.ConsoleErrors;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests what an anonymous visitor sees in a real browser: a progress page that is then replaced by the app.
@Tag("browser")
@Needs({Thing.PERL, Thing.CHROMIUM})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class VisitorPageTest {
    private static final Pattern APP_TEXT = Pattern.compile("desk \\d+ of .*");
    private static final LocatorAssertions.HasTextOptions SLOW =
            new LocatorAssertions.HasTextOptions().setTimeout(60_000);

    private final ConsoleErrors console = new ConsoleErrors();
    private RunningCarrel carrel;
    private HttpServer site;
    private Playwright playwright;
    private Browser browser;

    @BeforeAll
    void open() throws Exception {
        site = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        carrel = RunningCarrel.prepared("limits: {visitors-per-address: 100}\n");
        VisitorTestApp.install(carrel, "embed: \"" + site() + "\", env: {GATE: \"" + gate() + "\"}");
        // Simulate earlier starts, because the progress bar advances according to the app's typical start time.
        Path agent = Files.createDirectories(carrel.state().resolve("n/agent"));
        Files.writeString(agent.resolve("usual-starts"), "desk 20000\n");
        carrel.startAgain();
        byte[] page =
                ("<!doctype html><title>Museum</title><h1>Museum</h1><iframe title=Desk width=600 height=300 src=\""
                                + carrel.portal() + "/app/desk\"></iframe><p>below</p>")
                        .getBytes(StandardCharsets.UTF_8);
        site.createContext("/", asked -> {
            asked.getResponseHeaders().set("Content-Type", "text/html");
            asked.sendResponseHeaders(200, page.length);
            asked.getResponseBody().write(page);
            asked.close();
        });
        site.start();
        playwright = Chromium.playwright();
        browser = Chromium.launchShell(playwright);
    }

    /// Returns the file for which the app waits before it finishes loading.
    private Path gate() {
        return carrel.state().resolve("gate");
    }

    private void finishLoading() throws IOException {
        Files.createFile(gate());
    }

    @AfterEach
    void reset() throws IOException {
        Files.deleteIfExists(gate());
        console.assertNoOthers();
    }

    /// Returns the progress in percent, or 0 if it is indeterminate.
    private static double filled(Page page) {
        return ((Number) page.locator("progress").evaluate("bar => bar.value")).doubleValue();
    }

    private String site() {
        return "http://127.0.0.1:" + site.getAddress().getPort();
    }

    @AfterAll
    void close() throws Exception {
        if (playwright != null) playwright.close();
        if (site != null) site.stop(0);
        if (carrel != null) carrel.close();
    }

    @Test
    void the_progress_bar_advances_and_is_replaced_by_the_app() throws IOException {
        try (BrowserContext context = console.watch(browser.newContext())) {
            Page page = context.newPage();
            List<Integer> statuses = new CopyOnWriteArrayList<>();
            page.onResponse(answer -> {
                if (answer.request().isNavigationRequest()) statuses.add(answer.status());
            });
            page.navigate(carrel.portal() + "/app/desk");
            assertThat(page.locator("h1")).hasText("A desk for everybody", SLOW);
            assertThat(page.locator("progress").boundingBox().height).isEqualTo(page.viewportSize().height);
            double filled = filled(page);
            page.waitForCondition(() -> filled(page) > filled);
            assertThat(Chromium.accessibilityViolations(page.mainFrame())).isEmpty();
            String address = page.url();
            finishLoading();
            assertThat(page.locator("#desk")).hasText(APP_TEXT, SLOW);
            assertThat(page.url()).as("it was there all along").isEqualTo(address);
            assertThat(page.locator("carrel-bar")).hasAttribute("hidden", "");
            assertThat(statuses).doesNotContain(404).allMatch(status -> status < 400);
        }
    }

    @Test
    void an_embedded_app_loads_without_shifting_the_layout() throws IOException {
        try (BrowserContext context = console.watch(browser.newContext())) {
            Page page = context.newPage();
            page.navigate(site() + "/");
            Locator below = page.locator("p");
            double before = below.boundingBox().y;
            FrameLocator frame = page.frameLocator("iframe");
            assertThat(frame.locator("h1")).hasText("A desk for everybody", SLOW);
            finishLoading();
            assertThat(frame.locator("#desk")).hasText(APP_TEXT, SLOW);
            assertThat(below.boundingBox().y).isEqualTo(before);
            assertThat(frame.locator("carrel-bar")).hasAttribute("hidden", "");
            assertThat(context.cookies(carrel.portal()))
                    .as("kept for that site's page alone")
                    .allMatch(it -> it.partitionKey != null);
        }
    }

    @Test
    void the_app_also_loads_without_javascript() throws IOException {
        try (BrowserContext context = browser.newContext(new Browser.NewContextOptions().setJavaScriptEnabled(false))) {
            Page page = context.newPage();
            page.navigate(carrel.portal() + "/app/desk");
            assertThat(page.locator("h1")).hasText("A desk for everybody", SLOW);
            finishLoading();
            assertThat(page.locator("#desk")).hasText(APP_TEXT, SLOW);
        }
    }
}
