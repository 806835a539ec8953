package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import org.carrel.support.Chromium;
import org.carrel.support.Firefox;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the same Shiny workflow in Firefox and Chromium.
@LongScenario("browsers")
class BrowsersTest {
    private static final int TIMEOUT_MS = 120_000;

    @TempDir
    Path directory;

    @Test
    void firefox_keeps_a_page_through_a_crash_and_a_reload() throws Exception {
        visit(Firefox::launch);
    }

    @Test
    void chromium_keeps_a_page_through_a_crash_and_a_reload() throws Exception {
        visit(Chromium::launch);
    }

    private void visit(Function<Playwright, Browser> launcher) throws Exception {
        try (Playwright playwright = Chromium.playwright();
                Browser browser = launcher.apply(playwright);
                RunningCarrel carrel = RunningCarrel.demo()) {
            PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MS);
            TestApp.install(carrel, "link/desk");
            Page page = browser.newPage();
            page.setDefaultTimeout(TIMEOUT_MS);
            PortalSignInSteps.signIn(page, carrel, "ada");
            page.navigate(carrel.portal() + "/app/desk");
            assertThat(page.locator("#total")).hasText("0");

            page.locator("#file").setInputFiles(Files.write(directory.resolve("data"), new byte[123_456]));
            assertThat(page.locator("#got")).containsText("1 123456 ");

            carrel.kill9();
            page.locator("#count").click();
            carrel.startAgain();
            assertThat(page.locator("#total")).hasText("1");
            assertThat(page.locator("#pages")).hasText("1");

            page.reload();
            assertThat(page.locator("#page")).hasText("0");
            page.locator("#count").click();
            assertThat(page.locator("#page")).hasText("1");
            assertThat(page.locator("#total")).hasText("2");
        }
    }
}
