package org.carrel.feature.courses.assignments;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.carrel.base.Alert;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.CourseRole;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.files.api.FileEntries;
import org.carrel.support.MemoryDisk;
import org.carrel.support.MergeLaws;
import org.carrel.support.OpenRequest;
import org.carrel.support.Stores;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;

/// What the staff learns about each student, and deadlines that differ between students.
class StudentWorkTest extends AssignmentSteps {
    private int extend(String student, Instant end) throws Exception {
        return post(path + "/students/" + student + "/deadline", new DeadlineRequest(end))
                .status();
    }

    @Test
    void work_is_untouched_changed_or_late_by_its_content() throws Exception {
        handOut("s2", "s3");
        work("s2", "task.R", "done");
        course.clock.advance(HOUR.multipliedBy(2));
        work("s1", "task.R", "task");
        work("s1", "week1.Rproj", "written by RStudio");
        work("s3", "answer.R", "42");
        assertThat(List.of(statusOf("s1"), statusOf("s2"), statusOf("s3")))
                .containsExactly("untouched", "changed", "late");
        advance(HOUR);
        assertThat(archive()
                        .get("summary.csv")
                        .lines()
                        .map(it -> it.split(",", -1))
                        .map(it -> it[2] + " " + it[9]))
                .containsExactly("outcome status", "complete untouched", "complete changed", "complete late");
        extend("s3", inHours(1));
        assertThat(get("lea", path + "/students").findValuesAsText("status"))
                .containsExactly("untouched", "changed", "changed");
    }

    @Test
    void a_folder_that_was_not_read_completely_is_never_called_untouched() throws Exception {
        handOut("s2");
        files.extraEntries.put(
                "s1",
                List.of(new FileEntries.Item(MemoryHomes.entry("big", 300L << 20), InputStream.nullInputStream())));
        files.replicas.put("s2", Instant.EPOCH);
        advance(HOUR);
        assertThat(List.of(statusOf("s1"), statusOf("s2"))).containsOnly("unknown");
        assertThat(seenBy("lea").at("/collections/0/statuses/unknown").asInt()).isEqualTo(2);
    }

    @Test
    void a_collection_keeps_its_counts_after_the_students_are_removed() throws Exception {
        handOut("s2");
        advance(HOUR);
        JsonNode before = seenBy("lea").at("/collections/0");
        course.roles.keySet().retainAll(Set.of("lea"));
        assertThat(before.get("collected").asInt()).isEqualTo(2);
        assertThat(seenBy("lea").at("/collections/0")).isEqualTo(before);
    }

    @Test
    void project_files_travel_both_ways_and_other_hidden_files_are_listed() throws Exception {
        for (String name :
                List.of(".Rprofile", ".here", "renv/.gitignore", ".Renviron", ".git/.gitignore", "a/.here/key"))
            files.put("lea/week1/" + name, "text");
        handOut();
        assertThat(seenBy("lea").get("leftOut")).map(JsonNode::asText).containsExactly(".Renviron", ".git", "a/.here");
        for (String name : List.of(".OTTER_LOG", ".RData")) work("s1", name, "text");
        advance(HOUR);
        assertThat(archive().keySet())
                .map(it -> it.replace("students/s1/", ""))
                .containsOnly("summary.csv", "task.R", ".Rprofile", ".here", "renv/.gitignore", ".OTTER_LOG");
        assertThat(seenBy("s1").at("/collections/0/receipts/0/leftOut"))
                .map(JsonNode::asText)
                .containsExactly(".RData");
    }

    @Test
    void a_package_library_is_collected_but_neither_displaces_work_nor_counts_as_work() throws Exception {
        handOut("s2");
        work("s1", "renv/library/R/x", "package");
        for (int i = 0; i < FolderLimit.WORK.entries; i++) work("s2", "renv/library/" + i, "");
        work("s2", "task.R", "done");
        advance(HOUR);
        Map<String, String> archive = archive();
        assertThat(archive.keySet()).contains("students/s1/renv/library/R/x", "students/s2/task.R");
        assertThat(archive.get("summary.csv").lines().skip(1).map(it -> it.split(",", -1)))
                .map(it -> String.join(" ", it[2], it[3], it[9], it[13]))
                .containsExactly("complete 2 untouched ", "incomplete 2000 changed renv/library");
    }

    @Test
    void the_staff_reads_collected_and_current_files_but_nothing_hidden_or_outside() throws Exception {
        handOut("s10");
        work("s1", ".Renviron", "secret");
        work("s1", "early.R", "1");
        advance(HOUR);
        work("s1", "late.R", "2");
        String student = path + "/students/s1";
        String collection = seenBy("lea").at("/collections/0/id").asText();
        JsonNode collected = get("lea", student + "/files?collection=" + collection);
        assertThat(collected.findValuesAsText("path")).containsExactly("early.R", "task.R");
        assertThat(collected.findValuesAsText("changed")).containsExactly("true", "false");
        assertThat(get("lea", student + "/files").findValuesAsText("path"))
                .containsExactly("early.R", "late.R", "task.R");
        for (var expected : Map.of(".Renviron", 404, "../x", 400).entrySet())
            assertThat(api.send(TestRequest.get(student + "/content?path=" + expected.getKey())
                                    .as("lea"))
                            .status())
                    .isEqualTo(expected.getValue());
        assertThat(api.send(TestRequest.get(student + "/files").as("root", "admin"))
                        .status())
                .isEqualTo(409);
        course.roles.remove("s1");
        assertThat(api.send(TestRequest.get(student + "/files").as("lea")).status())
                .isEqualTo(404);
    }

    @Test
    void a_download_of_work_continues_until_the_student_leaves() throws Exception {
        handOut();
        TestRequest sent = TestRequest.get(path + "/students/s1/content").as("lea");
        var request = new OpenRequest(sent.head(), sent.principal(), sent.authMethod(), sent.body(), new ArrayList<>());
        assertThat(api.api.answer(request)).isInstanceOf(Answer.Download.class);
        assertThat(request.isAllowed()).isTrue();
        course.roles.remove("s1");
        assertThat(request.isAllowed()).isFalse();
    }

    @Test
    void an_extension_collects_only_its_student_and_survives_a_restart() throws Exception {
        handOut("s2");
        Instant end = inHours(3);
        assertThat(extend("s1", inHours(1))).isEqualTo(400);
        assertThat(extend("s1", end)).isEqualTo(200);
        advance(HOUR.multipliedBy(2));
        assertThat(get("s1", "/api/v1/deadlines").findValuesAsText("deadline")).containsExactly(end.toString());
        for (String other : List.of("s2", "lea", "ben"))
            assertThat(get(other, "/api/v1/deadlines").get("items")).isEmpty();
        work("s1", "task.R", "done");
        course.clock.advance(HOUR);
        course.new TestGateway("n1", course.disk).runDueTasks();
        assertThat(archives()).hasSize(2);
        Map<String, String> second = unzip(files.stored.get(archives().getLast()));
        assertThat(second).containsOnlyKeys("summary.csv", "students/s1/task.R");
        assertThat(second.get("summary.csv")).contains(",changed,1,");
    }

    @Test
    void a_change_within_an_extension_gets_no_remark() throws Exception {
        handOut();
        extend("s1", inHours(5));
        course.clock.advance(HOUR.multipliedBy(2));
        work("s1", "task.R", "done");
        advance(HOUR);
        assertThat(archive().get("summary.csv")).contains(",changed,1,").doesNotContain("changed after");
    }

    @Test
    void a_later_deadline_for_the_class_replaces_an_extension() throws Exception {
        handOut();
        extend("s1", inHours(2));
        post(path + "/deadline", new DeadlineRequest(inHours(3)));
        advance(HOUR.multipliedBy(2));
        assertThat(archives()).isEmpty();
        assertThat(seenBy("s1").get("deadline")).isEqualTo(seenBy("lea").get("deadline"));
    }

    @Test
    void an_extension_that_loses_to_a_later_one_is_reported() throws Exception {
        handOut();
        var second = course.new TestGateway("n2", new MemoryDisk());
        Stores.exchange(course.first.replicated, second.replicated);
        second.store.extend(
                second.store.all().findFirst().orElseThrow(),
                AssignmentFixture.account("s1"),
                new Assignment.Deadline(inHours(100), AssignmentFixture.account("lea")));
        course.clock.advance(HOUR.dividedBy(2));
        extend("s1", inHours(2));
        Stores.exchange(course.first.replicated, second.replicated);
        assertThat(course.first.conflicts.activeAlerts())
                .singleElement()
                .asString()
                .contains("`extension` of ", "Übung 1/");
    }

    @Test
    void a_scheduled_handout_is_invisible_until_its_time() throws Exception {
        assertThat(post(LIST, new AssignmentRequest("Exam", "week1", inHours(1), inHours(2)))
                        .status())
                .isEqualTo(400);
        post(LIST, new AssignmentRequest("Exam", "week1", inHours(3), inHours(1)));
        path = LIST + "/" + seenBy("lea").get("id").asText();
        post(path + "/start", Map.of("start", inHours(2)));
        post(path + "/deadline", new DeadlineRequest(inHours(4)));
        files.put("lea/week1/task.R", "corrected");
        post(path + "/corrections", Map.of("folder", "week1"));
        advance(HOUR);
        assertThat(post(path + "/collections", Map.of()).status()).isEqualTo(409);
        assertThat(get("s1", LIST).get("items")).isEmpty();
        assertThat(get("s1", "/api/v1/deadlines").get("items")).isEmpty();
        assertThat(files.stored.tailMap("s")).isEmpty();
        course.clock.advance(HOUR);
        course.new TestGateway("n1", course.disk).runDueTasks();
        assertThat(files.stored.tailMap("s").values()).containsExactly("corrected".getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void a_postponed_handout_that_another_gateway_started_reaches_no_further_student() throws Exception {
        post(LIST, new AssignmentRequest("Exam", "week1", inHours(9), inHours(1)));
        path = LIST + "/" + seenBy("lea").get("id").asText();
        course.first.runDueTasks();
        var second = course.new TestGateway("n2", new MemoryDisk());
        Stores.exchange(course.first.replicated, second.replicated);
        post(path + "/start", Map.of("start", inHours(3)));
        assertThat(seenBy("lea").has("postponedTo")).isFalse();
        course.unreachable.add("n1");
        course.clock.advance(HOUR);
        second.runDueTasks();
        assertThat(files.stored.keySet()).anyMatch(it -> it.startsWith("s1/"));

        course.unreachable.clear();
        Stores.exchange(course.first.replicated, second.replicated);
        course.roles.put("s2", CourseRole.STUDENT);
        advance(HOUR);
        second.runDueTasks();
        assertThat(files.stored.keySet()).noneMatch(it -> it.startsWith("s2/"));
        assertThat(new AssignmentAlerts(course.first.storage, course.clock).activeAlerts())
                .extracting(Alert::key)
                .containsExactly("courses.handout-conflict");
        assertThat(seenBy("lea").get("postponedTo"))
                .isNotNull()
                .isEqualTo(seenBy("lea").get("start"));

        advance(HOUR);
        second.runDueTasks();
        assertThat(files.stored.keySet()).anyMatch(it -> it.startsWith("s2/"));
        assertThat(seenBy("lea").has("postponedTo")).isTrue();
        assertThat(seenBy("s1").has("postponedTo")).isFalse();
    }

    @Test
    void a_running_handout_pauses_while_a_postponement_may_arrive() throws Exception {
        for (int i = 2; i <= 6; i++) course.roles.put("s" + i, CourseRole.STUDENT);
        post(LIST, new AssignmentRequest("Exam", "week1", inHours(9), inHours(1)));
        course.unreachable.add("n2");
        course.mayLackRecords = () -> files.stored.keySet().stream().anyMatch(it -> it.matches("s[1-6]/.*"));
        advance(HOUR);
        advance(HOUR);
        assertThat(files.stored.keySet())
                .filteredOn(it -> it.matches("s[1-6]/.*task.R"))
                .hasSize(1);

        course.mayLackRecords = () -> false;
        advance(HOUR);
        assertThat(files.stored.keySet())
                .filteredOn(it -> it.matches("s[1-6]/.*task.R"))
                .hasSize(6);
    }

    @Test
    void merging_obeys_the_laws() {
        AccountId lea = AssignmentFixture.account("lea");
        var definition = Assignment.Definition.of("1", "c", "C", "A", lea, Instant.EPOCH);
        MergeLaws.check(StudentProgress.empty(definition), StudentProgress::merged, (it, writer, random) -> {
            Instant time = Instant.ofEpochSecond(random.nextInt(2));
            return switch (random.nextInt(4)) {
                case 0 -> it.withExtension(new Assignment.Deadline(time, lea), time, writer);
                case 1 -> it.withProblem(writer, writer);
                case 2 -> it.withReceived("a", new HomeVersion(random.nextInt(3), writer));
                default ->
                    it.withChanges(
                            WorkCollection.pending(time, lea),
                            new WorkChanges(random.nextInt(3), time, true, List.of()),
                            writer);
            };
        });
    }
}
