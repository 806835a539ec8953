package org.carrel.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.support.Needs.Thing;
import org.carrel.support.RStudioServerDouble.Reply;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/// Tests the behavior of RStudio Server that Carrel relies on. CI runs these tests against the test double. To verify
/// the double and its table `answers.txt`, run them manually against a real server with `-Dcarrel.rstudio=…/rserver`.
@Needs({Thing.ROOT, Thing.PERL})
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RStudioContractTest {
    private static final String ANN = "carrel-t-ann";
    /// An expiry time that differs from the one hour of server-issued cookies, because signing out revokes all
    /// equal cookies.
    private static final Instant LATER = Instant.now().plusSeconds(3000);
    private static final String TOKEN = "X-RS-CSRF-Token: tok";

    private Path parent;
    private RStudioServerDouble server;

    @BeforeAll
    void open() throws Exception {
        parent = Files.createTempDirectory(Path.of("/tmp"), "cd");
        Files.setPosixFilePermissions(parent, PosixFilePermissions.fromString("rwxr-xr-x"));
        RStudioServerDouble.makeAccount(ANN, parent);
        server = RStudioServerDouble.open(parent.resolve("r"), parent.resolve("key"));
    }

    @AfterAll
    void close() throws Exception {
        if (server != null) server.close();
        RStudioServerDouble.removeAccount(ANN);
        try (Stream<Path> all = Files.walk(parent)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) Files.delete(path);
        }
    }

    private static String cookies(String userId) {
        return "Cookie: user-id=" + userId + "; rs-csrf-token=tok";
    }

    private static String cookieHeaderOf(String account) {
        return cookies(RStudioServerDouble.cookie(RStudioServerDouble.KEY, account, LATER));
    }

    private Reply get(String path, String... headers) throws Exception {
        return server.send("GET", path, "", headers);
    }

    private RStudioPage page() {
        return new RStudioPage(
                (method, path, body, more) -> server.send(
                        method,
                        path,
                        body,
                        Stream.concat(Stream.of(cookieHeaderOf(ANN), TOKEN), Stream.of(more))
                                .toArray(String[]::new)),
                "http://localhost/");
    }

    @Test
    void responses_match_those_recorded_from_rstudio() throws Exception {
        RStudioAnswers answers = RStudioAnswers.read(Path.of("target/test-classes/rstudio-double/answers.txt"));
        String given = answers.recordFrom((question, client) -> server.send(
                question.method(),
                question.path(),
                question.body().replace("CLIENT", client),
                Stream.concat(
                                switch (question.who()) {
                                    case "nobody" -> Stream.<String>of();
                                    case "ann" -> Stream.of(cookieHeaderOf(ANN));
                                    case "ghost" -> Stream.of(cookieHeaderOf("no-such-account"));
                                    default -> Stream.of(cookieHeaderOf(question.who()));
                                },
                                question.headers().stream())
                        .toArray(String[]::new)));
        Files.writeString(Path.of("target/rstudio-answers.txt"), given);
        assertThat(given).isEqualTo(answers.text());
    }

    @Test
    void cookie_signing_matches_the_test_vector() {
        assertThat(RStudioServerDouble.cookie(RStudioServerDouble.KEY, "ann", Instant.parse("2026-11-21T23:59:59Z")))
                .isEqualTo("ann|Sat%2C%2021%20Nov%202026%2023%3A59%3A59%20GMT"
                        + "|XhCEIJrReTdCQka9woHQ6JoAdMADE0CwzIpJv32pUkk%3D");
    }

    @Test
    void port_obfuscation_matches_the_test_vectors() throws Exception {
        for (List<String> vector : List.of(List.of("4991", "1235cc15"), List.of("6600", "f2094b4e"))) {
            int port = Integer.parseInt(vector.get(0));
            try (RStudioServerDouble.App _ = new RStudioServerDouble.App(ANN, port)) {
                Reply reply = get(
                        "/p/" + vector.get(1) + "/app?x=1",
                        cookieHeaderOf(ANN) + "; port-token=fb7559983669",
                        "Accept-Encoding: gzip");
                assertThat(reply.body()).isEqualTo("app at /app?x=1");
                assertThat(reply.header("Location")).contains("/p/" + vector.get(1) + "/there");
            }
        }
    }

    @Test
    void an_invalid_cookie_redirects_to_sign_in() throws Exception {
        Instant past = Instant.now().minusSeconds(5);
        String good = RStudioServerDouble.cookie(RStudioServerDouble.KEY, ANN, LATER);
        String foreign = "another key, also of enough bytes...";
        for (String bad : List.of(
                "",
                "nonsense",
                RStudioServerDouble.cookie(RStudioServerDouble.KEY, ANN, past),
                RStudioServerDouble.cookie(foreign, ANN, LATER),
                good.replace(ANN, "carrel-t-bob"),
                good.replaceFirst("20(\\d\\d)", "2199"),
                good + "|more",
                good.substring(0, good.length() - 5))) {
            Reply reply = get("/", cookies(bad));
            assertThat(reply.status()).as(bad).isEqualTo(302);
            assertThat(reply.header("Location").orElse("")).contains("/auth-sign-in?");
            assertThat(server.send("POST", "/rpc/client_init", "{}", cookies(bad), TOKEN)
                            .body())
                    .contains("\"code\":3");
        }
    }

    @Test
    void activity_renews_the_cookie_and_sign_out_revokes_only_server_issued_cookies() throws Exception {
        RStudioPage page = page();
        page.initialize();
        page.type("");
        server.halfAMinuteLater(ANN);
        Reply timer = server.send(
                "POST",
                "/rpc/console_input",
                page.body("console_input", "", "", 0),
                cookieHeaderOf(ANN),
                TOKEN,
                "X-RStudio-Refresh-Auth-Creds: 0");
        assertThat(timer.head()).as("a timer is no use").doesNotContain("user-id");
        String used = server.send(
                        "POST", "/rpc/console_input", page.body("console_input", "", "", 0), cookieHeaderOf(ANN), TOKEN)
                .head();
        assertThat(used).contains("Set-Cookie: user-id=" + ANN + "|");
        Reply soon = server.send(
                "POST", "/rpc/console_input", page.body("console_input", "", "", 0), cookieHeaderOf(ANN), TOKEN);
        assertThat(soon.head()).as("within half a minute of a renewal").doesNotContain("user-id");
        String made = used.replaceAll("(?s).*Set-Cookie: user-id=([^;]*).*", "$1");
        assertThat(get("/", cookies(made)).status()).isEqualTo(200);
        Reply out = server.send("POST", "/auth-sign-out", "rs-csrf-token=tok", cookieHeaderOf(ANN));
        assertThat(out.status()).isEqualTo(302);
        assertThat(out.header("Location")).contains("http://localhost/auth-sign-in");
        assertThat(get("/", cookies(made)).status()).isEqualTo(302);
        assertThat(get("/", cookieHeaderOf(ANN)).status()).isEqualTo(200);
    }

    @Test
    void the_page_contains_the_csrf_token_from_the_cookie() throws Exception {
        assertThat(get("/", cookieHeaderOf(ANN)).body()).containsPattern("name=\"rs-csrf-token\" content=\"tok\"");
    }

    @Test
    void the_root_path_applies_to_cookies_but_not_to_request_paths() throws Exception {
        assertThat(get("/s/a/", cookieHeaderOf(ANN), "X-RStudio-Root-Path: /s/a")
                        .status())
                .isEqualTo(404);
        assertThat(server.send(
                                "POST",
                                "/rpc/client_init",
                                page().body("client_init", "http://localhost/s/a/"),
                                cookieHeaderOf(ANN),
                                TOKEN,
                                "X-RStudio-Root-Path: /s/a")
                        .head())
                .containsPattern("port-token=[0-9a-f]{12}; path=/s/a;");
    }

    @Test
    void events_arrive_by_long_polling_and_the_newest_page_takes_over_the_session() throws Exception {
        RStudioPage old = page();
        old.initialize();
        assertThat(old.value("\"hello\"")).isEqualTo("hello");
        CompletableFuture<String> poll = CompletableFuture.supplyAsync(
                () -> {
                    try {
                        StringBuilder all = new StringBuilder();
                        while (!all.toString().contains("memory_usage_changed")) all.append(old.events());
                        return all.toString();
                    } catch (Exception e) {
                        throw new IllegalStateException(e);
                    }
                },
                Thread::startVirtualThread);
        assertThat(poll.get()).as("every ten seconds").contains("memory_usage_changed");
        page().initialize();
        assertThat(server.send("POST", "/events/get_events", old.body("get_events", -1), cookieHeaderOf(ANN), TOKEN)
                        .body())
                .contains("\"code\":4");
    }

    @Test
    void a_call_to_a_busy_r_process_completes_later_through_an_event() throws Exception {
        RStudioPage page = page();
        page.initialize();
        page.value("\"it listens\"");
        page.type("x <- sort(runif(2e7))");
        Reply now = server.send(
                "POST", "/rpc/console_input", page.body("console_input", "cat(1)", "", 0), cookieHeaderOf(ANN), TOKEN);
        JsonNode answer = new ObjectMapper().readTree(now.body());
        assertThat(answer.path("asyncHandle").asText()).as(now.toString()).isNotEmpty();
        StringBuilder events = new StringBuilder();
        Await.until(
                "its end",
                Duration.ofSeconds(60),
                () -> events.append(page.events()).toString().contains("async_completion"));
        assertThat(events).contains(answer.get("asyncHandle").asText());
        page.type("x <- \"small\"");
    }

    @Test
    void a_session_is_suspended_when_allowed_and_resumes_with_its_variables() throws Exception {
        RStudioPage page = page();
        page.initialize();
        page.value("\"it listens\"");
        page.type("x <- \"kept\"");
        long first = RStudioServerDouble.sessions(ANN).getFirst();
        page.compute(3);
        Await.until("R says that it works", () -> property("executing").equals("1"));
        signal(first, "USR1");
        Thread.sleep(500);
        assertThat(RStudioServerDouble.sessions(ANN)).as("not while R computes").contains(first);
        Await.until("its end", () -> !RStudioServerDouble.sessions(ANN).contains(first));
        assertThat(property("activity_state")).isEqualTo("saved");
        assertThat(property("running")).isEqualTo("0");
        assertThat(get("/graphics/plot.png", cookieHeaderOf(ANN), "X-RStudio-Session-Required: 1")
                        .status())
                .as("that asks for one that is there")
                .isEqualTo(503);
        RStudioPage next = page();
        assertThat(next.initialize().path("resumed").asBoolean()).isTrue();
        assertThat(next.value("x")).isEqualTo("kept");
        long second = RStudioServerDouble.sessions(ANN).getFirst();
        next.type("Sys.sleep(60)");
        signal(second, "USR2");
        Await.until("its end", () -> !RStudioServerDouble.sessions(ANN).contains(second));
    }

    private String property(String name) throws Exception {
        try (Stream<Path> sessions = Files.list(parent.resolve(ANN + "/.local/share/rstudio/sessions/active"))) {
            Path newest = sessions.filter(it -> it.getFileName().toString().startsWith("session-"))
                    .max(Comparator.comparing(it -> it.toFile().lastModified()))
                    .orElseThrow();
            return Files.readString(newest.resolve("properites").resolve(name)).strip();
        }
    }

    private static void signal(long pid, String name) throws Exception {
        new ProcessBuilder("kill", "-" + name, Long.toString(pid)).start().waitFor();
    }

    @Test
    void the_session_process_runs_as_the_account_and_leads_its_own_process_group() throws Exception {
        page().initialize();
        long pid = RStudioServerDouble.sessions(ANN).getFirst();
        List<String> stat =
                List.of(Files.readString(Path.of("/proc/" + pid + "/stat")).split(" "));
        assertThat(stat.get(1)).isEqualTo("(rsession)");
        assertThat(stat.get(4)).as("process group").isEqualTo(Long.toString(pid));
        assertThat(Files.readSymbolicLink(Path.of("/proc/" + pid + "/exe"))).endsWithRaw(Path.of("rsession"));
        assertThat(Files.readString(Path.of("/proc/" + pid + "/cmdline")).replace('\0', ' '))
                .containsPattern(Pattern.compile("-u " + ANN + " --session-use-secure-cookies 0"));
    }

    /// The response to these requests differs between servers. Some return 200, and some return nothing.
    @Test
    void the_server_survives_malformed_requests() throws Exception {
        for (String bad : List.of(
                "GARBAGE\r\n\r\n",
                "GET / HTTP/1.1\r\nno colon here\r\n\r\n",
                "GET /" + "x".repeat(70_000) + " HTTP/1.1\r\n\r\n",
                "POST /upload HTTP/1.1\r\n" + cookieHeaderOf(ANN) + "\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n\r\n",
                "POST /upload HTTP/1.1\r\n" + cookieHeaderOf(ANN) + "\r\nContent-Length: 99999999999999\r\n\r\n")) {
            try {
                server.exchangeAndHangUp(bad);
            } catch (IOException closed) {
                assertThat(closed).as("closed without an answer").hasMessageNotContaining("refused");
            }
        }
        assertThat(get("/", cookieHeaderOf(ANN)).status()).isEqualTo(200);
    }

    @Test
    void an_upload_is_stored_in_the_home_directory() throws Exception {
        RStudioPage page = page();
        page.initialize();
        page.upload("data.txt", "x".repeat(3_000_000));
        assertThat(Files.size(parent.resolve(ANN).resolve("data.txt"))).isEqualTo(3_000_000);
    }
}
