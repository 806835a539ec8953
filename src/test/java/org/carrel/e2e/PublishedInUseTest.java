package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.carrel.base.json.Json;
import org.carrel.support.Await;
import org.carrel.support.LocalCran;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.TarGz;
import org.carrel.support.tier.FillsMachine;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests the guarantees for users of published apps. The full tier uses one node with two open sessions. The scenario
/// `published-in-use` uses three nodes and 20 sessions.
@Tag("real")
@Tag("slow")
@Needs({Thing.ROOT, Thing.R, Thing.JUPYTER})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@FillsMachine
class PublishedInUseTest {
    private static final int NODES = Integer.getInteger("carrel.nodes", 1);
    private static final int SESSIONS = Integer.getInteger("carrel.sessions", 2);
    private static final String SECRET = "open sesame " + UUID.randomUUID();

    /// An app that shows its version and counts inputs per page. It also runs shell commands, to simulate a hostile
    /// app.
    private static final String APP = """
            ui <- function(request) {
              command <- shiny::parseQueryString(request$QUERY_STRING)$sh
              said <- if (is.null(command)) "%1$s" else suppressWarnings(system(command, intern = TRUE))
              said <- c(said, request$HTTP_AUTHORIZATION, request$HTTP_COOKIE)
              shiny::httpResponse(200L, "text/plain", paste(said, collapse = "\\n"))
            }
            server <- function(input, output) {
              heard <- 0
              output$out <- shiny::renderText({ input$n; heard <<- heard + 1; paste("%1$s heard", heard) })
            }
            shiny::shinyApp(ui, server)
            """;

    private LocalCluster cluster;
    private PublishClient ben;

    @BeforeAll
    void open() throws Exception {
        cluster = new LocalCluster(
                "127.0.54.", NODES, _ -> "", "  notebook: {kind: jupyter}\npublishing: {users: [ben], memory: 300M}\n");
        ben = PublishClient.of(at(0), "ben");
    }

    @AfterAll
    void close() throws Exception {
        if (cluster != null) cluster.close();
    }

    @Test
    void switching_versions_does_not_disconnect_open_pages() throws Exception {
        String app = ben.create("tides");
        String first = ben.at(at(1)).upload(app, files("one"));
        assertThat(ben.awaitTask(ben.at(at(2)).deploy(app, first, true)).error())
                .isEmpty();
        ben.permit(app, "ada", "viewer");
        List<RawWebSocket> pages = new ArrayList<>();
        try {
            for (int i = 0; i < SESSIONS; i++) pages.add(page(i));

            String second = ben.upload(app, files("two"));
            assertThat(ben.awaitTask(ben.deploy(app, second, false)).error()).isEmpty();
            assertThat(seenBy("ben", "version-2")).containsOnly("two");
            assertThat(seenBy("ada", "beside")).containsOnly("one");
            assertAllPagesRespond(pages, 2);

            assertThat(ben.at(at(1)).awaitTask(ben.deploy(app, second, true)).error())
                    .isEmpty();
            assertThat(seenBy("ada", "after")).containsOnly("two");
            assertAllPagesRespond(pages, 3);

            assertThat(ben.at(at(2)).awaitTask(ben.deploy(app, first, true)).error())
                    .isEmpty();
            PublishClient.TaskResult broken = ben.publish(app, shiny("stop('no such table')"));
            assertThat(broken.error()).contains("failed to start", "no such table");
            assertThat(seenBy("ada", "back")).containsOnly("one");
            assertAllPagesRespond(pages, 4);
        } finally {
            for (RawWebSocket page : pages) page.close();
        }
    }

    @Test
    void an_app_and_its_user_cannot_read_each_others_files_or_secrets() throws Exception {
        String app = ben.create("curious");
        ben.setVariables(app, Map.of("DB_PASSWORD", SECRET));
        assertThat(ben.publish(app, files("curious")).error()).isEmpty();
        ben.permit(app, "ada", "viewer");
        Notebook notebook = new Notebook(at(0), "ada");
        String visit =
                at(0).startAt("n1", "ada", "curious", "default").get("id").asText();
        String diary = notebook.sh("echo dear diary > ~/diary; chmod 666 ~/diary; ls ~/diary");
        Path state = at(0).state();

        assertThat(sh(visit, "id -u")).isNotEqualTo(notebook.sh("id -u"));
        assertThat(sh(visit, "cat " + diary)).contains("Permission denied");
        assertThat(sh(visit, "touch written && echo $R_CONFIG_ACTIVE")).contains("rsconnect");
        // The path of a working copy ends with the path of its original.
        assertThat(sh(visit, "env; touch ${PWD#*/carrel-app/root}/written"))
                .contains(SECRET, "Permission denied")
                .doesNotContain(at(0).token("ada"));

        String everything = "grep -ras 'open ses[a]me' /proc/[0-9]*/environ /proc/[0-9]*/cmdline " + state
                + "/n/boxes/%s/variables.0 " + state + "/n/publishing; echo looked";
        assertThat(sh(visit, everything.formatted(visit)))
                .as("who may, finds it so")
                .contains(SECRET);
        assertThat(notebook.sh(everything.formatted(visit))).isEqualTo("looked");
        assertThat(notebook.sh("ls " + state + "/n/published/trees")).contains("Permission denied");
        assertThat(notebook.sh("cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\\0' '\\n' | grep -c '" + state
                        + "/n/publishe[d]/releases'"))
                .isEqualTo("0");

        RawHttp byAddress = RawHttp.send(
                at(0).port,
                "127.0.0.1:" + at(0).port,
                "GET",
                "/s/" + visit + "/",
                "",
                "Authorization: Bearer " + at(0).token("ada"));
        assertThat(byAddress.statusLine()).contains(" 403 ");
        assertThat(byAddress.body()).contains("mark the app as trusted");
    }

    @Test
    @LongScenario("published-in-use")
    void hostile_archives_are_refused_and_leave_nothing() throws Exception {
        String app = ben.create("hostile");
        TarGz million = new TarGz();
        for (int i = 0; i < 1_000_000; i++) million.file("f" + i, "");
        TarGz large =
                new TarGz().header("big", TarConstants.LF_NORMAL, 20L << 30, "").zeros(64 << 20);
        Map<String, TarGz> archives = Map.of(
                "is a link",
                new TarGz().header("key", TarConstants.LF_SYMLINK, 0, "../key"),
                "is outside",
                new TarGz().file("../../out", "x"),
                "more than 100,000 files",
                million,
                "larger than 2048 MiB",
                large);
        for (var one : archives.entrySet()) {
            byte[] archive = one.getValue().bytes();
            assertThat(ben.tryUpload(app, BodyPublishers.ofByteArray(archive)).body())
                    .contains(one.getKey());
            String name = HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(archive));
            assertThat(storedFiles(at(0))).noneMatch(it -> it.endsWith(name));
        }
        assertThat(ben.get("/v1/content/" + app).path("app_mode").asText()).isEqualTo("unknown");
    }

    @Test
    @LongScenario("published-in-use")
    void the_client_gets_an_accurate_error_when_a_node_dies_during_a_deployment() throws Exception {
        String app = ben.create("mortal");
        assertThat(ben.at(at(2)).publish(app, files("one")).error()).isEmpty();
        String task = ben.at(at(2)).deploy(app, ben.upload(app, shiny("repeat Sys.sleep(1)")), true);
        Await.until("its trial", () -> !trials(at(2)).isEmpty());

        at(2).kill9();
        long died = System.nanoTime();
        PublishClient.TaskResult result = ben.awaitTask(task);
        System.out.printf("told after %.1f s: %s%n", (System.nanoTime() - died) / 1e9, result.error());

        assertThat(result.error()).contains("n3 stopped responding during the build");
        String visit = at(1).start("ben", "mortal", "default").get("id").asText();
        assertThat(at(1).raw("ben", visit, "GET", "/", ""))
                .as("built on the dead one")
                .isEqualTo("one");
        assertThat(ben.publish(app, files("three")).error()).isEmpty();

        at(2).startAgain();
        cluster.awaitUp();
        Await.until("the trial ends", Duration.ofMinutes(1), () -> trials(at(2)).isEmpty());
        for (RunningCarrel node : cluster.nodes()) {
            Await.until(
                    "all know",
                    () -> node.get("ben", "/api/v1/published/mortal")
                            .path("versions")
                            .findValuesAsText("state")
                            .equals(List.of("ready", "failed", "ready")));
            Await.until(
                    "nothing is half there",
                    () -> storedFiles(node).stream()
                            .map(Path::toString)
                            .noneMatch(it -> it.endsWith(".new") || it.contains("/passing/")));
        }
        String later = at(2).startAt("n3", "ben", "mortal", "later").get("id").asText();
        assertThat(at(2).raw("ben", later, "GET", "/", "")).isEqualTo("three");
    }

    @Test
    @LongScenario("published-in-use")
    void a_backup_brings_back_versions_packages_and_secrets_without_the_repository() throws Exception {
        LocalCran cran = new LocalCran("praise");
        try (RunningCarrel alone = RunningCarrel.up("publishing: {users: [ben], cran: '" + cran.address() + "'}\n")) {
            PublishClient there = PublishClient.of(alone, "ben");
            String app = there.create("kept");
            there.setVariables(app, Map.of("DB_PASSWORD", SECRET));
            Map<String, String> files = new HashMap<>(shiny("library(praise)\n" + APP.formatted("one")));
            files.put(
                    "renv.lock",
                    Json.text(Map.of(
                            "Packages",
                            Map.of(
                                    "praise",
                                    Map.of(
                                            "Package",
                                            "praise",
                                            "Version",
                                            cran.version("praise"),
                                            "Source",
                                            "Repository",
                                            "Repository",
                                            "CRAN")))));
            try (cran) {
                assertThat(there.publish(app, files).error()).isEmpty();
            }
            assertThat(there.publish(app, files("two")).error()).isEmpty();
            Path passphraseFile = Files.writeString(alone.state().resolve("words"), RunningCarrel.PASSWORD);
            Files.setPosixFilePermissions(passphraseFile, PosixFilePermissions.fromString("rw-------"));
            String archive = alone.state().resolve("lab.age").toString();
            assertThat(alone.command("backup", archive, "--passphrase-file", passphraseFile.toString())
                            .status())
                    .isZero();

            alone.kill9();
            Files.move(alone.state().resolve("n"), alone.state().resolve("lost"));
            assertThat(alone.command("restore", archive, "--passphrase-file", passphraseFile.toString(), "--yes")
                            .status())
                    .isZero();
            alone.startAgain();

            String live = alone.start("ben", "kept", "default").get("id").asText();
            assertThat(alone.raw("ben", live, "GET", "/?sh=printenv+DB_PASSWORD", ""))
                    .isEqualTo(SECRET);
            String former = alone.start("ben", "kept", "version-1").get("id").asText();
            assertThat(alone.raw("ben", former, "GET", "/?sh=ls+$R_LIBS", "")).contains("praise");
        }
    }

    private RunningCarrel at(int gateway) {
        return cluster.nodes().get(gateway % NODES);
    }

    private static Map<String, String> files(String version) {
        return shiny(APP.formatted(version));
    }

    private static Map<String, String> shiny(String code) {
        return Map.of("manifest.json", PublishClient.manifest("shiny"), "app.R", code);
    }

    private RawWebSocket page(int number) throws Exception {
        RunningCarrel gateway = at(number);
        RawWebSocket page = gateway.webSocket(
                "ada", gateway.start("ada", "tides", "open" + number).get("id").asText(), "/websocket/");
        page.keepAlive();
        page.sendText("{\"method\":\"init\",\"data\":{\"n\":1,\".clientdata_output_out_hidden\":false}}");
        assertThat(page.await(message -> message.contains("one heard 1"))).isPresent();
        return page;
    }

    /// Asserts that each page is still served by its original R process, which has kept its counter.
    private static void assertAllPagesRespond(List<RawWebSocket> pages, int times) throws Exception {
        for (RawWebSocket page : pages) page.sendText("{\"method\":\"update\",\"data\":{\"n\":" + times + "}}");
        for (RawWebSocket page : pages)
            assertThat(page.await(message -> message.contains("one heard " + times)))
                    .isPresent();
    }

    /// Returns the version that a new session shows on each node.
    private List<String> seenBy(String user, String name) throws Exception {
        List<String> seen = new ArrayList<>();
        for (int i = 0; i < NODES; i++) {
            String id =
                    at(i).startAt("n" + (i + 1), user, "tides", name).get("id").asText();
            seen.add(at(i).raw(user, id, "GET", "/", ""));
            at(i).send(user, "DELETE", "/api/v1/sessions/" + id, "");
            at(i).awaitState(user, id, "ended");
        }
        return seen;
    }

    private String sh(String session, String command) throws Exception {
        return at(0).raw(
                        "ada",
                        session,
                        "GET",
                        "/?sh=" + URLEncoder.encode("exec 2>&1; " + command, StandardCharsets.UTF_8),
                        "");
    }

    private static List<JsonNode> trials(RunningCarrel node) throws Exception {
        return node.get("ben", "/api/v1/sessions")
                .path("items")
                .valueStream()
                .filter(it -> it.path("name").asText().startsWith("trial-"))
                .filter(it -> it.path("state").asText().matches("starting|ready"))
                .toList();
    }

    private static Set<Path> storedFiles(RunningCarrel node) throws IOException {
        try (Stream<Path> archives = Files.walk(node.state().resolve("n/publishing"));
                Stream<Path> unpacked = Files.walk(node.state().resolve("n/published"), 2)) {
            return Stream.concat(archives.filter(Files::isRegularFile), unpacked)
                    .collect(Collectors.toSet());
        }
    }

    /// A user's Jupyter session with an R kernel on the first node.
    private static final class Notebook {
        private final RunningCarrel carrel;
        private final String user;
        private final String id;
        private final String channels;

        Notebook(RunningCarrel carrel, String user) throws Exception {
            this.carrel = carrel;
            this.user = user;
            id = carrel.startAt("n1", user, "notebook", "default").get("id").asText();
            String kernels = "/s/" + id + "/api/kernels";
            String kernel = carrel.json(carrel.raw(user, id, "POST", kernels, "{\"name\":\"ir\"}"))
                    .path("id")
                    .asText();
            channels = kernels + "/" + kernel + "/channels?session_id=";
        }

        String sh(String command) throws Exception {
            String code = "IRdisplay::display_text(paste(suppressWarnings(system(r'(exec 2>&1; " + command
                    + ")', intern = TRUE)), collapse = ' '))";
            String quoted = Json.text(code);
            try (RawWebSocket socket = carrel.webSocket(user, id, channels + UUID.randomUUID())) {
                socket.sendText(JupyterTest.executeRequest(quoted.substring(1, quoted.length() - 1)));
                String result =
                        socket.await(text -> text.contains("\"display_data\"")).orElseThrow();
                return carrel.json(result).at("/content/data/text~1plain").asText();
            }
        }
    }
}
