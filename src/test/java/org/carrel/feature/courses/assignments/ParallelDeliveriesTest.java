package org.carrel.feature.courses.assignments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.carrel.domain.access.CourseRole;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.courses.api.CourseMember;
import org.junit.jupiter.api.Test;

class ParallelDeliveriesTest {
    private static final int LIMIT = ParallelDeliveries.MAX_PER_COURSE;
    private static final List<CourseMember> STUDENTS = IntStream.rangeClosed(1, 9)
            .mapToObj(i -> "s" + i)
            .map(name -> new CourseMember(AssignmentFixture.account(name), new UserId(name), "", CourseRole.STUDENT))
            .toList();

    private final ParallelDeliveries deliveries = new ParallelDeliveries(_ -> Set.of(new UserId("s9")));
    private final List<AccountId> served = new CopyOnWriteArrayList<>();

    @Test
    void deliveries_overlap_within_the_limit_and_start_with_the_students_who_are_working() throws Exception {
        CountDownLatch overlapping = new CountDownLatch(LIMIT);
        AtomicInteger running = new AtomicInteger();
        deliveries.forEach("stats", STUDENTS, student -> {
            assertThat(running.incrementAndGet()).isLessThanOrEqualTo(LIMIT);
            served.add(student);
            overlapping.countDown();
            assertThat(overlapping.await(10, TimeUnit.SECONDS)).isTrue();
            running.decrementAndGet();
        });
        assertThat(served).hasSameSizeAs(STUDENTS).doesNotHaveDuplicates();
        assertThat(served.subList(0, LIMIT)).contains(AssignmentFixture.account("s9"));
    }

    @Test
    void a_failure_is_thrown_after_the_other_students_were_served() {
        assertThatIOException()
                .isThrownBy(() -> deliveries.forEach("stats", STUDENTS, student -> {
                    served.add(student);
                    throw new IOException("refused");
                }));
        assertThat(served).hasSameSizeAs(STUDENTS);
    }
}
