package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.carrel.support.Await;
import org.carrel.support.FreePort;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.RStudioPage;
import org.carrel.support.RStudioServerDouble;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/// Tests everyday RStudio features, such as the terminal, the viewer and uploads, on one node with a local RStudio
/// Server.
@Tag("slow")
@Needs({Thing.ROOT, Thing.PERL})
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RStudioInUseTest {
    private static final List<String> ACCOUNTS =
            List.of("carrel-u-ada", "carrel-u-ben", "carrel-u-admin", "carrel-u-eve");

    private Path directory;
    private RStudioServerDouble server;
    private RunningCarrel carrel;
    private int maat;

    @BeforeAll
    void open() throws Exception {
        directory = Files.createTempDirectory(Path.of("/tmp"), "cu");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        for (String account : ACCOUNTS) RStudioServerDouble.makeAccount(account, directory);
        server = RStudioServerDouble.open(directory.resolve("r"), directory.resolve("key"));
        maat = FreePort.next();
        carrel = RunningCarrel.up("""
                faces: {maat: {listen: %s}}
                node: {name: n1, capacity: {memory: 8G}}
                apps:
                  rstudio: {kind: rstudio, rserver: %s, secure-cookie-key: %s, memory: 100M, idle: never,
                            accounts: {ada: carrel-u-ada, ben: carrel-u-ben, admin: carrel-u-admin}}
                """.formatted(maat, server.socket(), server.key()));
    }

    @AfterAll
    void close() throws Exception {
        if (carrel != null) carrel.close();
        if (server != null) server.close();
        for (String account : ACCOUNTS) RStudioServerDouble.removeAccount(account);
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) Files.delete(path);
        }
    }

    private RStudioSessionClient startSession(String user) throws Exception {
        return RStudioSessionClient.of(carrel, user, carrel.start(user, "rstudio", "default"));
    }

    @Test
    void a_terminal_and_an_app_in_the_viewer_are_reachable_through_their_port_paths() throws Exception {
        RStudioSessionClient ada = startSession("ada");
        RStudioPage page = ada.page();
        page.initialize();
        String token = page.portToken();
        try (RawWebSocket terminal = ada.webSocket(page.terminal(), token)) {
            assertThat(terminal.statusLine).contains("101");
            terminal.sendText("aecho seen$((40+2))\n");
            assertThat(terminal.await(message -> message.contains("seen42"))).isPresent();
        }
        try (RStudioServerDouble.App app = new RStudioServerDouble.App("carrel-u-ada", 0)) {
            String port = page.pathOf(app.port());
            RawHttp seen = ada.send("GET", port + "/a?b=c", "", "Cookie: " + token);
            assertThat(seen.body()).isEqualTo("app at /a?b=c");
            assertThat(seen.head()).contains("Location: " + port + "/there");
        }
        ada.stop();
    }

    @Test
    void a_stop_reports_the_saved_workspace_and_a_fresh_start_deletes_it() throws Exception {
        RStudioSessionClient ada = startSession("ada");
        ada.page().initialize();
        ada.page().type("x <- \"kept\"");
        ada.page().value("x");
        ada.stop();
        assertThat(ada.sessionInfo().at("/workspace/bytes").asLong()).isPositive();

        RStudioSessionClient resumed = startSession("ada");
        assertThat(directory
                        .resolve("carrel-u-ada/.local/share/rstudio/sessions/active")
                        .toFile()
                        .listFiles())
                .as("a copy in case the next save fails")
                .anyMatch(session ->
                        Files.exists(session.toPath().resolve("suspended-session-data/environment-previous")));
        resumed.stop();

        ada.gateway().requestSession("ada", "{\"app\":\"rstudio\",\"fresh\":true}");
        RStudioSessionClient fresh = startSession("ada");
        fresh.page().initialize();
        assertThat(fresh.page().value("exists(\"x\")")).isEqualTo("FALSE");
        fresh.stop();
    }

    @Test
    void uploads_of_many_megabytes_arrive_whole() throws Exception {
        RStudioSessionClient ben = startSession("ben");
        ben.page().initialize();
        String file = "0123456789abcdef".repeat(2 << 20);
        ben.page().upload("data.csv", file);
        assertThat(Files.readString(directory.resolve("carrel-u-ben/data.csv")).equals(file))
                .as("byte for byte")
                .isTrue();
        ben.stop();
    }

    @Test
    void balancers_see_the_working_directory_of_r_after_a_project_is_opened() throws Exception {
        Path project = directory.resolve("carrel-u-ben/thesis");
        RStudioServerDouble.makeDirectories("carrel-u-ben", project);
        RStudioSessionClient ben = startSession("ben");
        ben.page().initialize();
        assertThat(ben.page().value("getwd()")).endsWith("/carrel-u-ben");
        Await.until("at home", () -> workingDirectory("carrel-u-ben").endsWith("/carrel-u-ben"));
        ben.page().open("~/thesis/thesis.Rproj");
        Await.until(
                "R has ended",
                () -> RStudioServerDouble.sessions("carrel-u-ben").isEmpty());
        assertThat(ben.page().initialize().path("active_project_file").asText()).startsWith("~/thesis/");
        assertThat(ben.page().value("getwd()")).endsWith("/carrel-u-ben/thesis");
        Await.until("in the project", () -> workingDirectory("carrel-u-ben").endsWith("/carrel-u-ben/thesis"));
        Await.until("shown", () -> ben.sessionInfo().path("project").asText().equals("~/thesis"));
        ben.stop();
    }

    /// Returns the working directory of the account's R process, as reported to Maât balancers.
    private String workingDirectory(String account) throws Exception {
        RawHttp data = RawHttp.send(maat, "127.0.0.1:" + maat, "GET", "/v1/data", "");
        return carrel.json(data.body())
                .path("processes")
                .path(account)
                .path(0)
                .path("cwd")
                .asText();
    }

    @Test
    void a_request_in_flight_during_a_stop_leaves_no_orphaned_r_process() throws Exception {
        RStudioServerDouble.assumeDouble();
        RStudioSessionClient ada = startSession("ada");
        ada.page().initialize();
        long before = RStudioServerDouble.sessions("carrel-u-ada").getFirst();
        try (Socket upload = new Socket(InetAddress.getLoopbackAddress(), carrel.port)) {
            String host = ada.session() + ".localhost:" + carrel.port;
            String head = "POST /session/state HTTP/1.1\r\nHost: " + host + "\r\nOrigin: http://" + host
                    + "\r\nAuthorization: Bearer " + carrel.token("ada")
                    + "\r\nConnection: close\r\nContent-Length: 4\r\n\r\n";
            upload.getOutputStream().write((head + "abc").getBytes(StandardCharsets.US_ASCII));
            Await.until("it is under way", server::isHandlingRequest);
            carrel.send("ada", "DELETE", "/api/v1/sessions/" + ada.session(), "");
            Await.until(
                    "R is gone",
                    () -> RStudioServerDouble.sessions("carrel-u-ada").isEmpty());
            upload.getOutputStream().write('d');
            // Carrel stops the new R as soon as it sees the process, which can be before R has responded.
            upload.getInputStream().readAllBytes();
        }
        carrel.awaitState("ada", ada.session(), "ended");
        assertThat(carrel.outputText())
                .as("the request started a new R")
                .contains("resumed while Carrel was stopping it session=" + ada.session());
        assertThat(RStudioServerDouble.sessions("carrel-u-ada"))
                .as("one after " + before)
                .isEmpty();
    }

    @Test
    void a_renewed_key_applies_after_an_upgrade_and_the_session_keeps_its_state() throws Exception {
        RStudioSessionClient ada = startSession("ada");
        ada.page().initialize();
        ada.page().type("x <- \"kept\"");
        assertThat(ada.page().value("x")).isEqualTo("kept");
        server.renewKey();
        carrel.upgrade();
        assertThat(ada.page().initialize().path("resumed").asBoolean()).isTrue();
        assertThat(ada.page().value("x")).isEqualTo("kept");
        ada.stop();
    }

    @Test
    void a_shiny_app_started_in_the_console_serves_its_page_and_websocket() throws Exception {
        assumeTrue(RStudioServerDouble.isReal(), "the double has no Shiny");
        RStudioSessionClient ada = startSession("ada");
        RStudioPage page = ada.page();
        page.initialize();
        int port = Integer.parseInt(page.value("httpuv::randomPort()"));
        page.type("shiny::runApp(shiny::shinyApp(shiny::fluidPage(shiny::textOutput('t')), function(input, output)"
                + " output$t <- shiny::renderText('it talks')), port = " + port + ")");
        String path = page.pathOf(port);
        Await.until(
                "its page",
                () -> ada.send("GET", path + "/", "", "Cookie: " + page.portToken())
                        .body()
                        .contains("shiny-text-output"));
        try (RawWebSocket socket = ada.webSocket(path + "/websocket/", page.portToken())) {
            assertThat(socket.statusLine).contains("101");
            socket.sendText("{\"method\":\"init\",\"data\":{\".clientdata_output_t_hidden\":false}}");
            assertThat(socket.await(message -> message.contains("it talks"))).isPresent();
        }
        ada.stop();
    }

    /// With `-Dcarrel.numbers=250000000`, the workspace is 2 GB and takes a minute or more to save.
    @Test
    @Timeout(1200)
    void an_r_with_a_large_workspace_is_given_the_time_to_save_it() throws Exception {
        assumeTrue(RStudioServerDouble.isReal(), "the double has nothing large");
        RStudioSessionClient ben = startSession("ben");
        ben.page().initialize();
        ben.page().type("x <- runif(" + Integer.getInteger("carrel.numbers", 1_000_000) + ")");
        String sum = ben.page().value("format(sum(x), digits = 15)");
        long startNanos = System.nanoTime();
        carrel.send("ben", "DELETE", "/api/v1/sessions/" + ben.session(), "");
        Await.until(
                "it is saved",
                Duration.ofMinutes(10),
                () -> ben.sessionInfo().path("state").asText().equals("ended"));
        System.out.println(
                "R saved itself in " + Duration.ofNanos(System.nanoTime() - startNanos) + ": " + ben.sessionInfo());
        RStudioSessionClient again = startSession("ben");
        assertThat(again.page().initialize().path("resumed").asBoolean()).isTrue();
        assertThat(again.page().value("format(sum(x), digits = 15)")).isEqualTo(sum);
        again.page().type("rm(x)");
        again.stop();
    }

    /// Signs in directly to RStudio Server with its own cookie, bypassing Carrel.
    private void signInDirectly(String account) throws Exception {
        String cookie = server.cookie(account);
        assertThat(server.send(
                                "POST",
                                "/rpc/client_init",
                                "{\"method\":\"client_init\",\"params\":[]}",
                                "Cookie: user-id=" + cookie + "; rs-csrf-token=t",
                                "X-RS-CSRF-Token: t")
                        .body())
                .contains("clientId");
    }

    /// Returns the guest accounts, excluding those of other tests' servers on this machine.
    private List<String> guests() throws Exception {
        List<String> all = carrel.get("admin", "/api/v1/guests").get("items").findValuesAsText("account");
        return all.stream().filter(ACCOUNTS::contains).toList();
    }

    private long committedBytes() throws Exception {
        return carrel.get("admin", "/api/v1/nodes/n1")
                .get("committedMemoryBytes")
                .asLong();
    }

    @Test
    void a_guest_is_counted_and_keeps_the_same_r_process_when_switching_to_carrel() throws Exception {
        signInDirectly("carrel-u-eve");
        signInDirectly("carrel-u-admin");
        Await.until(
                "both are seen",
                Duration.ofSeconds(60),
                () -> guests().equals(List.of("carrel-u-admin", "carrel-u-eve")));
        long eve = RStudioServerDouble.sessions("carrel-u-eve").getFirst();
        assertThat(committedBytes()).as("what they take").isPositive();
        assertThat(carrel.send("ada", "GET", "/api/v1/guests", "").statusCode()).isEqualTo(403);
        RStudioSessionClient admin = startSession("admin");
        admin.page().initialize();
        Await.until("one guest is left", Duration.ofSeconds(60), () -> guests().equals(List.of("carrel-u-eve")));
        admin.stop();
        assertThat(RStudioServerDouble.sessions("carrel-u-admin")).isEmpty();
        assertThat(RStudioServerDouble.sessions("carrel-u-eve"))
                .as("nobody stops a guest")
                .containsExactly(eve);
    }
}
