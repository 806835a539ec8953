package org.carrel.feature.courses;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.carrel.base.json.Json;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.machine.NodeId;
import org.carrel.feature.courses.LegacyCourses.Revision;
import org.carrel.feature.courses.model.Course;
import org.carrel.feature.courses.model.CourseRecord;
import org.carrel.peer.legacy.LegacyCall;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LegacyCoursesTest {
    private static final long STAMP = 1795341600000L;
    private static final NodeId NODE = new NodeId("0000000000000001");
    private static final CourseRequest PLAN = new CourseRequest(
            "Statistics", List.of(), List.of("quiz"), 60, "2100-03-08T09:00", "Europe/Paris", 90, 2, true, 100, null);
    private static final Course COURSE = PLAN.course("c");

    private final ReplicatedStore store = Stores.inMemory(new TestClock());
    private ReplicatedMap<CourseRecord> records;
    private CourseStore courses;
    private LegacyCourses legacy;

    @TempDir
    Path state;

    @BeforeEach
    void upgrade() throws IOException {
        records = store.map(CourseStore.TYPE);
        courses = new CourseStore(records);
        legacy = new LegacyCourses(store, records);
        Files.writeString(
                Files.createDirectories(state.resolve("portal")).resolve("courses"),
                "[{\"id\":\"c\",\"at\":%d,\"plan\":%s},{\"id\":\"gone\",\"at\":7}]".formatted(STAMP, Json.text(PLAN)));
        legacy.importFiles(state);
    }

    private List<Revision> exported() throws InterruptedException {
        return legacy.handle(new LegacyCall.Caller(NODE, true, NODE), new LegacyCourses.Request(""))
                .edition()
                .revisions();
    }

    @Test
    void imports_stored_courses_completely_and_exports_them_unchanged() throws Exception {
        assertThat(courses.all()).containsExactly(COURSE);
        assertThat(exported()).containsExactlyInAnyOrder(new Revision("c", STAMP, PLAN), new Revision("gone", 7, null));
    }

    @Test
    void changes_replicate_in_both_directions_and_an_echo_changes_nothing() throws Exception {
        courses.put(COURSE.reserving(60));
        assertThat(exported()).contains(new Revision("c", STAMP + 1, CourseRequest.of(COURSE.reserving(60))));

        long version = records.version();
        legacy.receive(exported());
        legacy.importFiles(state);
        assertThat(records.version()).isEqualTo(version);

        legacy.receive(List.of(new Revision("c", STAMP + 2, PLAN)));
        assertThat(courses.all()).containsExactly(COURSE);
    }

    @Test
    void a_later_change_on_an_old_node_does_not_bring_a_deleted_course_back() throws Exception {
        courses.delete(COURSE);
        legacy.receive(List.of(new Revision("c", STAMP + 5000, PLAN)));
        assertThat(courses.all()).isEmpty();
        assertThat(exported()).contains(new Revision("c", STAMP + 5001, null));
    }

    @Test
    void a_deletion_on_an_old_node_applies_however_old_its_stamp_is() {
        legacy.receive(List.of(new Revision("c", 1, null)));
        assertThat(courses.all()).isEmpty();
    }
}
