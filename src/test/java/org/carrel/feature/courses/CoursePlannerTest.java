package org.carrel.feature.courses;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.support.CourseHouse.course;

import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.Quota;
import org.carrel.domain.app.Warm;
import org.carrel.feature.courses.model.Course;
import org.carrel.feature.courses.model.Forecast;
import org.carrel.feature.courses.model.Forecast.Finding;
import org.carrel.feature.courses.model.Forecast.Kind;
import org.carrel.feature.courses.model.Schedule;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.placement.KnownNode.Reach;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.domain.session.End;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.RequestId;
import org.carrel.support.CourseHouse;
import org.carrel.support.FakeAgent;
import org.junit.jupiter.api.Test;

/// Sixty students, and two machines with room for 25 each.
class CoursePlannerTest {
    private static final Duration TOMORROW = Duration.ofDays(1);
    private static final App QUIZ = FakeAgent.app("quiz", "Quiz", Audience.EVERYBODY);
    private static final Course SIXTY = course("Statistics", "quiz", 60, TOMORROW);

    private final FakeAgent agent = new FakeAgent(100);
    private final CourseHouse house = new CourseHouse(agent);

    private void open(App app) {
        agent.offer(app, Optional.empty());
        house.students(60);
        house.machine("n1", 25, Reach.UP, false);
        house.machine("n2", 25, Reach.UP, false);
    }

    private Forecast forecast(Course course) {
        return new CoursePlanner(house.courses, agent.current())
                .forecast(course)
                .orElseThrow();
    }

    @Test
    void it_says_what_is_missing_and_the_least_change_that_mends_it() {
        open(QUIZ);
        Forecast forecast = forecast(SIXTY);
        assertThat(forecast.places()).isEqualTo(50);
        assertThat(forecast.lacking()).isEqualTo(new Resources(5000, 10L << 28));
        assertThat(forecast.reserve()).contains(80);
        assertThat(forecast(SIXTY.reserving(80)).places()).isEqualTo(60);
    }

    @Test
    void an_app_whose_last_start_failed_is_named_though_there_is_room() {
        open(QUIZ);
        Course few = course("Few", "quiz", 4, Duration.ZERO);
        agent.begin(new SessionKey(new UserId("s1"), QUIZ.id(), "default"), new RequestId("a"));
        assertThat(forecast(few).findings()).isEmpty();
        agent.current().sessions().keySet().forEach(id -> agent.stop(id, new End.Failed("no xyz", List.of())));
        assertThat(forecast(few).findings()).containsExactly(new Finding(Kind.FAILING, "Quiz", 0));
    }

    @Test
    void less_than_half_is_not_offered() {
        open(QUIZ);
        assertThat(forecast(course("Large", "quiz", 101, TOMORROW)).reserve()).isEmpty();
    }

    @Test
    void silent_and_drained_machines_are_named_and_not_counted() {
        open(QUIZ);
        house.machine("n3", 25, Reach.UNREACHABLE, false);
        house.machine("n4", 25, Reach.UP, true);
        assertThat(forecast(SIXTY).findings())
                .containsExactly(new Finding(Kind.SILENT, "n3", 0), new Finding(Kind.DRAINED, "n4", 0));
    }

    @Test
    void of_other_courses_those_count_that_are_there_together() throws InterruptedException {
        open(QUIZ);
        house.courses.book().put(course("Early", "quiz", 10, TOMORROW.minusMinutes(30)));
        house.courses.book().put(course("Late", "quiz", 20, TOMORROW.plusMinutes(30)));
        house.courses.book().put(course("After", "quiz", 40, TOMORROW.plusHours(1)));
        assertThat(forecast(SIXTY).places()).isEqualTo(30);
        assertThat(forecast(SIXTY).findings()).containsExactly(new Finding(Kind.OVERLAP, "Late", 20));
    }

    @Test
    void sessions_of_others_count_until_they_could_be_idle_and_those_of_its_own_people_once() {
        open(QUIZ);
        for (String user : List.of("ada", "s1"))
            agent.begin(new SessionKey(new UserId(user), QUIZ.id(), "default"), new RequestId(user));
        assertThat(forecast(SIXTY).places()).isEqualTo(50);
        assertThat(forecast(course("Soon", "quiz", 60, Duration.ofHours(1))).places())
                .isEqualTo(49);
    }

    @Test
    void room_elsewhere_does_not_help_who_has_files_on_a_full_machine() {
        open(QUIZ);
        house.people.forEach(it -> house.homes.put(it.user(), new NodeName("n1")));
        assertThat(forecast(SIXTY).findings()).containsExactly(new Finding(Kind.HOMES, "n1", 35));
    }

    @Test
    void people_who_share_a_session_need_room_once() {
        open(QUIZ.launched(Launching.ORDINARY.withSeats(2)));
        assertThat(forecast(course("Large", "quiz", 120, TOMORROW)).places()).isEqualTo(100);
    }

    @Test
    void a_limit_of_the_app_counts_however_much_room_there_is() {
        open(QUIZ.limitedTo(new Quota(Optional.empty(), Optional.of(12), Optional.empty())));
        assertThat(forecast(SIXTY).places()).isEqualTo(12);
        assertThat(forecast(SIXTY).findings()).contains(new Finding(Kind.APP_LIMIT, "Quiz", 12));
    }

    @Test
    void who_may_not_start_the_app_has_no_place() {
        open(FakeAgent.app("quiz", "Quiz", new Audience(Set.of(new UserId("s1")), Set.of())));
        assertThat(forecast(SIXTY).places()).isEqualTo(1);
    }

    @Test
    void a_class_in_the_calendar_of_an_app_is_a_course_too() {
        Instant from = FakeAgent.NOW.plus(TOMORROW);
        List<ExpectedUsers> calendar = List.of(new ExpectedUsers("Biology", from, from.plusSeconds(60), 15));
        open(QUIZ.launched(Launching.ORDINARY.with(new Warm(0, 100, Warm.DEFAULT_TTL, calendar))));
        assertThat(forecast(SIXTY).findings()).containsExactly(new Finding(Kind.OVERLAP, "Biology", 15));
    }

    @Test
    void a_course_begins_at_nine_in_winter_too() {
        Schedule weekly =
                new Schedule(ZonedDateTime.parse("2026-10-19T09:00+02:00[Europe/Paris]"), Duration.ofHours(1), 2);
        assertThat(weekly.meetings().map(it -> it.from().toString()))
                .containsExactly("2026-10-19T07:00:00Z", "2026-10-26T08:00:00Z");
    }
}
