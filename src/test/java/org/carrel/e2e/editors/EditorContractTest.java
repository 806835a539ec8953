package org.carrel.e2e.editors;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.carrel.api.ApiClient;
import org.carrel.api.SessionInfo;
import org.carrel.domain.idle.IdleDecision;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.carrel.web.page.PortalLinks;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// What users can rely on in every editor, checked with the real programs in both origin modes. Loading an editor is
/// slow, so the tests of one editor continue in the same browser.
@Needs({Needs.Thing.ROOT, Needs.Thing.CHROMIUM})
@LongScenario("editors")
@ParameterizedClass
@MethodSource("cases")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
record EditorContractTest(Editor editor, Origin origin) {
    private static final String CHOICES = """
            choices:
              data: {options: {rainfall: {gpus: 1}, harvest: {}}}
            """;
    /// Longer than the interval of keep-alive messages and that of Carrel's samples together.
    private static final Duration QUIET = Duration.ofSeconds(30);
    /// Keeps the default idle timeout at two hours on a machine with swap.
    private static final String AWAKE = "sleep: never\n";

    /// The second line looks like an assignment, as the end of a key in Base64 does.
    private static final String SECRET = "pa$$word ${X} it's\nopensesame==";

    private static ClassServer server;
    private static Sitting sitting;

    static Stream<Arguments> cases() {
        return Origin.withEditors();
    }

    @BeforeAll
    static void setUp() throws Exception {
        server = new ClassServer();
        server.machine.run("echo CARREL_NODE_CAPACITY_GPUS=1 >/etc/default/carrel");
        server.setUp();
    }

    @AfterAll
    static void close() throws Exception {
        server.close();
    }

    @BeforeParameterizedClassInvocation
    static void openFirstSession(Editor editor, Origin origin) throws Exception {
        server.enroll(List.of(userOf(editor, origin)));
        server.apiOf(userOf(editor, origin)).post("/api/v1/me/secrets/DB", Map.of("value", SECRET), JsonNode.class);
        server.configure(editor, CHOICES + AWAKE + "env: {TERM_WEEK: one, WITHDRAWN: secret}\n");
        sitting = server.open(userOf(editor, origin), editor, origin, "?data=rainfall");
    }

    @AfterParameterizedClassInvocation
    static void endSession() throws Exception {
        sitting.close();
        server.stop(sitting.id);
    }

    private static String userOf(Editor editor, Origin origin) {
        return (editor + "." + origin).toLowerCase(Locale.ROOT);
    }

    @Test
    @Order(1)
    void a_terminal_is_bash_in_the_home() throws Exception {
        assertThat(sitting.shell("echo ${BASH_VERSION:+bash} $(dirs)")).isEqualTo("bash ~");
    }

    @Test
    @Order(2)
    void git_commits_at_once_and_the_users_own_settings_win() throws Exception {
        String commit = "git commit -qm work --allow-empty; git log -1 --format='%an <%ae>'";
        assertThat(sitting.shell("git init -q thesis; cd thesis; " + commit))
                .isEqualTo(ClassServer.gitAuthorOf(userOf(editor, origin)));
        assertThat(sitting.shell("git config --global user.email me@home.example; cd thesis; " + commit))
                .endsWith("<me@home.example>");
    }

    @Test
    @Order(2)
    void a_personal_secret_reaches_the_console_and_the_terminal_but_no_command_line() throws Exception {
        assertThat(sitting.evaluate(editor.language.variable("DB"))).isEqualTo(SECRET);
        assertThat(sitting.shell("printenv DB")).isEqualTo(SECRET);
        assertThat(server.machine.run("grep -ls 'openses[a]me' /proc/[0-9]*/cmdline || true"))
                .isBlank();
    }

    @Test
    @Order(3)
    void a_second_session_has_the_saved_work_and_the_current_settings_and_packages() throws Exception {
        Language language = editor.language;
        sitting.shell("echo terminal >first.txt; " + language.install("own"));
        sitting.submit(language.write("second.txt", "\"console\""));
        assertThat(variables("TERM_WEEK", "WITHDRAWN", "CARREL_CHOICE_DATA", "CUDA_VISIBLE_DEVICES"))
                .containsExactly("one", "secret", "rainfall", "0");
        endSession();
        assertThat(server.machine
                        .run("grep -rls 'openses[a]me' /var/lib/carrel --exclude-dir=" + sitting.id + " || true")
                        .lines())
                .as("the homes, logs and records that have the personal secret")
                .containsExactly("/var/lib/carrel/store/personal-secrets.jsonl");
        assertThat(server.machine.run("carrel logs " + sitting.id)).doesNotContain("sesame");

        server.configure(editor, CHOICES + AWAKE + "env: {TERM_WEEK: two}\n");
        server.addCoursePackage(editor);
        sitting = server.open(userOf(editor, origin), editor, origin, "?data=harvest");

        assertThat(sitting.shell("cat ~/first.txt ~/second.txt")).isEqualTo("terminal\nconsole");
        assertThat(variables("TERM_WEEK", "WITHDRAWN", "CARREL_CHOICE_DATA", "CUDA_VISIBLE_DEVICES", "CARREL_SESSION"))
                .containsExactly("two", "", "harvest", "", sitting.id);
        assertThat(variables("DB"))
                .as("the secret, now that others choose the packages")
                .containsExactly("");
        assertThat(sitting.shell("mktemp"))
                .startsWith(variables("TMPDIR").getFirst())
                .contains(sitting.id);
        assertThat(sitting.evaluate(language.packageValue("own"))).startsWith("own for");
        assertThat(sitting.evaluate(language.packageValue("course"))).startsWith("course for");
        server.removeCoursePackage(editor);
    }

    /// Returns the values of the variables, on which the console and the terminal must agree.
    private List<String> variables(String... names) throws Exception {
        List<String> values = new ArrayList<>();
        for (String name : names) values.add(sitting.evaluate(editor.language.variable(name)));
        assertThat(sitting.shell("echo $" + String.join(",$", names))).isEqualTo(String.join(",", values));
        return values;
    }

    @Test
    @Order(4)
    void a_waiting_terminal_command_is_work() throws Exception {
        Path finish = Sitting.newFile();
        sitting.startInTerminal("until [ -e " + finish + " ]; do sleep 1; done");
        assertBusyUntil(finish);
    }

    @Test
    @Order(5)
    void a_waiting_cell_or_console_command_is_work() throws Exception {
        Path finish = Sitting.newFile();
        sitting.submit(editor.language.waitFor(finish));
        assertBusyUntil(finish);
    }

    private static void assertBusyUntil(Path finish) throws Exception {
        try {
            server.await(
                    sitting.id,
                    "the session is kept without using the CPU",
                    session -> !isIdle(session)
                            && session.cpuPercent() != null
                            && session.cpuPercent() < IdleDecision.COMPUTING_PERCENT);
        } finally {
            Files.createFile(finish);
        }
        server.await(sitting.id, "the session is idle again", EditorContractTest::isIdle);
    }

    /// Returns whether the idle timeout is running.
    private static boolean isIdle(SessionInfo session) {
        return session.stopsAt() != null
                && session.stopsAt()
                        .isBefore(Instant.now().plus(IdlePolicy.DEFAULT.after().orElseThrow()));
    }

    @Test
    @Order(6)
    void typing_in_a_terminal_is_input_but_an_open_terminal_is_not() throws Exception {
        sitting.shell("true");
        // The API reports the last input with the next sample, so a quiet time counts only from here.
        Instant typed = Instant.now();
        SessionInfo quiet = server.await(
                sitting.id,
                "the open page sends no input",
                session -> isIdle(session)
                        && Stream.of(typed, session.lastInput())
                                .allMatch(Instant.now().minus(QUIET)::isAfter));
        sitting.shell("true");
        server.await(sitting.id, "typing counts", session -> session.lastInput().isAfter(quiet.lastInput()));
    }

    @Test
    @Order(7)
    void the_toolbar_names_the_memory_limit_that_killed_a_process_and_the_session_becomes_idle() throws Exception {
        sitting.submit(editor.language.allocateFourGigabytes());
        sitting.await("the kernel kills the process", () -> server.hasMemoryKill(sitting.id));
        Instant killed = Instant.now();
        assertThat(sitting.awaitNotice("ran out of memory")).containsPattern("\\d GiB");
        assertThat(Duration.between(killed, Instant.now())).isLessThan(Duration.ofSeconds(10));
        server.await(
                sitting.id,
                "a later sample finds the session idle",
                session -> isIdle(session) && Instant.now().isAfter(killed.plus(QUIET)));
    }

    @Test
    @Order(8)
    void a_failed_start_has_its_cause_in_the_log() throws Exception {
        server.addApp(
                "broken",
                switch (editor) {
                    case JUPYTERLAB -> "kind: jupyter\ncommand: [jupyter-lab, /mistyped]\n";
                    case NOTEBOOK -> "kind: jupyter\ncommand: [jupyter-notebook, /mistyped]\n";
                    case VSCODE -> "kind: vscode\ncommand: [code-server, --mistyped]\n";
                    case RSTUDIO -> "kind: rstudio\ncommand: [/usr/local/bin/rserver, --rsession-which-r=/mistyped]\n";
                });
        ApiClient user = server.apiOf(userOf(editor, origin));
        String id = user.post("/api/v1/sessions", Map.of("app", "broken"), SessionInfo.class)
                .id();
        server.awaitEnd(id);
        assertThat(user.text("/api/v1/sessions/" + id + "/logs")).contains("mistyped");
    }

    @Test
    @Order(9)
    void a_link_opens_a_folder_in_a_new_and_in_a_running_session() throws Exception {
        String user = "link." + userOf(editor, origin);
        server.enroll(List.of(user));
        String plain = "Cours d'été/R & C++ #1, 100%";
        for (String file : List.of(plain + "/first.txt", "project/second.txt", "project/week.Rproj"))
            server.apiOf(user)
                    .postFile(
                            "/api/v1/files/content?path=" + PortalLinks.encoded(file),
                            "application/octet-stream",
                            "Version: 1.0\n".getBytes(StandardCharsets.UTF_8));
        try (Sitting linked =
                server.open(user, editor, origin, "?data=harvest&carrel-folder=" + PortalLinks.encoded(plain))) {
            linked.awaitText("first.txt");
            if (editor == Editor.RSTUDIO) assertThat(linked.evaluate("getwd()")).endsWith(plain);

            linked.page.navigate(ClassServer.link(editor, origin) + "?carrel-folder=project");
            linked.awaitText("second.txt");
            assertThat(linked.page.url()).contains(linked.id);
            if (editor == Editor.RSTUDIO)
                assertThat(linked.evaluate(".rs.api.getActiveProject()")).endsWith("/project");

            linked.page.navigate(ClassServer.link(editor, origin) + "?carrel-folder=deleted");
            linked.awaitText(editor == Editor.VSCODE ? "does not exist" : "Could not open the folder");
            server.stop(linked.id);
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void a_second_session_takes_the_editors_scripts_from_the_browsers_cache() throws Exception {
        sitting.close();
        String user = "new." + userOf(editor, origin);
        server.enroll(List.of(user));
        server.configure(editor, "");
        List<Long> bytes = server.measureTwoSessions(user, editor, origin);
        System.out.println("downloaded editor=" + editor + " origin=" + origin + " bytes=" + bytes);
        if (editor == Editor.JUPYTERLAB) {
            // The limits below are for JupyterLab itself, to which the workbench adds five extensions.
            assertThat(bytes.getFirst()).isLessThan(1_850_000);
            assertThat(bytes.getLast()).isLessThan(330_000);
            // With its own directory of extensions, Jupyter would look for language servers, and send 41 kB about them.
            String options = "--LabApp.labextensions_path=/none, --LanguageServerManager.autodetect=False";
            server.addApp(editor.app, "kind: jupyter\ncommand: [jupyter-lab, " + options + "]\n");
            server.enroll(List.of("plain." + user));
            bytes = server.measureTwoSessions("plain." + user, editor, origin);
            System.out.println("downloaded without extensions origin=" + origin + " bytes=" + bytes);
            assertThat(bytes.getFirst()).isLessThan(1_600_000);
        }
        long limit = switch (editor) {
            case JUPYTERLAB -> 300_000;
            case NOTEBOOK, RSTUDIO -> bytes.getFirst() / 2;
            // VS Code's scripts are modules, which are compressed but cannot be shared (ADR 101).
            case VSCODE -> 8_000_000;
        };
        assertThat(bytes.getLast()).isLessThan(limit);
    }
}
