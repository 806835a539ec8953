package org.carrel.feature.courses.assignments;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.carrel.base.Alert;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.CourseRole;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.files.api.FileEntries;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.feature.files.api.HomePath;
import org.carrel.feature.homes.api.Failovers;
import org.carrel.support.MergeLaws;
import org.carrel.support.TestRequest;
import org.carrel.web.rest.RestApiFixture;
import org.junit.jupiter.api.Test;

/// Handouts, archives and receipts while nodes fail and users or courses are removed.
class CourseStorageTest extends AssignmentSteps {
    private static final String RETURNED = "from n3 2026-10-09 14.30";
    private static final String FILES = CourseFileResources.LIST + "/stats";
    private static final Owner STUDENT = new UserId("s1");
    private static final Owner STORAGE = HomeInspector.ownerOf("stats");
    private static final AccountId LEA = AssignmentFixture.account("lea");

    private void retry() {
        advance(RetrySchedule.MAX_DELAY);
    }

    private List<String> alerts() {
        return new AssignmentAlerts(course.first.storage, course.clock)
                .activeAlerts().stream().map(Alert::key).toList();
    }

    private Set<AccountId> soleHolders() {
        return course.first.storage.soleHolders(course.clock.instant());
    }

    private Answer.Whole asAdmin(String method, String target) throws Exception {
        return api.sendWithCsrf(TestRequest.of(method, target).as("admin", "admin"));
    }

    private byte[] download(String target) throws Exception {
        var answer = (Answer.Download) api.api.answer(TestRequest.get(target).as("admin", "admin"));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        answer.content().writeTo(out);
        return out.toByteArray();
    }

    private byte[] downloadArchive() throws Exception {
        return download(
                path + "/collections/" + seenBy("lea").at("/collections/0/id").asText());
    }

    /// Leaves the records and files that Carrel 0.10.0 wrote.
    private Assignment collectWithEarlierVersion() throws IOException {
        Instant now = course.clock.instant();
        var definition = Assignment.Definition.of("1", "stats", "Stats", "A", LEA, now);
        var collection = new WorkCollection(now, LEA, now, "");
        path = LIST + "/1";
        folder = "/" + definition.studentFolder().value() + "/";
        files.put("lea/" + definition.archivePath(collection).value(), "archive");
        files.put("lea/" + definition.handoutFolder().value() + "/task.R", "task");
        Assignment assignment = course.first.store.change(
                Assignment.of(definition, null, new NodeName("n1")),
                (it, writer) -> it.withCollection(collection, writer));
        course.first.store.changeWork(assignment, AssignmentFixture.account("s1"), (it, _) -> it.withHandout());
        return assignment;
    }

    @Test
    void an_archive_outlives_the_lecturer_who_got_a_copy() throws Exception {
        handOut();
        advance(HOUR);
        assertThat(archivesOf("lea")).hasSize(1);
        assertThat(soleHolders()).isEmpty();
        course.users.remove("lea");
        files.move("lea/", "aside/");
        assertThat(downloadArchive()).isNotEmpty();
    }

    @Test
    void a_deadline_is_met_without_staff_and_the_copy_follows_once() throws Exception {
        handOut();
        course.roles.remove("lea");
        advance(HOUR);
        files.put("s1" + folder + "task.R", "too late");
        course.roles.put("lea", CourseRole.LECTURER);
        retry();
        assertThat(archive()).containsEntry("students/s1/task.R", "task");
        files.stored.remove(archivesOf("lea").getFirst());
        retry();
        assertThat(archivesOf("lea")).isEmpty();
    }

    @Test
    void the_summary_says_that_a_student_never_got_the_handout() throws Exception {
        files.full.add("full");
        handOut("full");
        files.move("s1" + folder, "s1/renamed/");
        advance(HOUR);
        assertThat(archive().getOrDefault("summary.csv", "").lines())
                .filteredOn(it -> it.contains("had not received the handout"))
                .singleElement()
                .asString()
                .startsWith("full,");
    }

    @Test
    void a_lecturers_full_home_delays_only_the_copy() throws Exception {
        handOut();
        files.full.add("lea");
        advance(HOUR);
        assertThat(downloadArchive()).isNotEmpty();
        assertThat(seenBy("lea").at("/collections/0/copyProblem").asText()).contains("quota");
        assertThat(alerts()).isEmpty();
    }

    @Test
    void a_deadline_is_met_while_the_courses_node_is_down() throws Exception {
        handOut();
        files.down.add("course");
        advance(HOUR);
        assertThat(downloadArchive()).isNotEmpty();
        assertThat(alerts()).containsExactly("courses.archive-unprotected");
        assertThat(soleHolders()).containsExactly(LEA);
        files.put("s1" + folder + "task.R", "too late");
        files.down.clear();
        retry();
        assertThat(archive()).containsEntry("students/s1/task.R", "task");
        assertThat(alerts()).isEmpty();
    }

    @Test
    void an_archive_that_the_receipts_do_not_describe_is_kept_under_another_name() throws Exception {
        handOut();
        files.down.add("course");
        advance(HOUR);
        String copy = archivesOf("lea").getFirst();
        files.put(copy.replace("lea/", "course/"), "other attempt");
        files.down.clear();
        retry();
        assertThat(archives()).hasSize(2);
        assertThat(files.stored.get(copy.replace("lea/", "course/"))).isEqualTo(files.stored.get(copy));
    }

    @Test
    void a_failed_collection_gives_an_alert_and_no_receipt() throws Exception {
        handOut();
        files.full.addAll(List.of("lea", "course"));
        advance(HOUR);
        assertThat(seenBy("s1").get("collections")).isEmpty();
        assertThat(alerts()).containsExactly("courses.collection-failed");
        files.full.clear();
        retry();
        assertThat(seenBy("s1").get("collections")).hasSize(1);
        assertThat(alerts()).isEmpty();
    }

    @Test
    void an_unread_student_is_reported_until_the_next_collection() throws Exception {
        handOut();
        files.down.add("s1");
        advance(HOUR.plusSeconds(1));
        assertThat(alerts()).containsExactly("courses.students-unread");
        files.down.clear();
        post(path + "/collections", Map.of());
        retry();
        assertThat(alerts()).isEmpty();
    }

    @Test
    void changes_after_the_deadline_get_a_remark() throws Exception {
        handOut();
        course.clock.advance(HOUR.multipliedBy(2));
        var late = new FileEntry(new HomePath("late.R"), FileEntry.Type.FILE, 0, course.clock.instant(), false);
        files.extraEntries.put("s1", List.of(new FileEntries.Item(late, InputStream.nullInputStream())));
        retry();
        assertThat(archive().get("summary.csv")).containsPattern(",complete,.*files changed after .*Z: 1");
    }

    @Test
    void a_handout_over_the_courses_quota_is_refused_and_leaves_nothing() throws Exception {
        files.full.add("course");
        assertThat(post(LIST, new AssignmentRequest("A", "week1", null, null)).status())
                .isEqualTo(409);
        assertThat(files.stored).containsOnlyKeys("lea/week1/task.R");
    }

    @Test
    void a_handout_that_a_failover_lost_is_sent_again() throws Exception {
        handOut();
        files.move("s1/", "n3/");
        course.relocate(STUDENT);
        assertThat(seenBy("lea").get("waiting")).hasSize(1);
        advance(HOUR);
        assertThat(seenBy("lea").get("waiting")).isEmpty();
        assertThat(archive()).containsKey("students/s1/task.R");
        assertThat(archive().get("summary.csv")).contains(",incomplete,", "sent again");
    }

    @Test
    void a_home_from_an_older_backup_gets_the_handout_again() throws Exception {
        handOut();
        post(path + "/deadline", new DeadlineRequest(course.clock.instant().plus(Duration.ofDays(7))));
        files.stored.remove("s1" + folder + "task.R");
        advance(Handouts.RECHECK_INTERVAL);
        retry();
        assertThat(files.stored.tailMap("s1")).as("what the student deleted").isEmpty();

        files.move("s1/", "lost/");
        advance(Handouts.RECHECK_INTERVAL);
        assertThat(files.stored).containsKey("s1" + folder + "task.R");
    }

    @Test
    void a_move_does_not_bring_back_what_the_student_deleted() throws Exception {
        handOut();
        files.stored.remove("s1" + folder + "task.R");
        course.relocate(STUDENT);
        retry();
        assertThat(seenBy("lea").get("waiting")).isEmpty();
        assertThat(files.stored.tailMap("s1")).isEmpty();
    }

    @Test
    void a_complete_move_repeats_no_handout_and_blames_no_failure_even_without_the_marker() throws Exception {
        course.unreturned.add(new Failovers.Failover(new NodeName("n3"), Instant.EPOCH));
        course.relocate(STUDENT);
        handOut();
        files.move("s1/", "deleted/");
        course.moveCompletely(STUDENT);
        assertThat(seenBy("lea").get("waiting")).isEmpty();
        advance(HOUR);
        assertThat(files.stored.tailMap("s1")).isEmpty();
        assertThat(archive().get("summary.csv")).doesNotContain("may be missing");
    }

    @Test
    void a_folders_name_does_not_prove_a_failover() throws Exception {
        handOut();
        files.put("s1/" + RETURNED + folder + "task.R", "solved");
        advance(HOUR);
        assertThat(archive().get("summary.csv")).contains(",complete,", "unknown origin");
    }

    @Test
    void work_that_a_failed_node_returned_is_collected_and_nothing_else() throws Exception {
        handOut();
        course.relocate(STUDENT);
        files.put("s1/" + RETURNED + folder + "task.R", "solved");
        files.put("s1/" + RETURNED + "/diary", "private");
        files.put("s1/" + RETURNED + " (2)" + folder + ".Rhistory", "hidden");
        advance(HOUR);
        assertThat(archive()).hasSize(3).containsEntry("recovered/s1/" + RETURNED + "/task.R", "solved");
        assertThat(archive().get("summary.csv"))
                .containsOnlyOnce("are in recovered/")
                .contains("recovered/s1/" + RETURNED + " (2)/.Rhistory");
        assertThat(seenBy("s1").findValuesAsText("afterFailover")).containsExactly("true");
    }

    @Test
    void only_a_failover_after_the_handout_makes_the_work_incomplete() throws Exception {
        course.unreturned.add(new Failovers.Failover(new NodeName("n3"), Instant.EPOCH));
        course.relocate(new UserId("s2"));
        handOut("s2");
        course.relocate(STUDENT);
        advance(HOUR);
        assertThat(archive().get("summary.csv"))
                .containsPattern("s1,.*,incomplete,.*saved on n3")
                .containsPattern("s2,.*,complete,");
    }

    @Test
    void the_staffs_copies_repair_the_storage_after_a_failover() throws Exception {
        handOut();
        advance(HOUR);
        Set<String> before = Set.copyOf(files.stored.keySet());
        files.move("course/", "n3/");
        course.relocate(STORAGE);
        retry();
        assertThat(files.stored.keySet()).containsAll(before);
    }

    @Test
    void a_restart_notices_an_archive_that_a_restored_backup_lacks() throws Exception {
        handOut();
        advance(HOUR);
        files.stored.remove(archives().getFirst());
        course.new TestGateway("n1", course.disk).runDueTasks();
        assertThat(archives()).hasSize(1);
    }

    @Test
    void a_lost_archive_has_no_receipts_until_its_node_returns() throws Exception {
        handOut();
        advance(HOUR);
        files.move("lea/", "aside/");
        Set<String> before = Set.copyOf(files.stored.keySet());
        files.move("course/", "n3/");
        course.relocate(STORAGE);
        retry();
        assertThat(alerts()).containsExactly("courses.archive-lost");
        assertThat(seenBy("s1").get("collections")).isEmpty();
        files.move("n3/", "course/" + RETURNED + "/");
        retry();
        assertThat(files.stored.keySet()).containsAll(before);
        assertThat(seenBy("s1").get("collections")).hasSize(1);
        assertThat(alerts()).isEmpty();
    }

    @Test
    void an_earlier_versions_archive_is_adopted_even_if_its_course_was_deleted() throws Exception {
        Assignment assignment = collectWithEarlierVersion();
        assertThat(downloadArchive()).isNotEmpty();
        course.first.store.change(assignment, (it, _) -> it.delete());
        course.isDeleted = true;
        assertThat(soleHolders()).containsExactly(LEA);
        retry();
        assertThat(archives()).hasSize(1);
        assertThat(soleHolders()).isEmpty();
    }

    @Test
    void an_earlier_versions_archive_is_found_after_a_hand_over() throws Exception {
        collectWithEarlierVersion();
        course.users.remove("lea");
        retry();
        assertThat(alerts()).containsExactly("courses.archive-unprotected");
        assertThat(unzip(download(FILES + "/content"))).containsKey("missing.txt");
        course.users.handOver("lea", "leo");
        files.move("lea/", "leo/" + RETURNED + "/");
        retry();
        assertThat(archives()).hasSize(1);
    }

    @Test
    void a_term_that_ended_before_the_upgrade_raises_no_alert() throws Exception {
        collectWithEarlierVersion();
        course.users.remove("lea");
        course.isDeleted = true;
        retry();
        assertThat(alerts()).isEmpty();
    }

    @Test
    void an_earlier_versions_handout_is_not_repeated_after_its_collection() throws Exception {
        collectWithEarlierVersion();
        course.relocate(STUDENT);
        retry();
        assertThat(files.stored.tailMap("s1")).isEmpty();
    }

    @Test
    void an_earlier_versions_handout_is_repeated_only_after_a_failover() throws Exception {
        collectWithEarlierVersion();
        post(path + "/deadline", new DeadlineRequest(course.clock.instant().plus(HOUR)));
        retry();
        assertThat(files.stored.tailMap("s1")).isEmpty();
        course.relocate(STUDENT);
        retry();
        assertThat(files.stored).containsKey("s1" + folder + "task.R");
    }

    @Test
    void an_administrator_fetches_and_deletes_the_files_long_after_the_course() throws Exception {
        handOut();
        advance(HOUR);
        course.isDeleted = true;
        advance(Duration.ofDays(500));
        assertThat(RestApiFixture.body(asAdmin("GET", CourseFileResources.LIST)).findValuesAsText("title"))
                .containsExactly("../Stats");
        assertThat(unzip(download(FILES + "/content"))).hasSize(2).containsValue("task");
        assertThat(api.sendWithCsrf(TestRequest.of("DELETE", FILES).as("lea")).status())
                .isEqualTo(403);
        assertThat(asAdmin("DELETE", FILES).status()).isEqualTo(204);
        assertThat(files.stored.headMap("lea")).isEmpty();
        assertThat(course.erased).containsExactly(course.homes.storageOf("stats"));
        assertThat(RestApiFixture.body(asAdmin("GET", CourseFileResources.LIST)).get("items"))
                .isEmpty();
    }

    @Test
    void a_download_of_the_course_has_no_cached_hashes() throws Exception {
        handOut();
        advance(HOUR);
        handOut();
        assertThat(files.stored.keySet()).anyMatch(it -> it.endsWith(AssignmentHashes.FILE_NAME));
        assertThat(unzip(download(FILES + "/content")).keySet()).noneMatch(it -> it.endsWith(".json"));
    }

    @Test
    void only_the_files_of_deleted_assignments_are_deleted_and_they_stay_deleted() throws Exception {
        handOut();
        String kept = folder.replace("Courses", "Teaching");
        handOut();
        advance(HOUR);
        assertThat(asAdmin("DELETE", FILES).status()).isEqualTo(409);
        asAdmin("DELETE", path);
        asAdmin("DELETE", FILES);
        course.relocate(STORAGE);
        retry();
        assertThat(archives()).singleElement().asString().contains(kept);
        assertThat(course.erased).isEmpty();
    }

    @Test
    void many_equal_deadlines_are_met_without_waiting_for_the_next_check() throws Exception {
        for (int i = 0; i < 20; i++) handOut();
        advance(HOUR);
        assertThat(archives()).hasSize(20);
    }

    @Test
    void a_deleted_course_is_not_collected() throws Exception {
        handOut();
        course.isDeleted = true;
        advance(HOUR);
        assertThat(archives()).isEmpty();
    }

    @Test
    void merging_obeys_the_laws() {
        MergeLaws.check(
                StoredFile.unknown(Instant.EPOCH),
                StoredFile::merged,
                (it, writer, random) -> it.merged(
                        switch (random.nextInt(4)) {
                            case 0 -> it.erase();
                            case 1 -> it.heldBy(AssignmentFixture.account("u" + random.nextInt(3)));
                            case 2 -> it.storedIn(new HomeVersion(random.nextInt(3), writer));
                            default -> it.withProblem(new StoredFile.Problem(writer, random.nextBoolean()), writer);
                        }));
        MergeLaws.check(
                new StoredCourse("", null),
                StoredCourse::merged,
                (it, writer, random) ->
                        it.merged(new StoredCourse(writer, new HomeVersion(random.nextInt(3), writer))));
        MergeLaws.check(
                new Delivery(Instant.EPOCH, new HomeVersion(2, ""), HomeVersion.NONE, false),
                Delivery::merged,
                (it, writer, random) -> {
                    HomeVersion version = new HomeVersion(random.nextInt(3), writer);
                    return it.merged(new Delivery(Instant.EPOCH, version, version, random.nextBoolean()));
                });
    }
}
