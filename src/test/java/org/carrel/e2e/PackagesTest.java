package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.carrel.base.json.Json;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.ConsoleErrors;
import org.carrel.support.Needs;
import org.carrel.support.TinyPackages;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The scenario `packages`: personal packages and environments on three nodes, with real R, pip and Jupyter. With
/// `-Dcarrel.pictures=DIRECTORY`, the test saves screenshots.
@Needs({Needs.Thing.ROOT, Needs.Thing.R, Needs.Thing.JUPYTER, Needs.Thing.CHROMIUM})
@LongScenario("packages")
class PackagesTest {
    private static final int TIMEOUT_MS = 60_000;

    @TempDir
    private static Path directory;

    private static LocalCluster cluster;
    private static RunningCarrel first;

    @BeforeAll
    static void start() throws Exception {
        Files.writeString(Files.createDirectory(directory.resolve("report")).resolve("app.R"), """
    python <- system("python3 -c 'import tides; print(tides.built)'", intern = TRUE)
    shiny::shinyApp(paste0("[[", tides::built, ", ", python, "]]"), function(input, output) NULL)
    """);
        new TinyPackages(directory).add("tides").add("own").add("extra").add("traitlets");
        // This is a shared virtual environment. It borrows Debian's pip, because ensurepip may be missing.
        assertThat(new ProcessBuilder(
                                "sh",
                                "-ec",
                                "umask 022; /usr/bin/python3 -m venv --without-pip venv;"
                                        + " ln -s /usr/lib/python3/dist-packages/pip venv/lib/*/site-packages")
                        .directory(directory.toFile())
                        .start()
                        .waitFor())
                .isZero();
        cluster = new LocalCluster("127.0.170.", 3, _ -> "", """
      lab: {kind: jupyter, env: {PIP_NO_INDEX: "1", PIP_FIND_LINKS: %1$s}}
      report: {kind: shiny, path: %1$s/report, managers: [ada, ben]}
    publishing: {cran: %1$s, pypi: %1$s}
    environments: {users: [ben]}
    """.formatted(directory));
        first = cluster.nodes().getFirst();
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    @Test
    void personal_packages_load_at_once_and_after_the_home_has_moved() throws Exception {
        // A draining node passes the build on to another node.
        first.send("admin", "POST", "/api/v1/nodes/n3/drain", "");
        String largeLock = TinyPackages.renvLock("tides") + " ".repeat(3 << 20);
        assertThat(build("lab", "renv.lock", largeLock, 0)).containsPattern("environment on n[12]");
        assertThat(first.send("admin", "POST", "/api/v1/nodes/n3/undrain", "").statusCode())
                .isLessThan(300);
        JsonNode session = first.start("ada", "lab", "default");
        assertThat(evaluate(
                        session,
                        "ir",
                        "install.packages('own', repos = 'file://" + directory + "'); cat(own::built, tides::built)"))
                .contains("own for R", "tides for R");
        assertThat(evaluate(session, "python3", """
    !pip install own
    import own; print(own.built)
    !cd %s/venv && bin/python -m pip install extra && bin/python -c 'import extra; print(extra.built)'
    # Jupyter cannot start with this version.
    %%pip install traitlets==1.0
    """.formatted(directory)))
                .contains("own for Python", "extra for Python", "installed traitlets-1.0");

        String target = session.get("node").asText().equals("n2") ? "n3" : "n2";
        first.send("ada", "DELETE", "/api/v1/sessions/" + session.get("id").asText(), "");
        Await.until(
                "the move starts",
                Duration.ofMinutes(1),
                () -> first.send("admin", "POST", "/api/v1/homes/ada/move", Json.text(Map.of("to", target)))
                                .statusCode()
                        == 202);
        Await.until(
                "the move ends",
                Duration.ofMinutes(1),
                () -> first.get("admin", "/api/v1/homes/ada")
                        .path("moveState")
                        .asText()
                        .equals("done"));

        JsonNode next = first.start("ada", "lab", "default");
        assertThat(next.get("node").asText()).isEqualTo(target);
        assertThat(evaluate(next, "ir", "cat(own::built, system('pip uninstall -y traitlets', intern = TRUE))"))
                .contains("own for R", "uninstalled traitlets-1.0");
        assertThat(evaluate(next, "python3", "import own; print(own.built)")).contains("own for Python");
    }

    @Test
    void an_environment_is_the_same_on_three_nodes_even_after_a_failed_build() throws Exception {
        ConsoleErrors console = new ConsoleErrors();
        try (Playwright playwright = Chromium.playwright()) {
            PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MS);
            Browser browser = Chromium.launchShell(playwright);
            Page untrusted =
                    open(console.watch(browser.newContext(new Browser.NewContextOptions().setLocale("fr"))), "ada");
            assertThat(untrusted.locator("main")).containsText("autorisation supplémentaire");
            assertUsable(untrusted, "untrusted");
            Page page = open(console.watch(browser.newContext()), "ben");
            upload(page);
            assertThat(build("report", "requirements.txt", "tides==1.0\n", 0)).contains("installed tides-1.0");
            assertThat(build("report", "renv.lock", TinyPackages.renvLock("absent"), 1))
                    .contains("environment is unchanged", "absent 1.0");
            assertSameOnAllNodes();
            page.reload();
            assertThat(page.locator(".build")).containsText("absent 1.0");
            assertUsable(page, "failed");
            page.locator("button.bad").first().press("Enter");
            page.locator("dialog .danger").press("Enter");
            assertThat(page.locator(".stack").first()).containsText("No environment");
            console.assertNoOthers();
        }
    }

    private static void assertSameOnAllNodes() throws Exception {
        Set<String> seen = new HashSet<>();
        for (String node : List.of("n1", "n2", "n3")) {
            String html = first.raw(
                    "admin",
                    first.startAt(node, "admin", "report", node).get("id").asText(),
                    "GET",
                    "/",
                    "");
            seen.add(html.substring(html.indexOf("[["), html.indexOf("]]")));
        }
        assertThat(seen).singleElement().asString().contains("tides for R", "tides for Python");
    }

    private static void upload(Page page) throws IOException {
        page.getByText("Upload renv.lock").press("Enter");
        page.locator("#confirm-password").fill(RunningCarrel.PASSWORD);
        page.keyboard().press("Enter");
        page.locator("#environment-file")
                .setInputFiles(Files.writeString(directory.resolve("upload.lock"), TinyPackages.renvLock("tides")));
        assertUsable(page, "upload");
        page.locator("dialog [type=submit]").press("Enter");
        assertThat(page.locator("main")).containsText("Uploaded by ben");
        assertThat(page.locator(".log")).containsText("tides 1.0");
    }

    private static String build(String app, String name, String content, int expectedStatus) throws Exception {
        Path file = Files.writeString(directory.resolve(name), content);
        RunningCarrel.CommandResult result = cluster.nodes().getLast().command("environment", app, file.toString());
        assertThat(result.status()).as(result.output()).isEqualTo(expectedStatus);
        return result.output();
    }
    /// Runs the code in a new kernel, and returns the kernel's messages.
    private static String evaluate(JsonNode session, String kernelName, String code) throws Exception {
        String id = session.get("id").asText();
        String kernels = "/s/" + id + "/api/kernels";
        String kernel = first.json(first.raw("ada", id, "POST", kernels, Json.text(Map.of("name", kernelName))))
                .get("id")
                .asText();
        try (RawWebSocket channels = first.webSocket("ada", id, kernels + "/" + kernel + "/channels?session_id=test")) {
            channels.sendText(JupyterTest.executeRequest(code.replace("\n", "\\n")));
            StringBuilder messages = new StringBuilder();
            channels.await(text -> {
                messages.append(text).append('\n');
                return text.contains("\"idle\"") && text.contains("\"execute_request\"");
            });
            return messages.toString();
        }
    }

    private static Page open(BrowserContext context, String user) {
        context.setDefaultTimeout(TIMEOUT_MS);
        Page page = context.newPage();
        page.navigate(first.portal() + "/apps/report");
        page.fill("input[name=user]", user);
        page.fill("input[name=password]", RunningCarrel.PASSWORD);
        page.keyboard().press("Enter");
        page.locator("a[href='/environments/report']").press("Enter");
        return page;
    }

    private static void assertUsable(Page page, String name) throws IOException {
        String pictures = System.getProperty("carrel.pictures", "");
        for (int width : new int[] {390, 1280}) {
            page.setViewportSize(width, 800);
            if (!pictures.isEmpty())
                page.screenshot(new Page.ScreenshotOptions()
                        .setFullPage(true)
                        .setPath(Path.of(pictures, name + "-" + width + ".png")));
            assertThat(
                            page.evaluate(
                                    "[...document.querySelectorAll('html, dialog')].some((it) => it.scrollWidth > it.clientWidth)"))
                    .as("%s is wider than %d", name, width)
                    .isEqualTo(false);
        }
        assertThat(Chromium.accessibilityViolations(page.mainFrame())).as(name).isEmpty();
    }
}
