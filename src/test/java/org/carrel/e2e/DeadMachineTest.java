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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the permanent loss of a machine and all its processes, using one of the demo's nodes.
@Tag("slow")
@Tag("browser")
@Needs({Thing.ROOT, Thing.CHROMIUM})
class DeadMachineTest {
    private static final Pattern SECOND = Pattern.compile("n2 at http://localhost:\\d+/, process (\\d+)");
    private static final double TIMEOUT_MILLIS = 60_000;

    @Test
    void the_user_gets_a_new_session_with_one_click_and_forgetting_the_node_removes_the_old_one() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.demoAt(DemoNodesTest.findFreePortRange(26_080), "--nodes", "2");
                Playwright playwright = Chromium.playwright();
                Browser browser = Chromium.launchShell(playwright);
                BrowserContext context = browser.newContext(new Browser.NewContextOptions().setLocale("en"))) {
            RunningCarrel.await(
                    "both nodes are up", () -> "up".equals(carrel.nodeStates().get("n2")));
            String old =
                    carrel.startAt("n2", "ada", "hello", "default").get("id").asText();
            ConsoleErrors console = new ConsoleErrors();
            Page page = console.watch(context).newPage();
            page.navigate(carrel.portal() + "/");
            page.locator("input[name=user]").fill("ada");
            page.locator("input[name=password]").fill(RunningCarrel.PASSWORD);
            page.keyboard().press("Enter");
            page.waitForURL(carrel.portal() + "/");

            killSecondNode(carrel);
            // The open page reports the unreachable node without a reload.
            assertThat(page.locator(".chip.silent"))
                    .hasCount(1, new LocatorAssertions.HasCountOptions().setTimeout(TIMEOUT_MILLIS));
            page.locator(".session a.primary").click();
            page.waitForURL(
                    Pattern.compile("http://(?!" + old + ")[a-z2-7]{16}\\.localhost:.*"),
                    new Page.WaitForURLOptions().setTimeout(TIMEOUT_MILLIS));

            console.assertNoOthers();
            Assertions.assertThat(sessions(carrel)).hasSize(2);
            Assertions.assertThat(carrel.send("admin", "POST", "/api/v1/nodes/n2/forget", "")
                            .statusCode())
                    .isEqualTo(202);
            RunningCarrel.await(
                    "the dead session leaves the list", () -> sessions(carrel).size() == 1);
        }
    }

    /// Simulates a power failure by killing the second node together with its starter and sessions.
    private static void killSecondNode(RunningCarrel carrel) {
        Matcher matcher = SECOND.matcher(carrel.outputText());
        Assertions.assertThat(matcher.find()).isTrue();
        ProcessHandle node = ProcessHandle.of(Long.parseLong(matcher.group(1))).orElseThrow();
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
