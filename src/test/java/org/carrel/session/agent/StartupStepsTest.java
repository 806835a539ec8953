package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.carrel.launch.LaunchSpec;
import org.carrel.session.agent.steps.Launch;
import org.carrel.session.agent.steps.StartupStep;
import org.carrel.session.kind.KindDriver.Plan;
import org.carrel.session.kind.KindDriver.Site;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartupStepsTest {
    private record Recorder(Stage stage, List<String> calls) implements StartupStep {
        @Override
        public void prepare(Launch launch) {
            calls.add("prepare " + stage);
        }

        @Override
        public Plan plan(Launch launch, Site site, Plan plan) {
            calls.add("plan " + stage);
            return plan;
        }

        @Override
        public LaunchSpec complete(Launch launch, Site site, LaunchSpec spec) {
            calls.add("complete " + stage);
            return spec;
        }
    }

    @Test
    void each_round_follows_the_stages_and_not_the_order_of_the_features(@TempDir Path root) throws Exception {
        List<String> calls = new CopyOnWriteArrayList<>();
        try (AgentFixture bench = new AgentFixture(root).app("desk", "answers")) {
            bench.steps = List.of(
                    new Recorder(StartupStep.Stage.SECRETS, calls), new Recorder(StartupStep.Stage.FOLDERS, calls));
            try (Agent agent = bench.open()) {
                bench.startAndAwaitReady(agent, "ada", "desk");
            }
        }
        assertThat(calls)
                .containsExactly(
                        "prepare FOLDERS",
                        "prepare SECRETS",
                        "plan FOLDERS",
                        "plan SECRETS",
                        "complete FOLDERS",
                        "complete SECRETS");
    }
}
