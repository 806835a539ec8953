package org.carrel.feature.courses.assignments;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.carrel.domain.access.CourseRole;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.web.rest.RestApiFixture;
import org.junit.jupiter.api.Test;

class SupplementsTest extends AssignmentSteps {
    private int send(String kind, Map<String, ?> request) throws Exception {
        int status = post(path + "/" + kind, request).status();
        advance(Duration.ofSeconds(1));
        return status;
    }

    /// Describes each of a student's files as `name=content`, without the folder's name and the supplements' IDs.
    private List<String> filesOf(String student) {
        return files.stored.subMap(student + "/", student + "0").entrySet().stream()
                .map(it -> it.getKey()
                                .substring((student + folder).length())
                                .replaceAll(".\\d{4}-\\d\\d-\\d\\d-\\w{6}", "")
                        + "=" + new String(it.getValue(), StandardCharsets.UTF_8))
                .toList();
    }

    @Test
    void a_correction_keeps_every_students_work_and_does_not_count_as_work() throws Exception {
        handOut("s2");
        assertThat(send("corrections", Map.of("folder", "week1"))).isEqualTo(400);
        work("s2", "task.R", "mine");
        work("s2", "new.R", "mine");
        files.put("lea/week1/task.R", "v2");
        files.put("lea/week1/new.R", "new");
        send("corrections", Map.of("folder", "week1"));
        assertThat(filesOf("s1")).containsOnly("task.R=v2", "task.before.R=task", "new.R=new");
        assertThat(filesOf("s2"))
                .containsOnly("task.R=mine", "new.R=mine", "task.corrected.R=v2", "new.corrected.R=new");
        files.put("lea/task.R", "v3");
        course.roles.put("s3", CourseRole.STUDENT);
        send("corrections", Map.of("folder", "task.R"));
        advance(Duration.ofSeconds(1));
        assertThat(filesOf("s1")).contains("task.R=v3");
        assertThat(filesOf("s3")).containsOnly("task.R=v3", "new.R=new");
        assertThat(List.of(statusOf("s1"), statusOf("s2"))).containsExactly("untouched", "changed");
    }

    @Test
    void a_correction_whose_place_is_taken_arrives_after_the_student_makes_room() throws Exception {
        handOut();
        work("s1", "data", "a file");
        files.put("lea/week1/data/a.csv", "rows");
        send("corrections", Map.of("folder", "week1"));
        assertThat(filesOf("s1")).containsOnly("task.R=task", "data=a file");
        files.stored.remove("s1" + folder + "data");
        advance(RetrySchedule.MAX_DELAY);
        assertThat(filesOf("s1")).containsOnly("task.R=task", "data/a.csv=rows");
    }

    @Test
    void a_single_file_corrects_the_file_in_its_subfolder() throws Exception {
        files.put("lea/week1/data/a.csv", "v1");
        handOut();
        files.put("lea/week1/a.csv", "other");
        assertThat(send("corrections", Map.of("folder", "week1/a.csv"))).isEqualTo(400);
        files.put("lea/week1/data/a.csv", "v2");
        send("corrections", Map.of("folder", "week1/data/a.csv"));
        assertThat(filesOf("s1")).containsOnly("task.R=task", "data/a.csv=v2", "data/a.before.csv=v1");
    }

    @Test
    void each_student_gets_only_their_own_feedback() throws Exception {
        handOut("s10", "s2");
        files.put("lea/marked/s1/task.R", "good");
        files.put("lea/marked/s10/task.R", "poor");
        files.put("lea/marked/marks.csv", "all");
        assertThat(send("feedback", Map.of("folder", "marked"))).isEqualTo(400);
        assertThat(send("feedback", Map.of("folder", "marked/s10", "user", "s1")))
                .isEqualTo(400);
        JsonNode sent = RestApiFixture.body(post(path + "/feedback", Map.of("folder", "marked", "subfolders", true)));
        assertThat(sent.get("skipped")).map(JsonNode::asText).containsExactly("s2");
        advance(HOUR);
        assertThat(filesOf("s1")).containsOnly("task.R=task", "feedback/task.R=good");
        assertThat(filesOf("s2")).containsOnly("task.R=task");
        assertThat(seenBy("s2").get("feedback")).isEmpty();
        assertThat(get("s1", "/api/v1/deadlines").findValues("feedbackAt")).hasSize(1);
        assertThat(archive()).doesNotContainValue("good");
    }

    @Test
    void a_subfolder_with_a_reused_name_must_be_returned_separately() throws Exception {
        handOut();
        AssignmentStore store = course.first.store;
        AccountId former = AccountId.derived(new UserId("s1"), 1);
        store.changeWork(store.all().findFirst().orElseThrow(), former, (it, _) -> it.withHandout());
        files.put("lea/marked/s1/task.R", "good");
        assertThat(send("feedback", Map.of("folder", "marked", "subfolders", true)))
                .isEqualTo(400);
        assertThat(send("feedback", Map.of("folder", "marked/s1", "user", "s1")))
                .isEqualTo(202);
    }

    @Test
    void feedback_without_recipients_is_refused() throws Exception {
        handOut();
        assertThat(send("feedback", Map.of("folder", "week1", "subfolders", true)))
                .isEqualTo(400);
    }

    @Test
    void later_feedback_does_not_replace_earlier_feedback() throws Exception {
        handOut("s2");
        files.put("lea/note", "all");
        send("feedback", Map.of("folder", "note"));
        files.put("lea/note", "one");
        send("feedback", Map.of("folder", "note", "user", "s1"));
        assertThat(filesOf("s1")).containsOnly("task.R=task", "feedback/note=all", "feedback/note=one");
        assertThat(filesOf("s2")).containsOnly("task.R=task", "feedback/note=all");
    }

    @Test
    void feedback_waits_for_a_full_home_and_returns_after_a_failover_or_a_restore() throws Exception {
        handOut();
        files.put("lea/note", "good");
        files.full.add("s1");
        send("feedback", Map.of("folder", "note"));
        assertThat(get("lea", path + "/students").at("/items/0/problem").asText())
                .contains("quota");
        assertThat(seenBy("s1").get("feedback")).isEmpty();
        files.full.clear();
        files.move("lea/", "gone/");
        advance(RetrySchedule.MAX_DELAY);
        assertThat(filesOf("s1")).contains("feedback/note=good");
        files.move("s1/", "gone/");
        advance(Handouts.RECHECK_INTERVAL);
        assertThat(filesOf("s1")).contains("feedback/note=good");
        files.move("s1/", "gone/");
        course.relocate(new UserId("s1"));
        advance(Duration.ofSeconds(1));
        assertThat(filesOf("s1")).contains("feedback/note=good");
    }
}
