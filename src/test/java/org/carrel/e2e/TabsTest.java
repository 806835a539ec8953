package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Page.NavigateOptions;
import com.microsoft.playwright.Page.WaitForFunctionOptions;
import com.microsoft.playwright.Playwright;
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

/// Tests 30 open tabs, although a browser allows only six connections per host across all tabs.
@Tag("browser")
@Needs(Thing.CHROMIUM)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TabsTest {
    private static final int OF_EACH = 10;
    private static final String HIDE_TAB_SCRIPT = "Object.defineProperty(document, 'hidden', { get: () => true })";
    private static final String SHOWS_ENDED_NOTICE = "document.elementFromPoint(640, 20)?.localName === 'carrel-bar'";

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

    /// The portal uses path mode when accessed by IP address, and session origins when accessed by host name.
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "localhost"})
    void each_tab_reaches_its_app_and_is_notified_when_its_session_ends(String host) throws Exception {
        String portal = "http://" + host + ":" + carrel.port;
        String first = carrel.start("ada", "hello", "first").get("id").asText();
        String second = carrel.start("ada", "hello", "second").get("id").asText();
        ConsoleErrors console = new ConsoleErrors();
        try (BrowserContext context = console.watch(browser.newContext())) {
            // A real browser shows only one tab per window. Without this script, every tab would count as visible and
            // be more active.
            context.addInitScript(HIDE_TAB_SCRIPT);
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
            for (Page page : ofFirst) page.waitForFunction(SHOWS_ENDED_NOTICE);
            for (Page page : portals) shows(page, 1);
            end(second);
            for (Page page : ofSecond) page.waitForFunction(SHOWS_ENDED_NOTICE);
            for (Page page : portals) shows(page, 0);
            console.assertNoOthers();
        }
    }

    private static Page open(BrowserContext context, String address) {
        Page page = context.newPage();
        page.navigate(address, new NavigateOptions().setWaitUntil(WaitUntilState.COMMIT));
        return page;
    }

    /// Checks one HTTP response and one WebSocket message from the app.
    private static void talk(Page page) {
        page.waitForFunction("document.querySelector('#user')?.textContent === 'ada'");
        page.waitForFunction(
                "() => { document.querySelector('#form').requestSubmit();"
                        + " return document.querySelector('#heard').textContent === 'echo?'; }",
                null,
                new WaitForFunctionOptions().setPollingInterval(100));
    }

    private static void shows(Page page, int running) {
        assertThat(page.locator(".mine:not([aria-busy])")).isVisible();
        assertThat(page.locator(".chip.ready")).hasCount(running);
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
