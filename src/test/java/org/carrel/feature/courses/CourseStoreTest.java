package org.carrel.feature.courses;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.carrel.support.CourseFixture.course;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.app.AppId;
import org.carrel.feature.courses.model.Course;
import org.carrel.feature.courses.model.CourseRecord;
import org.carrel.support.MemoryDisk;
import org.carrel.support.MergeLaws;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.Test;

class CourseStoreTest {
    private static final Course STATISTICS = course("Statistik für Anfänger", "quiz", 60, Duration.ZERO);
    private static final Course BIOLOGY = course("Biology", "quiz", 20, Duration.ZERO);

    private final Node one = new Node(new MemoryDisk());
    private final Node other = new Node(new MemoryDisk());

    private static final class Node {
        final MemoryDisk disk;
        final ReplicatedStore store;
        final CourseStore courses;

        Node(MemoryDisk disk) {
            this.disk = disk;
            store = Stores.on(disk, new TestClock());
            try {
                courses = new CourseStore(store.map(CourseStore.TYPE));
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
        }
    }

    private void exchange() {
        Stores.exchange(one.store, other.store);
    }

    private static Course changed(String id, String title, int people) {
        return new Course(id, title, List.of(), STATISTICS.apps(), people, STATISTICS.schedule(), true, 100);
    }

    @Test
    void courses_created_on_partitioned_nodes_survive_merging_and_a_restart() throws Exception {
        one.courses.put(STATISTICS);
        other.courses.put(BIOLOGY);
        exchange();
        assertThat(new Node(one.disk).courses.all())
                .containsExactlyInAnyOrder(STATISTICS, BIOLOGY)
                .isEqualTo(other.courses.all());
    }

    @Test
    void concurrent_changes_to_different_fields_are_both_kept() throws Exception {
        one.courses.put(changed("c", "Old", 10));
        exchange();
        one.courses.put(changed("c", "New", 10));
        other.courses.put(changed("c", "Old", 20));
        exchange();
        assertThat(one.courses.all()).containsExactly(changed("c", "New", 20));
    }

    @Test
    void a_deletion_wins_over_later_concurrent_changes_and_works_on_a_full_disk() throws Exception {
        one.courses.put(STATISTICS);
        exchange();
        one.disk.setFull(true);
        one.courses.delete(STATISTICS);
        for (int people = 1; people < 5; people++) other.courses.put(changed(STATISTICS.id(), "Changed", people));
        exchange();
        assertThat(other.courses.all()).isEmpty();
        assertThat(one.courses.all()).isEmpty();
    }

    @Test
    void concurrent_removals_of_different_apps_are_both_kept() throws Exception {
        one.courses.put(withApps("a", "b", "c"));
        exchange();
        one.courses.put(withApps("a", "b"));
        other.courses.put(withApps("a", "c"));
        exchange();
        assertThat(one.courses.all()).containsExactly(withApps("a"));

        one.courses.put(withApps("a", "c"));
        exchange();
        assertThat(other.courses.all()).containsExactly(withApps("a", "c"));
    }

    private static Course withApps(String... apps) {
        return new Course(
                "c",
                "Course",
                List.of(),
                Stream.of(apps).map(AppId::new).toList(),
                1,
                STATISTICS.schedule(),
                true,
                100);
    }

    @Test
    void merging_obeys_the_laws() {
        MergeLaws.check(
                CourseRecord.EMPTY,
                CourseRecord::merged,
                (record, by, random) -> random.nextInt(20) == 0
                        ? record.delete(by)
                        : record.set(changed("c", "T" + random.nextInt(3), 1 + random.nextInt(3)), Instant.EPOCH, by));
    }

    @Test
    void an_agent_cannot_plan_a_course() throws Exception {
        other.courses.put(BIOLOGY);
        Stores.send(other.store, false, one.store, true);
        assertThat(one.courses.all()).isEmpty();
    }

    @Test
    void a_damaged_file_is_repaired_by_another_node() throws Exception {
        one.disk.append(CourseStore.TYPE.name(), List.of("[{\"id\":"));
        Node restarted = new Node(one.disk);
        other.courses.put(BIOLOGY);
        Stores.exchange(restarted.store, other.store);
        assertThat(restarted.courses.all()).containsExactly(BIOLOGY);
    }

    @Test
    void a_course_that_cannot_be_saved_is_refused_with_the_next_step() {
        one.disk.setFull(true);
        assertThatThrownBy(() -> one.courses.put(BIOLOGY)).hasMessageContaining("try again after");
        assertThat(one.courses.all()).isEmpty();
    }

    @Test
    void rejects_too_many_courses_and_suggests_the_next_step() throws Exception {
        for (int i = 0; i < CourseStore.MAX_COURSES; i++) one.courses.put(changed("c" + i, "Course", 1));
        assertThatThrownBy(() -> one.courses.put(STATISTICS)).hasMessageContaining("delete a course that has ended");
        assertThat(one.store.activeAlerts()).singleElement().asString().contains("planned-courses");
    }
}
