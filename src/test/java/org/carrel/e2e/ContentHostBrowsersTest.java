package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.net.URI;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.carrel.support.Chromium;
import org.carrel.support.Firefox;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// Runs scripts in Jupyter's page, as a notebook's output does. The portal and the content host are sibling
/// names, and two users take turns in one browser.
@LongScenario("browsers")
class ContentHostBrowsersTest {
    private static final int TIMEOUT_MS = 120_000;
    private static final Pattern EDITOR = Pattern.compile("//editors\\.lab\\.localhost:\\d+/s/\\w+/(tree|lab)");
    private static final String SETTINGS = """
            hosts: [portal.lab.localhost]
            sessions: {content-host: editors.lab.localhost}
            apps: {notebook: {kind: jupyter, command: [jupyter-notebook]}}
            """;

    @Test
    void firefox_keeps_a_notebook_from_the_portal_and_from_other_users() throws Exception {
        takeTurns(Firefox::launch);
    }

    @Test
    void chromium_keeps_a_notebook_from_the_portal_and_from_other_users() throws Exception {
        takeTurns(Chromium::launch);
    }

    private static void takeTurns(Function<Playwright, Browser> launcher) throws Exception {
        try (Playwright playwright = Chromium.playwright();
                Browser browser = launcher.apply(playwright);
                RunningCarrel carrel = RunningCarrel.up(SETTINGS)) {
            String portal = "http://portal.lab.localhost:" + carrel.port;
            BrowserContext profile = browser.newContext(new Browser.NewContextOptions().setLocale("en"));
            profile.setDefaultTimeout(TIMEOUT_MS);

            Page first = profile.newPage();
            openNotebook(first, portal, "ben");
            first.waitForURL(EDITOR);
            String bens = "/s/" + URI.create(first.url()).getPath().split("/")[2] + "/api/contents";
            assertThat(status(first, bens)).isEqualTo("200");
            first.evaluate("localStorage.setItem('left', 'ben')");

            signOut(first, portal);
            openNotebook(first, portal, "admin");
            first.waitForURL(EDITOR);
            assertThat(first.evaluate("localStorage.getItem('left')")).isNull();
            assertThat(status(first, portal + "/api/v1/me")).isEqualTo("blocked");
            assertThat(status(first, "/api/v1/me")).isEqualTo("blocked");
            assertThat(status(first, portal + bens)).isEqualTo("blocked");
            assertThat(status(first, bens)).isEqualTo("404");

            // The administrator's tab stays open while the next user signs in.
            Page second = profile.newPage();
            signOut(second, portal);
            openNotebook(second, portal, "ben");
            second.locator("h1:has-text('Close the other editor tabs')").waitFor();
            assertThat(status(first, bens)).isEqualTo("401");
            first.close();
            second.waitForURL(EDITOR);
            assertThat(status(second, bens)).isEqualTo("200");
        }
    }

    private static void openNotebook(Page page, String portal, String user) {
        page.navigate(portal + "/app/notebook");
        PortalSignInSteps.submit(page, user);
    }

    private static void signOut(Page page, String portal) {
        page.navigate(portal + "/");
        PortalSignInSteps.signOut(page);
        page.locator("input[name=password]").waitFor();
    }

    private static Object status(Page page, String url) {
        return page.evaluate(
                "url => fetch(url, {credentials: 'include'}).then(it => String(it.status), () => 'blocked')", url);
    }
}
