package org.carrel.feature.courses;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.domain.app.Audience;
import org.carrel.support.FakeAgent;
import org.carrel.support.TestRequest;
import org.carrel.web.api.ApiWords;
import org.carrel.web.rest.ApiHouse;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CourseResourcesTest {
    private static final String PLAN = """
            {"title":"Statistics","apps":["quiz"],"people":60,"begins":"2026-11-23T09:00","zone":"UTC","minutes":90}""";

    private final ApiHouse house = new ApiHouse();

    @BeforeEach
    void offer() {
        house.agent.offer(FakeAgent.app("quiz", "Quiz", Audience.EVERYBODY.managedBy(Set.of("ada"))), Optional.empty());
    }

    private Answer.Whole plan(String user, String plan) throws Exception {
        return house.askMeant(TestRequest.post(ApiWords.COURSES).as(user).json(plan));
    }

    @Test
    void a_course_is_planned_with_the_apps_that_one_manages() throws Exception {
        assertThat(plan("ada", PLAN).status()).isEqualTo(201);
        assertThat(plan("ben", PLAN).status()).isEqualTo(403);
        assertThat(plan("ada", PLAN.replace("quiz", "quiz\",\"faithful")).status())
                .isEqualTo(403);
        assertThat(house.audited).extracting(Audit.Entry::what).containsExactly(Audit.What.COURSE);
    }

    @Test
    void for_others_there_is_no_such_course_and_no_group() throws Exception {
        house.courses.students(1);
        String path = ApiWords.COURSES + "/"
                + ApiHouse.body(plan("ada", PLAN)).get("id").asText();
        for (TestRequest request : List.of(
                TestRequest.of("DELETE", path),
                TestRequest.post(path).json(PLAN),
                TestRequest.get(path + "/attendance")))
            assertThat(house.askMeant(request.as("ben")).status()).isEqualTo(404);
        for (String list : List.of(ApiWords.COURSES, ApiWords.COURSE_OPTIONS))
            assertThat(ApiHouse.body(house.ask(TestRequest.get(list).as("ben"))))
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
    void what_makes_no_sense_is_refused_by_name(String good, String bad, String named) throws Exception {
        Answer.Whole answer = plan("ada", PLAN.replace(good, bad));
        assertThat(answer.status()).isEqualTo(400);
        assertThat(ApiHouse.body(answer).get("detail").asText()).contains(named);
    }
}
