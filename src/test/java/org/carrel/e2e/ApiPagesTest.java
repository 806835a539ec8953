package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.e2e.PublishedPageTest.assertUsable;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.api.ApiClient;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.base.json.Json;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A browser calls a Plumber and a FastAPI service from other published pages, and from their own Swagger pages.
@LongScenario("api-pages")
@Needs({Needs.Thing.ROOT, Needs.Thing.R, Needs.Thing.CHROMIUM})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ApiPagesTest {
    /// FastAPI loads Swagger UI from the internet, so the test supplies Plumber's copy.
    private static final Path SWAGGER_UI =
            Path.of(System.getProperty("carrel.swagger-ui", "/usr/lib/R/site-library/swagger/dist3"));
    private static final String OPTIONS = "section[aria-labelledby=options] dd";
    private static final String PLUMBER = """
            #* @filter own_cors
            function(res) {
              res$setHeader("Access-Control-Allow-Origin", "*")
              plumber::forward()
            }
            #* @get /height
            #* @post /height
            function() "Brest"
            """;
    private static final String FASTAPI = """
            import fastapi
            app = fastapi.FastAPI()
            @app.post("/ports/")
            def echo(body: dict = fastapi.Body(example={"port": "Brest"})): return body
            """;

    private RunningCarrel carrel;
    private Playwright playwright;
    private Browser browser;
    private PublishClient ada;
    private String key;
    private final Map<String, String> guids = new HashMap<>();

    @BeforeAll
    void publishAll() throws Exception {
        carrel = RunningCarrel.up(
                "publishing: {users: [ada], memory: 200M, visitors: true, cran: /var/empty, pypi: /var/empty}\n");
        ada = PublishClient.of(carrel, "ada");
        key = carrel.tokenOf("ada", "content");
        publish("tides", "api", "plumber.R", PLUMBER);
        publish("fast", "python-fastapi", "app.py", FASTAPI);
        publish("page", "static", "index.html", "<!doctype html><title>Page</title><p id=ready>Ready");
        playwright = Chromium.playwright();
        browser = Chromium.launchOffline(playwright);
        PlaywrightAssertions.setDefaultAssertionTimeout(60_000);
    }

    @AfterEach
    void closePages() {
        browser.contexts().forEach(BrowserContext::close);
    }

    @AfterAll
    void close() throws Exception {
        try (var _ = carrel;
                var _ = playwright) {
            // As long as an API exists, Carrel replaces the processes that are stopped.
            for (String guid : guids.values())
                ada.send("DELETE", "/api/v1/published/" + guid, HttpRequest.BodyPublishers.noBody());
        }
    }

    @Test
    void a_document_calls_an_api_while_the_owner_allows_it() throws Exception {
        Page owner = open(carrel.portal() + "/published/" + guids.get("tides"));
        Page page = owner.context().newPage();
        page.navigate(carrel.portal() + "/content/page/");
        page.waitForSelector("#ready");
        assertThat(fetch(page, withKey())).contains("Failed to fetch");

        owner.getByLabel("Edit: Options").click();
        PublishedPageTest.reauthenticate(owner);
        owner.fill("#option-origins", "example.org");
        owner.click("dialog button.primary");
        assertThat(owner.locator("dialog .problem")).containsText("is not an origin");
        assertUsable(owner, "options-form");
        owner.fill("#option-origins", "page\nhttps://example.org/");
        owner.fill("#option-rate-limit", "600");
        owner.click("dialog button.primary");
        assertThat(owner.locator(OPTIONS)).hasText(new String[] {"https://example.org, page", "600"});
        assertUsable(owner, "options");

        assertThat(fetch(page, withKey())).isEqualTo("200 [\"Brest\"]");
        assertThat(fetch(page, Map.of())).startsWith("401 ");
        assertThat(fetch(page, Map.of("credentials", "include"))).contains("Failed to fetch");
        assertThat(fetch(owner, Map.of())).as("with the portal's cookie").startsWith("401 ");

        post("/permissions", Map.of("visitors", true));
        assertThat(command("rate-limit", "1")).contains("rate-limit: 1");
        assertThat(fetch(page, Map.of())).startsWith("200 ");
        assertThat(fetch(page, Map.of())).matches("429 .*rate limit.* after \\d+");
        assertThat(fetch(page, withKey())).as("another client").startsWith("200 ");

        assertThat(owner.locator(OPTIONS)).containsText(new String[] {"page", "1", "No"});
        owner.getByLabel("Edit: Options").click();
        owner.fill("#option-rate-limit", "");
        owner.check("dialog input[type=checkbox]");
        owner.click("dialog button.primary");
        assertThat(owner.locator(OPTIONS)).containsText(new String[] {"page", "No limit", "Yes"});

        assertThat(command("origins", "--remove", "page")).contains("origins: https://example.org\n");
        assertThat(fetch(page, Map.of())).contains("Failed to fetch");
        post("/permissions", Map.of("visitors", false));
    }

    @Test
    void a_session_calls_an_api_that_lists_its_app_or_every_origin() throws Exception {
        Page page = open(carrel.portal() + "/content/fast/docs");
        page.waitForSelector(".opblock");
        for (String entry : List.of("fast", "*")) {
            post("/options", Map.of("name", "origins", "add", List.of(entry)));
            assertThat(fetch(page, withKey())).startsWith("200 ");
            post("/options", Map.of("name", "origins", "remove", List.of(entry)));
            assertThat(fetch(page, withKey())).contains("Failed to fetch");
        }
    }

    /// An IP address selects path mode.
    @ParameterizedTest
    @CsvSource({"localhost,fast,docs", "localhost,tides,__docs__/", "127.0.0.1,fast,docs", "127.0.0.1,tides,__docs__/"})
    void swagger_executes_a_call_and_shows_a_command_that_works_with_a_key(String host, String api, String docs)
            throws Exception {
        String address = "http://" + host + ":" + carrel.port + "/content/" + api;
        Page page = open(address + "/" + docs);
        assertThat(page.locator(".servers select")).hasValue(address);
        page.click(".opblock-post .opblock-summary-method");
        page.click(".try-out__btn");
        page.click("button.execute");
        assertThat(page.locator(".live-responses-table .response .response-col_status"))
                .hasText("200");
        assertThat(page.locator(".live-responses-table")).containsText("Brest");

        String curl = page.locator(".curl").textContent();
        assertThat(curl).contains(address + "/");
        Process call = new ProcessBuilder(
                        "sh", "-c", curl + " -fsS -m 90 --noproxy '*' -H 'Authorization: Key " + key + "'")
                .redirectErrorStream(true)
                .start();
        assertThat(call.getInputStream()).asString(StandardCharsets.UTF_8).contains("Brest");
    }

    private void publish(String name, String mode, String file, String code) throws Exception {
        guids.put(name, ada.create(name));
        String manifest = Json.text(Map.of("version", 1, "metadata", Map.of("appmode", mode, "entrypoint", file)));
        assertThat(ada.publish(guids.get(name), Map.of("manifest.json", manifest, file, code))
                        .error())
                .isEmpty();
    }

    private Page open(String url) {
        Page page = browser.newContext().newPage();
        page.setDefaultTimeout(60_000);
        page.route(
                Pattern.compile("/swagger-ui-dist@"),
                route -> route.fulfill(new Route.FulfillOptions()
                        .setPath(SWAGGER_UI.resolve(route.request().url().replaceAll(".*/", "")))));
        page.navigate(URI.create(url).resolve("/sign-in").toString());
        page.fill("input[name=user]", "ada");
        page.fill("input[name=password]", RunningCarrel.PASSWORD);
        page.keyboard().press("Enter");
        page.waitForURL(it -> !it.contains("sign-in"));
        page.navigate(url);
        return page;
    }

    private Map<String, ?> withKey() {
        return Map.of(
                "method",
                "POST",
                "body",
                "{}",
                "headers",
                Map.of("Authorization", "Key " + key, "Content-Type", "application/json"));
    }

    private String fetch(Page page, Map<String, ?> options) {
        // While a page has routes, Playwright answers preflight requests itself.
        page.unrouteAll();
        return (String) page.evaluate("""
                ([url, options]) => fetch(url, options).then(async (it) => {
                  const wait = it.headers.get("Retry-After");
                  return `${it.status} ${await it.text()}${wait ? ` after ${wait}` : ""}`;
                }, String)""", List.of(carrel.portal() + "/content/tides/height", options));
    }

    private void post(String path, Map<String, ?> body) throws IOException {
        ApiClient.withToken(ServerAddress.parse(ada.portal()), ada.key())
                .post("/api/v1/published/tides" + path, body, JsonNode.class);
    }

    private String command(String... arguments) throws Exception {
        return carrel.command(Stream.concat(Stream.of("published", "options", "tides"), Stream.of(arguments))
                        .toArray(String[]::new))
                .output();
    }
}
