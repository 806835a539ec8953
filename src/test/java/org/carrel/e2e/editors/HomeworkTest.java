package org.carrel.e2e.editors;

import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the assignment of [OrdinaryWeekTest] on its own.
@Needs({Needs.Thing.ROOT, Needs.Thing.CHROMIUM})
@LongScenario("homework")
class HomeworkTest {
    @ParameterizedTest
    @MethodSource("org.carrel.e2e.editors.Origin#selected")
    void an_renv_project_is_handed_out_and_returned(Origin origin) throws Exception {
        try (ClassServer server = new ClassServer()) {
            server.setUp();
            Homework homework = new Homework(server, origin);
            homework.handOut();
            homework.work();
            homework.extendCollectAndReturn();
            homework.readFeedback();
            homework.endTerm();
        }
    }
}
