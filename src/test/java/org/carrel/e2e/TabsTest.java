package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Page.NavigateOptions;
import com.microsoft.playwright.Page.WaitForFunctionOptions;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.options.WaitUntilState;
import java.util.ArrayList;
import java.util.List;
import org.carrel.support.Chromium;
import org.carrel.support.ConsoleErrors;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Thirty tabs at once, though a browser has six connections to a host for all of them.
@Tag("browser")
@Needs(Thing.CHROMIUM)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TabsTest {
    private static final int OF_EACH = 10;
    private static final double PATIENCE_MS = 30_000;
    private static final String LOOKS_UNSEEN = "Object.defineProperty(document, 'hidden', { get: () => true })";
    private static final String SAYS_IT_ENDED = "document.elementFromPoint(640, 20)?.localName === 'carrel-bar'";

    private RunningCarrel carrel;
    private Playwright playwright;
    private Browser browser;

    @BeforeAll
    void open() throws Exception {
        carrel = RunningCarrel.demo();
        playwright = Chromium.playwright();
        browser = Chromium.launchShell(playwright);
    }

    @AfterAll
    void close() throws Exception {
        if (playwright != null) playwright.close();
        if (carrel != null) carrel.close();
    }

    /// By its address the portal has all sessions below it, by its name each has a host of its own.
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "localhost"})
    void each_tab_talks_with_its_app_and_hears_that_its_session_has_ended(String host) throws Exception {
        String portal = "http://" + host + ":" + carrel.port;
        String first = carrel.start("ada", "hello", "first").get("id").asText();
        String second = carrel.start("ada", "hello", "second").get("id").asText();
        ConsoleErrors console = new ConsoleErrors();
        try (BrowserContext context = console.watch(browser.newContext())) {
            context.setDefaultTimeout(PATIENCE_MS);
            // a browser shows one tab of a window; here each would be the one, and the app's pages are busier then
            context.addInitScript(LOOKS_UNSEEN);
            signIn(context.newPage(), portal);
            List<Page> portals = new ArrayList<>();
            List<Page> ofFirst = new ArrayList<>();
            List<Page> ofSecond = new ArrayList<>();
            for (int i = 0; i < OF_EACH; i++) {
                portals.add(open(context, portal + "/"));
                ofFirst.add(open(context, portal + "/app/hello/first"));
                ofSecond.add(open(context, portal + "/app/hello/second"));
            }
            for (Page page : portals) shows(page, 2);
            for (Page page : ofFirst) talk(page);
            for (Page page : ofSecond) talk(page);
            end(first);
            for (Page page : ofFirst) page.waitForFunction(SAYS_IT_ENDED);
            for (Page page : portals) shows(page, 1);
            end(second);
            for (Page page : ofSecond) page.waitForFunction(SAYS_IT_ENDED);
            for (Page page : portals) shows(page, 0);
            console.assertNoOthers();
        }
    }

    private static Page open(BrowserContext context, String address) {
        Page page = context.newPage();
        page.navigate(address, new NavigateOptions().setWaitUntil(WaitUntilState.COMMIT));
        return page;
    }

    /// One answer of the app, and one over its WebSocket.
    private static void talk(Page page) {
        page.waitForFunction("document.querySelector('#user')?.textContent === 'ada'");
        page.waitForFunction(
                "() => { document.querySelector('#form').requestSubmit();"
                        + " return document.querySelector('#heard').textContent === 'echo?'; }",
                null,
                new WaitForFunctionOptions().setPollingInterval(100));
    }

    private static void shows(Page page, int running) {
        assertThat(page.locator(".mine:not([aria-busy])"))
                .isVisible(new LocatorAssertions.IsVisibleOptions().setTimeout(PATIENCE_MS));
        assertThat(page.locator(".chip.ready"))
                .hasCount(running, new LocatorAssertions.HasCountOptions().setTimeout(PATIENCE_MS));
    }

    private static void signIn(Page page, String portal) {
        page.navigate(portal + "/sign-in");
        page.fill("input[name=user]", "ada");
        page.fill("input[name=password]", RunningCarrel.PASSWORD);
        page.keyboard().press("Enter");
        page.waitForURL(portal + "/");
    }

    private void end(String session) throws Exception {
        carrel.send("ada", "DELETE", "/api/v1/sessions/" + session, "");
    }
}
