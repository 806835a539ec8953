package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.e2e.RStudioSessionClient.open;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.RStudioServerDouble;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs RStudio Server, or its double, for users who have no account on the machine.
@Needs({Needs.Thing.ROOT, Needs.Thing.PERL})
@LongScenario("rstudio-class")
class RStudioWithoutAccountsTest {
    @Test
    void each_student_gets_a_separate_server_that_survives_a_crash_and_restores_objects(@TempDir Path bin)
            throws Exception {
        String settings = "apps: {rstudio: {kind: rstudio, command: " + RStudioServerDouble.program(bin) + "}}";
        try (RunningCarrel carrel = RunningCarrel.up(settings)) {
            RStudioSessionClient ada = open(carrel, "ada");
            RStudioSessionClient ben = open(carrel, "ben");
            assertThat(List.of(uidOf(ada), uidOf(ben)))
                    .doesNotHaveDuplicates()
                    .allSatisfy(uid ->
                            assertThat(Files.readString(Path.of("/etc/passwd"))).doesNotContain(":" + uid + ":"));
            assertThat(ada.page().value("getwd()")).endsWith("/ada");

            ben.page().type("Sys.sleep(60)");
            Await.until(
                    "Carrel sees that R is busy",
                    () -> ben.sessionInfo().toString().contains("the session is busy"));

            ada.page().type("x <- \"kept\"");
            carrel.kill9();
            carrel.startAgain();
            assertThat(ada.page().value("x")).isEqualTo("kept");
            ada.stop();
            assertThat(open(carrel, "ada").page().value("x")).isEqualTo("kept");
        }
    }

    @Test
    @Timeout(400)
    void a_stop_waits_for_a_long_native_call_and_reports_the_loss_if_the_call_never_returns(@TempDir Path bin)
            throws Exception {
        String settings = "apps: {rstudio: {kind: rstudio, command: " + RStudioServerDouble.program(bin) + "}}";
        try (RunningCarrel carrel = RunningCarrel.up(settings)) {
            RStudioSessionClient ada = open(carrel, "ada");
            RStudioSessionClient ben = open(carrel, "ben");
            Process slowCall = blockMainThread(ada);
            blockMainThread(ben);
            for (RStudioSessionClient client : List.of(ada, ben))
                carrel.send("admin", "DELETE", "/api/v1/sessions/" + client.session(), "");
            Thread.sleep(Duration.ofSeconds(90));
            slowCall.destroy();
            assertThat(carrel.awaitState("ada", ada.session(), "ended")
                            .at("/workspace/state")
                            .asText())
                    .isEqualTo("saved");
            assertThat(carrel.awaitState("ben", ben.session(), "ended")
                            .at("/workspace/state")
                            .asText())
                    .isEqualTo("lost");
        }
    }

    /// Stands for a call into native code, which lasts until R or the returned process ends. SIGSTOP would not do:
    /// rserver exits after a minute, and the kernel sends SIGHUP to an orphaned group with a stopped process.
    private static Process blockMainThread(RStudioSessionClient client) throws Exception {
        String pid = client.page().value("Sys.getpid()");
        Process tracer =
                new ProcessBuilder("strace", "-o", "/dev/null", "-e", "inject=all:delay_enter=300s", "-p", pid).start();
        Await.until(
                "R is blocked",
                () -> Files.readString(Path.of("/proc", pid, "status")).contains("tracing stop"));
        return tracer;
    }

    private static Object uidOf(RStudioSessionClient client) throws Exception {
        return Files.getAttribute(Path.of("/proc", client.page().value("Sys.getpid()")), "unix:uid");
    }
}
