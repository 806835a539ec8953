package org.carrel.course;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.carrel.support.CourseHouse.course;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.IntStream;
import org.carrel.api.CourseRequest;
import org.carrel.domain.course.Course;
import org.carrel.port.SharedCourses;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CourseBookTest {
    private static final Course STATISTICS = course("Statistik für Anfänger", "quiz", 60, Duration.ZERO);
    private static final Course BIOLOGY = course("Biology", "quiz", 20, Duration.ZERO);

    @TempDir
    Path directory;

    private CourseBook open(String node) {
        return CourseBook.open(directory.resolve(node), new TestClock());
    }

    private static void meet(CourseBook one, CourseBook other) throws Exception {
        one.learn(other.after("", Duration.ZERO).revisions());
        other.learn(one.after("", Duration.ZERO).revisions());
    }

    @Test
    void what_two_nodes_planned_apart_both_keep() throws Exception {
        open("n1").put(STATISTICS);
        open("n2").put(BIOLOGY);
        meet(open("n1"), open("n2"));
        assertThat(open("n1").all())
                .containsExactlyInAnyOrder(STATISTICS, BIOLOGY)
                .isEqualTo(open("n2").all());
    }

    @Test
    void a_node_that_was_off_brings_no_deleted_course_back() throws Exception {
        open("n1").put(STATISTICS);
        meet(open("n1"), open("n2"));
        CourseBook.open(directory.resolve("n1"), () -> Instant.EPOCH).delete(STATISTICS);
        meet(open("n1"), open("n2"));
        assertThat(open("n2").all()).isEmpty();
    }

    @Test
    void what_is_known_is_no_news() throws Exception {
        CourseBook book = open("n1");
        book.put(STATISTICS);
        String version = book.after("", Duration.ZERO).version();
        meet(book, open("n2"));
        assertThat(book.after(version, Duration.ZERO).revisions()).isEmpty();
    }

    @Test
    void a_damaged_file_is_mended_by_another_node() throws Exception {
        Files.writeString(directory.resolve("n1"), "[{\"id\":");
        open("n2").put(BIOLOGY);
        meet(open("n1"), open("n2"));
        assertThat(open("n1").all()).containsExactly(BIOLOGY);
    }

    @Test
    void what_cannot_be_written_down_is_refused_with_the_next_step() throws IOException {
        Files.createFile(directory.resolve("file"));
        CourseBook book = open("file/courses");
        assertThatThrownBy(() -> book.put(BIOLOGY)).hasMessageContaining("try again after");
        assertThat(book.all()).isEmpty();
    }

    @Test
    void too_many_are_refused_with_the_next_step() throws IOException {
        CourseBook book = open("n1");
        book.learn(IntStream.range(0, CourseBook.MOST)
                .mapToObj(i -> new SharedCourses.Revision("c" + i, i, CourseRequest.of(BIOLOGY)))
                .toList());
        assertThatThrownBy(() -> book.put(STATISTICS)).hasMessageContaining("delete a course that has ended");
    }
}
