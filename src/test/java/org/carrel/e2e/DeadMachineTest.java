package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.LocatorAssertions;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.carrel.support.Chromium;
import org.carrel.support.ConsoleErrors;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.DefaultTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A machine dies for good, with all that runs on it: here one of the demo's nodes.
@Tag("slow")
@Tag("browser")
@Needs({Thing.ROOT, Thing.CHROMIUM})
@DefaultTier
class DeadMachineTest {
    private static final Pattern SECOND = Pattern.compile("n2 at http://localhost:\\d+/, process (\\d+)");
    private static final double SLOW = 60_000;

    @Test
    void its_user_is_at_work_again_by_one_click_and_forget_takes_what_was_there_off_the_list() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.demoAt(DemoNodesTest.threePorts(26_080), "--nodes", "2");
                Playwright playwright = Chromium.playwright();
                Browser browser = Chromium.launchShell(playwright);
                BrowserContext context = browser.newContext(new Browser.NewContextOptions().setLocale("en"))) {
            RunningCarrel.await(
                    "both nodes are up", () -> "up".equals(carrel.nodeStates().get("n2")));
            String old = startedAtSecond(carrel);
            ConsoleErrors console = new ConsoleErrors();
            Page page = console.watch(context).newPage();
            page.navigate(carrel.portal() + "/");
            page.locator("input[name=user]").fill("ada");
            page.locator("input[name=password]").fill(RunningCarrel.PASSWORD);
            page.keyboard().press("Enter");
            page.waitForURL(carrel.portal() + "/");

            killAllOf(carrel);
            // the page that was open all the time says so
            assertThat(page.locator(".chip.silent"))
                    .hasCount(1, new LocatorAssertions.HasCountOptions().setTimeout(SLOW));
            page.locator(".session a.primary").click();
            page.waitForURL(
                    Pattern.compile("http://(?!" + old + ")[a-z2-7]{16}\\.localhost:.*"),
                    new Page.WaitForURLOptions().setTimeout(SLOW));

            console.assertNoOthers();
            Assertions.assertThat(sessions(carrel)).hasSize(2);
            Assertions.assertThat(carrel.send("admin", "POST", "/api/v1/nodes/n2/forget", "")
                            .statusCode())
                    .isEqualTo(202);
            RunningCarrel.await(
                    "the dead session leaves the list", () -> sessions(carrel).size() == 1);
        }
    }

    /// Asked for there: a machine that has just begun answers others slowly.
    private static String startedAtSecond(RunningCarrel carrel) throws Exception {
        int second = carrel.port + 1;
        RunningCarrel.await("the second node serves", () -> DemoNodesTest.answers(second));
        String begun = RawHttp.send(
                        second,
                        "localhost:" + second,
                        "POST",
                        "/api/v1/sessions",
                        "{\"app\":\"hello\",\"node\":\"n2\"}",
                        "Authorization: Bearer " + carrel.tokenAt(second, "ada"),
                        "Content-Type: application/json")
                .body();
        String id = carrel.json(begun).path("id").asText();
        Assertions.assertThat(id).as(begun).isNotEmpty();
        RunningCarrel.await("the first node knows of it", () -> sessions(carrel).size() == 1);
        carrel.awaitState("ada", id, "ready");
        return id;
    }

    /// As a power cut would: its sessions and what started them end with it.
    private static void killAllOf(RunningCarrel carrel) {
        Matcher said = SECOND.matcher(carrel.outputText());
        Assertions.assertThat(said.find()).isTrue();
        ProcessHandle node = ProcessHandle.of(Long.parseLong(said.group(1))).orElseThrow();
        List<ProcessHandle> all =
                Stream.concat(Stream.of(node), node.descendants()).toList();
        all.forEach(ProcessHandle::destroyForcibly);
        all.forEach(each -> each.onExit().join());
    }

    private static List<JsonNode> sessions(RunningCarrel carrel) {
        try {
            return carrel.get("ada", "/api/v1/sessions")
                    .get("items")
                    .valueStream()
                    .toList();
        } catch (Exception broken) {
            throw new IllegalStateException(broken);
        }
    }
}
