package org.carrel.feature.courses;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.support.CourseHouse.course;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppChanges;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Choice;
import org.carrel.domain.app.Choices;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.Resources;
import org.carrel.support.CourseHouse;
import org.carrel.support.FakeAgent;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CourseCatalogTest {
    private static final App QUIZ = FakeAgent.app("quiz", "Quiz", Audience.EVERYBODY);

    private final FakeAgent agent = new FakeAgent(1);
    private final CourseHouse house = new CourseHouse(agent);

    @BeforeEach
    void plan() throws InterruptedException {
        agent.offer(QUIZ, Optional.empty());
        house.courses
                .book()
                .put(course("Statistics", "quiz", 60, Duration.ofMinutes(11)).reserving(50));
    }

    private App after(int minutes, CourseCatalog catalog) {
        house.clock.advance(Duration.ofMinutes(minutes));
        return catalog.find(QUIZ.id()).orElseThrow().app();
    }

    @Test
    void an_app_is_prepared_from_ten_minutes_before_a_meeting_until_its_end() {
        CourseCatalog catalog = new CourseCatalog(agent, house.courses.book(), _ -> true, house.clock);
        assertThat(after(0, catalog)).isEqualTo(QUIZ);
        App prepared = after(1, catalog);
        assertThat(prepared.launching().warm().orElseThrow().wanted(20, house.clock.instant()))
                .isEqualTo(40);
        assertThat(prepared.demand()).isEqualTo(new Resources(250, 1 << 27));
        assertThat(prepared.limits().memoryBytes()).isEqualTo(1 << 28);
        assertThat(after(70, catalog)).isEqualTo(QUIZ);
    }

    @Test
    void what_is_one_users_from_its_start_is_not_started_ahead() {
        assertThat(after(1, new CourseCatalog(agent, house.courses.book(), _ -> false, house.clock))
                        .launching()
                        .warm())
                .isEmpty();
    }

    @Test
    void a_chosen_size_reserves_less_too_and_may_take_as_much() {
        AppChanges large = new AppChanges(
                Optional.empty(),
                Optional.of(8L << 30),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Map.of(),
                Map.of());
        Choice size =
                new Choice("size", "Size", List.of(new Choice.Option("large", "Large", Audience.EVERYBODY, large)));
        App chosen = QUIZ.offering(new Choices(List.of(size), Selection.NONE))
                .reserving(50)
                .chosen(Selection.NONE);
        assertThat(chosen.demand().memoryBytes()).isEqualTo(4L << 30);
        assertThat(chosen.limits().memoryBytes()).isEqualTo(8L << 30);
    }
}
