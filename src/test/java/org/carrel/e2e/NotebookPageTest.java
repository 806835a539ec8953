package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.LocatorAssertions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests a real notebook page across a crash of Carrel. The page reconnects by itself and receives the output that it
/// missed, because the notebook server buffers it (jupyter_server, "buffer_offline_messages").
@Tag("browser")
@Tag("slow")
@Needs({Thing.JUPYTER, Thing.CHROMIUM})
class NotebookPageTest {
    private static final double TIMEOUT_MILLIS = 90_000;
    private static final int LINES = 12;
    /// The cell waits for a file after printing its second line, because a line that is in transit during the kill
    /// would be lost.
    private static final String CELL = "for (i in 1:" + LINES + ") { Sys.sleep(1); cat(i, '\\\\n'); flush.console();"
            + " while (i == 2 && !file.exists('%s')) Sys.sleep(0.1) }";

    @Test
    void output_of_a_running_cell_arrives_after_carrel_was_killed() throws Exception {
        try (RunningCarrel carrel =
                        RunningCarrel.up("apps: {notebook: {kind: jupyter, command: [jupyter-notebook]}}\n");
                Playwright playwright = Chromium.playwright();
                Browser browser = Chromium.launchShell(playwright);
                Page page = browser.newPage()) {
            page.setDefaultTimeout(TIMEOUT_MILLIS);
            JsonNode session = carrel.start("ada", "notebook", "default");
            String id = session.get("id").asText();
            Path missed = carrel.state().resolve("missed");
            carrel.raw("ada", id, "PUT", "/s/" + id + "/api/contents/long.ipynb", notebook(CELL.formatted(missed)));
            PortalSignInSteps.signIn(page, carrel, "ada");
            page.navigate(session.get("url").asText());
            page.waitForURL(Pattern.compile(".*/tree.*"));
            page.navigate(page.url().replaceFirst("/tree.*", "/notebooks/long.ipynb"));
            page.locator(".kernel_idle_icon").waitFor();
            page.locator(".cell").first().click();
            page.keyboard().press("Shift+Enter");
            assertThat(page.locator(".output").first()).containsText("2", within());
            carrel.kill9();
            Path log = logOf(carrel, id);
            Await.until(
                    "the notebook server misses its page",
                    () -> Files.readString(log).contains("Starting buffering"));
            Files.createFile(missed);
            carrel.startAgain();
            assertThat(page.locator(".output").first()).hasText(Pattern.compile(everyLineOnce()), inAll());
        }
    }

    private static Path logOf(RunningCarrel carrel, String id) throws IOException {
        try (Stream<Path> all = Files.walk(carrel.state())) {
            return all.filter(file -> file.endsWith(id + "/log")).findFirst().orElseThrow();
        }
    }

    private static String everyLineOnce() {
        StringBuilder lines = new StringBuilder("^\\s*1");
        for (int line = 2; line <= LINES; line++) lines.append("\\s+").append(line);
        return lines.append("\\s*$").toString();
    }

    /// Returns a request body that creates a notebook with one R cell.
    static String notebook(String cell) {
        return "{\"type\":\"notebook\",\"format\":\"json\",\"content\":{\"nbformat\":4,\"nbformat_minor\":4,\"metadata\":"
                + "{\"kernelspec\":{\"name\":\"ir\",\"display_name\":\"R\",\"language\":\"R\"}},\"cells\":[{\"cell_type\":"
                + "\"code\",\"execution_count\":null,\"metadata\":{},\"outputs\":[],\"source\":\"" + cell + "\"}]}}";
    }

    private static LocatorAssertions.ContainsTextOptions within() {
        return new LocatorAssertions.ContainsTextOptions().setTimeout(TIMEOUT_MILLIS);
    }

    private static LocatorAssertions.HasTextOptions inAll() {
        return new LocatorAssertions.HasTextOptions().setTimeout(TIMEOUT_MILLIS);
    }
}
