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

/// What somebody without an account sees in a real browser: the page that fills, and the app in its place.
@Tag("browser")
@Needs({Thing.PERL, Thing.CHROMIUM})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class VisitorPageTest {
    private static final Pattern DESK = Pattern.compile("desk \\d+ of .*");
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
        Desks.offer(carrel, "embed: \"" + site() + "\", env: {GATE: \"" + gate() + "\"}");
        // as if it had been started before: the block fills by the usual time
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

    /// Until it is there the app loads.
    private Path gate() {
        return carrel.state().resolve("gate");
    }

    private void letLoad() throws IOException {
        Files.createFile(gate());
    }

    @AfterEach
    void shut() throws IOException {
        Files.deleteIfExists(gate());
        console.assertNoOthers();
    }

    /// @return percent, 0 when the page doesn't know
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
    void the_block_fills_and_the_app_takes_its_place() throws IOException {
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
            assertThat(Chromium.barriers(page.mainFrame())).isEmpty();
            String address = page.url();
            letLoad();
            assertThat(page.locator("#desk")).hasText(DESK, SLOW);
            assertThat(page.url()).as("it was there all along").isEqualTo(address);
            assertThat(page.locator("carrel-bar")).hasAttribute("hidden", "");
            assertThat(statuses).doesNotContain(404).allMatch(status -> status < 400);
        }
    }

    @Test
    void within_another_sites_page_nothing_moves() throws IOException {
        try (BrowserContext context = console.watch(browser.newContext())) {
            Page page = context.newPage();
            page.navigate(site() + "/");
            Locator below = page.locator("p");
            double before = below.boundingBox().y;
            FrameLocator frame = page.frameLocator("iframe");
            assertThat(frame.locator("h1")).hasText("A desk for everybody", SLOW);
            letLoad();
            assertThat(frame.locator("#desk")).hasText(DESK, SLOW);
            assertThat(below.boundingBox().y).isEqualTo(before);
            assertThat(frame.locator("carrel-bar")).hasAttribute("hidden", "");
            assertThat(context.cookies(carrel.portal()))
                    .as("kept for that site's page alone")
                    .allMatch(it -> it.partitionKey != null);
        }
    }

    @Test
    void without_scripts_it_goes_on_too() throws IOException {
        try (BrowserContext context = browser.newContext(new Browser.NewContextOptions().setJavaScriptEnabled(false))) {
            Page page = context.newPage();
            page.navigate(carrel.portal() + "/app/desk");
            assertThat(page.locator("h1")).hasText("A desk for everybody", SLOW);
            letLoad();
            assertThat(page.locator("#desk")).hasText(DESK, SLOW);
        }
    }
}
