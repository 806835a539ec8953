package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.LocatorAssertions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests live Shiny pages in a real browser across `carrel upgrade`, with background traffic. No page may disconnect,
/// no click may be lost or duplicated, no R process may change, and no connection may be refused or reset.
///
/// Use `-Dcarrel.pages=50 -Dcarrel.rounds=20` for the long run. CI uses a short run.
@Tag("browser")
@Tag("slow")
@Needs({Thing.R, Thing.CHROMIUM})
class UpgradePagesTest {
    private static final int ROUNDS = Integer.getInteger("carrel.rounds", 1);
    private static final int PAGES = Integer.getInteger("carrel.pages", 2);
    private static final int PAGES_OF_A_SESSION = 5;
    private static final int CLIENTS = 4;
    private static final double TIMEOUT_MILLIS = 60_000;

    @Test
    void pages_keep_working_across_upgrades() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.demo();
                Playwright playwright = Chromium.playwright();
                Browser browser = Chromium.launchShell(playwright);
                BrowserContext context = browser.newContext()) {
            context.setDefaultTimeout(TIMEOUT_MILLIS);
            Map<String, Long> processes = new HashMap<>();
            List<Page> pages = open(carrel, context, processes);
            AtomicBoolean over = new AtomicBoolean();
            List<ContinuousClient> uses = startClients(carrel, over);
            try {
                for (int round = 1; round <= ROUNDS; round++) {
                    click(pages);
                    carrel.upgrade();
                    click(pages);
                    for (ContinuousClient use : uses) use.awaitProgress();
                    for (Page page : pages) assertPageWorks(page, 2 * round);
                    assertThat(processes).isEqualTo(processes(carrel));
                }
                over.set(true);
                for (ContinuousClient use : uses) use.join();
                assertThat(uses).allSatisfy(use -> assertThat(use.failures()).isEmpty());
            } catch (AssertionError failure) {
                throw carrel.withLogs(failure);
            }
            System.out.println("upgrades=" + ROUNDS + " pages=" + pages.size() + " sessions=" + processes.size()
                    + ": none greyed, none lost");
        }
    }

    private static List<Page> open(RunningCarrel carrel, BrowserContext context, Map<String, Long> processes)
            throws Exception {
        TestApp.install(carrel, "link/desk");
        Page first = context.newPage();
        PortalSignInSteps.signIn(first, carrel, "ada");
        List<Page> pages = new ArrayList<>();
        String address = "";
        for (int i = 0; i < PAGES; i++) {
            if (i % PAGES_OF_A_SESSION == 0) {
                JsonNode session = carrel.start("ada", "desk", "s" + i / PAGES_OF_A_SESSION);
                processes.put(session.get("id").asText(), session.get("pid").asLong());
                address = session.get("url").asText();
            }
            Page page = context.newPage();
            page.navigate(address);
            assertThat(page.locator("#page")).hasText("0", within());
            pages.add(page);
        }
        return pages;
    }

    private static List<ContinuousClient> startClients(RunningCarrel carrel, AtomicBoolean over) throws Exception {
        String id = carrel.start("ben", "hello", "default").get("id").asText();
        String host = id + ".localhost:" + carrel.port;
        String token = "Authorization: Bearer " + carrel.token("ben");
        List<ContinuousClient> uses = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++)
            uses.add(ContinuousClient.requests(carrel.port, host, "/count", over, token, "Origin: http://" + host));
        uses.add(ContinuousClient.newConnections(carrel.port, over));
        uses.forEach(ContinuousClient::start);
        return uses;
    }

    private static void click(List<Page> pages) {
        // Click with a script, because hidden tabs are not rendered and cannot receive mouse events.
        for (Page page : pages) page.evaluate("() => document.getElementById('count').click()");
    }

    private static void assertPageWorks(Page page, int clicks) {
        assertThat(page.locator("#page")).hasText(Integer.toString(clicks), within());
        assertThat(page.locator("#ends")).hasText("0", within());
        assertThat(page.locator("#shiny-disconnected-overlay").count()).isZero();
        // A page that lost its connection because the machine was overloaded reconnects by itself.
        page.waitForFunction("() => ['linked', 'resumed'].includes(document.documentElement.dataset.carrelLink)");
    }

    private static Map<String, Long> processes(RunningCarrel carrel) throws Exception {
        Map<String, Long> processes = new HashMap<>();
        for (JsonNode session : carrel.get("ada", "/api/v1/sessions").get("items"))
            if (session.get("state").asText().equals("ready"))
                processes.put(session.get("id").asText(), session.get("pid").asLong());
        return processes;
    }

    private static LocatorAssertions.HasTextOptions within() {
        return new LocatorAssertions.HasTextOptions().setTimeout(TIMEOUT_MILLIS);
    }
}
