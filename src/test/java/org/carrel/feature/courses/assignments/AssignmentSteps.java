package org.carrel.feature.courses.assignments;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.ZipInputStream;
import org.carrel.base.http.Answer;
import org.carrel.base.json.Json;
import org.carrel.domain.access.CourseRole;
import org.carrel.support.TestRequest;
import org.carrel.web.rest.RestApiFixture;

/// The steps that the tests of assignments share.
abstract class AssignmentSteps {
    static final String LIST = "/api/v1/courses/stats/assignments";
    static final Duration HOUR = Duration.ofHours(1);
    final RestApiFixture api = new RestApiFixture();
    final AssignmentFixture course = api.assignments;
    final MemoryHomes files = course.files;
    String path = "";
    String folder = "";

    Answer.Whole post(String target, Object body) throws Exception {
        return api.sendWithCsrf(TestRequest.post(target).as("lea").json(Json.text(body)));
    }

    void handOut(String... moreStudents) throws Exception {
        for (String student : moreStudents) course.roles.put(student, CourseRole.STUDENT);
        JsonNode created = RestApiFixture.body(post(
                LIST,
                new AssignmentRequest(
                        "../.Übung 1", "week1", course.clock.instant().plus(HOUR), null)));
        path = LIST + "/" + created.get("id").asText();
        folder = "/" + created.get("folder").asText() + "/";
        course.first.runDueTasks();
    }

    void advance(Duration time) {
        course.clock.advance(time);
        course.first.runDueTasks();
    }

    JsonNode seenBy(String user) throws Exception {
        return RestApiFixture.body(api.send(TestRequest.get(LIST).as(user))).at("/items/0");
    }

    JsonNode get(String user, String target) throws Exception {
        return RestApiFixture.body(api.send(TestRequest.get(target).as(user)));
    }

    /// Saves a file in a student's folder at the current time.
    void work(String student, String name, String text) {
        files.put(student + folder + name, text);
        files.modified.put(student + folder + name, course.clock.instant());
    }

    String statusOf(String student) throws Exception {
        return get("lea", path + "/students/" + student + "/status")
                .path("status")
                .asText();
    }

    Instant inHours(int hours) {
        return course.clock.instant().plus(HOUR.multipliedBy(hours));
    }

    List<String> archives() {
        return archivesOf("course");
    }

    List<String> archivesOf(String owner) {
        return files.stored.keySet().stream()
                .filter(it -> it.startsWith(owner + "/Teaching/") && it.endsWith(".zip"))
                .toList();
    }

    Map<String, String> archive() throws IOException {
        assertThat(archives()).hasSize(1);
        return unzip(Objects.requireNonNull(files.stored.get(archives().getFirst())));
    }

    static Map<String, String> unzip(byte[] bytes) throws IOException {
        Map<String, String> entries = new TreeMap<>();
        try (var zip = new ZipInputStream(new ByteArrayInputStream(bytes))) {
            for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry())
                if (!entry.isDirectory())
                    entries.put(entry.getName(), new String(zip.readAllBytes(), StandardCharsets.UTF_8));
        }
        return entries;
    }
}
