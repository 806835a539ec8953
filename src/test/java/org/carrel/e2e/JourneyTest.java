package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import org.carrel.peer.membership.MemberProcesses;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.ConsoleErrors;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.DefaultTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Follows one user through the whole product, on two nodes and in one browser. This is the only test of the default
/// tier that starts real nodes. It shows that the parts fit together, and leaves their details to the full tier.
@Tag("browser")
@Tag("slow")
@Needs({Thing.ROOT, Thing.R, Thing.JUPYTER, Thing.RSYNC, Thing.CHROMIUM})
@DefaultTier
class JourneyTest {
    /// The timeout for each wait. The longest waits are for R to start, for which Carrel allows one minute.
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private static final String SETTINGS = """
              notebook: {kind: jupyter, command: [jupyter-notebook]}
            publishing: {users: [ada], memory: 400M}
            homes: {replicas: {every: 2s, free-percent: 0}}
            """;
    /// The cell counts its runs in a file, so its output shows whether the home directory is complete.
    private static final String CELL = "write('x', 'runs', append = TRUE); cat('run', length(readLines('runs')))";

    private final ConsoleErrors console = new ConsoleErrors();
    private LocalCluster cluster;
    /// The node that the browser connects to, and that runs the Shiny app.
    private RunningCarrel n1;
    /// The node that has ada's home directory, and that is lost in the end.
    private RunningCarrel n2;

    private BrowserContext ada;
    private Page shiny;
    private Page editor;
    private int clicks;

    @Test
    void a_user_works_and_publishes_through_a_crash_an_upgrade_and_the_loss_of_a_node() throws Exception {
        try (LocalCluster started = new LocalCluster(MemberProcesses.loopbackPrefix(), 2, _ -> "", SETTINGS);
                Playwright playwright = Chromium.playwright();
                Browser browser = Chromium.launchShell(playwright)) {
            cluster = started;
            n1 = cluster.nodes().getFirst();
            n2 = cluster.nodes().getLast();
            ada = console.watch(browser.newContext(new Browser.NewContextOptions().setLocale("en")));
            ada.setDefaultTimeout(TIMEOUT.toMillis());
            PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT.toMillis());

            signInAndOpenShinyApp();
            publishAndVisitApp();
            // From here on, the pages log the connections that fail.
            console.assertNoOthers();
            crashUnderOpenPage();
            runCellOnOtherNode();
            upgradeUnderOpenPages();
            loseNodeAndContinueWithReplica();
            forgetLostNode();
        }
    }

    private void signInAndOpenShinyApp() throws Exception {
        TestApp.install(n1, "link/desk");
        shiny = ada.newPage();
        PortalSignInSteps.signIn(shiny, n1, "ada");
        shiny.locator("a[aria-label^='Start:'][href*='/app/desk']").click();
        assertShinyHasEveryClick();
        clickInShiny();
        assertShinyHasEveryClick();
    }

    private void publishAndVisitApp() throws Exception {
        PublishClient publisher = PublishClient.of(n1, "ada");
        String code = Files.readString(Path.of("src/test/engines/counter/app.R"));
        PublishClient.TaskResult deployment = publisher.publish(
                publisher.create("counter"), Map.of("manifest.json", PublishClient.manifest("shiny"), "app.R", code));
        assertThat(deployment.error()).as("%s", deployment.lines()).isEmpty();
        try (Page page = ada.newPage()) {
            page.navigate(n1.portal() + "/app/counter");
            new CounterPage(page).add();
        }
    }

    private void crashUnderOpenPage() throws Exception {
        n1.kill9();
        clickInShiny();
        n1.startAgain();
        assertShinyHasEveryClick();
        cluster.awaitUp();
    }

    private void runCellOnOtherNode() throws Exception {
        String id = n1.startAt("n2", "ada", "notebook", "default").get("id").asText();
        n1.raw("ada", id, "PUT", "/s/" + id + "/api/contents/work.ipynb", NotebookPageTest.notebook(CELL));
        editor = ada.newPage();
        editor.navigate(n1.portal() + "/app/notebook");
        openNotebook();
        runCell("run 1");
    }

    private void upgradeUnderOpenPages() throws Exception {
        long before = n1.pid();
        n1.upgrade();
        assertThat(n1.pid()).isNotEqualTo(before);
        clickInShiny();
        assertShinyHasEveryClick();
        runCell("run 2");
        cluster.awaitUp();
    }

    private void loseNodeAndContinueWithReplica() throws Exception {
        Path copy = n1.state().resolve("n/homes/.replica.ada/files/runs");
        Await.until(
                "the replica has both runs",
                TIMEOUT,
                () -> copy.toFile().length() == "x\nx\n".length()
                        && !home().path("replicas").isEmpty());
        editor.navigate("about:blank");
        n2.killWithSessions();
        Await.until("n2 is unreachable", TIMEOUT, () -> home().has("silentSince"));

        editor.navigate(n1.portal() + "/app/notebook");
        editor.locator(".copy button").click();
        openNotebook();
        runCell("run 3");
        assertThat(home().path("node").asText()).isEqualTo("n1");
        clickInShiny();
        assertShinyHasEveryClick();
    }

    private void forgetLostNode() throws Exception {
        assertThat(n1.send("admin", "POST", "/api/v1/nodes/n2/forget", "").statusCode())
                .isEqualTo(202);
        Await.until(
                "the sessions of n2 leave the list",
                TIMEOUT,
                () -> !n1.get("admin", "/api/v1/sessions?all=true")
                        .findValuesAsText("node")
                        .contains("n2"));
    }

    private void clickInShiny() {
        shiny.locator("#count").click();
        clicks++;
    }

    /// Asserts that R has received each click once, and that the page still has its first Shiny session.
    private void assertShinyHasEveryClick() {
        assertThat(shiny.locator("#page")).hasText(Integer.toString(clicks));
        assertThat(shiny.locator("#pages")).hasText("1");
    }

    private void openNotebook() {
        editor.waitForURL(Pattern.compile(".*/tree.*"));
        editor.navigate(editor.url().replaceFirst("/tree.*", "/notebooks/work.ipynb"));
    }

    private void runCell(String expectedOutput) {
        editor.locator(".kernel_idle_icon").waitFor();
        editor.locator(".cell .input").first().click();
        editor.keyboard().press("Control+Enter");
        assertThat(editor.locator(".output").first()).containsText(expectedOutput);
    }

    private JsonNode home() throws Exception {
        return n1.get("ada", "/api/v1/homes/ada");
    }
}
