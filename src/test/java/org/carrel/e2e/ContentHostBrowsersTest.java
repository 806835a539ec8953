package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.carrel.support.Chromium;
import org.carrel.support.Firefox;
import org.carrel.support.PemFiles;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Lets an administrator run a student's notebook over HTTPS. The portal and the content host are sibling names,
/// and the two users take turns in one browser.
@LongScenario("browsers")
class ContentHostBrowsersTest {
    private static final int TIMEOUT_MS = 120_000;
    private static final Pattern EDITOR = Pattern.compile("//editors\\.lab\\.localhost:\\d+/s/\\w+/(tree|lab)");
    private static final String SETTINGS = """
            hosts: [portal.lab.localhost]
            sessions: {content-host: editors.lab.localhost}
            apps: {notebook: {kind: jupyter, command: [jupyter-notebook]}}
            """;
    /// Tries to sign the reader out and to replace the portal's cookie, and then reads each URL.
    private static final String CELL = """
            %%%%javascript
            document.cookie = '__Host-carrel_session=planted; Domain=lab.localhost; Path=/; Secure';
            const read = url => fetch(url, {credentials: 'include'}).then(it => it.status, () => 'blocked');
            fetch('%1$s/sign-out', {method: 'POST', mode: 'no-cors', credentials: 'include'}).catch(() => {})
              .then(() => Promise.all(['%1$s/api/v1/me', '/api/v1/me', '%1$s%2$s', '%2$s'].map(read)))
              .then(all => element.html('<b id=result>' + all.join(' ') + '</b>'));
            """;

    @TempDir
    Path directory;

    @Test
    void firefox_keeps_a_notebook_from_the_portal_and_from_other_users() throws Exception {
        takeTurns(Firefox::launch);
    }

    @Test
    void chromium_keeps_a_notebook_from_the_portal_and_from_other_users() throws Exception {
        takeTurns(Chromium::launchTrusting);
    }

    private void takeTurns(Function<Playwright, Browser> launcher) throws Exception {
        try (Playwright playwright = Chromium.playwright();
                Browser browser = launcher.apply(playwright);
                RunningCarrel carrel = RunningCarrel.prepared(SETTINGS, "--end-sessions")) {
            carrel.enableTls(PemFiles.make(directory, "portal"));
            carrel.startAgain();
            String portal = "https://portal.lab.localhost:" + carrel.port;
            BrowserContext profile = browser.newContext(
                    new Browser.NewContextOptions().setLocale("en").setIgnoreHTTPSErrors(true));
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
            assertThat(first.evaluate("navigator.serviceWorker.getRegistrations().then(all => all.length)"))
                    .isEqualTo(0);
            assertThat(runNotebook(first, CELL.formatted(portal, bens))).isEqualTo("blocked blocked blocked 404");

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

    /// Saves a notebook with one cell in the page's editor, runs the cell, and returns its result.
    private static String runNotebook(Page page, String cell) {
        String editor = page.url().replaceFirst("/tree.*", "");
        page.evaluate("""
                ([url, source]) => fetch(url, {method: 'PUT', body: JSON.stringify({type: 'notebook', content: {
                  nbformat: 4, nbformat_minor: 4, metadata: {kernelspec: {name: 'python3', display_name: 'Python'}},
                  cells: [{cell_type: 'code', source, metadata: {}, outputs: [], execution_count: null}]}})}).then(() => 0)
                """, List.of(editor + "/api/contents/homework.ipynb", cell));
        page.navigate(editor + "/notebooks/homework.ipynb");
        page.locator("#kernel_indicator_icon.kernel_idle_icon").waitFor();
        page.evaluate("Jupyter.notebook.execute_all_cells()");
        return page.locator("#result").textContent();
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
