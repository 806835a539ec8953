package org.carrel.feature.courses;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.support.CourseFixture.course;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.cluster.History;
import org.carrel.domain.app.AppId;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.End;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.session.PageError;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.session.Sleep;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.courses.model.Course;
import org.carrel.feature.usage.api.ResourceConsumption;
import org.carrel.feature.usage.api.UsageCategory;
import org.carrel.feature.usage.api.UsageReports;
import org.carrel.feature.usage.model.UsageAggregator;
import org.carrel.feature.usage.model.UsagePeriod;
import org.carrel.support.CourseFixture;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.junit.jupiter.api.Test;

class CourseAttendanceTest {
    private static final Course COURSE = course("Statistics", "faithful", 300, Duration.ZERO);
    private static final End FAULT = new End.Exited(1, List.of("there is no package called xyz"));

    private final FakeAgent agent = FakeAgent.withApps();
    private final CourseFixture fixture = new CourseFixture(agent);
    /// The ended sessions, most recently ended first.
    private final List<Session> past = new ArrayList<>();

    private final List<UsagePeriod> ledger = new ArrayList<>();

    private void addPeriod(String user, int fromSecond, int untilSecond, UsageCategory use) {
        ledger.add(new UsagePeriod(
                new UsagePeriod.Subject(user, false),
                FakeAgent.NOW.plusSeconds(fromSecond),
                FakeAgent.NOW.plusSeconds(untilSecond),
                use,
                new UserId(user),
                Set.of(),
                new AppId("faithful"),
                "n1",
                "process",
                ResourceConsumption.NOTHING));
    }

    private void addEndedSession(String user, int fromSecond, int untilSecond, End end) {
        SessionId id = SessionId.of(ByteBuffer.allocate(10).putInt(past.size()).array());
        past.addFirst(new Session(
                id,
                new SessionKey(new UserId(user), new AppId("faithful"), "default"),
                new KindId("shiny"),
                Resources.NONE,
                FakeAgent.NODE,
                FakeAgent.NOW.plusSeconds(fromSecond),
                new SessionState.Ended(end, FakeAgent.NOW.plusSeconds(untilSecond))));
    }

    private CourseAttendance attendance() throws InterruptedException {
        FakeNode node = new FakeNode() {
            @Override
            public List<Session> history(HistoryQuery query) {
                return past.stream().filter(query::matches).limit(query.limit()).toList();
            }
        };
        return CourseAttendance.of(
                COURSE,
                COURSE.schedule().currentOrNext(FakeAgent.NOW).orElseThrow(),
                fixture.courses,
                new History(agent, _ -> node),
                query -> {
                    UsageAggregator aggregator = new UsageAggregator(query);
                    ledger.forEach(aggregator::add);
                    return new UsageReports.Report(aggregator.lines(), Set.of());
                });
    }

    @Test
    void counts_only_members_sessions_and_failures_during_the_meeting() throws InterruptedException {
        fixture.addStudents(4);
        addEndedSession("s0", -100, -10, FAULT);
        addEndedSession("ada", 10, 20, FAULT);
        addEndedSession("s1", 10, 20, FAULT);
        addEndedSession("s2", -100, 9000, FAULT);
        addEndedSession("s3", 4000, 9000, FAULT);
        assertThat(attendance().absent()).extracting(Owner::value).containsExactly("s0", "s3");
        assertThat(attendance().failedSessions(_ -> Optional.empty()))
                .extracting(it -> it.owner().value())
                .containsExactly("s1");
        Instant start = attendance().meeting().from();
        assertThat(attendance().failedSessions(_ -> Optional.of(new PageError(start, start, "boom", 1))))
                .hasSize(2);
        Instant before = start.minusSeconds(1);
        assertThat(attendance().failedSessions(_ -> Optional.of(new PageError(before, before, "boom", 1))))
                .hasSize(1);
    }

    @Test
    void a_session_that_slept_through_the_meeting_is_no_attendance() throws InterruptedException {
        fixture.addStudents(4);
        for (int i = 0; i < 4; i++) addEndedSession("s" + i, -9000, 9000, new End.Stopped("ada"));
        addPeriod("s0", -8000, 8000, UsageCategory.ASLEEP);
        addPeriod("s0", 8000, 9000, UsageCategory.USED);
        addPeriod("s1", -8000, 60, UsageCategory.ASLEEP);
        addPeriod("s1", 60, 9000, UsageCategory.USED);
        past.addFirst(past.removeFirst().withSleep(Optional.of(Sleep.startingAt(FakeAgent.NOW.minusSeconds(1)))));
        assertThat(attendance().absent()).extracting(Owner::value).containsExactly("s0", "s3");
    }

    @Test
    void a_course_may_be_larger_than_a_page_of_the_history() throws InterruptedException {
        fixture.addStudents(300);
        for (int i = 0; i < 300; i++) addEndedSession("s" + i, 0, 100 + i / 7, new End.Stopped("ada"));
        assertThat(attendance().sessions()).hasSize(300);
    }
}
