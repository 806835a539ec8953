package org.carrel.e2e.editors;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks who has a name in the terminal of each editor. Every student joins the course, and gets a uid,
/// while the lecturer's session is running. The parameter `nbgrader` is the directory of that program.
@Needs({Needs.Thing.ROOT, Needs.Thing.CHROMIUM})
@LongScenario("editor-tools")
class NamesContractTest {
    private static final String CLASSMATE = "abe";
    private static final String STRANGER = "otto";

    private static ClassServer server;
    private static String course;

    private interface Lesson {
        void run(Sitting lecturer, Sitting student) throws Exception;
    }

    static List<Editor> editors() {
        return Editor.selected();
    }

    @BeforeAll
    static void setUp() throws Exception {
        server = new ClassServer();
        server.setUp();
        server.enroll(List.of(Homework.LECTURER, CLASSMATE, STRANGER));
        Map<String, Object> plan = Map.ofEntries(
                Map.entry("title", "Statistics"),
                Map.entry("apps", List.of(editors().getFirst().app)),
                Map.entry("people", 1),
                Map.entry("begins", LocalDate.now(ZoneOffset.UTC).plusDays(7) + "T09:00"),
                Map.entry("zone", "UTC"),
                Map.entry("minutes", 90));
        JsonNode created = server.apiOf(Homework.LECTURER).post("/api/v1/courses", plan, JsonNode.class);
        course = "/api/v1/courses/" + created.path("id").asText();
        join(CLASSMATE);
        // A user gets a uid together with the home.
        for (String user : List.of(CLASSMATE, STRANGER))
            server.apiOf(user).post("/api/v1/files/folders?path=work", Map.of());
    }

    @AfterAll
    static void close() throws Exception {
        server.close();
    }

    private static void join(String student) throws Exception {
        server.passwordApiOf(Homework.LECTURER).post(course + "/members", Map.of("user", student));
        server.apiOf(student).post(course + "/membership", Map.of());
    }

    private static void teach(Editor editor, String user, Lesson lesson) throws Exception {
        Origin origin = Origin.selected().getFirst();
        try (Sitting lecturer = server.open(Homework.LECTURER, editor, origin, "")) {
            server.enroll(List.of(user));
            join(user);
            try (Sitting student = server.open(user, editor, origin, "")) {
                lesson.run(lecturer, student);
                server.stop(student.id);
            }
            server.stop(lecturer.id);
        }
    }

    @ParameterizedTest
    @MethodSource("editors")
    void the_lecturer_sees_the_names_of_the_students_who_see_only_the_lecturer(Editor editor) throws Exception {
        String user = "student." + editor.app;
        String names = "getent passwd | cut -d: -f1";
        teach(editor, user, (lecturer, student) -> {
            assertThat(lecturer.shell("id -un " + student.shell("id -u"))).isEqualTo(user);
            assertThat(lecturer.shell(names).lines()).contains(CLASSMATE).doesNotContain(STRANGER);
            assertThat(student.shell(names).lines()).contains(Homework.LECTURER).doesNotContain(CLASSMATE, STRANGER);
        });
    }

    @Test
    void nbgrader_runs_from_release_to_feedback_without_a_warning() throws Exception {
        server.machine.run("install -d -m 777 /var/lib/exchange; install -d /etc/jupyter");
        Files.writeString(server.machine.path("/etc/jupyter/nbgrader_config.py"), """
                c.Exchange.root = "/var/lib/exchange"
                c.CourseDirectory.course_id = "course101"
                """);
        server.machine.run("chmod 644 /etc/jupyter/nbgrader_config.py");
        teach(editors().getFirst(), "sam", (lecturer, student) -> {
            nbgrader(lecturer, "~", "quickstart course101");
            for (String step : List.of("generate_assignment", "release_assignment"))
                nbgrader(lecturer, "~/course101", step + " ps1");
            for (String step : List.of("fetch_assignment", "submit")) nbgrader(student, "~", step + " ps1");
            for (String step : List.of("collect", "autograde", "generate_feedback", "release_feedback"))
                nbgrader(lecturer, "~/course101", step + " ps1");
            nbgrader(student, "~", "fetch_feedback ps1");
            assertThat(student.shell("ls ~/ps1/feedback/*")).contains("problem1.html");
        });
    }

    private static void nbgrader(Sitting sitting, String directory, String arguments) throws Exception {
        String bin = Objects.requireNonNull(System.getProperty("carrel.nbgrader"), "the parameter nbgrader is missing");
        String command = "cd %s; PATH=%s:$PATH nbgrader %s; echo status $?".formatted(directory, bin, arguments);
        assertThat(sitting.shell(command)).as(arguments).endsWith("status 0").doesNotContain("| WARNING]", "| ERROR]");
    }
}
