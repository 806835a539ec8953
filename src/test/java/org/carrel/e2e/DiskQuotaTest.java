package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.ConsoleErrors;
import org.carrel.support.Needs;
import org.carrel.support.Tables;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// Follows a user who writes without end, from the first warning to the recovery.
@LongScenario("disk-quota")
@Needs({Needs.Thing.ROOT, Needs.Thing.PERL, Needs.Thing.CHROMIUM})
class DiskQuotaTest {
    private static final Duration DOCUMENTED_TIME = Duration.ofSeconds(45);
    private static final long STOP_BYTES = (50 + 16) << 20;
    private static final String UPLOAD = "/api/v1/files/content?path=";

    private final ConsoleErrors console = new ConsoleErrors();
    private RunningCarrel carrel;
    private Browser browser;

    @Test
    void a_user_who_writes_without_end_is_stopped_and_recovers_while_others_keep_working() throws Exception {
        try (RunningCarrel prepared = RunningCarrel.prepared("");
                Playwright playwright = Chromium.playwright()) {
            carrel = prepared;
            browser = Chromium.launchShell(playwright);
            ThreeMachines.run("cp", "-r", "src/test/resources/apps/writer", carrel.apps());
            carrel.startAgain();
            String ben = start("ben");
            String ada = start("ada");
            Files.writeString(carrel.state().resolve("carrel.yaml"), "homes: {disk: 50M}\n", StandardOpenOption.APPEND);

            Page portal = signIn("ada");
            Page app = portal.context().newPage();
            app.navigate(carrel.portal() + "/app/writer");
            carrel.raw("ada", ada, "GET", "/write/42", "");
            portal.getByText("nearly reached its disk quota").waitFor();
            app.getByText("nearly reached its disk quota").waitFor();
            check(app, "toolbar");
            app.close();
            assertThat(upload("ada", "large", 8 << 20)).isEqualTo(413);
            assertThat(carrel.state().resolve("n/homes/ada/large")).doesNotExist();

            writeUntilStopped(ada);
            portal.getByText("Your home directory is full").waitFor();
            portal.getByText("Stopped because the home directory kept growing")
                    .first()
                    .waitFor();
            check(portal, "portal");
            assertThat(upload("ada", "notes", 10)).isEqualTo(413);
            assertThat(carrel.raw("ben", ben, "GET", "/write/1", "")).contains("Writer");
            assertThat(upload("ben", "notes", 10)).isEqualTo(204);
            String cleanup = start("ada");
            checkAdministratorsView();

            Page files = portal.context().newPage();
            files.navigate(carrel.portal() + "/files");
            Tables.act(files, "locked", "Delete");
            files.locator("dialog .danger").click();
            portal.waitForCondition(() -> portal.locator(".told p").count() == 0);
            assertThat(upload("ada", "notes", 10)).isEqualTo(204);
            carrel.awaitState("ada", cleanup, "ready");
            carrel.awaitState("ben", ben, "ready");
            console.assertNoOthers();
        }
    }

    private void writeUntilStopped(String session) throws Exception {
        Path file = carrel.state().resolve("n/homes/ada/locked/data");
        carrel.raw("ada", session, "GET", "/write/forever", "");
        Await.until("the threshold is passed", () -> Files.size(file) >= STOP_BYTES - (1 << 20));
        long start = System.nanoTime();
        JsonNode ended = carrel.awaitState("ada", session, "ended");
        Duration took = Duration.ofNanos(System.nanoTime() - start);
        System.out.println("stopped after " + took.toMillis() + " ms, at " + (Files.size(file) >> 20) + " MiB");
        assertThat(took).isLessThan(DOCUMENTED_TIME);
        assertThat(ended.path("reason").asText()).contains("disk quota of 50.0 MiB");
    }

    private void checkAdministratorsView() throws Exception {
        Page page = signIn("admin");
        page.navigate(carrel.portal() + "/admin");
        page.locator("nav").getByText("Disk use").press("Enter");
        page.getByText("Measure now").press("Enter");
        page.waitForCondition(() -> page.getByText("Never").count() == 0);
        assertThat(page.locator("tbody tr").first().innerText()).contains("ada", "Full");
        check(page, "administrator");
        assertThat(carrel.command("disk", "--measure").output()).containsPattern("ada .* 50.0 MiB +full");
        assertThat(carrel.state().resolve("n/homes/admin")).doesNotExist();
    }

    private static void check(Page page, String name) throws IOException {
        for (int width : List.of(1200, 390)) {
            page.setViewportSize(width, 800);
            page.screenshot(new Page.ScreenshotOptions()
                    .setPath(Path.of("target/screenshots/disk-" + name + "-" + width + ".png")));
            assertThat(Chromium.accessibilityViolations(page.mainFrame())).isEmpty();
            assertThat((int) page.evaluate("document.documentElement.scrollWidth"))
                    .isLessThanOrEqualTo(width);
        }
    }

    /// @return the HTTP status
    private int upload(String user, String name, int bytes) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(carrel.portal() + UPLOAD + name))
                .header("Authorization", "Bearer " + carrel.token(user))
                .header("Content-Type", "application/octet-stream")
                .POST(HttpRequest.BodyPublishers.ofByteArray(new byte[bytes]))
                .build();
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        }
    }

    private String start(String user) throws Exception {
        return carrel.start(user, "writer", "default").get("id").asText();
    }

    private Page signIn(String user) {
        BrowserContext context = browser.newContext(new Browser.NewContextOptions().setLocale("en"));
        context.setDefaultTimeout(60_000);
        // Locators cannot see into the toolbar's closed shadow root.
        context.addInitScript("const attach = Element.prototype.attachShadow;"
                + " Element.prototype.attachShadow = function () { return attach.call(this, { mode: 'open' }); };");
        Page page = console.watch(context).newPage();
        PortalSignInSteps.signIn(page, carrel, user);
        return page;
    }
}
