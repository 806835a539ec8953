package org.carrel.e2e.editors;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.carrel.api.SessionInfo;
import org.carrel.support.Needs;
import org.carrel.support.TemporarySwap;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A week of a small class on one server, with default settings apart from shorter timeouts at night. Each student
/// uses another editor, and each day starts by checking what the students find when they return.
@Needs({Needs.Thing.ROOT, Needs.Thing.CHROMIUM})
@LongScenario("ordinary-week")
class OrdinaryWeekTest {
    private static final String NIGHT = "idle: 30s\n";
    private static final String NEW_SETTING = "env: {COURSE_DATA: harvest}\n";
    private static final int APP_PORT = 7001;

    /// The days on which the students have written a line into their notes.
    private final List<String> days = new ArrayList<>();

    private final Map<Editor, String> lastSessions = new EnumMap<>(Editor.class);
    private final Path morning = Sitting.newFile();
    private ClassServer server;
    private Origin origin;

    @ParameterizedTest
    @MethodSource("org.carrel.e2e.editors.Origin#selected")
    void students_find_their_work_every_day(Origin mode) throws Exception {
        origin = mode;
        try (var _ = TemporarySwap.of(4L << 30);
                ClassServer _ = server = new ClassServer()) {
            server.setUp();
            server.enroll(
                    Editor.selected().stream().map(OrdinaryWeekTest::studentOf).toList());

            Homework homework = new Homework(server, origin);
            homework.handOut();
            homework.work();

            day("Monday", this::startProject);
            idleSessionsStop();
            for (Editor editor : Editor.selected()) server.addCoursePackage(editor);
            configure(NEW_SETTING);

            day("Tuesday", this::startOvernightScript);
            scriptsOutlastTheNightAndAnUpgrade();

            day("Wednesday", this::collectResult);
            sessionsSleep();

            day("Thursday", this::continueAfterSleep);
            // RStudio must save its workspace from swap.
            sessionsSleep();
            server.reboot();

            day("Friday", this::continueAfterReboot);
            homework.extendCollectAndReturn();
            homework.readFeedback();
            homework.endTerm();
            assertThat(server.machine.run("carrel check")).contains("0 errors");
        }
    }

    private static String studentOf(Editor editor) {
        return editor.app + ".student";
    }

    private interface Lesson {
        void attend(Editor editor, Sitting sitting) throws Exception;
    }

    /// Each student opens the editor, finds the earlier days' work, adds to it, and closes the browser.
    private void day(String name, Lesson lesson) throws Exception {
        days.add(name);
        // RStudio comes first, so that the other students can try to open its app.
        for (Editor editor : Editor.selected().reversed())
            try (Sitting sitting = server.open(studentOf(editor), editor, origin, "")) {
                System.out.println(name + " in " + editor);
                assertThat(sitting.shell("echo " + name + " >>notes; cat ~/notes")
                                .lines())
                        .as("the notes in %s", editor)
                        .isEqualTo(days);
                if (editor == Editor.RSTUDIO)
                    assertThat(sitting.evaluate("days <- c(get0('days'), '" + name + "')"))
                            .as("R's objects")
                            .isEqualTo(String.join(" ", days));
                lesson.attend(editor, sitting);
                lastSessions.put(editor, sitting.id);
            }
    }

    private void startProject(Editor editor, Sitting sitting) throws Exception {
        sitting.shell(editor.language.install("own"));
        assertThat(sitting.shell("git init -q thesis; git -C thesis commit -qm start --allow-empty"))
                .isEmpty();
        runOrTryApp(editor, sitting);
    }

    /// RStudio's student runs a Shiny app and forgets it. No other student can read it.
    private void runOrTryApp(Editor editor, Sitting sitting) throws Exception {
        String fetch = "curl -s -m 20 127.0.0.1:" + APP_PORT;
        if (editor == Editor.RSTUDIO) {
            sitting.submit(
                    "shiny::runApp(shiny::shinyApp('my answers', function(input, output) {}), " + APP_PORT + ")");
            assertThat(server.machine.run(fetch + " --retry 60 --retry-delay 1 --retry-connrefused"))
                    .contains("my answers");
            assertThat(sitting.shell(fetch)).contains("my answers");
        } else if (Editor.selected().contains(Editor.RSTUDIO)) {
            assertThat(sitting.shell(fetch + " || echo refused")).isEqualTo("refused");
            assertThat(server.machine.run(fetch)).contains("my answers");
        }
    }

    private void idleSessionsStop() throws Exception {
        configure(NIGHT);
        for (String id : lastSessions.values())
            assertThat(server.awaitEnd(id).reason()).contains("idle");
    }

    private void startOvernightScript(Editor editor, Sitting sitting) throws Exception {
        assertCurrentEnvironment(editor, sitting);
        jobOf(editor).start(sitting, morning);
        Path started = Sitting.newFile();
        sitting.startInTerminal(
                "sh -c ':>" + started + "; until [ -e " + morning + " ]; do sleep 1; done; echo finished >result'");
        sitting.await("the script has started", () -> Files.exists(started));
    }

    private void assertCurrentEnvironment(Editor editor, Sitting sitting) throws Exception {
        assertThat(sitting.id).isNotEqualTo(lastSessions.get(editor));
        assertThat(sitting.evaluate(editor.language.variable("COURSE_DATA"))).isEqualTo("harvest");
        for (String name : List.of("own", "course"))
            assertThat(sitting.evaluate(editor.language.packageValue(name))).startsWith(name + " for");
    }

    /// The night lasts until a session that was started after the scripts has been stopped as idle.
    private void scriptsOutlastTheNightAndAnUpgrade() throws Exception {
        configure(NEW_SETTING + NIGHT);
        server.upgrade();
        Editor editor = Editor.selected().getFirst();
        SessionInfo unused = server.apiOf(studentOf(editor))
                .post("/api/v1/sessions", Map.of("app", editor.app, "name", "unused"), SessionInfo.class);
        assertThat(server.awaitEnd(unused.id()).reason()).contains("idle");
        configure(NEW_SETTING);
        Files.createFile(morning);
    }

    private void collectResult(Editor editor, Sitting sitting) throws Exception {
        assertThat(sitting.id).as("the session of %s", editor).isEqualTo(lastSessions.get(editor));
        assertThat(sitting.shell("cat ~/result")).isEqualTo("finished");
        jobOf(editor).assertFinished();
    }

    private OvernightJob jobOf(Editor editor) {
        return new OvernightJob(server, origin, editor, studentOf(editor));
    }

    private void sessionsSleep() throws Exception {
        configure(NEW_SETTING + "sleep: 10s\n");
        for (String id : lastSessions.values()) {
            SessionInfo asleep = server.await(
                    id,
                    "most of the session is in swap",
                    it -> it.swapBytes() != null && it.swapBytes() > it.memoryBytes() / 2);
            assertThat(asleep.stopsAt()).isAfter(Instant.now().plus(Duration.ofDays(6)));
        }
        configure(NEW_SETTING);
    }

    private void continueAfterSleep(Editor editor, Sitting sitting) throws Exception {
        assertThat(sitting.id).as("the session of %s", editor).isEqualTo(lastSessions.get(editor));
        assertThat(server.await(sitting.id, "the session wakes", it -> it.asleepSince() == null)
                        .outdated())
                .isNull();
    }

    private void continueAfterReboot(Editor editor, Sitting sitting) throws Exception {
        assertCurrentEnvironment(editor, sitting);
        assertThat(sitting.shell("git -C thesis log --format='%an <%ae>'"))
                .isEqualTo(ClassServer.gitAuthorOf(studentOf(editor)));
        runOrTryApp(editor, sitting);
    }

    private void configure(String settings) throws Exception {
        for (Editor editor : Editor.selected()) server.configure(editor, settings);
    }
}
