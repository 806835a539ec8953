package org.carrel.feature.courses.assignments;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.carrel.base.file.ZipWriter;
import org.carrel.base.http.Answer;
import org.carrel.base.json.Json;
import org.carrel.domain.user.AccountId;
import org.carrel.support.TarGz;
import org.carrel.support.TestRequest;
import org.carrel.web.rest.RestApiFixture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Before each test, the work of `s1` is collected, and `s1` gets feedback. A new kind of [CourseFile] must
/// say here how it is sent.
class DisclosureGuardTest extends AssignmentSteps {
    @BeforeEach
    void collectAndReturnFeedback() throws Exception {
        handOut("s2");
        work("s1", "task.R", "solved");
        work("s1", "empty.R", "");
        work("s1", "s2/review", "reviewed");
        advance(HOUR.multipliedBy(2));
        files.put("lea/marked/s1/comment", "failed");
        assertThat(post(path + "/feedback", Map.of("folder", "marked", "subfolders", true))
                        .status())
                .isEqualTo(202);
        advance(Duration.ofSeconds(1));
    }

    private Answer.Whole send(CourseFile.Kind kind, String source, String code) throws Exception {
        Map<String, String> request = new HashMap<>(Map.of("folder", source, "confirm", code));
        String target = switch (kind) {
            case HANDOUT -> {
                request.put("name", "Resit");
                yield LIST;
            }
            case CORRECTION -> path + "/corrections";
            case FEEDBACK -> path + "/feedback";
            case ARCHIVE -> throw new IllegalArgumentException("students get no archives");
        };
        return post(target, request);
    }

    /// Returns the values of the error's message.
    private JsonNode refusalOf(CourseFile.Kind kind, String source) throws Exception {
        Answer.Whole answer = send(kind, source, "");
        assertThat(answer.status()).isEqualTo(400);
        return RestApiFixture.body(answer).at("/detailMessage/values");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ARCHIVE")
    void renamed_work_feedback_and_archives_of_a_former_student_need_confirmation(CourseFile.Kind kind)
            throws Exception {
        course.roles.remove("s1");
        files.put("lea/next/a", "solved");
        files.put("lea/next/b", "failed");
        files.stored.put(
                "lea/next/c", Objects.requireNonNull(files.stored.get(archives().getFirst())));
        files.put("lea/next/d", Objects.requireNonNull(archive().get("summary.csv")));
        files.stored.put("lea/next/e", zipOf("solved"));
        files.put("lea/next/empty", "");
        files.put("lea/next/new", "new");
        files.put("lea/next/sheet", "task");
        JsonNode refusal = refusalOf(kind, "next");
        assertThat(refusal.path("files").asText()).isEqualTo("a, b, c, d, e");
        assertThat(send(kind, "next", refusal.path("code").asText()).status()).isIn(201, 202);
        assertThat(api.audited.getLast().more()).containsEntry("confirmed-files", "5");
    }

    @Test
    void the_folder_of_an_assignment_is_refused_but_its_handout_can_be_used_again() throws Exception {
        String teaching = folder.replace("/Courses/", "Teaching/");
        assertThat(refusalOf(CourseFile.Kind.HANDOUT, teaching).path("files").asText())
                .contains(".zip", "s1/comment")
                .doesNotContain("handout/");
        assertThat(send(CourseFile.Kind.HANDOUT, teaching + "handout", "").status())
                .isEqualTo(201);
        assertThat(api.audited.getLast().more()).doesNotContainKeys("confirmed-files", "confirmed-uncompared");
    }

    @Test
    void work_that_was_confirmed_in_one_course_needs_confirmation_in_another() throws Exception {
        files.put("lea/next/a", "solved");
        files.put("lea/next/sheet", "task");
        String code = refusalOf(CourseFile.Kind.HANDOUT, "next").path("code").asText();
        assertThat(send(CourseFile.Kind.HANDOUT, "next", code).status()).isEqualTo(201);
        assertThat(send(CourseFile.Kind.HANDOUT, "next", "").status()).isEqualTo(201);
        Answer.Whole answer = post(LIST.replace("stats", "other"), Map.of("name", "Example", "folder", "next"));
        assertThat(answer.status()).isEqualTo(400);
        JsonNode refusal = RestApiFixture.body(answer).at("/detailMessage/values");
        assertThat(refusal.path("files").asText()).isEqualTo("a");
    }

    @Test
    void work_in_a_tar_gz_file_needs_confirmation_but_a_damaged_file_does_not() throws Exception {
        byte[] packed = new TarGz().file("x", "new").file("y", "solved").bytes();
        files.stored.put("lea/next/a", packed);
        files.stored.put("lea/next/damaged", Arrays.copyOf(packed, 20));
        files.stored.put("lea/next/new", new TarGz().file("x", "new").bytes());
        JsonNode refusal = refusalOf(CourseFile.Kind.HANDOUT, "next");
        assertThat(refusal.path("files").asText()).isEqualTo("a");
    }

    @Test
    void a_refusal_gives_the_reason_for_each_file() throws Exception {
        files.put("lea/next/a", "solved");
        files.stored.put("lea/next/b", zipOf("failed"));
        files.put("lea/next/c", Objects.requireNonNull(archive().get("summary.csv")));
        files.put("lea/next/s2/marks", "new");
        List<PersonalMatch> expected = List.of(
                new PersonalMatch("a", "identical", List.of("s1")),
                new PersonalMatch("b", "contains", List.of("s1")),
                new PersonalMatch("c", "summary", List.of()),
                new PersonalMatch("s2/marks", "folder", List.of("s2")));
        JsonNode refusal = refusalOf(CourseFile.Kind.HANDOUT, "next");
        assertThat(refusal.path("matches").asText()).isEqualTo(Json.text(expected));
    }

    @Test
    void a_code_does_not_confirm_a_file_that_was_added_later() throws Exception {
        files.put("lea/next/a", "solved");
        String code = refusalOf(CourseFile.Kind.HANDOUT, "next").path("code").asText();
        files.put("lea/next/b", "failed");
        assertThat(send(CourseFile.Kind.HANDOUT, "next", code).status()).isEqualTo(400);
    }

    @Test
    void work_returns_to_its_author_but_not_through_the_subfolder_of_another_student() throws Exception {
        Map<String, ?> request = Map.of("folder", "again", "subfolders", true);
        files.put("lea/again/s1/task.R", "solved");
        files.put("lea/again/s1/s2/review", "reviewed");
        assertThat(post(path + "/feedback", request).status()).isEqualTo(202);
        files.put("lea/again/s2/task.R", "solved");
        assertThat(post(path + "/feedback", request).status()).isEqualTo(400);
    }

    @Test
    void files_that_cannot_be_compared_need_confirmation() throws Exception {
        files.put("lea/next/new", "new");
        files.move("lea/Teaching/", "gone/");
        files.moving.add("course");
        Answer.Whole answer = send(CourseFile.Kind.HANDOUT, "next", "");
        assertThat(answer.status()).isEqualTo(409);
        String code =
                RestApiFixture.body(answer).at("/detailMessage/values/code").asText();
        files.moving.add("course");
        assertThat(send(CourseFile.Kind.HANDOUT, "next", code).status()).isEqualTo(201);
        assertThat(api.audited.getLast().more()).containsKey("confirmed-uncompared");
    }

    @Test
    void confirming_the_listed_files_does_not_hide_that_an_archive_was_not_compared() throws Exception {
        files.put("lea/next/s1/marks", "new");
        files.move("lea/Teaching/", "gone/");
        files.moving.add("course");
        String code = refusalOf(CourseFile.Kind.HANDOUT, "next").path("code").asText();
        files.moving.add("course");
        Answer.Whole answer = send(CourseFile.Kind.HANDOUT, "next", code);
        assertThat(answer.status()).isEqualTo(409);
        code = RestApiFixture.body(answer).at("/detailMessage/values/code").asText();
        assertThat(send(CourseFile.Kind.HANDOUT, "next", code).status()).isEqualTo(201);
    }

    @Test
    void confirming_files_that_were_not_compared_does_not_confirm_a_later_match() throws Exception {
        files.put("lea/next/a", "failed");
        files.move("lea/Teaching/", "gone/");
        files.moving.add("course");
        Answer.Whole answer = send(CourseFile.Kind.HANDOUT, "next", "");
        assertThat(answer.status()).isEqualTo(409);
        String code =
                RestApiFixture.body(answer).at("/detailMessage/values/code").asText();
        assertThat(send(CourseFile.Kind.HANDOUT, "next", code).status()).isEqualTo(400);
    }

    @Test
    void an_archive_returns_to_its_author_although_it_contains_the_work_of_a_classmate() throws Exception {
        files.stored.put("s2" + folder + "team.zip", zipOf("solved"));
        assertThat(post(path + "/collections", Map.of()).status()).isEqualTo(202);
        advance(Duration.ofSeconds(1));
        files.stored.put("lea/back/team.zip", zipOf("solved"));
        assertThat(post(path + "/feedback", Map.of("folder", "back", "user", "s2"))
                        .status())
                .isEqualTo(202);
    }

    @Test
    void a_restart_reads_no_archive_or_feedback_again() throws Exception {
        ownersAfterRestart("failed");
        files.stored.keySet().removeIf(it -> it.contains("/Teaching/") && !it.equals(hashesKey()));
        assertThat(ownersAfterRestart("solved")).containsExactly(AssignmentFixture.account("s1"));
        assertThat(ownersAfterRestart("failed")).containsExactly(AssignmentFixture.account("s1"));
    }

    @Test
    void reading_continues_after_a_check_has_run_out_of_time() throws Exception {
        files.stored.remove(hashesKey());
        CourseStorage storage = course.first.storage;
        List<Assignment> all = storage.store().all().toList();
        long hash = Fingerprint.hash(new ByteArrayInputStream("solved".getBytes(StandardCharsets.UTF_8)));
        var personal = new PersonalFiles(storage, new BaselineReader(storage));
        files.archiveGate = new CountDownLatch(1);
        files.archiveReads.set(0);
        for (int attempt = 0; attempt < 2; attempt++) {
            PersonalFiles.Found early = personal.find("stats", all, Set.of(hash), new TimeBudget(Duration.ZERO));
            assertThat(early.pending()).anyMatch(it -> !it.isFolder());
            assertThat(early.unread()).isEmpty();
        }
        files.archiveGate.countDown();
        PersonalFiles.Found later = personal.find("stats", all, Set.of(hash));
        assertThat(later.pending()).isEmpty();
        assertThat(later.owners()).containsEntry(hash, Set.of(AssignmentFixture.account("s1")));
        assertThat(files.archiveReads).hasValue(1);
    }

    @Test
    void feedback_that_only_the_replica_lacks_does_not_count_as_lost() throws Exception {
        files.put("lea/next/a", "failed");
        files.move("lea/Teaching/", "gone/");
        files.outdated.add("course");
        Answer.Whole answer = send(CourseFile.Kind.HANDOUT, "next", "");
        assertThat(answer.status()).isEqualTo(409);
        assertThat(RestApiFixture.body(answer).at("/detailMessage/values/code").asText())
                .isNotEmpty();
    }

    @Test
    void damaged_hashes_are_rebuilt() throws Exception {
        files.put(hashesKey(), "{}");
        assertThat(ownersAfterRestart("solved")).containsExactly(AssignmentFixture.account("s1"));
        assertThat(files.stored.get(hashesKey())).hasSizeGreaterThan(2);
    }

    @Test
    void hashes_that_could_not_be_read_are_not_replaced() throws Exception {
        files.put(hashesKey(), "{}");
        files.moving.add("course");
        assertThat(ownersAfterRestart("solved")).containsExactly(AssignmentFixture.account("s1"));
        assertThat(files.stored.get(hashesKey())).hasSize(2);
    }

    @Test
    void hashes_are_deleted_with_their_archives_and_do_not_return() throws Exception {
        assertThat(files.stored).containsKey(hashesKey());
        for (String target : new String[] {path, CourseFileResources.LIST + "/stats"})
            api.sendWithCsrf(TestRequest.of("DELETE", target).as("admin", "admin"));
        assertThat(ownersAfterRestart("solved"))
                .as("the lecturer still has a copy")
                .containsExactly(AssignmentFixture.account("s1"));
        assertThat(files.stored.headMap("lea")).isEmpty();
    }

    private String hashesKey() {
        return "course" + folder.replace("/Courses/", "/Teaching/") + AssignmentHashes.FILE_NAME;
    }

    private Set<AccountId> ownersAfterRestart(String content) throws Exception {
        long hash = Fingerprint.hash(new ByteArrayInputStream(content.getBytes(StandardCharsets.UTF_8)));
        CourseStorage storage = course.first.storage;
        return new PersonalFiles(storage, new BaselineReader(storage))
                .find("stats", storage.store().all().toList(), Set.of(hash))
                .owners()
                .getOrDefault(hash, Set.of());
    }

    private static byte[] zipOf(String text) throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (ZipWriter zip = new ZipWriter(out)) {
            zip.addFile("x", Instant.EPOCH, new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
            zip.finish();
        }
        return out.toByteArray();
    }
}
