package org.carrel.feature.courses.teaching;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.Alert;
import org.carrel.domain.access.CourseRole;
import org.carrel.domain.user.UserId;
import org.carrel.support.Stores;
import org.junit.jupiter.api.Test;

class EnrollmentStoreTest {
    private static final String COURSE = "stats";

    private final EnrollmentStore store = new EnrollmentStore(Stores.map(EnrollmentStore.TYPE), Accounts.BY_NAME);

    @Test
    void a_nearly_full_course_warns_until_it_is_deleted_or_a_member_leaves() throws IOException {
        for (int i = 0; i < EnrollmentStore.MAX_MEMBERS / 5 * 4; i++)
            store.update(store.of(COURSE, new UserId("s" + i)), (it, by) -> it.offer(CourseRole.STUDENT, "", by));
        assertThat(store.sizeWarnings(List.of(COURSE, "empty")))
                .extracting(Alert::subject)
                .containsExactly("course-members/stats");
        assertThat(store.sizeWarnings(List.of())).isEmpty();

        store.end(store.of(COURSE, new UserId("s0")));
        assertThat(store.sizeWarnings(List.of(COURSE))).isEmpty();
    }
}
