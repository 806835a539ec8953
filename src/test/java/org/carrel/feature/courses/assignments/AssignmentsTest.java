package org.carrel.feature.courses.assignments;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.zip.ZipInputStream;
import org.carrel.base.file.ZipWriter;
import org.carrel.domain.access.CourseRole;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.files.api.FileEntries;
import org.carrel.feature.files.api.HomePath;
import org.carrel.feature.files.service.FilesFixture;
import org.carrel.support.MemoryDisk;
import org.carrel.support.MergeLaws;
import org.carrel.support.Stores;
import org.carrel.support.TestRequest;
import org.carrel.web.rest.Route;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AssignmentsTest extends AssignmentSteps {
    private static FileEntries.Item file(String name, long bytes) {
        return new FileEntries.Item(MemoryHomes.entry(name, bytes), InputStream.nullInputStream());
    }

    @Test
    void every_assignment_gets_a_new_folder_whatever_its_name() throws Exception {
        handOut();
        String earlier = folder;
        handOut();
        assertThat(folder).matches("/Courses/Stats/Übung-1-[0-9a-f]{8}/").isNotEqualTo(earlier);
    }

    @Test
    void a_handout_that_does_not_arrive_whole_is_reported() throws Exception {
        files.put("lea/week1/data/a.csv", "rows");
        files.down.add("s2");
        handOut("s2");
        files.put("s2" + folder + "data", "a file");
        files.down.clear();
        advance(RetrySchedule.MAX_DELAY);
        assertThat(seenBy("lea").at("/waiting/0/problem").asText()).contains("could not copy data/a.csv");
    }

    @Test
    void late_and_unreachable_students_get_the_original_handout_and_others_do_not_get_it_again() throws Exception {
        files.put("lea/week1/.Renviron", "hidden");
        files.down.add("s2");
        handOut("s2");
        assertThat(seenBy("lea").at("/waiting/0/problem").asText()).isEqualTo("the node is down");
        assertThat(files.stored.remove("s1" + folder + "task.R")).isNotNull();
        files.put("lea/week1/solution.R", "42");
        files.down.clear();
        course.roles.put("s3", CourseRole.STUDENT);
        advance(RetrySchedule.MAX_DELAY);
        assertThat(files.stored.tailMap("s")).containsOnlyKeys("s2" + folder + "task.R", "s3" + folder + "task.R");
    }

    @Test
    void only_the_visible_files_of_current_students_are_collected() throws Exception {
        handOut("s2");
        course.roles.remove("s2");
        for (String name : List.of("/private", folder + ".Rhistory", folder + "a/.git/config", folder + "a/ö\n.R"))
            files.put("s1" + name, "text");
        advance(HOUR);
        assertThat(archive()).containsOnlyKeys("summary.csv", "students/s1/task.R", "students/s1/a/ö\n.R");
        assertThat(archive().get("summary.csv"))
                .contains("s1,'=Name,complete,2,8,")
                .contains("\".Rhistory; a/.git\"");
    }

    @Test
    void huge_broken_and_missing_folders_do_not_affect_other_students() throws Exception {
        handOut("big", "broken", "down", "gone", "many", "replica", "sparse");
        FileEntries.Item unreadable = file("cut", 10);
        unreadable.content().close();
        files.extraEntries.putAll(Map.of(
                "big",
                List.of(file("data", 300L << 20)),
                "sparse",
                List.of(file("data", Long.MAX_VALUE)),
                "broken",
                List.of(unreadable),
                "many",
                IntStream.range(0, 2500).mapToObj(i -> file("f" + i, 0)).toList()));
        files.down.add("down");
        files.moving.add("s1");
        // The first folder is not opened early, so a later pass must read it.
        course.active.add(new UserId("s1"));
        files.stored.remove("gone" + folder + "task.R");
        files.replicas.put("replica", course.clock.instant());
        advance(HOUR);
        assertThat(archive()).containsKeys("students/s1/task.R", "students/big/task.R", "students/replica/task.R");
        assertThat(archive().get("summary.csv").replace("'=Name,", ""))
                .contains(
                        "big,incomplete,1,",
                        "over the limit: data",
                        "broken,incomplete",
                        "down,failed",
                        "gone,missing",
                        "many,incomplete,2000,",
                        "sparse,incomplete,0",
                        "s1,complete")
                .containsPattern("replica,complete,.*,3600,");
    }

    @Test
    void students_see_only_their_own_receipt_even_after_the_assignment_is_deleted() throws Exception {
        handOut("s2");
        advance(HOUR);
        api.sendWithCsrf(TestRequest.of("DELETE", path).as("lea"));
        assertThat(seenBy("lea").isMissingNode()).isTrue();
        assertThat(seenBy("s1").findValuesAsText("user")).containsExactly("s1");
        assertThat(seenBy("s1").findValue("names").toString()).contains("task.R");
    }

    @Test
    void a_deleted_assignment_is_not_collected() throws Exception {
        handOut();
        api.sendWithCsrf(TestRequest.of("DELETE", path).as("lea"));
        advance(HOUR);
        assertThat(archives()).isEmpty();
    }

    @Test
    void only_the_staff_can_change_or_download_an_assignment() throws Exception {
        for (Route route : course.first.assignments.routes) {
            if (route.id().equals("listDeadlines")) continue;
            assertThat(api.send(course.sampleRequest(route).orElseThrow().as("ben"))
                            .status())
                    .as(route.id())
                    .isEqualTo(404);
            assertThat(api.send(course.sampleRequest(route).orElseThrow().as("s1"))
                            .status())
                    .as(route.id())
                    .isEqualTo(route.id().equals("listAssignments") ? 200 : 404);
        }
    }

    @Test
    void an_assignment_is_not_reachable_through_another_course() throws Exception {
        handOut();
        assertThat(post(path.replace("stats", "other") + "/collections", Map.of())
                        .status())
                .isEqualTo(404);
    }

    @Test
    void a_former_staff_member_neither_changes_the_handout_nor_receives_work() throws Exception {
        handOut();
        files.put("lea" + folder.replace("Courses", "Teaching") + "handout/added.R", "added");
        course.roles.remove("lea");
        course.roles.putAll(Map.of("leo", CourseRole.LECTURER, "s2", CourseRole.STUDENT));
        advance(HOUR);
        assertThat(archivesOf("leo")).hasSize(1);
        assertThat(archivesOf("lea")).isEmpty();
        assertThat(files.stored.tailMap("s2")).containsOnlyKeys("s2" + folder + "task.R");
    }

    @Test
    void a_postponed_deadline_is_collected_after_a_restart() throws Exception {
        handOut();
        post(path + "/deadline", new DeadlineRequest(course.clock.instant().plus(HOUR.multipliedBy(2))));
        advance(HOUR);
        assertThat(archives()).isEmpty();
        course.clock.advance(HOUR);
        course.new TestGateway("n1", course.disk).runDueTasks();
        assertThat(archives()).hasSize(1);
    }

    @Test
    void another_gateway_takes_over_and_the_first_does_not_collect_again() throws Exception {
        handOut();
        var second = course.new TestGateway("n2", new MemoryDisk());
        Stores.exchange(course.first.replicated, second.replicated);
        course.clock.advance(HOUR);
        second.runDueTasks();
        assertThat(archives()).isEmpty();
        course.unreachable.add("n1");
        second.runDueTasks();
        files.put("s1" + folder + "task.R", "too late");
        advance(HOUR);
        assertThat(archive()).containsEntry("students/s1/task.R", "task");
        assertThat(seenBy("lea").at("/collections/0").has("finished")).isTrue();
    }

    @Test
    void a_collection_waits_for_a_home_and_a_second_request_adds_nothing() throws Exception {
        handOut();
        files.down.addAll(List.of("lea", "course"));
        for (int i = 0; i < 2; i++) {
            post(path + "/collections", Map.of());
            advance(Duration.ofSeconds(2));
        }
        assertThat(seenBy("lea").findValuesAsText("problem"))
                .singleElement()
                .asString()
                .contains("the node is down");
        files.down.clear();
        advance(RetrySchedule.MAX_DELAY);
        assertThat(archives()).hasSize(1);
    }

    @Test
    void the_number_of_collections_is_limited() throws Exception {
        handOut();
        for (int i = 1; i < Assignment.MAX_COLLECTIONS; i++) {
            post(path + "/collections", Map.of());
            advance(Duration.ofSeconds(1));
        }
        assertThat(post(path + "/collections", Map.of()).status()).isEqualTo(409);
        assertThat(post(
                                path + "/deadline",
                                new DeadlineRequest(course.clock.instant().plus(HOUR)))
                        .status())
                .isEqualTo(200);
        advance(HOUR);
        assertThat(archives()).hasSize(Assignment.MAX_COLLECTIONS);
    }

    @Test
    void an_invalid_handout_is_rejected_before_anything_is_copied() throws Exception {
        files.put("lea/Teaching/marks", "A");
        for (Object request : List.of(
                Map.of(),
                new AssignmentRequest("a\nb", "week1", null, null),
                new AssignmentRequest("a", "/", null, null),
                new AssignmentRequest("a", "Teaching", null, null),
                new AssignmentRequest("a", "typo", null, null),
                new AssignmentRequest("a", "../s1", null, null),
                new AssignmentRequest("a", "week1", Instant.EPOCH, null)))
            assertThat(post(LIST, request).status()).as(request.toString()).isEqualTo(400);
        files.extraEntries.put("lea", List.of(file("data", 101L << 20)));
        assertThat(post(LIST, new AssignmentRequest("a", "week1", null, null)).status())
                .isEqualTo(400);
        assertThat(files.stored).hasSize(2);
    }

    @Test
    void a_folder_that_only_the_replica_lacks_is_not_reported_as_missing() throws Exception {
        handOut();
        files.stored.remove("s1" + folder + "task.R");
        files.replicas.put("s1", Instant.EPOCH);
        advance(HOUR);
        assertThat(archive().get("summary.csv")).contains("failed", "the node is down");
    }

    @Test
    void a_home_that_stays_unavailable_is_read_from_its_replica() throws Exception {
        handOut();
        files.unmounted.add("s1");
        files.replicas.put("s1", Instant.EPOCH);

        assertThat(collectFirstStudent(false).wasUnavailable()).isTrue();
        StudentFolder last = collectFirstStudent(true);
        assertThat(last.receipt().replicaTime()).isEqualTo(Instant.EPOCH);
        assertThat(last.receipt().files()).isEqualTo(1);

        files.replicas.clear();
        assertThat(collectFirstStudent(true).summaryLine(null)).contains("failed", "not mounted");
    }

    private StudentFolder collectFirstStudent(boolean isLastAttempt) throws IOException {
        HomePath path = new HomePath(folder.substring(1, folder.length() - 1));
        var request = new StudentFolder.Request(path, Instant.EPOCH, 10, HOUR, isLastAttempt);
        var work = new StudentFolder(course.students("stats").getFirst(), course.homes, request, Instant.EPOCH);
        work.addTo(new ZipWriter(OutputStream.nullOutputStream()));
        return work;
    }

    @Test
    void a_gateway_with_a_full_disk_still_collects() throws Exception {
        handOut();
        course.disk.setFull(true);
        advance(HOUR);
        assertThat(archives()).hasSize(1);
    }

    @Test
    void a_home_that_stops_responding_is_abandoned() throws Exception {
        try (var stalled = new PipedInputStream(new PipedOutputStream());
                var zip = new ZipWriter(OutputStream.nullOutputStream())) {
            files.extraEntries.put("s1", List.of(new FileEntries.Item(MemoryHomes.entry("slow", 1), stalled)));
            var request =
                    new StudentFolder.Request(new HomePath("work"), Instant.EPOCH, 10, Duration.ofMillis(200), false);
            var work = new StudentFolder(course.students("stats").getFirst(), course.homes, request, Instant.EPOCH);
            work.addTo(zip);
            assertThat(work.summaryLine(null)).containsAnyOf("interrupted in slow", "too slowly");
        }
    }

    @Test
    void a_repeated_handout_keeps_the_students_changes_on_a_real_disk(@TempDir Path directory) throws Exception {
        try (FilesFixture real = new FilesFixture(directory)) {
            var definition =
                    Assignment.Definition.of("1", "stats", "Stats", "A", real.account("lea"), course.clock.instant());
            Path source = Files.createDirectory(real.home("lea").resolve("week1"));
            for (String name : List.of("a.R", "b.R")) Files.writeString(source.resolve(name), "task");
            Files.createSymbolicLink(source.resolve("link"), Path.of("a.R"));
            Path target = Files.createDirectories(
                    real.home("s1").resolve(definition.studentFolder().value()));
            Files.writeString(target.resolve("a.R"), "answer");
            AssignmentStore store = course.first.store;
            var storage = new CourseStorage(
                    store,
                    course,
                    new HomeInspector(real.files(), real.users, () -> HomeLocations.EMPTY, (_, _) -> List.of()));
            var baselines = new BaselineReader(storage);
            var guard = new DisclosureGuard(storage, new PersonalFiles(storage, baselines));
            new StaffFolders(storage, new CourseFileSync(storage, course.clock), baselines, guard, course.clock)
                    .saveHandout(definition, "~/week1/", null);
            new Handouts(storage, new ParallelDeliveries(_ -> Set.of()), () -> false, () -> false, course.clock)
                    .run(store.change(Assignment.of(definition, null, new NodeName("n1")), (it, _) -> it));
            assertThat(target.toFile().list()).containsExactlyInAnyOrder("a.R", "b.R");
            assertThat(target.resolve("a.R")).hasContent("answer");
        }
    }

    @Test
    void a_student_who_leaves_during_a_collection_is_not_read() throws Exception {
        handOut("s2");
        InputStream leaving = new InputStream() {
            @Override
            public int read() {
                course.roles.remove("s2");
                return -1;
            }
        };
        files.extraEntries.put("s1", List.of(new FileEntries.Item(MemoryHomes.entry("a", 0), leaving)));
        advance(HOUR);
        assertThat(archive()).containsKey("students/s1/task.R").doesNotContainKey("students/s2/task.R");
    }

    @Test
    void students_who_are_working_are_collected_first_and_the_summary_stays_sorted() throws Exception {
        handOut("s2", "s3");
        course.active.add(new UserId("s3"));
        advance(HOUR);
        byte[] bytes = Objects.requireNonNull(files.stored.get(archives().getFirst()));
        try (var zip = new ZipInputStream(new ByteArrayInputStream(bytes))) {
            assertThat(zip.getNextEntry().getName()).isEqualTo("students/s3/");
        }
        assertThat(archive().get("summary.csv")).containsSubsequence("\ns1,", "\ns2,", "\ns3,");
    }

    @Test
    void the_staff_does_not_learn_about_sessions_of_other_apps() throws Exception {
        handOut();
        course.active.add(new UserId("s1"));
        assertThat(get("lea", path + "/students").findValuesAsText("user")).containsExactly("s1");
        assertThat(get("lea", path + "/students").findValuesAsText("active")).isEmpty();
    }

    @Test
    void merging_obeys_the_laws() {
        AccountId lea = AssignmentFixture.account("lea");
        var definition = Assignment.Definition.of("1", "c", "C", "A", lea, Instant.EPOCH);
        MergeLaws.check(
                Assignment.of(definition, null, new NodeName("n1")), Assignment::merged, (it, writer, random) -> {
                    Instant time = Instant.ofEpochSecond(random.nextInt(2));
                    return switch (random.nextInt(6)) {
                        case 0 -> it.delete();
                        case 1 -> it.withGateway(new NodeName(writer), writer);
                        case 2 -> it.withDeadline(new Assignment.Deadline(time, lea), time, writer);
                        default ->
                            it.withCollection(
                                    new WorkCollection(time, lea, random.nextBoolean() ? time : null, writer), writer);
                    };
                });
        MergeLaws.check(
                StudentWork.empty(Instant.EPOCH), StudentWork::merged, (it, writer, random) -> switch (random.nextInt(
                        4)) {
                    case 0 -> it.withHandout();
                    case 1 -> it.withProblem(writer, writer);
                    default ->
                        it.withReceipt(
                                WorkCollection.pending(Instant.EPOCH, lea),
                                new WorkReceipt(
                                        Instant.EPOCH,
                                        WorkReceipt.COMPLETE,
                                        null,
                                        random.nextInt(3),
                                        0,
                                        List.of(),
                                        null),
                                writer);
                });
    }
}
