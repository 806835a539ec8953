package org.carrel.feature.courses;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.base.http.RequestId;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.UserId;
import org.carrel.session.StartResult;
import org.carrel.support.FakeAgent;
import org.carrel.support.TestRequest;
import org.carrel.web.rest.RestApiFixture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CourseResourcesTest {
    private static final String PLAN = """
            {"title":"Statistics","apps":["quiz"],"people":60,"begins":"2026-11-23T09:00","zone":"UTC","minutes":90}""";

    private final RestApiFixture fixture = new RestApiFixture();

    @BeforeEach
    void offer() {
        fixture.agent.offer(
                FakeAgent.app("quiz", "Quiz", Audience.EVERYBODY.managedBy(Set.of("ada"))), Optional.empty());
    }

    private Answer.Whole plan(String user, String plan) throws Exception {
        return fixture.sendWithCsrf(
                TestRequest.post(CourseResources.COURSES).as(user).json(plan));
    }

    @Test
    void a_user_can_schedule_a_course_only_for_apps_that_they_manage() throws Exception {
        assertThat(plan("ada", PLAN).status()).isEqualTo(201);
        assertThat(plan("ben", PLAN).status()).isEqualTo(403);
        assertThat(plan("ada", PLAN.replace("quiz", "quiz\",\"faithful")).status())
                .isEqualTo(403);
        assertThat(fixture.audited).extracting(Audit.Entry::what).containsExactly(Audit.EventType.COURSE);
    }

    @Test
    void the_editors_of_another_class_do_not_count_as_ready() throws Exception {
        fixture.courses.addStudents(1);
        for (String user : List.of("s0", "ben")) {
            SessionKey key = new SessionKey(new UserId(user), new AppId("quiz"), SessionKey.DEFAULT_NAME);
            var started = (StartResult.Granted) fixture.agent.startSession(key, new RequestId(user));
            fixture.agent.ready(started.session().id());
            fixture.agent.markUnopened(started.session().id());
        }
        JsonNode course =
                RestApiFixture.body(plan("ada", PLAN.replace("}", ",\"groups\":[\"stats\"],\"editors\":true}")));
        assertThat(course.at("/next/ready").asInt()).isEqualTo(1);
    }

    @Test
    void other_users_see_neither_the_course_nor_any_groups() throws Exception {
        fixture.courses.addStudents(1);
        String path = CourseResources.COURSES + "/"
                + RestApiFixture.body(plan("ada", PLAN)).get("id").asText();
        for (TestRequest request : List.of(
                TestRequest.of("DELETE", path),
                TestRequest.post(path).json(PLAN),
                TestRequest.get(path + "/attendance")))
            assertThat(fixture.sendWithCsrf(request.as("ben")).status()).isEqualTo(404);
        for (String list : List.of(CourseResources.COURSES, CourseResources.COURSE_OPTIONS))
            assertThat(RestApiFixture.body(fixture.send(TestRequest.get(list).as("ben"))))
                    .allMatch(JsonNode::isEmpty);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "Statistics" | null            | title
            ["quiz"]     | null            | apps
            ["quiz"]     | [null]          | apps
            :60          | :1001           | people
            2026-        | 0026-           | year
            UTC          | Mars            | zone
            :90          | :0              | end after it starts
            :90          | :721            | 12 hours
            :90          | :90,"weeks":54  | weeks
            :90          | :90,"reserve":5 | reserve
            """)
    void rejects_an_invalid_field_and_names_it(String good, String bad, String named) throws Exception {
        Answer.Whole answer = plan("ada", PLAN.replace(good, bad));
        assertThat(answer.status()).isEqualTo(400);
        assertThat(RestApiFixture.body(answer).get("detail").asText()).contains(named);
    }
}
