package org.carrel.e2e.editors;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.carrel.api.SessionInfo;
import org.carrel.domain.idle.IdleDecision;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that Carrel distinguishes a user's work from what an editor does by itself. The parameter
/// `collaborative` names a JupyterLab that has `jupyter-collaboration`.
@Needs({Needs.Thing.ROOT, Needs.Thing.CHROMIUM})
@LongScenario("editor-tools")
class UsersWorkTest {
    /// Longer than the interval of presence messages and that of Carrel's samples together.
    private static final Duration QUIET = Duration.ofSeconds(40);

    private static final String COLLABORATIVE = System.getProperty("carrel.collaborative", "");

    private static ClassServer server;

    static List<Editor> editors() {
        return Editor.selected();
    }

    @BeforeAll
    static void setUp() throws Exception {
        server = new ClassServer();
        server.setUp();
    }

    @AfterAll
    static void close() throws Exception {
        server.close();
    }

    /// Loading an editor is slow, so one session serves all checks.
    @ParameterizedTest
    @MethodSource("editors")
    void only_the_users_work_keeps_a_session_and_is_recovered(Editor editor) throws Exception {
        String user = editor.name().toLowerCase(Locale.ROOT) + ".user";
        server.enroll(List.of(user));
        if (editor == Editor.JUPYTERLAB)
            server.addApp(editor.app, "kind: jupyter\nsleep: never\ncommand: [" + COLLABORATIVE + "]\n");
        else server.configure(editor, "sleep: never\n");
        String id;
        try (Sitting sitting = server.open(user, editor, Origin.selected().getFirst(), "")) {
            id = sitting.id;
            if (editor == Editor.JUPYTERLAB)
                assertThat(sitting.page.content()).contains("@jupyter/collaboration-extension");
            sitting.shell("echo work >thesis.txt");
            assertThat(sitting.evaluate("6 * 7")).isEqualTo("42");
            SessionInfo quiet = awaitQuietPage(sitting);
            if (editor == Editor.RSTUDIO) assertJobKeepsSession(sitting);
            else assertKeyIsInput(sitting, quiet);
        }
        server.stop(id);
        assertThat(recoveredFilesOf(user))
                .contains("./thesis.txt")
                .filteredOn(file -> file.contains("/."))
                .as("hidden files that editor-state.pl does not know")
                .isSubsetOf("./.bashrc", "./.bash_profile");
    }

    private static SessionInfo awaitQuietPage(Sitting sitting) throws Exception {
        // The API reports the last input with the next sample, so a quiet time counts only from here.
        Instant typed = Instant.now();
        return server.await(
                sitting.id,
                "the open page sends no input",
                session -> isIdle(session)
                        && Stream.of(typed, session.lastInput())
                                .allMatch(Instant.now().minus(QUIET)::isAfter));
    }

    private static void assertKeyIsInput(Sitting sitting, SessionInfo quiet) throws Exception {
        sitting.page.keyboard().press("Shift");
        server.await(sitting.id, "a key counts", session -> session.lastInput().isAfter(quiet.lastInput()));
    }

    private static void assertJobKeepsSession(Sitting sitting) throws Exception {
        Path finish = Sitting.newFile();
        sitting.evaluate("writeLines('" + Language.R.waitFor(finish) + "', 'job.R')");
        assertThat(sitting.evaluate(".rs.api.runScriptJob('job.R', workingDir = getwd())"))
                .doesNotContain("Error");
        Instant started = Instant.now();
        try {
            server.await(
                    sitting.id,
                    "the waiting job keeps the session",
                    session -> Instant.now().isAfter(started.plus(QUIET))
                            && !isIdle(session)
                            && session.cpuPercent() != null
                            && session.cpuPercent() < IdleDecision.COMPUTING_PERCENT);
        } finally {
            Files.createFile(finish);
        }
        server.await(sitting.id, "the session is idle again", UsersWorkTest::isIdle);
    }

    /// Returns whether the idle timeout is running.
    private static boolean isIdle(SessionInfo session) {
        return session.stopsAt() != null
                && session.stopsAt()
                        .isBefore(Instant.now().plus(IdlePolicy.DEFAULT.after().orElseThrow()));
    }

    /// Returns the files that the user would get if all of the home differed from its other copy.
    private static List<String> recoveredFilesOf(String user) throws Exception {
        Path script = Path.of("src/main/resources/launch/root/editor-state.pl").toAbsolutePath();
        String commands = """
                cp -a /var/lib/carrel/homes/%1$s /run/%1$s
                cd /run/%1$s
                rm -rf .cache
                perl '%2$s' . "$(mktemp -d -p /run)" recovery
                find . -type f
                """.formatted(user, script);
        return server.machine.run(commands).lines().toList();
    }
}
