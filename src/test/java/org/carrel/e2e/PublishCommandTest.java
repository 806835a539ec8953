package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import org.carrel.api.ApiClient;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.cli.CarrelCommand;
import org.carrel.cli.CommandEnvironment;
import org.carrel.feature.publishing.details.DetailsFixture;
import org.carrel.main.Features;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the commands `carrel publish` and `carrel published` against a running Carrel process.
@Tag("slow")
class PublishCommandTest {
    private static RunningCarrel carrel;

    @TempDir
    Path home = Path.of("/");

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Map<String, String> variables = new HashMap<>();
    private Optional<String> typed = Optional.empty();

    @BeforeAll
    static void start() throws Exception {
        carrel = RunningCarrel.up("publishing: {users: [ada, ben], size: 4M, max-memory: 2G}\n");
    }

    @AfterAll
    static void stop() throws Exception {
        carrel.close();
    }

    @BeforeEach
    void asAda() throws Exception {
        variables.put("CARREL_URL", carrel.portal());
        variables.put("CARREL_TOKEN", carrel.tokenOf("ada", "publish"));
    }

    private int run(String... arguments) {
        out.reset();
        err.reset();
        CommandEnvironment environment = new CommandEnvironment(
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                variables,
                home,
                typed.isPresent(),
                InstantSource.system(),
                List::of,
                _ -> typed,
                _ -> Optional.empty());
        return CarrelCommand.execute(environment, Features.ALL.commands(), arguments);
    }

    private String runSuccessfully(String... arguments) {
        assertThat(run(arguments)).as(errors()).isZero();
        return out.toString(StandardCharsets.UTF_8);
    }

    private String errors() {
        return err.toString(StandardCharsets.UTF_8);
    }

    private String page(String directory, String text) throws IOException {
        Files.writeString(Files.createDirectories(home.resolve(directory)).resolve("index.html"), text);
        return home.resolve(directory).toString();
    }

    private JsonNode shown(String app) throws IOException {
        return carrel.json(runSuccessfully("published", "versions", app, "--json"));
    }

    @Test
    void the_build_log_warns_about_a_restriction_that_has_no_effect() throws Exception {
        String directory = page("guarded", "Hello");
        Files.writeString(
                Path.of(directory, "manifest.json"),
                "{\"metadata\": {\"appmode\": \"static\"}, \"users\": {\"ben\": {}}}");
        runSuccessfully("publish", directory);
        assertThat(errors()).contains("Warning: Carrel ignores `users` in manifest.json");
        runSuccessfully("published", "delete", "guarded", "--yes");
    }

    @Test
    void an_app_is_published_previewed_by_a_colleague_switched_rolled_back_and_deleted() throws Exception {
        String app = "q3-umsaetze";
        variables.put("DB", "hush");
        assertThat(runSuccessfully("publish", page("Q3 Umsätze", "first"), "--env", "DB"))
                .isEqualTo(carrel.portal() + "/app/" + app + "\n");
        assertThat(errors()).contains("the new app \"Q3 Umsätze\"").doesNotContain("hush");
        String session = carrel.start("ada", app, "one").get("id").asText();
        assertThat(carrel.raw("ada", session, "GET", "/", "")).isEqualTo("first");
        assertThat(run("published", "back", app)).isEqualTo(1);
        assertThat(runSuccessfully("publish", page("Q3 Umsätze", "first"), "--dry-run"))
                .contains("a new version of " + app);

        runSuccessfully("published", "allow", app, "--owner", "ben", "--group", "lab", "--everybody");
        assertThat(runSuccessfully("published", "disallow", app, "--everybody"))
                .contains("ada, ben", "Open to: group lab");
        assertThat(run("published", "disallow", app, "--group", "lap")).isEqualTo(4);
        variables.put("CARREL_TOKEN", carrel.tokenOf("ben", "publish"));
        assertThat(runSuccessfully("publish", page("copy", "second"), "--app", app, "--title", "Q3", "--preview"))
                .endsWith("/app/" + app + "/version-2\n");
        assertThat(runSuccessfully("published", "versions", app))
                .containsPattern("2 +ready +static +ben.*\n1 +live +static +ada");
        assertThat(shown(app).get("variables").toString()).isEqualTo("[\"DB\"]");
        assertThat(runSuccessfully("published", "use", app, "2")).contains("use version 2");
        assertThat(runSuccessfully("published", "back", app)).contains("use version 1");
        assertThat(runSuccessfully("published")).containsPattern(app + " +Q3 +1 ");

        assertThat(run("published", "delete", app))
                .as("a script must say --yes")
                .isEqualTo(1);
        typed = Optional.of("y");
        runSuccessfully("published", "delete", app);
        assertThat(run("published", "versions", app)).isEqualTo(4);
    }

    @Test
    void an_owner_sets_the_picture_and_memory_reads_the_visits_and_downloads_a_version() throws Exception {
        runSuccessfully("publish", page("tides", "high water"));
        String picture =
                Files.write(home.resolve("tides.png"), DetailsFixture.PNG).toString();
        assertThat(runSuccessfully("published", "details", "tides", "--description", "Today", "--picture", picture))
                .contains("Description: Today", "Picture:     yes");
        Files.writeString(Path.of(picture), "<svg/>");
        assertFails("PNG, JPEG or WebP", "published", "details", "tides", "--picture", picture);
        Files.write(Path.of(picture), Arrays.copyOf(DetailsFixture.PNG, 600 << 10));
        assertFails("larger than", "published", "details", "tides", "--picture", picture);
        assertThat(runSuccessfully("published", "details", "tides", "--no-picture"))
                .contains("Picture:     no");

        assertThat(runSuccessfully("published", "memory", "tides", "2G")).contains("Limit:   2");
        for (String limit : List.of("3G", "0")) assertFails("from 16M to 2G", "published", "memory", "tides", limit);
        assertFails("is not a limit", "published", "memory", "tides", "much");
        assertThat(runSuccessfully("published", "memory", "tides", "default")).contains("(default)");

        carrel.start("ada", "tides", "one");
        assertThat(runSuccessfully("published", "visits", "tides")).containsPattern("-\\d\\d +1 +\\d");

        Path bundle = home.resolve("tides.tar.gz");
        assertFails("version not found", "published", "download", "tides", "7", "--to", bundle.toString());
        runSuccessfully("published", "download", "tides", "--to", bundle.toString());
        assertFails("already exists", "published", "download", "tides", "--to", bundle.toString());
        try (InputStream tar = new GZIPInputStream(Files.newInputStream(bundle))) {
            assertThat(tar).asString(StandardCharsets.ISO_8859_1).contains("manifest.json", "high water");
        }

        runSuccessfully("published", "allow", "tides", "ben");
        ApiClient viewer = ApiClient.withToken(ServerAddress.parse(carrel.portal()), carrel.tokenOf("ben", "publish"));
        for (String part : List.of("versions/1/bundle", "picture", "memory", "visits"))
            assertThatThrownBy(() -> viewer.download("/api/v1/published/tides/" + part, out))
                    .hasMessageContaining("not one of its owners");
        for (String part : List.of("picture", "memory"))
            assertThatThrownBy(() -> viewer.post("/api/v1/published/tides/" + part, Map.of()))
                    .hasMessageContaining("not one of its owners");
        runSuccessfully("published", "delete", "tides", "--yes");
    }

    private void assertFails(String message, String... arguments) {
        assertThat(run(arguments)).isNotZero();
        assertThat(errors()).contains(message);
    }

    @Test
    void a_script_can_start_and_stop_a_document_by_its_name() throws Exception {
        runSuccessfully("publish", page("almanac", "text"));
        variables.put("CARREL_TOKEN", carrel.tokenOf("ada", "use"));
        assertThat(runSuccessfully("start", "almanac")).contains(".localhost:");
        assertThat(runSuccessfully("stop", "almanac", "--yes")).contains("Stopped almanac");
    }

    @Test
    void a_dry_run_lists_the_files_to_upload_and_creates_nothing() throws Exception {
        String directory = page("dry", "text");
        Files.writeString(Path.of(directory, ".env"), "");
        assertThat(runSuccessfully("publish", directory, "--dry-run"))
                .contains(
                        "static (index.html)", "index.html (4 B)", ".env (may contain secrets", "the new app \"dry\"");
        assertThat(carrel.json(runSuccessfully("publish", directory, "--dry-run", "--json"))
                        .at("/bundle/files/index.html")
                        .asInt())
                .isEqualTo(4);
        assertThat(run("published", "versions", "dry")).isEqualTo(4);
        try (RandomAccessFile sparse = new RandomAccessFile(directory + "/large.bin", "rw")) {
            sparse.setLength(3L << 30);
        }
        assertThat(run("publish", directory, "--dry-run")).isEqualTo(1);
        assertThat(errors()).contains("`publishing.size`");
    }

    @Test
    void a_rejected_upload_fails_with_the_reason_from_the_server() throws Exception {
        String directory = page("refused", "");
        byte[] noise = new byte[32 << 20];
        new Random(1).nextBytes(noise);
        Path large = Files.write(Path.of(directory, "large"), noise);
        assertThat(run("publish", directory)).isEqualTo(1);
        assertThat(errors()).contains("4 MiB");
        assertThat(run("published", "versions", "refused"))
                .as("no empty app is left")
                .isEqualTo(4);
        Files.delete(large);
        Files.writeString(Path.of(directory, "manifest.json"), PublishClient.manifest("shiny"));
        assertThat(run("publish", directory)).isEqualTo(1);
        assertThat(errors()).contains("The deployment failed: ");
        assertThat(out.size()).isZero();
    }

    @Test
    void rejects_an_environment_variable_value_on_the_command_line() throws Exception {
        assertThat(run("publish", page("values", ""), "--env", "DB=hush")).isEqualTo(2);
        assertThat(errors()).doesNotContain("hush");
        assertThat(run("publish", page("values", ""), "--env", "DB")).isEqualTo(2);
        assertThat(errors()).contains("DB is not set");
    }

    @Test
    void the_connect_api_key_is_sent_only_to_the_connect_server() throws Exception {
        variables.put("CONNECT_API_KEY", variables.remove("CARREL_TOKEN"));
        variables.put("CONNECT_SERVER", carrel.portal() + "/__api__/");
        assertThat(run("publish", page("piped", ""), "--dry-run")).isEqualTo(3);
        assertThat(errors()).contains("carrel token --save --scope use,publish");
        variables.remove("CARREL_URL");
        runSuccessfully("publish", page("piped", ""), "--dry-run");
        assertThat(run("published", "--url", carrel.portal(), "versions", "none"))
                .isEqualTo(3);
    }
}
