package org.carrel.feature.homes.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.carrel.base.Alert;
import org.carrel.base.AlertType;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;

class HomeProblemsTest {
    private static final AlertType LOST = AlertType.error("files.lost", "{users}", "restore the files");

    @Test
    void users_are_grouped_unless_the_alert_is_declared_per_user() {
        assertThat(alerts(LOST)).extracting(Alert::what).containsExactly("ada, ben");
        assertThat(alerts(LOST.per("users"))).extracting(Alert::subject).containsExactly("ada", "ben");
    }

    private static List<Alert> alerts(AlertType type) {
        HomeProblems problems = new HomeProblems();
        for (String user : List.of("ada", "ben")) problems.put(new UserId(user), HomeProblems.Problem.of(type));
        return problems.alerts();
    }
}
