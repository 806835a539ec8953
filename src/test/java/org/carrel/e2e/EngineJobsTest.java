package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.carrel.base.Digests;
import org.carrel.base.json.Json;
import org.carrel.support.Await;
import org.carrel.support.ClientCommand;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// Uses `carrel run` on a real engine.
@LongScenario("engine-jobs")
class EngineJobsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String TEXT = "pa$$word $(X) it's";
    private static final String SECRET = "only-for-ada";

    private final List<ClientCommand> commands = new ArrayList<>();
    private ScenarioEngine engine;
    private RunningCarrel carrel;

    @Test
    void jobs_run_once_and_report_their_output_and_exit_status() throws Exception {
        try (ScenarioEngine _ = engine = ScenarioEngine.selected();
                RunningCarrel _ = carrel =
                        engine.startCarrel("lab", "{%s, env: {PLAIN: \"%s\"}}".formatted(engine.jupyterApp(), TEXT))) {
            readSecret();
            runShortJobs();
            followAcrossRestarts();
            endWhileCarrelIsDown();
            stopAtTheTimeLimit();
            engine.awaitNoResources();
            assertThat(engine.submittedSessions())
                    .containsExactlyInAnyOrderElementsOf(
                            commands.stream().map(EngineJobsTest::idOf).toList());
            if (engine.name().equals("slurm"))
                assertThat(run("true", "--time-limit=2h").assertExit(2).errors())
                        .contains("at most 1 h");
        } finally {
            commands.forEach(ClientCommand::close);
        }
    }

    private void readSecret() throws Exception {
        carrel.send("ada", "POST", "/api/v1/me/secrets/DB", Json.text(Map.of("value", SECRET + "${X}" + TEXT)));
        // The digest keeps the secret out of the job's log.
        assertThat(run("echo \"$PLAIN\"; printf %s \"$DB\" | sha256sum")
                        .assertExit(0)
                        .output()
                        .lines())
                .containsExactly(TEXT, HexFormat.of().formatHex(Digests.sha256(SECRET + "${X}" + TEXT)) + "  -");
    }

    private void runShortJobs() throws Exception {
        // Slurm's batch script uses the same status for a module that is missing.
        assertThat(run("mkdir -p thesis; echo 'cat(6 * 7)' >thesis/fit.R; seq 3000; exit 82")
                        .assertExit(82)
                        .output()
                        .lines())
                .hasSize(3000)
                .startsWith("1")
                .endsWith("3000");
        assertThat(run("echo '$$ $(HOME) é'; Rscript fit.R", "--directory=thesis")
                        .assertExit(0)
                        .output())
                .isEqualTo("$$ $(HOME) é\n42\n");
        assertThat(run("yes $(printf %0300d 0) | head -n 9000; echo last")
                        .assertExit(0)
                        .output()
                        .lines()
                        .toList()
                        .getLast())
                .isEqualTo("last");
    }

    private void followAcrossRestarts() throws Exception {
        ClientCommand job = startWaitingJob();
        assertThat(engine.describeWorkloads()).contains(idOf(job)).doesNotContain(SECRET);
        carrel.upgrade();
        carrel.kill9();
        carrel.startAgain();
        engine.createFileInHome(idOf(job), "morning");
        assertThat(job.assertExit(7).output()).isEqualTo("evening\nmorning\n");
    }

    private void endWhileCarrelIsDown() throws Exception {
        ClientCommand job = startWaitingJob();
        carrel.kill9();
        engine.createFileInHome(idOf(job), "morning");
        Await.until(
                "the engine has ended the job",
                TIMEOUT,
                () -> engine.resources().stream().noneMatch(it -> it.matches(".*(RUNNING|COMPLETING|2/2).*")));
        carrel.startAgain();
        String output = job.assertExit(7).output();
        if (engine.name().equals("slurm"))
            output += run("cat carrel-job-" + idOf(job) + ".log").assertExit(0).output();
        assertThat(output).isEqualTo("evening\nmorning\n");
    }

    private void stopAtTheTimeLimit() throws Exception {
        assertThat(run("sleep 600", "--time-limit=5s").assertExit(1).errors()).contains("reached its time limit");
    }

    private ClientCommand startWaitingJob() throws Exception {
        return run("rm -f morning; echo evening; until [ -e morning ]; do sleep 1; done; sleep 1; echo morning; exit 7")
                .awaitOutput("evening");
    }

    private ClientCommand run(String script, String... options) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("run", "--wait", "lab", "--", "sh", "-c", script));
        arguments.addAll(1, List.of(options));
        commands.add(new ClientCommand(carrel.portal(), carrel.token("ada"), arguments.toArray(String[]::new)));
        return commands.getLast();
    }

    private static String idOf(ClientCommand run) {
        return run.errors().replaceFirst("(?s).*Submitted job (\\w+).*", "$1");
    }
}
