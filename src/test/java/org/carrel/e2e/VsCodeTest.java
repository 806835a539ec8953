package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Keyboard;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Uses the real code-server in Chromium.
@Needs(Needs.Thing.CHROMIUM)
@LongScenario("vscode")
class VsCodeTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration IDLE = Duration.ofSeconds(20);
    private static final String SETTINGS = """
        apps:
          code: {kind: vscode, memory: 2G, command: [%1$s], env: {EXTENSIONS_GALLERY: "{}"}}
          brief:
            kind: vscode
            memory: 2G
            command: [%1$s, --disable-workspace-trust]
            env: {EXTENSIONS_GALLERY: "{}"}
            idle: %2$ds
        """;

    private static RunningCarrel carrel;
    private static Playwright playwright;
    private static Browser browser;

    @BeforeAll
    static void open() throws Exception {
        carrel = RunningCarrel.up(SETTINGS.formatted(System.getProperty("carrel.vscode"), IDLE.toSeconds()));
        playwright = Chromium.playwright();
        browser = Chromium.launchShell(playwright);
    }

    @AfterAll
    static void close() throws Exception {
        try (RunningCarrel _ = carrel;
                Playwright _ = playwright) {
            if (browser != null) browser.close();
        }
    }

    @Test
    void in_path_mode_the_editor_and_its_terminal_open_the_home() throws Exception {
        try (Page page = openEditor("127.0.0.1", "ada", "code")) {
            assertThat(page.url()).contains("127.0.0.1", "/s/");
            page.getByText("Yes, I trust the authors").click();
            page.keyboard().press("Control+Shift+Backquote");
            page.locator(".terminal.xterm.focus").waitFor();
            page.keyboard().type("echo hello > ~/by-$(id -un).txt\n");
            page.locator(".explorer-item").getByText("by-ada.txt").click();
            page.locator(".view-line").getByText("hello").waitFor();
            page.screenshot(new Page.ScreenshotOptions().setPath(Path.of("target/vscode.png")));
            assertThat(page.evaluate(
                            "port => fetch(`proxy/${port}/robots.txt`).then(response => response.status)",
                            URI.create(carrel.portal()).getPort()))
                    .as("the port proxy is off, or refuses a port of another account")
                    .isIn(403, 500);
        }
    }

    @Test
    void on_its_own_origin_input_keeps_the_session_but_an_open_page_does_not() throws Exception {
        try (Page page = openEditor("localhost", "ben", "brief")) {
            String id = URI.create(page.url()).getHost().replace(".localhost", "");
            Instant end = Instant.now().plus(IDLE).plusSeconds(10);
            Await.until("the user has worked for longer than the idle timeout", TIMEOUT, () -> {
                page.keyboard().press("Shift", new Keyboard.PressOptions().setDelay(1000));
                return Instant.now().isAfter(end);
            });
            assertThat(session(id).path("state").asText()).isEqualTo("ready");
            assertThat(Instant.parse(session(id).path("lastInput").asText())).isAfter(end.minus(IDLE));
            Await.until(
                    "the idle session is stopped",
                    TIMEOUT,
                    () -> session(id).path("state").asText().equals("ended"));
            assertThat(session(id).toString()).contains("has been idle", "open");
        }
    }

    private static JsonNode session(String id) throws Exception {
        return carrel.get("ben", "/api/v1/sessions/" + id);
    }

    private static Page openEditor(String host, String user, String app) {
        Page page = browser.newPage();
        page.setDefaultTimeout((double) TIMEOUT.toMillis());
        // VS Code would load parts of its welcome page from the internet.
        page.route("https://**", route -> route.abort());
        page.navigate("http://" + host + ":" + URI.create(carrel.portal()).getPort() + "/app/" + app);
        PortalSignInSteps.submit(page, user);
        page.locator(".explorer-item").first().waitFor();
        return page;
    }
}
