package org.carrel.feature.courses;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.support.CourseFixture.course;

import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.http.RequestId;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.Quota;
import org.carrel.domain.app.WarmSessionRules;
import org.carrel.domain.machine.Guarantees;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.Estimates;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.node.Overcommit;
import org.carrel.domain.placement.AppReadiness;
import org.carrel.domain.placement.KnownNode;
import org.carrel.domain.placement.KnownNode.Reach;
import org.carrel.domain.session.End;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.feature.courses.model.Course;
import org.carrel.feature.courses.model.Forecast;
import org.carrel.feature.courses.model.Forecast.Finding;
import org.carrel.feature.courses.model.Forecast.Kind;
import org.carrel.feature.courses.model.Schedule;
import org.carrel.support.CourseFixture;
import org.carrel.support.FakeAgent;
import org.junit.jupiter.api.Test;

/// Tests capacity forecasts for 60 students and two nodes that can each run 25 sessions.
class CourseCapacityForecasterTest {
    private static final Duration TOMORROW = Duration.ofDays(1);
    private static final App QUIZ = FakeAgent.app("quiz", "Quiz", Audience.EVERYBODY);
    private static final Course SIXTY = course("Statistics", "quiz", 60, TOMORROW);

    private final FakeAgent agent = new FakeAgent(100);
    private final CourseFixture fixture = new CourseFixture(agent);

    private void open(App app) {
        agent.offer(app, Optional.empty());
        fixture.addStudents(60);
        fixture.addNode("n1", 25, Reach.UP, false);
        fixture.addNode("n2", 25, Reach.UP, false);
    }

    private Forecast forecast(Course course) {
        return new CourseCapacityForecaster(fixture.courses, agent.current())
                .forecast(course)
                .orElseThrow();
    }

    @Test
    void each_node_counts_with_what_it_would_charge() {
        open(QUIZ.withLaunching(QUIZ.launching().with(Guarantees.NONE)));
        KnownNode node = fixture.nodes.removeLast();
        Overcommit measured = Overcommit.of(new Estimates(Map.of(QUIZ.id(), 200L << 20)));
        NodeLoad load = new NodeLoad(node.load().capacity(), Resources.NONE, 0, 0, 0, Optional.of(measured));
        fixture.nodes.add(new KnownNode(
                node.name(), node.reach(), node.since(), false, node.apps(), node.labels(), load, node.keys()));
        assertThat(forecast(SIXTY).places()).isEqualTo(25 + 32);
    }

    @Test
    void a_node_that_lacks_packages_is_not_counted() {
        open(QUIZ);
        KnownNode node = fixture.nodes.removeLast();
        fixture.nodes.add(new KnownNode(
                node.name(),
                node.reach(),
                node.since(),
                false,
                node.apps(),
                node.labels(),
                node.load(),
                node.keys(),
                Map.of(QUIZ.id(), AppReadiness.LACKS_PACKAGES)));
        assertThat(forecast(SIXTY).places()).isEqualTo(25);
    }

    @Test
    void a_problem_on_this_node_counts_only_if_no_other_node_has_the_app() {
        agent.offer(QUIZ, Optional.of("R is not installed"));
        fixture.addStudents(60);
        fixture.addNode(agent.current().nodes().getFirst().name().value(), 25, Reach.UP, false);
        assertThat(forecast(SIXTY).places()).isZero();
        fixture.addNode("n2", 60, Reach.UP, false);
        assertThat(forecast(SIXTY).places()).isEqualTo(60);
    }

    @Test
    void reports_the_shortfall_and_the_smallest_change_that_fixes_it() {
        open(QUIZ);
        Forecast forecast = forecast(SIXTY);
        assertThat(forecast.places()).isEqualTo(50);
        assertThat(forecast.lacking()).isEqualTo(new Resources(5000, 10L << 28));
        assertThat(forecast.reserve()).contains(80);
        assertThat(forecast(SIXTY.reserving(80)).places()).isEqualTo(60);
    }

    @Test
    void reports_an_app_whose_last_start_failed_even_if_there_is_capacity() {
        open(QUIZ);
        Course few = course("Few", "quiz", 4, Duration.ZERO);
        agent.startSession(new SessionKey(new UserId("s1"), QUIZ.id(), "default"), new RequestId("a"));
        assertThat(forecast(few).findings()).isEmpty();
        agent.current()
                .sessions()
                .keySet()
                .forEach(id -> agent.stop(id, new End.Failed(Message.plain("no xyz"), List.of())));
        assertThat(forecast(few).findings()).containsExactly(new Finding(Kind.FAILING, "Quiz", 0));
    }

    @Test
    void does_not_suggest_reserving_less_than_half() {
        open(QUIZ);
        assertThat(forecast(course("Large", "quiz", 101, TOMORROW)).reserve()).isEmpty();
    }

    @Test
    void unreachable_and_drained_nodes_are_reported_and_not_counted() {
        open(QUIZ);
        fixture.addNode("n3", 25, Reach.UNREACHABLE, false);
        fixture.addNode("n4", 25, Reach.UP, true);
        assertThat(forecast(SIXTY).findings())
                .containsExactly(new Finding(Kind.SILENT, "n3", 0), new Finding(Kind.DRAINED, "n4", 0));
    }

    @Test
    void counts_only_the_peak_demand_of_overlapping_courses() throws InterruptedException {
        open(QUIZ);
        fixture.courses.store().put(course("Early", "quiz", 10, TOMORROW.minusMinutes(30)));
        fixture.courses.store().put(course("Late", "quiz", 20, TOMORROW.plusMinutes(30)));
        fixture.courses.store().put(course("After", "quiz", 40, TOMORROW.plusHours(1)));
        assertThat(forecast(SIXTY).places()).isEqualTo(30);
        assertThat(forecast(SIXTY).findings()).containsExactly(new Finding(Kind.OVERLAP, "Late", 20));
    }

    @Test
    void other_sessions_count_until_their_idle_timeout_and_members_count_once() {
        open(QUIZ);
        for (String user : List.of("ada", "s1"))
            agent.startSession(new SessionKey(new UserId(user), QUIZ.id(), "default"), new RequestId(user));
        assertThat(forecast(SIXTY).places()).isEqualTo(50);
        assertThat(forecast(course("Soon", "quiz", 60, Duration.ofHours(1))).places())
                .isEqualTo(49);
    }

    @Test
    void capacity_elsewhere_does_not_help_users_whose_home_node_is_full() {
        open(QUIZ);
        fixture.people.forEach(it -> fixture.homes.put(it.user(), new NodeName("n1")));
        assertThat(forecast(SIXTY).findings()).containsExactly(new Finding(Kind.HOMES, "n1", 35));
    }

    private void putAllHomesOn(String node) {
        for (var person : fixture.people) {
            fixture.homes.put(person.user(), new NodeName(node));
            fixture.movable.add(person.user());
        }
    }

    @Test
    void users_whose_homes_can_move_count_on_every_node() {
        open(QUIZ);
        putAllHomesOn("n1");
        assertThat(forecast(SIXTY).places()).isEqualTo(50);
        assertThat(forecast(SIXTY).findings()).isEmpty();
        fixture.addNode("n3", 25, Reach.UP, false);
        assertThat(forecast(SIXTY).places()).isEqualTo(60);
    }

    @Test
    void the_users_of_a_draining_node_count_on_the_other_nodes() {
        open(QUIZ);
        fixture.addNode("n3", 25, Reach.UP, true);
        putAllHomesOn("n3");
        assertThat(forecast(SIXTY).places()).isEqualTo(50);
        assertThat(forecast(SIXTY).findings()).containsExactly(new Finding(Kind.DRAINED, "n3", 0));
    }

    @Test
    void the_home_node_is_left_to_the_users_whose_homes_cannot_move() {
        open(QUIZ);
        fixture.addNode("n3", 25, Reach.UP, false);
        putAllHomesOn("n1");
        for (int i = 30; i < 60; i++) fixture.movable.remove(new UserId("s" + i));
        assertThat(forecast(SIXTY).places()).isEqualTo(55);
        assertThat(forecast(SIXTY).findings()).containsExactly(new Finding(Kind.HOMES, "n1", 5));
    }

    @Test
    void all_sessions_that_use_one_home_must_fit_on_one_node() {
        App essay = FakeAgent.app("essay", "Essay", Audience.EVERYBODY);
        agent.offer(essay, Optional.empty());
        open(QUIZ);
        putAllHomesOn("n1");
        Course both = new Course(
                "both",
                "Both",
                List.of("stats"),
                List.of(QUIZ.id(), essay.id()),
                60,
                SIXTY.schedule(),
                true,
                Course.RESERVE_ALL);
        assertThat(forecast(both).places()).isEqualTo(12 + 12);
    }

    @Test
    void a_shared_session_counts_once_for_all_its_users() {
        open(QUIZ.withLaunching(Launching.ORDINARY.withSeats(2)));
        assertThat(forecast(course("Large", "quiz", 120, TOMORROW)).places()).isEqualTo(100);
    }

    @Test
    void an_apps_session_limit_applies_regardless_of_capacity() {
        open(QUIZ.withQuota(new Quota(Optional.empty(), Optional.of(12), Optional.empty())));
        assertThat(forecast(SIXTY).places()).isEqualTo(12);
        assertThat(forecast(SIXTY).findings()).contains(new Finding(Kind.APP_LIMIT, "Quiz", 12));
    }

    @Test
    void users_outside_the_audience_get_no_place() {
        open(FakeAgent.app("quiz", "Quiz", new Audience(Set.of(new UserId("s1")), Set.of())));
        assertThat(forecast(SIXTY).places()).isEqualTo(1);
    }

    @Test
    void an_entry_in_an_apps_calendar_counts_as_a_course() {
        Instant from = FakeAgent.NOW.plus(TOMORROW);
        List<ExpectedUsers> calendar = List.of(new ExpectedUsers("Biology", from, from.plusSeconds(60), 15));
        open(QUIZ.withLaunching(
                Launching.ORDINARY.with(new WarmSessionRules(0, 100, WarmSessionRules.DEFAULT_TTL, calendar))));
        assertThat(forecast(SIXTY).findings()).containsExactly(new Finding(Kind.OVERLAP, "Biology", 15));
    }

    @Test
    void meetings_keep_their_local_time_when_daylight_saving_time_ends() {
        Schedule weekly =
                new Schedule(ZonedDateTime.parse("2026-10-19T09:00+02:00[Europe/Paris]"), Duration.ofHours(1), 2);
        assertThat(weekly.meetings().map(it -> it.from().toString()))
                .containsExactly("2026-10-19T07:00:00Z", "2026-10-26T08:00:00Z");
    }
}
