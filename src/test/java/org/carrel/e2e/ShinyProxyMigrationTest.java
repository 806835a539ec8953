package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.LocatorAssertions;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.carrel.support.Chromium;
import org.carrel.support.Dockerd;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.ProgramJar;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Imports the demo from ShinyProxy's documentation and accesses it through its original URLs. Tests cannot pull the
/// real image, so `openanalytics/shinyproxy-demo` is a stub. The stub accepts the same command (`R -e
/// "shinyproxy::run_01_hello()"`) and listens on the same port, 3838.
@Tag("browser")
@Needs({Thing.DOCKER, Thing.PERL, Thing.CHROMIUM})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ShinyProxyMigrationTest {
    private static final String IMAGE = "openanalytics/shinyproxy-demo";
    private static final String FAKE_R_SCRIPT = """
            #!/bin/sh
            cd "$TMPDIR"
            echo "<title>app</title><h1>$2</h1><p id=user>$SHINYPROXY_USERNAME in $SHINYPROXY_USERGROUPS</p>
            <p id=path>$SHINYPROXY_PUBLIC_PATH</p><script>document.write(location.search)</script>" > index.html
            echo "<h1>page of $2</h1>" > page.html
            exec httpd -f -p 3838 -h .
            """;

    private Dockerd engine;
    private Playwright playwright;
    private Browser browser;
    private RunningCarrel carrel;

    @BeforeAll
    void open() throws Exception {
        engine = Dockerd.open();
        Path root = engine.directory("tiny");
        Path r = Files.writeString(root.resolve("bin/R"), FAKE_R_SCRIPT);
        r.toFile().setExecutable(true, false);
        engine.load(root, IMAGE, "ENV PATH=/bin");
        carrel = RunningCarrel.upWithSettings(this::importDemo);
        playwright = Chromium.playwright();
        browser = Chromium.launchShell(playwright);
    }

    /// Imports the demo, changing only the port, the passwords and the address of the Docker engine.
    private void importDemo(Path directory, int port) throws Exception {
        String demo = Files.readString(Path.of("src/test/resources/shinyproxy/application.yml"))
                .replace("port: 8080", "port: " + port)
                .replace("password: password", "password: " + RunningCarrel.PASSWORD)
                .replace("http://localhost:2375", "unix://" + engine.socket());
        Path file = Files.writeString(directory.resolve("application.yml"), demo);
        Path settings = directory.resolve("carrel.yaml");
        List<String> command = new ArrayList<>(ProgramJar.command());
        command.addAll(List.of("import", "shinyproxy", file.toString(), "-o", settings.toString()));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        assertThat(output).contains("Wrote " + settings + " (2 apps)").doesNotContain(RunningCarrel.PASSWORD);
        Files.writeString(
                Files.createDirectory(directory.resolve("logos")).resolve("01_hello.svg"),
                "<svg xmlns='http://www.w3.org/2000/svg' width='32' height='32'/>");
        Files.writeString(settings, Files.readString(settings) + "state-directory: n\nrun-directory: r\n");
    }

    @AfterAll
    void close() throws Exception {
        try (Dockerd _ = engine;
                RunningCarrel _ = carrel) {
            if (browser != null) browser.close();
            if (playwright != null) playwright.close();
        }
    }

    @Test
    void old_links_and_bookmarks_lead_to_the_apps() throws Exception {
        try (BrowserContext context = browser.newContext(new Browser.NewContextOptions().setLocale("en"))) {
            Page page = context.newPage();
            // Open a bookmarked state without being signed in.
            page.navigate(carrel.portal() + "/app/01_hello?_state_id_=3f2a");
            page.fill("input[name=user]", "jack");
            page.fill("input[name=password]", RunningCarrel.PASSWORD);
            page.keyboard().press("Enter");
            assertThat(page.locator("h1")).hasText("shinyproxy::run_01_hello()", withLongTimeout());
            assertThat(page).hasURL(Pattern.compile(carrel.portal() + "/s/[a-z2-7]{16}/\\?_state_id_=3f2a"));
            assertThat(page.locator("#user")).hasText("jack in ADMIN,SCIENTISTS");
            String session = page.url().replaceFirst("\\?.*", "");
            assertThat(page.locator("#path")).hasText(URI.create(session).getPath());

            page.navigate(carrel.portal() + "/app_direct/01_hello/page.html");
            assertThat(page.locator("h1")).hasText("page of shinyproxy::run_01_hello()");
            assertThat(page).hasURL(session + "page.html");

            page.navigate(carrel.portal() + "/app_i/06_tabsets/second/");
            assertThat(page.locator("h1")).hasText("shinyproxy::run_06_tabsets()", withLongTimeout());
            assertThat(page.url()).doesNotContain(session);

            assertThat(engine.docker("ps", "--quiet", "--filter", "label=openanalytics.eu/sp-user-id=jack"))
                    .hasLineCount(2);

            page.navigate(carrel.portal() + "/login");
            assertThat(page).hasURL(carrel.portal() + "/");
            assertThat(page.getByText("Hello Application").first()).isVisible();
            assertThat(page.locator(".app img.logo")).hasJSProperty("complete", true);
            assertThat(page.locator(".app img.logo")).hasJSProperty("naturalWidth", 32);
        }
    }

    @Test
    void a_script_starts_uses_and_stops_an_app() throws Exception {
        String response = carrel.send("jeff", "POST", "/api/proxy/01_hello", "").body();
        String id = carrel.json(response).at("/data/id").asText();
        try (HttpClient curl = HttpClient.newBuilder()
                .followRedirects(HttpClient.Redirect.NORMAL)
                .build()) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(carrel.portal() + "/app_direct/01_hello/page.html"))
                    .header("Authorization", "Bearer " + carrel.token("jeff"))
                    .build();
            assertThat(curl.send(request, BodyHandlers.ofString()).body())
                    .contains("page of shinyproxy::run_01_hello()");
        }
        assertThat(carrel.get("jeff", "/api/proxy/" + id).at("/data/status").asText())
                .isEqualTo("Up");
        // An app that is restricted to another group looks the same as an app that does not exist.
        assertThat(carrel.send("jeff", "POST", "/api/proxy/06_tabsets", "").statusCode())
                .isEqualTo(403);
        assertThat(carrel.send("jeff", "DELETE", "/api/proxy/" + id, "").statusCode())
                .isEqualTo(200);
        carrel.awaitState("jeff", id, "ended");
    }

    private static LocatorAssertions.HasTextOptions withLongTimeout() {
        return new LocatorAssertions.HasTextOptions().setTimeout(60_000);
    }
}
