package org.carrel.e2e;

import static org.junit.jupiter.api.Assertions.assertAll;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.carrel.support.Await;

/// Makes a release store one of everything about courses and assignments.
record CourseSamples(RunningRelease release) {
    void store() throws Exception {
        String course = storeCourse();
        assertAll(() -> storeAssignment(course), () -> storeScheduledAssignment(course), this::storeUnopenedEditor);
    }

    /// @return the course's path
    private String storeCourse() throws Exception {
        String course = "/courses/" + release.post("/courses", """
                {'title':'Statistics 1','groups':['stats'],'apps':['reader'],'people':2,
                 'begins':'2100-03-08T09:00','zone':'UTC','minutes':90,'editors':true}""").get("id").asText();
        release.expect("a course", "/courses", "'title':'Statistics 1'", "2100-03-08T09:00", "'editors':true");
        release.postWithPassword(course + "/members", "{'user':'ada'}");
        release.send("POST", course + "/membership", release.as("ada"), "{}");
        release.expect("a course's member", course + "/members", "'user':'ada'");
        return course;
    }

    private void storeAssignment(String course) throws Exception {
        String list = course + "/assignments";
        release.writeFile("admin", "week1/task.R", "6 * 7");
        JsonNode created = release.post(list, "{'name':'Week 1','folder':'week1','deadline':'2100-03-09T09:00:00Z'}");
        String assignment = list + "/" + created.get("id").asText();
        String folder = created.get("folder").asText();
        expectFile("a handout", folder + "/task.R", "6 * 7");

        release.writeFile("admin", "corrected/hint.txt", "multiply");
        release.post(assignment + "/corrections", "{'folder':'corrected'}");
        expectFile("a corrected file", folder + "/hint.txt", "multiply");
        release.expect("a correction", list, "'names':['hint.txt']");

        String collection = release.post(assignment + "/collections", "{}")
                .at("/collections/0/id")
                .asText();
        release.expect("collected work", list, release.as("ada"), 200, "Week 1", "task.R");
        release.expect("a course's storage", "/course-files", "'title':'Statistics 1'", "'node':'n1'");
        release.expect("an archive in a course's storage", assignment + "/collections/" + collection, "summary.csv");

        release.writeFile("admin", "marks/mark.txt", "well done");
        release.post(assignment + "/feedback", "{'folder':'marks','user':'ada'}");
        release.post(assignment + "/students/ada/deadline", "{'deadline':'2100-03-11T09:00:00Z'}");
        release.expect("feedback", assignment + "/students", "'feedbackAt':'2100-03-01");
        release.expect("an extension", assignment + "/students", "'deadline':'2100-03-11T09:00:00Z','extended':true");
    }

    private void storeScheduledAssignment(String course) throws Exception {
        release.writeFile("admin", "week2/task.R", "7 * 8");
        release.post(course + "/assignments", "{'name':'Week 2','folder':'week2','start':'2100-03-15T09:00:00Z'}");
        release.expect("a scheduled handout", course + "/assignments", "'start':'2100-03-15T09:00:00Z'");
    }

    private void storeUnopenedEditor() throws Exception {
        LocalDateTime soon = LocalDateTime.now(ZoneOffset.UTC)
                .plus(release.clockOffset)
                .plusMinutes(5)
                .truncatedTo(ChronoUnit.MINUTES);
        String course = release.post("/courses", """
                {'title':'Workshop','groups':['lab'],'apps':['notebook'],'people':1,
                 'begins':'%s','zone':'UTC','minutes':30,'editors':true}""".formatted(soon)).get("id").asText();
        Await.until(
                "the course has started an editor",
                Duration.ofMinutes(1),
                () -> findEditor().isPresent());
        String editor = findEditor().orElseThrow();
        release.stopSession("admin", editor);
        release.send("DELETE", "/courses/" + course, release.admin(), "");
        release.expect("an editor that nobody opened", "/history?all=true&app=notebook", editor);
    }

    private Optional<String> findEditor() throws Exception {
        return release.send("GET", "/sessions?all=true", release.admin(), "")
                .get("items")
                .valueStream()
                .filter(it -> it.get("app").asText().equals("notebook")
                        && it.get("state").asText().equals("ready"))
                .map(it -> it.get("id").asText())
                .findFirst();
    }

    private void expectFile(String what, String path, String text) throws Exception {
        String encoded = URLEncoder.encode(path, StandardCharsets.UTF_8);
        release.expect(what, "/files/content?path=" + encoded, release.as("ada"), 200, text);
    }
}
