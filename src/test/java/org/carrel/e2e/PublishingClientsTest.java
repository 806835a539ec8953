package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.e2e.Rsconnect.succeeded;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.carrel.e2e.RunningCarrel.CommandResult;
import org.carrel.support.Chromium;
import org.carrel.support.LocalCran;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The scenario `publishing-clients`: real clients publish to three nodes, and each request goes to a different
/// gateway. The scenario installs each client in its own subdirectory of the parameter `clients`. The parameter
/// `rsconnect-python` is the path of an `rsconnect` command to use instead of the one from conda-forge.
@LongScenario("publishing-clients")
@Needs({Thing.R, Thing.RSCONNECT, Thing.HAPROXY, Thing.CHROMIUM})
class PublishingClientsTest {
    private static final int SIZE_MIB = 16;
    private static final Map<String, String> PAGE = Map.of("index.html", "<!doctype html><title>Tides</title>");

    @TempDir
    static Path directory;

    private static LocalCran cran;
    private static LocalCluster cluster;
    private static RoundRobinBalancer balancer;
    private static PublishClient ada;
    private static PublishClient ben;

    @BeforeAll
    static void start() throws Exception {
        cran = new LocalCran("praise");
        // The repository also acts as an empty Python index, so the Flask that is installed on the host is used.
        cluster = new LocalCluster(
                "127.0.125.",
                3,
                _ -> "",
                "publishing: {users: [ada, ben], size: %dM, pypi: \"%s\", cran: \"%s\"}\n"
                        .formatted(SIZE_MIB, cran.address(), cran.address()));
        balancer = new RoundRobinBalancer(directory, cluster.nodes());
        ada = publisher("ada");
        ben = publisher("ben");
    }

    private static PublishClient publisher(String user) throws Exception {
        PublishClient first = PublishClient.of(cluster.nodes().getFirst(), user);
        for (RunningCarrel node : cluster.nodes()) first.at(node);
        return new PublishClient(balancer.portal(), first.key());
    }

    @AfterAll
    static void stop() throws Exception {
        try (LocalCran _ = cran;
                LocalCluster _ = cluster;
                RoundRobinBalancer _ = balancer) {}
    }

    @Test
    void debians_rsconnect_publishes_with_a_key() throws Exception {
        Rsconnect r = rsconnect(Rsconnect.DEBIAN_RSCRIPT);
        r.connectByKey(balancer.portal(), ada.key());
        assertRedeploysAndReportsErrors(r, "tides");
        assertAcceptsNames(r, "Q3 Umsätze", "_old", "d".repeat(64));
    }

    @Test
    void debians_rsconnect_signs_in_through_the_browser() throws Exception {
        signsInAndPublishesUntilRevoked(rsconnect(Rsconnect.DEBIAN_RSCRIPT), "waves");
    }

    @Test
    void a_current_rsconnect_publishes_with_a_key() throws Exception {
        Rsconnect r = rsconnect(client("r", "Rscript"));
        r.connectByKey(balancer.portal(), ada.key());
        assertRedeploysAndReportsErrors(r, "currents");
        assertAcceptsNames(r, "Q4 Umsätze", "_older", "c".repeat(64));
    }

    @Test
    void a_current_rsconnect_signs_in_through_the_browser() throws Exception {
        signsInAndPublishesUntilRevoked(rsconnect(client("r", "Rscript")), "swell");
    }

    @Test
    void a_current_rsconnect_sends_secrets_before_the_first_start() throws Exception {
        Rsconnect r = rsconnect(client("r", "Rscript"));
        r.connectByKey(balancer.portal(), ada.key());
        r.laptop().environment.put("DEPTH", "11 km");
        Path app = r.laptop().write("deep", shiny("stopifnot(Sys.getenv('DEPTH') == '11 km')"));
        succeeded(r.deploy(app, "envVars = 'DEPTH'"));
        r.laptop().environment.remove("DEPTH");
        assertThat(failed(r.deploy(app, ""))).contains("DEPTH");
    }

    private static void assertRedeploysAndReportsErrors(Rsconnect r, String name) throws Exception {
        Path app = r.laptop().write(name, shiny("'one'"));
        assertThat(succeeded(r.deploy(app, "")).output()).contains("Version 1 is live");
        succeeded(r.deploy(r.laptop().write(name, shiny("'two'")), ""));
        assertThat(liveVersion(name)).isEqualTo(2);

        assertThat(failed(r.deploy(r.laptop().write(name, shiny("tide_table")), "")))
                .contains("'tide_table' not found");
        assertThat(liveVersion(name)).isEqualTo(2);

        String guid = content(name).get("guid").asText();
        ada.permit(guid, "ben", "owner");
        Rsconnect bens = rsconnect(r.rscript());
        bens.connectByKey(balancer.portal(), ben.key());
        Path copy = bens.laptop().write(name, shiny("'four'"));
        assertThat(failed(bens.deploy(copy, "appName = '" + name + "'"))).contains("specify the app ID", guid);
        succeeded(bens.deploy(copy, "appId = '" + guid + "'"));
        succeeded(bens.deploy(bens.laptop().write("checkout", shiny("'five'")), "appName = '" + name + "'"));
        assertThat(liveVersion(name)).isEqualTo(5);
        assertThat(succeeded(bens.run("print(rsconnect::applications()$name)")).output())
                .contains(name);
    }

    /// Asserts that apps can be deployed with the given title and names.
    /// @param title a title from which the client derives an app name
    private static void assertAcceptsNames(Rsconnect r, String title, String... names) throws Exception {
        StringBuilder code =
                new StringBuilder(Rsconnect.deployCode(r.laptop().write("titled", PAGE), "appTitle = '" + title + "'"));
        for (String name : names)
            code.append(Rsconnect.deployCode(r.laptop().write(name, PAGE), "appName = '" + name + "'"));
        succeeded(r.run(code.toString()));
        assertThat(ada.get("/v1/content").findValuesAsText("title")).contains(title);
        for (String name : names) assertThat(liveVersion(name)).isEqualTo(1);
    }

    private static void signsInAndPublishesUntilRevoked(Rsconnect r, String name) throws Exception {
        RunningCarrel node = cluster.nodes().getFirst();
        List<String> before = node.get("ada", "/api/v1/tokens").findValuesAsText("id");
        Path app = r.laptop().write(name, shiny("'one'"));
        r.connectByBrowser(balancer.portal(), PublishingClientsTest::authorizeAsAda, Rsconnect.deployCode(app, ""));
        succeeded(r.deploy(app, ""));
        assertThat(liveVersion(name)).isEqualTo(2);

        for (String id : node.get("ada", "/api/v1/tokens").findValuesAsText("id"))
            if (!before.contains(id))
                for (RunningCarrel each : cluster.nodes()) each.send("ada", "DELETE", "/api/v1/tokens/" + id, "");
        assertThat(failed(r.deploy(app, ""))).contains("was revoked");
    }

    /// Signs in as ada in a new browser and authorizes the client.
    static void authorizeAsAda(String address) {
        try (Playwright playwright = Chromium.playwright();
                Browser browser = Chromium.launch(playwright)) {
            Page page = browser.newPage();
            page.navigate(address);
            page.fill("input[name=user]", "ada");
            page.fill("input[name=password]", RunningCarrel.PASSWORD);
            page.keyboard().press("Enter");
            page.getByText("Authorize", new Page.GetByTextOptions().setExact(true))
                    .click();
            page.fill("#confirm-password", RunningCarrel.PASSWORD);
            page.keyboard().press("Enter");
            page.getByText("You can return to the program").waitFor();
        }
    }

    @Test
    void rsconnect_for_python_publishes() throws Exception {
        PublisherComputer laptop = laptop();
        succeeded(python(laptop, "add", "--name", "carrel", "--server", balancer.portal(), "--api-key", ada.key()));
        laptop.environment.put("DEPTH", "11 km");
        String app = laptop.write("gauge", flask("os.environ['DEPTH']")).toString();
        succeeded(python(laptop, "deploy", "flask", "--name", "carrel", "-E", "DEPTH", app));
        succeeded(python(laptop, "deploy", "flask", "--name", "carrel", app));
        succeeded(python(laptop, "deploy", "flask", "--name", "carrel", "--draft", app));
        assertThat(liveVersion("gauge")).isEqualTo(2);

        laptop.write("gauge", flask("tide_table"));
        assertThat(failed(python(laptop, "deploy", "flask", "--name", "carrel", app)))
                .contains("'tide_table' is not defined");
        assertThat(liveVersion("gauge")).isEqualTo(2);

        String guid = content("gauge").get("guid").asText();
        ada.permit(guid, "ben", "owner");
        PublisherComputer pipeline = pipeline(ben);
        succeeded(python(
                pipeline,
                "deploy",
                "flask",
                "--app-id",
                guid,
                pipeline.write("checkout", flask("5")).toString()));
        assertThat(liveVersion("gauge")).isEqualTo(5);
    }

    @Test
    void rsconnect_for_python_accepts_arbitrary_titles() throws Exception {
        PublisherComputer pipeline = pipeline(ada);
        for (String title : List.of("Q1 Umsätze", "_oldest", "p".repeat(64))) {
            succeeded(python(
                    pipeline,
                    "deploy",
                    "html",
                    "--title",
                    title,
                    pipeline.write(title, PAGE).toString()));
            assertThat(ada.get("/v1/content").findValuesAsText("title")).contains(title);
        }
    }

    @Test
    void rsconnect_for_python_shows_why_an_upload_is_too_large() throws Exception {
        PublisherComputer laptop = pipeline(ada);
        assertThat(failed(python(
                        laptop,
                        "deploy",
                        "html",
                        "--title",
                        "heavier",
                        tooLarge(laptop).toString())))
                .contains("publishing.size");
    }

    @Test
    void both_rsconnects_show_why_an_upload_is_too_large() throws Exception {
        for (String rscript : List.of(Rsconnect.DEBIAN_RSCRIPT, client("r", "Rscript"))) {
            Rsconnect r = rsconnect(rscript);
            r.connectByKey(balancer.portal(), ada.key());
            assertThat(failed(r.deploy(tooLarge(r.laptop()), ""))).contains("publishing.size");
        }
    }

    private static Path tooLarge(PublisherComputer laptop) throws Exception {
        byte[] noise = new byte[2 * SIZE_MIB << 20];
        new Random(1).nextBytes(noise);
        Path app = laptop.write("heavy", PAGE);
        Files.write(app.resolve("data.bin"), noise);
        return app;
    }

    private static CommandResult python(PublisherComputer laptop, String... arguments) throws Exception {
        // Newer versions would otherwise check the internet for updates.
        laptop.environment.put("RSCONNECT_DISABLE_VERSION_CHECK", "1");
        String supplied = System.getProperty("carrel.rsconnect-python");
        String program = supplied != null ? supplied : client("py", "rsconnect");
        // Version 1.28.2 from conda-forge lacks the module rsconnect.subprocesses.
        assumeTrue(
                supplied != null || laptop.run(program, "version").status() == 0,
                "rsconnect-python from conda-forge does not start;"
                        + " install it with pip and supply rsconnect-python=PATH_OF_RSCONNECT");
        return laptop.run(
                Stream.concat(Stream.of(program), Stream.of(arguments)).toArray(String[]::new));
    }

    private static PublisherComputer pipeline(PublishClient of) throws Exception {
        PublisherComputer pipeline = laptop();
        pipeline.environment.putAll(Map.of("CONNECT_SERVER", of.portal(), "CONNECT_API_KEY", of.key()));
        return pipeline;
    }

    /// Returns the files of a Flask app.
    /// @param page a Python expression for the page content
    private static Map<String, String> flask(String page) {
        return Map.of("requirements.txt", "flask\n", "app.py", """
                import os
                from flask import Flask
                page = str(%s)
                app = Flask(__name__)
                app.get("/")(lambda: page)
                """.formatted(page));
    }

    /// Returns the path of a client program.
    /// @param name the directory in which the scenario's script installed the client
    static String client(String name, String program) {
        return Path.of(System.getProperty("carrel.clients"), name, "bin", program)
                .toString();
    }

    private static PublisherComputer laptop() throws Exception {
        return new PublisherComputer(Files.createTempDirectory(directory, "home"));
    }

    private static Rsconnect rsconnect(String rscript) throws Exception {
        return new Rsconnect(laptop(), rscript, cran.address());
    }

    /// Returns the files of a Shiny app.
    /// @param page an R expression for the page content
    private static Map<String, String> shiny(String page) {
        return Map.of("app.R", "library(shiny)\npage <- " + page + "\nshinyApp(fluidPage(page), function(input) {})\n");
    }

    /// Returns ada's only app with this name.
    private static JsonNode content(String name) throws Exception {
        JsonNode found = ada.get("/v1/content?name=" + URLEncoder.encode(name, StandardCharsets.UTF_8));
        assertThat(found).as("apps named " + name).hasSize(1);
        return found.get(0);
    }

    private static int liveVersion(String name) throws Exception {
        return ada.liveStatus(content(name).get("guid").asText()).get("version").asInt();
    }

    private static String failed(CommandResult result) {
        assertThat(result.status()).as(result.output()).isNotZero();
        return result.output();
    }
}
