package org.carrel.feature.quotas.term;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.carrel.api.CourseGroupInfo;
import org.junit.jupiter.api.Test;

class CourseNamesTest {
    private final CourseNames names = new CourseNames(List.of(
            new CourseGroupInfo("course-1", "Statistics 101"),
            new CourseGroupInfo("course-2", "staff"),
            new CourseGroupInfo("course-3", "Twin course"),
            new CourseGroupInfo("course-4", "Twin course")));

    @Test
    void a_course_is_found_by_its_name_but_cannot_take_the_place_of_a_group() throws Exception {
        assertThat(names.groupOf("Statistics 101")).isEqualTo("course-1");
        assertThat(names.groupOf("staff")).isEqualTo("staff");
        assertThat(names.groupOf("course:staff")).isEqualTo("course-2");
    }

    @Test
    void an_ambiguous_or_unknown_name_is_refused() {
        assertThatThrownBy(() -> names.groupOf("Twin course")).hasMessageContaining("course-3, course-4");
        assertThatThrownBy(() -> names.groupOf("course:typo")).hasMessageContaining("not a group name");
    }
}
