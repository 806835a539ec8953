package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.carrel.domain.machine.Endpoint;
import org.carrel.session.kind.UnixWebSocket.Message;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the R end of the resumable Shiny link at the protocol level, without a browser (docs/adr/0010).
@Tag("slow")
@Needs(Thing.R)
class ShinyLinkTest {
    private static final Path APP = Path.of("src/test/resources/link/wire");

    /// One R process for the tests that depend only on their own pages.
    private static LinkedApp shared;

    private Path directory;

    @BeforeAll
    static void startSharedApp(@TempDir Path own) throws Exception {
        shared = new LinkedApp(own, APP, Map.of());
    }

    @AfterAll
    static void stopSharedApp() throws Exception {
        if (shared != null) shared.close();
    }

    @BeforeEach
    void open() throws Exception {
        directory = Files.createTempDirectory(Path.of("/tmp"), "c");
    }

    @AfterEach
    void leaveNothing() throws Exception {
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) Files.delete(path);
        }
    }

    private LinkedApp app(String... more) throws Exception {
        Map<String, String> variables = new java.util.HashMap<>();
        for (int i = 0; i < more.length; i += 2) variables.put(more[i], more[i + 1]);
        return new LinkedApp(directory, APP, variables);
    }

    @Test
    void messages_in_both_directions_arrive_once_despite_a_disconnect_during_a_burst() throws Exception {
        try (LinkedApp app = app();
                LinkedPage page = app.page()) {
            page.input("burst", "1000");
            page.until("{\"tick\":\"300\"}");
            page.disconnect();
            page.sent--; // Resend the last message, as a page does if it has received no acknowledgement.
            assertThat(page.resume(app.dial())).isEqualTo("h 1 resumed 2");
            page.input("burst", "1000");
            page.input("say", "\"after\"");
            page.until("\"said\":\"after\"");
            List<String> ticks = page.messages.stream()
                    .map(Message::text)
                    .filter(text -> text.contains("\"tick\""))
                    .map(text -> text.replaceAll("\\D", ""))
                    .toList();
            assertThat(ticks)
                    .isEqualTo(IntStream.rangeClosed(1, 1000)
                            .mapToObj(Integer::toString)
                            .toList());
            assertThat(app.logText()).contains("reconnected after").doesNotContain("SESSION ENDED");
        }
    }

    @Test
    void a_handshake_and_a_resume_leave_no_timer_and_do_not_affect_the_apps_random_numbers() throws Exception {
        try (LinkedApp app = app();
                LinkedPage page = app.page()) {
            // A timer would make Shiny spin.
            page.input("timer", "1");
            assertThat(page.until("\"timer\":")).contains("FALSE");
            try (LinkedPage other = app.page()) {
                page.disconnect();
                Await.until("the page is missed", () -> hasTimer(other));
                page.resume(app.dial());
                assertThat(hasTimer(other)).isFalse();
            }
            page.input("random", "1");
            // This is the first random number after set.seed(1).
            assertThat(page.until("\"random\"")).contains("0.2655086");
        }
    }

    private static boolean hasTimer(LinkedPage page) throws Exception {
        page.input("timer", Long.toString(page.sent));
        return page.until("\"timer\":").contains("TRUE");
    }

    @Test
    void binary_messages_work_in_both_directions_across_a_reconnect() throws Exception {
        try (LinkedPage page = shared.page()) {
            page.input("blob", "1");
            page.disconnect();
            page.resume(shared.dial());
            Message blob = page.until(Message::binary);
            byte[] all = new byte[256];
            for (int i = 0; i < 256; i++) all[i] = (byte) (255 - i);
            assertThat(blob.bytes()).endsWith(all);
            page.binaryInput("say", "\"in binary\"");
            page.until("\"said\":\"in binary\"");
        }
    }

    @Test
    void a_resume_replaces_a_half_open_connection() throws Exception {
        try (LinkedPage page = shared.page()) {
            UnixWebSocket old = page.connection;
            assertThat(page.resume(shared.dial())).isEqualTo("h 1 resumed 1");
            assertThatThrownBy(() -> {
                        while (true) old.receive();
                    })
                    .isInstanceOf(EOFException.class);
            page.input("say", "\"on the new one\"");
            page.until("on the new one");
        }
    }

    @Test
    void a_wrong_key_and_the_key_of_another_page_are_refused_and_harm_nobody() throws Exception {
        try (LinkedPage page = shared.page();
                LinkedPage other = shared.page()) {
            UnixWebSocket own = page.connection;
            assertThat(page.resume(shared.dial(), "0".repeat(32))).startsWith("h 1 refused wrong key");
            assertThat(page.resume(shared.dial(), other.key)).startsWith("h 1 refused wrong key");
            assertThat(page.resume(shared.dial(), page.key.substring(1))).startsWith("h 1 refused wrong key");
            page.connection = own;
            page.input("say", "\"still here\"");
            page.until("still here");
            assertThat(shared.logText())
                    .contains("a connection was refused: wrong key for the page " + page.id)
                    .doesNotContain(page.key)
                    .doesNotContain(other.key);
        }
    }

    @Test
    void rejects_a_first_frame_that_is_not_a_valid_handshake() throws Exception {
        try (LinkedPage page = shared.page()) {
            for (String first : List.of(
                    "h 2 new",
                    "h",
                    "h 1",
                    "h 1 new and more",
                    "m1 {}",
                    "p0",
                    "a1",
                    "b",
                    "",
                    "x",
                    "{\"method\":\"init\"}",
                    "h 1 resume ../../x " + page.key + " 1",
                    "h 1 resume " + page.id + " " + page.key + " 99999999999999999999999999",
                    "h 1 resume " + page.id + " " + page.key + " 1e3",
                    "h 1 resume " + page.id + " " + page.key + " -1",
                    "h 1 new" + " ".repeat(100_000),
                    "h 1 \u00e9"))
                try (UnixWebSocket connection = shared.dial()) {
                    connection.send(first);
                    assertThat(connection.receive().text()).as(first).matches("h 1 (refused|gone) .+");
                }
            try (UnixWebSocket connection = shared.dial()) {
                connection.send(new byte[] {0, 'h', 0});
                assertThat(connection.receive().text()).startsWith("h 1 refused ");
            }
            page.input("say", "\"unharmed\"");
            page.until("unharmed");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a999999999999999",
                "p7777",
                "a",
                "a-1",
                "a1e3",
                "m",
                "m ",
                "m9 {}",
                "m99999999999999999999 {}",
                "mx {}",
                "h 1 new",
                "zzz",
                "m\u00e92 {}"
            })
    void an_invalid_frame_closes_only_its_own_link(String frame) throws Exception {
        try (LinkedPage page = shared.page();
                LinkedPage other = shared.page()) {
            page.connection.send(frame);
            assertThat(page.nextControlFrame()).matches("(h 1 refused|b).*");
            awaitEndOf(shared, page);
            other.input("say", "\"unharmed\"");
            other.until("unharmed");
        }
    }

    @Test
    void a_disconnected_page_expires_after_the_resume_window_and_its_memory_is_freed() throws Exception {
        try (LinkedApp app = app("CARREL_LINK_WINDOW", "2");
                LinkedPage watcher = app.page();
                LinkedPage page = app.page()) {
            watcher.input("memory", "1");
            int before = number(watcher.until("\"memory\""));
            page.disconnect();
            app.awaitLog("page " + page.id + " ended: the page did not reconnect within 2 s");
            app.awaitLog("SESSION ENDED 2");
            watcher.input("memory", "2");
            assertThat(number(watcher.until("\"memory\""))).isLessThan(before + 10);
            assertThat(page.resume(app.dial())).isEqualTo("h 1 gone the page has expired");
        }
    }

    @Test
    void limits_the_output_that_is_kept_for_a_page() throws Exception {
        try (LinkedApp app = app("CARREL_LINK_KEEP", "100000")) {
            // This step must be first, because it waits until R has any timer.
            endsADisconnectedPageWithTooMuchOutput(app);
            endsAPageThatAcknowledgesNothing(app);
            deliversOutputOverTheLimitButResumesOnlyAfterAnAcknowledgement(app);
        }
    }

    private static void endsADisconnectedPageWithTooMuchOutput(LinkedApp app) throws Exception {
        try (LinkedPage page = app.page();
                LinkedPage other = app.page()) {
            page.input("later", "300");
            page.until("\"soon\"");
            page.disconnect();
            Await.until("the page is missed", () -> hasTimer(other));
            other.input("now", "1");
            app.awaitLog("ended: more than 100000 bytes were queued while the page was disconnected");
            awaitEndOf(app, page);
            assertThat(page.resume(app.dial())).startsWith("h 1 gone");
        }
    }

    private static void endsAPageThatAcknowledgesNothing(LinkedApp app) throws Exception {
        try (LinkedPage page = app.page()) {
            page.input("fat", "2000");
            assertThat(page.nextControlFrame()).contains("the page did not acknowledge them");
            awaitEndOf(app, page);
        }
    }

    private static void deliversOutputOverTheLimitButResumesOnlyAfterAnAcknowledgement(LinkedApp app) throws Exception {
        try (LinkedPage page = app.page()) {
            page.input("fat", "300");
            page.until(message -> page.messages.size() > 302);
            page.connection.send("a" + page.received);
            page.input("say", "\"all there\"");
            page.until("all there");
            page.disconnect();
            assertThat(page.resume(app.dial())).startsWith("h 1 resumed");

            page.connection.send("a" + page.received);
            page.input("fat", "300");
            page.until("\"fat\"");
            page.disconnect();
            assertThat(page.resume(app.dial())).startsWith("h 1 gone");
            awaitEndOf(app, page);
        }
    }

    @Test
    void leaving_a_page_ends_its_shiny_session_immediately() throws Exception {
        try (LinkedPage page = shared.page()) {
            page.connection.send("b");
            awaitEndOf(shared, page);
        }
    }

    @Test
    void discards_a_page_that_disconnects_before_its_first_message() throws Exception {
        int logged = shared.logText().length();
        try (UnixWebSocket connection = shared.dial()) {
            connection.send("h 1 new");
            connection.receive();
            connection.close();
            String line = "the page disconnected before it sent its first message";
            Await.until(line, Duration.ofMinutes(1), () -> shared.logText().indexOf(line, logged) >= 0);
        }
    }

    @Test
    void notifies_the_page_when_the_app_closes_the_session_or_fails() throws Exception {
        try (LinkedApp app = app();
                LinkedPage page = app.page();
                LinkedPage failing = app.page()) {
            page.input("close", "1");
            assertThat(page.nextControlFrame()).isEqualTo("bthe app closed the session");
            app.awaitLog("SESSION ENDED 1");
            failing.input("fail", "1");
            assertThat(failing.nextControlFrame()).startsWith("b").doesNotContain("wished");
            app.awaitLog("SESSION ENDED 2");
            String ada = "X-Carrel-User: ada";
            assertThat(closingFrame(app, "fail", ada)).isEqualTo("berror: as the test wished");
            assertThat(closingFrame(app, "fail", ada, "X-Carrel-Role: work")).doesNotContain("wished");
            assertThat(closingFrame(app, "sanitized", ada)).isEqualTo("bthe app closed the session");
        }
    }

    private static String closingFrame(LinkedApp app, String input, String... fields) throws Exception {
        try (LinkedPage page = new LinkedPage(new UnixWebSocket(app.socket(), "/websocket/?carrel-link=1", fields))) {
            page.hello();
            page.input(input, "1");
            return page.nextControlFrame();
        }
    }

    @Test
    void messages_are_acknowledged_after_32_and_by_pings() throws Exception {
        try (LinkedPage page = shared.page()) {
            page.connection.send("p" + page.received);
            assertThat(page.nextControlFrame()).isEqualTo("p1");
            for (int i = 0; i < 32; i++) page.input("say", Integer.toString(i));
            while (true) {
                String frame = page.connection.receive().text();
                if (!frame.startsWith("a")) continue;
                assertThat(frame).isEqualTo("a33");
                return;
            }
        }
    }

    @Test
    void guests_use_the_owners_shiny_session_and_nothing_from_a_viewer_reaches_it() throws Exception {
        try (LinkedApp app = app();
                LinkedPage owner = app.page();
                LinkedPage viewer = new LinkedPage(app.dial("X-Carrel-Role: view"));
                LinkedPage editor = new LinkedPage(app.dial("X-Carrel-Role: work"))) {
            owner.input("pin:shiny.password", "\"secret\"");
            owner.input("hide", "\"panel\"");
            owner.input("show", "\"outdated\"");
            owner.until("outdated");
            String awkward = "\"é \\\"a\\\":{[\\\\\"";
            owner.input("show", awkward);
            owner.until(awkward);

            viewer.join();
            String download = viewer.until("download/report").replaceAll(".*(session/\\w+/download/report).*", "/$1");
            viewer.until("\"shown\":" + awkward);
            viewer.input("say", "\"viewer\"");
            viewer.message(edit("viewer"));
            viewer.binaryInput("say", "\"viewer\"");
            assertThat(app.http("GET", download, "X-Carrel-Role: view\r\n", "")).startsWith("HTTP/1.1 403");

            editor.join();
            editor.until("shinyjs-hide");
            editor.input("say", "\"automatic\"");
            editor.message(edit("editor"));
            for (LinkedPage page : List.of(owner, viewer, editor))
                assertThat(page.until("\"said\"")).contains("editor");
            assertThat(viewer.messages)
                    .extracting(Message::text)
                    .contains("{\"custom\":{\"shinyjs-hide\":\"panel 1\"}}")
                    .noneMatch(text -> text.contains("{\"custom\":{\"page\"")
                            || text.contains("secret")
                            || text.contains("outdated"));

            owner.connection.send("b");
            editor.connection.send("b");
            viewer.until("\"waits\":true");
            app.awaitLog("SESSION ENDED 1");
            try (LinkedPage _ = app.page()) {
                viewer.until("\"reload\"");
            }
        }
    }

    private static String edit(String say) {
        return "{\"method\":\"edit\",\"data\":{\"say\":\"" + say + "\"}}";
    }

    @Test
    void an_R_that_waits_for_its_user_is_busy_even_after_the_page_has_gone() throws Exception {
        try (LinkedApp app = app();
                LinkedPage page = app.page()) {
            Endpoint endpoint = new Endpoint.Unix(app.socket().toString());
            page.input("promise", "1");
            page.until("promised");
            try (LinkedPage other = app.page()) {
                assertThat(isBusy(endpoint)).isTrue();
                other.input("now", "1");
                Await.until("the promise is resolved", () -> !isBusy(endpoint));
            }

            Path result = directory.resolve("result");
            page.input("await", "\"" + result + "\"");
            page.until("waiting");
            page.connection.send("b");
            assertThat(isBusy(endpoint)).isTrue();
            Files.createFile(result);
            Await.until("R is idle", () -> !isBusy(endpoint));
        }
    }

    @Test
    void an_app_written_for_desktop_use_starts_and_survives_a_reload() throws Exception {
        try (LinkedApp app = new LinkedApp(directory, APP.resolveSibling("habits"), Map.of());
                LinkedPage first = app.page()) {
            first.connection.send("b");
            app.awaitLog("the app asked to stop");
            try (LinkedPage second = app.page()) {
                assertThat(second.messages.getLast().text()).contains("from the profile");
                assertThat(app.logText()).contains("R_CONFIG_ACTIVE: rsconnect");
                assertThat(app.http("GET", "/2020-01-31", "Accept: text/html\r\n", ""))
                        .startsWith("HTTP/1.1 404")
                        .contains("whole-query: true");
                second.input("quit", "1");
                Await.until("a button stops the app", () -> !app.isAlive());
            }
        }
    }

    @Test
    void a_connection_without_the_link_marker_works_normally() throws Exception {
        try (UnixWebSocket plain = shared.dialPlain()) {
            plain.send("{\"method\":\"init\",\"data\":{\"say\":\"plain\",\".clientdata_url_search\":\"\"}}");
            String text = plain.receive().text();
            while (!text.contains("\"said\":\"plain\"")) text = plain.receive().text();
        }
    }

    @Test
    void injects_the_script_once_with_a_correct_length_and_runs_the_apps_filter_last() throws Exception {
        try (LinkedApp app = app("TEST_FILTER", "yes")) {
            String answer = app.http("GET", "/", "", "");
            String body = answer.substring(answer.indexOf("\r\n\r\n") + 4);
            assertThat(answer)
                    .startsWith("HTTP/1.1 200")
                    .containsOnlyOnce("carrel-link.js")
                    .contains("<i>filtered</i>");
            assertThat(body.indexOf("carrel-link.js")).isLessThan(body.indexOf("</head>"));
            assertThat(answer)
                    .contains("Content-Length: " + body.getBytes(java.nio.charset.StandardCharsets.UTF_8).length);
            assertThat(app.http("GET", "/carrel-link.js", "", "")).contains("text/javascript", "createSocket");
            assertThat(app.http("GET", "/nothing", "", "")).startsWith("HTTP/1.1 404");
            assertThat(app.http("GET", "/favicon.ico", "", "")).contains("Location: .carrel/web/favicon.svg");
            String ofSliders = body.replaceFirst("(?s).*src=\"([^\"]*strftime[^\"]*)\".*", "/$1");
            assertThat(app.http("GET", ofSliders, "", "")).startsWith("HTTP/1.1 200");
        }
    }

    @Test
    void r_never_byte_compiles_link_code_during_a_start_or_page_load() throws Exception {
        try (LinkedApp app = app("TEST_COMPILER", "yes")) {
            for (int page = 0; page < 2; page++)
                assertThat(app.http("GET", "/", "", "")).contains("carrel-link.js");
            assertThat(app.logText()).doesNotContain("OURS COMPILED");
        }
    }

    @Test
    void a_page_that_is_downloaded_is_left_as_it_is() throws Exception {
        try (LinkedPage page = shared.page()) {
            page.input("say", "1");
            String address = page.until(message -> message.text().contains("/download/report"))
                    .text()
                    .replaceAll(".*(session/[0-9a-f]+/download/report)[^\"]*.*", "/$1");
            assertThat(shared.http("GET", address, "", ""))
                    .contains("shiny.min.js")
                    .doesNotContain("carrel-link");
        }
    }

    @Test
    void a_repeated_upload_is_stored_once() throws Exception {
        try (LinkedPage page = shared.page()) {
            page.message("{\"method\":\"uploadInit\",\"args\":[[{\"name\":\"a\",\"size\":3,\"type\":\"\"},"
                    + "{\"name\":\"b\",\"size\":4,\"type\":\"\"}]],\"tag\":0}");
            String answer = page.until("uploadUrl");
            String address = answer.replaceAll(".*\"uploadUrl\":\"([^\"]*)\".*", "/$1");
            String job = answer.replaceAll(".*\"jobId\":\"([^\"]*)\".*", "$1");
            String one = "Carrel-Upload: " + "1".repeat(32) + "\r\n";
            String two = "Carrel-Upload: " + "2".repeat(32) + "\r\n";
            assertThat(shared.http("POST", address, one, "abc")).startsWith("HTTP/1.1 200");
            assertThat(shared.http("POST", address, one, "abc")).startsWith("HTTP/1.1 200");
            assertThat(shared.http("POST", address, two, "defg")).startsWith("HTTP/1.1 200");
            assertThat(shared.http("POST", address, two, "defg")).startsWith("HTTP/1.1 200");
            page.message("{\"method\":\"uploadEnd\",\"args\":[\"" + job + "\",\"file\"],\"tag\":1}");
            assertThat(page.until("\"file\"")).contains("[\"3\",\"4\"]");
        }
    }

    @Test
    void with_an_incompatible_shiny_the_app_works_and_logs_once_that_pages_cannot_resume() throws Exception {
        Path profile = Files.writeString(directory.resolve("profile.R"), """
                setHook(packageEvent("shiny", "onLoad"), function(...) {
                  manager <- asNamespace("shiny")$handlerManager
                  first <- manager$addWSHandler
                  unlockBinding("addWSHandler", manager)
                  manager$addWSHandler <- function(...) first(...)
                })
                """);
        try (LinkedApp app = app("R_PROFILE_USER", profile.toString());
                UnixWebSocket plain = app.dialPlain()) {
            assertThat(app.http("GET", "/", "", ""))
                    .startsWith("HTTP/1.1 200")
                    .contains("shiny.min.js")
                    .doesNotContain("carrel-link");
            plain.send("{\"method\":\"init\",\"data\":{\"say\":\"plain\",\".clientdata_url_search\":\"\"}}");
            String text = plain.receive().text();
            while (!text.contains("\"said\":\"plain\"")) text = plain.receive().text();
            assertThat(app.logText())
                    .containsOnlyOnce(
                            "pages of this app cannot reconnect after a lost connection: shiny's handlerManager$"
                                    + "addWSHandler has unexpected arguments (shiny ");
        }
    }

    /// Waits until the app logs the end of the Shiny session whose number it sent to the page.
    private static void awaitEndOf(LinkedApp app, LinkedPage page) throws Exception {
        String greeting = page.messages.stream()
                .map(Message::text)
                .filter(text -> text.contains("\"page\":"))
                .findFirst()
                .orElseThrow();
        app.awaitLog("SESSION ENDED " + number(greeting) + "\n");
    }

    private static int number(String message) {
        return Integer.parseInt(message.replaceAll("\\D", ""));
    }

    private static boolean isBusy(Endpoint endpoint) throws IOException {
        return ShinyLink.isBusy(
                StateFiles.local(new KindDriver.RunningSession(endpoint, KindContract.SECRET, Optional.empty())));
    }
}
