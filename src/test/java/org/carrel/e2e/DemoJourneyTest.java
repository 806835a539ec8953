package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.FillsMachine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Follows the card on the demo's Home with the keyboard, in whichever Jupyter the machine has. With
/// `pictures=DIRECTORY`, the test saves screenshots.
@Tag("browser")
@Tag("slow")
@Needs({Thing.ROOT, Thing.R, Thing.JUPYTER, Thing.RSYNC, Thing.CHROMIUM})
@FillsMachine
class DemoJourneyTest {
    private static final double TIMEOUT_MILLIS = 120_000;
    private static final String JUPYTERLAB = "#jp-main-dock-panel";

    @Test
    void ada_works_in_r_lets_a_class_arrive_stops_and_drains_her_node_and_continues_with_her_file() throws Exception {
        // The session limit keeps the class small.
        try (RunningCarrel demo = RunningCarrel.preparedDemoWithSamples(
                        DemoNodesTest.findFreePortRange(24_080), "--nodes", "3", "--sessions", "3");
                Playwright playwright = Chromium.playwright();
                Browser browser = Chromium.launchShell(playwright)) {
            demo.startAgain();
            RunningCarrel.await(
                    "the demo prints its address", () -> demo.outputText().contains("Carrel is at"));
            Page home = signIn(demo, browser, "en");

            home.getByText("Open the assignment").press("Enter");
            runR(home, "writeLines(as.character(nrow(read.csv('eruptions.csv')) * 1111), 'answer.txt')");
            assertThat(adasSession(demo).path("node").asText()).isEqualTo("n2");

            home.navigate(demo.portal());
            letClassArrive(demo, home);
            Locator control = home.locator("#demo [data-node=n2] button");
            assertThat(home.locator("#demo [data-node] .chip.ready")).hasCount(3);
            control.press("Enter");
            Locator proceed = home.getByText("Continue on another node");
            proceed.waitFor();
            assertThat(control).isFocused();
            assertThat(DemoNodesTest.isLive(demo.port + 1)).isFalse();
            PublishedPageTest.assertUsable(home, "demo-stopped-en");

            proceed.press("Enter");
            home.getByText("Continue with the copy").press("Enter");
            assertThat(runR(home, "cat(readLines('answer.txt'))")).containsText("8888");
            assertThat(adasSession(demo).path("node").asText()).isIn("n1", "n3");

            home.navigate(demo.portal());
            control.press("Enter");
            home.locator("#demo [data-node=n2] .chip.ready").waitFor();
            drainAndContinue(demo, home);
            teachAsBen(demo, signIn(demo, browser, "fr"));
            stopWhileANodeIsDown(demo);
            assertNoProblems(demo);
        }
    }

    private static Page signIn(RunningCarrel demo, Browser browser, String language) {
        Page page = browser.newContext(new Browser.NewContextOptions().setLocale(language))
                .newPage();
        page.context().setDefaultTimeout(TIMEOUT_MILLIS);
        PortalSignInSteps.signIn(page, demo, "ada");
        return page;
    }

    /// Runs the code in a new notebook, in the assignment's folder that the editor is about to show.
    /// @return the cell's output
    private static Locator runR(Page editor, String code) {
        editor.locator("#notebook_list, .jp-DirListing")
                .getByText("eruptions.csv")
                .waitFor();
        boolean isLab = editor.locator(JUPYTERLAB).count() > 0;
        Page notebook = isLab ? newLabNotebook(editor) : newClassicNotebook(editor);
        notebook.locator(".cell .CodeMirror, .jp-Notebook:visible .cm-content")
                .last()
                .click();
        notebook.keyboard().insertText(code + "; cat(' done', 6 * 7)");
        notebook.keyboard().press("Shift+Enter");
        Locator output = notebook.locator(".output_area, .jp-Notebook:visible .jp-OutputArea-output")
                .last();
        assertThat(output).containsText("done 42");
        return output;
    }

    private static Page newClassicNotebook(Page tree) {
        tree.click("#new-dropdown-button");
        Page notebook = tree.waitForPopup(() -> tree.click("#kernel-ir a"));
        notebook.locator(".kernel_idle_icon").waitFor();
        return notebook;
    }

    private static Page newLabNotebook(Page lab) {
        // JupyterLab asks for the kernel of a restored notebook that was never saved.
        lab.addLocatorHandler(lab.locator(".jp-Dialog:has-text('Select Kernel') .jp-mod-accept"), Locator::click);
        lab.locator(JUPYTERLAB + " .lm-TabBar-addButton").click();
        lab.locator(".jp-LauncherCard[data-category=Notebook][title^=R]:visible")
                .first()
                .click();
        lab.locator("#jp-main-statusbar").getByText("| Idle").waitFor();
        return lab;
    }

    private static void letClassArrive(RunningCarrel demo, Page home) throws Exception {
        home.locator("#demo-class button").press("Enter");
        home.getByText("Let the class leave").waitFor();
        Await.until(
                "the students' sessions are ready",
                () -> students(demo).stream()
                        .allMatch(session -> session.path("state").asText().equals("ready")));
        List<JsonNode> students = students(demo);
        assertThat(students.stream().map(it -> it.path("node").asText()).distinct())
                .hasSizeGreaterThan(1);
        JsonNode again =
                demo.json(demo.send("ada", "POST", "/api/v1/demo/class", "{}").body());
        assertThat(again.path("arriving").asBoolean(true)).isFalse();
        assertThat(again.path("students").asInt()).isEqualTo(students.size());
    }

    private static void drainAndContinue(RunningCarrel demo, Page home) throws Exception {
        String drained = demo.get("ada", "/api/v1/homes/ada").path("node").asText();
        home.locator("#demo-drain button:not([aria-disabled=true])").press("Enter");
        Locator reopen = home.getByText("Reopen the editor");
        reopen.waitFor();
        assertThat(home.locator("#demo [data-node=" + drained + "] .chip")).hasText("Draining");
        PublishedPageTest.assertUsable(home, "demo-draining-en");
        reopen.press("Enter");
        assertThat(runR(home, "cat(readLines('answer.txt'))")).containsText("8888");
        String node = adasSession(demo).path("node").asText();
        assertThat(node).isNotEqualTo(drained);

        home.navigate(demo.portal());
        home.getByText("files are on " + node).waitFor();
        home.getByText("Stop draining " + drained).press("Enter");
        home.getByText("Drain " + node).waitFor();
    }

    private static void teachAsBen(RunningCarrel demo, Page home) throws IOException {
        home.getByText("Ouvrir le devoir").waitFor();
        PublishedPageTest.assertUsable(home, "demo-fr");
        home.locator("#demo-teach button").press("Enter");
        home.waitForURL(Pattern.compile("/sign-in"));
        PortalSignInSteps.submit(home, "ben");
        home.waitForURL(demo.portal() + "/courses");
        home.getByText("Statistics 101").first().waitFor();
    }

    /// A killed node leaves its sessions running, but Ctrl-C must end them too.
    private static void stopWhileANodeIsDown(RunningCarrel demo) throws Exception {
        List<ProcessHandle> processes = new ArrayList<>();
        // The drain has stopped ada's session on n2, and the class may have none there.
        demo.send("admin", "POST", "/api/v1/sessions", "{\"app\": \"hello\", \"node\": \"n2\"}");
        Await.until("a session runs on n2", () -> {
            for (JsonNode session :
                    demo.get("admin", "/api/v1/sessions?all=true").path("items"))
                if (session.path("node").asText().equals("n2") && session.has("pid"))
                    ProcessHandle.of(session.path("pid").asLong()).ifPresent(processes::add);
            return !processes.isEmpty();
        });
        // The demo refuses while any node is not up, which happens briefly on a busy machine.
        Await.until(
                "the demo accepts the stop",
                () -> demo.send("ada", "POST", "/api/v1/demo/nodes/n2/stop", "{}")
                                .statusCode()
                        == 202);
        Await.until("n2 is down", () -> !DemoNodesTest.isLive(demo.port + 1));
        demo.stop();
        Await.until("the sessions of n2 have ended", () -> processes.stream().noneMatch(ProcessHandle::isAlive));
    }

    /// The logs may warn that the killed node is unreachable.
    private static void assertNoProblems(RunningCarrel demo) throws IOException {
        assertThat(demo.outputText()).doesNotContainPattern("(?i)error|warn|could not|exited|not stopped");
        for (String node : List.of("n1", "n2", "n3")) {
            List<String> lines = Files.readAllLines(demo.state().resolve("demo/" + node + "/output"));
            lines.forEach(line -> System.out.println(node + ": " + line));
            assertThat(lines).as("the log of " + node).noneMatch(line -> line.contains(" ERROR "));
        }
    }

    private static JsonNode adasSession(RunningCarrel demo) throws Exception {
        return demo.get("ada", "/api/v1/sessions")
                .path("items")
                .valueStream()
                .filter(it -> it.path("state").asText().equals("ready") && !it.has("silentSince"))
                .findFirst()
                .orElseThrow();
    }

    private static List<JsonNode> students(RunningCarrel demo) throws Exception {
        return demo.get("admin", "/api/v1/sessions?all=true")
                .path("items")
                .valueStream()
                .filter(it -> it.path("owner").asText().startsWith("student"))
                .toList();
    }
}
