package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.carrel.base.json.Json;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Reads published documents as browsers and programs do.
@Tag("slow")
class DocumentsTest {
    private static RunningCarrel carrel;
    private static PublishClient ada;

    @BeforeAll
    static void start() throws Exception {
        carrel = RunningCarrel.up("""
                compat: shinyproxy
                publishing: {users: [ada], visitors: 1, pypi: /var/empty}
                """);
        ada = PublishClient.of(carrel, "ada");
    }

    @AfterAll
    static void stop() throws Exception {
        carrel.close();
    }

    @AfterEach
    void no_published_document_has_a_session() throws Exception {
        assertThat(carrel.get("admin", "/api/v1/sessions?all=true").findValuesAsText("app"))
                .isSubsetOf("copied");
    }

    @Test
    void a_link_into_a_document_works_for_its_audience_until_the_reader_leaves_it() throws Exception {
        String guid = publish("tides");
        AnonymousBrowser owner =
                browser("/content/" + guid + "/part%20two/b.html?day=3").signIn("ada");
        assertThat(owner.load()).isEqualTo("more tides");
        assertThat(owner.toString()).contains(".localhost:" + carrel.port + "/part%20two/b.html?day=3 ");
        String host = owner.session() + ".localhost";

        AnonymousBrowser ben = browser("/part%20two/b.html").onHost(host);
        assertThat(ben.load()).contains("password");
        assertThat(ben.signIn("ben").load()).contains("You do not have access");
        ada.permit(guid, "ben", "viewer");
        assertThat(ben.load()).isEqualTo("more tides");
        assertThat(ben.get("/").head()).containsIgnoringCase("Cross-Origin-Resource-Policy: same-origin");
        assertThat(carrel.get("ada", "/api/v1/published/tides/visits")
                        .get("users")
                        .asInt())
                .isEqualTo(2);

        ada.publish(guid, pages("new tides"));
        assertThat(ben.load()).isEqualTo("more new tides");
        change("tides/permissions", "{\"users\":[]}");
        assertThat(ben.get("/").statusLine()).contains(" 403 ");
        ada.send("DELETE", "/__api__/v1/content/" + guid, HttpRequest.BodyPublishers.noBody());
        assertThat(owner.get("/").statusLine()).contains(" 404 ");
        publish("tides");
        assertThat(owner.at("/app/tides").load()).isEqualTo("tides");
        assertThat(host)
                .as("another item with the same name has another origin")
                .doesNotContain(owner.session());
    }

    @Test
    void path_mode_needs_trust_even_for_a_public_document() throws Exception {
        publish("winds");
        change("winds/permissions", "{\"everybody\":true,\"visitors\":true}");
        assertThat(inPathMode("/app/winds").signIn("ada").load()).isEqualTo("winds");
        assertThat(inPathMode("/app/winds").signIn("ben").load()).contains("blocked at this address");
        assertThat(inPathMode("/app/winds").load()).contains("password");
        change("winds/trust", "{\"trusted\":true}");
        assertThat(inPathMode("/app/winds").load()).isEqualTo("winds");
    }

    @Test
    void visitors_need_no_cookie_and_see_only_the_live_version() throws Exception {
        ada.publish(publish("waves"), pages("new waves"));
        change("waves/permissions", "{\"everybody\":true,\"visitors\":true}");
        AnonymousBrowser visitor = browser("/content/waves/");
        assertThat(visitor.load()).isEqualTo("new waves");
        assertThat(browser("/")
                        .onHost(visitor.session() + ".localhost")
                        .get("/")
                        .body())
                .isEqualTo("new waves");

        String preview = carrel.start("ada", "waves", "version-1").get("id").asText();
        assertThat(carrel.raw("ada", preview, "GET", "/", "")).isEqualTo("waves");
        assertThat(carrel.raw("ben", preview, "GET", "/", "")).contains("You do not have access");
        assertThat(browser("/").onHost(preview + ".localhost").load()).contains("password");
        assertThat(browser("/app/waves/version-9").signIn("ada").load()).contains("does not exist");

        change("waves/permissions", "{\"visitors\":false}");
        assertThat(visitor.load()).contains("password");
    }

    @Test
    void a_pin_stays_closed_to_visitors_and_runs_no_scripts_on_the_portals_host() throws Exception {
        String manifest = Json.text(Map.of("metadata", Map.of("appmode", "static", "content_category", "pin")));
        ada.publish(ada.create("cars"), Map.of("manifest.json", manifest, "index.html", "cars", "a.js", "1"));
        change("cars/permissions", "{\"everybody\":true,\"visitors\":true}");
        String id = carrel.start("ada", "cars", "default").get("id").asText();
        assertThat(browser("/app/cars").load()).contains("password");
        assertThat(browser("/").onHost(id + ".localhost").load()).contains("password");

        AnonymousBrowser author = inPathMode("/").signIn("ada");
        assertThat(author.get("/s/" + id + "/", "Sec-Fetch-Dest: document").head())
                .contains(" 200 ", ": sandbox");
        assertThat(author.get("/s/" + id + "/a.js").head()).contains(" 200 ").doesNotContain("javascript");
    }

    @Test
    @Needs({Needs.Thing.ROOT, Needs.Thing.PYTHON})
    void only_owners_keep_the_outputs_of_a_replaced_version() throws Exception {
        String guid = ada.create("export");
        ada.publish(
                guid,
                Map.of(
                        "manifest.json",
                        PublishClient.manifest("python-script"),
                        "main.py",
                        "import os\nopen(os.environ['CARREL_OUTPUT_DIR'] + '/index.html', 'w').write('figures')"));
        ada.permit(guid, "ben", "viewer");
        change("export/runs", "{}");
        String report = "/api/v1/reports/" + guid;
        Await.until(
                "the run has an output",
                () -> !carrel.get("ben", report).get("outputs").isEmpty());
        AnonymousBrowser ben =
                browser(carrel.get("ben", report).at("/outputs/0/url").asText()).signIn("ben");
        assertThat(ben.load()).isEqualTo("figures");

        ada.publish(guid, pages("withdrawn"));
        assertThat(ben.get("/").statusLine()).contains(" 403 ");
        assertThat(carrel.raw("ada", ben.session(), "GET", "/", "")).isEqualTo("figures");
    }

    @Test
    void a_program_can_start_follow_and_stop_a_document() throws Exception {
        publish("rains");
        JsonNode started = carrel.start("ada", "rains", "mine");
        String id = started.get("id").asText();
        String session = "/api/v1/sessions/" + id;
        assertThat(started.get("url").asText()).isEqualTo("http://" + id + ".localhost:" + carrel.port + "/");
        assertThat(started.required("appOwners").toString()).isEqualTo("[\"ada\"]");
        assertThat(carrel.get("ada", "/api/v1/apps/rains").get("documentId").asText())
                .isEqualTo(id);
        assertThat(carrel.send("ada", "GET", session + "/events", "").body()).contains("\"stage\":\"ready\"");
        assertThat(carrel.send("ada", "GET", session + "/logs", "").statusCode())
                .isEqualTo(200);
        assertThat(carrel.send("ada", "POST", session + "/extend", "{}").statusCode())
                .isEqualTo(200);
        assertThat(carrel.send("ben", "GET", session, "").statusCode()).isEqualTo(404);

        assertThat(carrel.send("ada", "DELETE", session, "").body()).contains("\"ended\"");
        carrel.awaitState("ada", id, "ended");
        carrel.start("ada", "rains", "mine");
        assertThat(carrel.raw("ada", id, "GET", "/", "")).isEqualTo("rains");
        assertThat(carrel.send("ada", "GET", "/app_direct/rains/a.html", "")
                        .headers()
                        .firstValue("Location"))
                .contains(started.get("url").asText() + "a.html");
    }

    @Test
    @Needs(Needs.Thing.PERL)
    void a_download_from_the_apps_directory_keeps_its_name() throws Exception {
        Path hidden = Files.createDirectories(carrel.apps().resolve(".copied"));
        Files.writeString(hidden.resolve("May report.docx"), "text");
        Files.writeString(hidden.resolve("carrel.yaml"), "framework: static\nentrypoint: May report.docx\n");
        Files.move(hidden, carrel.apps().resolve("copied"));
        Await.until(
                "the app is listed",
                () -> carrel.send("ada", "GET", "/api/v1/apps/copied", "").statusCode() == 200);
        String id = carrel.start("ada", "copied", "default").get("id").asText();
        assertThat(inPathMode("/").signIn("ada").get("/s/" + id + "/").head())
                .contains("Location: ./May%20report.docx");
    }

    private static String publish(String name) throws Exception {
        String guid = ada.create(name);
        assertThat(ada.publish(guid, pages(name)).error()).isEmpty();
        return guid;
    }

    private static Map<String, String> pages(String text) {
        return Map.of(
                "manifest.json",
                PublishClient.manifest("static"),
                "index.html",
                text,
                "part two/b.html",
                "more " + text);
    }

    private static void change(String path, String body) throws Exception {
        try (SimpleHttp http = new SimpleHttp(carrel.portal())) {
            var response = http.send(
                    "POST", "/api/v1/published/" + path, SimpleHttp.basic("admin", RunningCarrel.PASSWORD), body);
            assertThat(response.statusCode()).as(response.body()).isLessThan(300);
        }
    }

    private static AnonymousBrowser browser(String target) {
        return new AnonymousBrowser(carrel.port, target);
    }

    private static AnonymousBrowser inPathMode(String target) {
        return browser(target).onHost("127.0.0.1");
    }
}
