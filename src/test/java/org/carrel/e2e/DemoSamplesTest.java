package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.carrel.api.ApiClient;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.FreePort;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// Tests the demo's report, API and course. With `pictures=DIRECTORY`, the test saves screenshots.
@Needs({Needs.Thing.ROOT, Needs.Thing.R, Needs.Thing.CHROMIUM})
@LongScenario("demo")
class DemoSamplesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String HIDE_R = "for r in R Rscript; do mount --bind /dev/null /usr/bin/$r; done; exec \"$@\"";

    @Test
    void three_nodes_have_the_samples() throws Exception {
        try (RunningCarrel demo =
                RunningCarrel.preparedDemoWithSamples(DemoNodesTest.findFreePortRange(), "--nodes", "3")) {
            demo.startAgain(TIMEOUT);
            awaitSamples(demo, "report");
            try (Playwright playwright = Chromium.playwright()) {
                Browser browser = Chromium.launchShell(playwright);
                for (String language : List.of("en", "fr")) visitPages(demo, browser, language);
            }
        }
    }

    @Test
    void a_machine_without_r_has_the_samples_and_a_second_start_adds_only_what_is_missing() throws Exception {
        try (RunningCarrel demo = RunningCarrel.preparedDemoWithSamples(FreePort.next())) {
            demo.commandPrefix = List.of("unshare", "--mount", "sh", "-c", HIDE_R, "sh");
            demo.startAgain(TIMEOUT);
            awaitSamples(demo, "page");
            ApiClient.withToken(new ServerAddress.Web(false, "localhost", demo.port), demo.tokenOf("ben", "publish"))
                    .delete("/api/v1/published/geyser-api");
            demo.stop();
            demo.startAgain(TIMEOUT);
            awaitSamples(demo, "page");
            assertThat(demo.get("ben", "/api/v1/published/geyser-report").path("versions"))
                    .hasSize(1);
            assertThat(demo.get("ben", "/api/v1/course-memberships").path("items"))
                    .hasSize(1);
        }
    }

    private static void awaitSamples(RunningCarrel demo, String reportType) throws Exception {
        Await.until("ada has two items and a deadline", TIMEOUT, () -> {
            assertThat(demo.outputText()).doesNotContain("could not add");
            return demo.get("ada", "/api/v1/apps").findValues("content").size() == 2
                    && demo.get("ada", "/api/v1/deadlines").path("items").size() == 1;
        });
        assertThat(demo.get("ada", "/api/v1/apps").findValuesAsText("type"))
                .containsExactlyInAnyOrder(reportType, "api");
        assertThat(demo.send("ada", "GET", "/content/geyser-report/", "").body())
                .contains("every 71 minutes");
        assertThat(demo.send("ada", "GET", "/content/geyser-api/wait?minutes=4", "")
                        .body())
                .isEqualToIgnoringWhitespace("{\"wait\":76}");
    }

    private static void visitPages(RunningCarrel demo, Browser browser, String language) throws IOException {
        try (Page ada = signIn(demo, browser, "ada", language)) {
            ada.locator("#deadlines a.primary").waitFor();
            assertThat(ada.locator("#library td.c-owner")).hasText(new String[] {"ben", "ben"});
            PublishedPageTest.assertUsable(ada, "home-" + language);
            ada.navigate(demo.portal() + "/published/geyser-report");
            String forbidden = ada.locator(".notice").textContent();
            ada.navigate(demo.portal() + "/app/absent");
            assertThat(ada.locator(".notice").textContent()).isEqualTo(forbidden);
            PublishedPageTest.assertUsable(ada, "no-access-" + language);
        }
        try (Page ben = signIn(demo, browser, "ben", language)) {
            ben.navigate(demo.portal() + "/published");
            ben.getByText("Geyser report").waitFor();
            PublishedPageTest.assertUsable(ben, "published-" + language);
            ben.getByText("Geyser report").press("Enter");
            ben.locator("#state .chip.ready").waitFor();
            PublishedPageTest.assertUsable(ben, "report-" + language);
        }
        try (Page admin = signIn(demo, browser, "admin", language)) {
            admin.navigate(demo.portal() + "/apps/hello");
            admin.locator("#state .chip.ready").waitFor();
            PublishedPageTest.assertUsable(admin, "app-" + language);
        }
    }

    private static Page signIn(RunningCarrel demo, Browser browser, String user, String language) {
        Page page = browser.newPage(new Browser.NewPageOptions().setLocale(language));
        page.setDefaultTimeout((double) TIMEOUT.toMillis());
        page.navigate(demo.portal());
        page.fill("input[name=user]", user);
        page.fill("input[name=password]", RunningCarrel.PASSWORD);
        page.keyboard().press("Enter");
        page.locator("#library").waitFor();
        return page;
    }
}
