package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.carrel.base.json.Json;
import org.carrel.feature.load.SampleWeek;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.ConsoleErrors;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Follows the load history of two nodes through restarts, and saves screenshots in `target/screenshots`.
@LongScenario("load-history")
@Needs({Needs.Thing.PERL, Needs.Thing.CHROMIUM})
class LoadHistoryTest {
    private static final String API = "/api/v1/load-history";

    private final ConsoleErrors console = new ConsoleErrors();

    @Test
    void a_week_of_load_survives_restarts_and_is_shown_in_charts(@TempDir Path empty) throws Exception {
        String apps = "  stub: " + StubApp.settings("")
                + "  broken: {kind: web, command: [perl, -e, 'exit 1', '{socket}']}\n";
        try (LocalCluster cluster = new LocalCluster("127.0.175.", 2, _ -> "", apps);
                Playwright playwright = Chromium.playwright()) {
            RunningCarrel one = cluster.nodes().getFirst();
            RunningCarrel two = cluster.nodes().getLast();
            assertThat(one.send("ada", "GET", API, "").statusCode()).isEqualTo(403);
            assertThat(one.send("admin", "GET", API + "?period=year", "").statusCode())
                    .isEqualTo(400);
            checkStartsSurviveHotRestart(one, two);

            BrowserContext context = Chromium.launchShell(playwright)
                    .newContext(new Browser.NewContextOptions()
                            .setLocale("en-GB")
                            .setTimezoneId("UTC")
                            .setHasTouch(true));
            Page page = console.watch(context).newPage();
            PortalSignInSteps.signIn(page, one, "admin");
            two.kill9();
            page.navigate(one.portal() + "/load");
            assertThat(page.locator(".attention")).containsText("n2 is not responding");
            check(page, "new");

            SampleWeek.write(two.state().resolve("n"), 2, Instant.now());
            two.startAgain();
            cluster.awaitUp();
            page.navigate(one.portal() + "/load?node=n2");
            check(page, "day");
            page.getByLabel("Period").selectOption("week");
            page.getByText("covers 30 minutes").waitFor();
            checkValues(page);
            check(page, "week");

            byte[] twenty = Json.bytes(SampleWeek.ofCluster(empty, 20, Instant.now()));
            page.route(
                    "**" + API + "*",
                    route -> route.fulfill(new Route.FulfillOptions()
                            .setContentType("application/json")
                            .setBodyBytes(twenty)));
            page.navigate(one.portal() + "/load?period=week");
            assertThat(page.locator(".attention")).containsText("n4 runs an older version");
            assertThat(page.locator(".load-machines tbody tr")).hasCount(20);
            check(page, "twenty");
            console.assertNoOthers();
            page.unrouteAll();
            RunningCarrel.await("the second sample has the CPU usage", () -> {
                page.navigate(one.portal() + "/load?node=n1");
                return page.locator("figcaption p").first().innerText().startsWith("Highest");
            });
        }
    }

    private static void checkStartsSurviveHotRestart(RunningCarrel one, RunningCarrel two) throws Exception {
        one.startAt("n2", "ada", "stub", "default");
        one.requestSession("ben", "{\"app\":\"broken\",\"node\":\"n2\"}");
        Await.until(
                "both starts are recorded", () -> total(one, 1, "starts") == 1 && total(one, 1, "failedStarts") == 1);
        two.upgrade();
        Await.until(
                "the new process has both starts",
                () -> total(one, 1, "starts") == 1 && total(one, 1, "failedStarts") == 1);
    }

    /// @param node the node's position in the response
    static int total(RunningCarrel gateway, int node, String field) throws Exception {
        int total = 0;
        for (JsonNode count : gateway.get("admin", API).at("/items/" + node + "/history/" + field))
            total += count.asInt();
        return total;
    }

    private static void checkValues(Page page) {
        Locator plot = page.locator(".chart-plot").first();
        Locator tip = plot.locator(".chart-tip");
        Pattern values = Pattern.compile("Peak \\d+.%Average \\d+.%");
        // The outage is in the middle of the week.
        plot.hover();
        assertThat(tip).isVisible();
        assertThat(tip).containsText("Average No data");
        page.mouse().move(0, 0);
        assertThat(tip).isHidden();
        plot.tap(new Locator.TapOptions().setPosition(20, 20));
        assertThat(tip).isVisible();
        assertThat(tip).containsText(values);
        plot.press("Home");
        plot.press("PageUp");
        plot.press("ArrowRight");
        assertThat(plot).hasAttribute("aria-valuenow", "25");
        Locator toggle = page.getByText("Show as a table").first();
        toggle.press("Enter");
        assertThat(page.locator(".chart tbody tr").nth(168)).containsText("No data");
        plot.focus();
    }

    private static void check(Page page, String name) throws IOException {
        assertThat(page.locator(".chart")).hasCount(6);
        for (ColorScheme scheme : List.of(ColorScheme.LIGHT, ColorScheme.DARK)) {
            page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(scheme));
            for (int width : List.of(390, 1280)) {
                page.setViewportSize(width, 800);
                String file = "load-%s-%s-%d.png".formatted(name, scheme, width).toLowerCase(Locale.ROOT);
                page.screenshot(
                        new Page.ScreenshotOptions().setFullPage(true).setPath(Path.of("target/screenshots", file)));
                assertThat((int) page.evaluate("document.documentElement.scrollWidth"))
                        .isLessThanOrEqualTo(width);
            }
            assertThat(Chromium.accessibilityViolations(page.mainFrame())).isEmpty();
        }
    }
}
