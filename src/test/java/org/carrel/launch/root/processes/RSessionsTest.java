package org.carrel.launch.root.processes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.launch.LocalProcesses.Activity;
import org.carrel.launch.WorkspaceScript;
import org.carrel.launch.root.accounts.SystemAccounts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the access to an account's RStudio files.
class RSessionsTest {
    private static final Instant NOON = Instant.parse("2026-11-21T12:00:00Z");

    /// Returns the line for one session.
    /// @param executing the flag, optionally followed by a slash and its file's modification time in epoch seconds
    private static String line(String running, String executing, String startTime, String project) {
        String[] executed = executing.split("/");
        return String.join(
                "\t",
                running,
                executed[0],
                startTime,
                "running",
                "not-a-date-time",
                project,
                executed.length > 1 ? executed[1] : "",
                "");
    }

    private static Optional<Activity> newest(String... lines) {
        return RSessions.newest(List.of(lines), NOON.plusSeconds(60));
    }

    @Test
    @Tag("slow")
    void a_start_waits_for_the_workspace_script_on_a_slow_disk(@TempDir Path home) throws Exception {
        Path logs = Files.createDirectories(home.resolve(".local/share/rstudio/log"));
        String log = logs.resolve("rsession-ada.log").toString();
        assertThat(new ProcessBuilder("mkfifo", log).start().waitFor()).isZero();
        String error = "reportDeferredDeserializationError";
        Process slowDisk = new ProcessBuilder("sh", "-c", "exec >\"$0\"; echo $1; exec sleep 5.5", log, error).start();
        try {
            var account = new SystemAccounts.Account("ada", 1000, 1000, home, "/bin/sh");
            new RSessions(false, account.uid(), "boot").runWorkspaceScript(account, WorkspaceScript.Action.PROTECT);
            assertThat(logs.resolveSibling("carrel-failed-restore")).hasContent(error);
        } finally {
            slowDisk.destroyForcibly();
        }
    }

    @Test
    void selects_the_running_session_that_was_used_last() {
        String noon = NOON.toEpochMilli() + ".000000";
        String earlier = NOON.toEpochMilli() - 1000 + ".000000";
        assertThat(newest(
                        line("0", "1", "9999999999999", "~/old"),
                        line("1", "0", noon, "~/thesis"),
                        line("1", "1", earlier, "~/other")))
                .hasValueSatisfying(it -> {
                    assertThat(it.working()).isFalse();
                    assertThat(it.lastUse()).contains(NOON);
                    assertThat(it.project()).contains("~/thesis");
                });
    }

    @Test
    void the_last_use_is_the_last_execution_unless_that_is_in_the_future() {
        String startTime = Long.toString(NOON.minusSeconds(7200).toEpochMilli());
        assertThat(newest(line("1", "0/" + NOON.getEpochSecond(), startTime, "none"))
                        .flatMap(Activity::lastUse))
                .contains(NOON);
        assertThat(newest(line("1", "0/" + NOON.plusSeconds(86_400).getEpochSecond(), startTime, "none"))
                        .flatMap(Activity::lastUse))
                .contains(NOON.minusSeconds(7200));
    }

    @Test
    void ignores_malformed_values() {
        assertThat(newest()).isEmpty();
        assertThat(newest("", "1", "1\t1", "1\t1\t1\t1\t1\t1\t1\t1\t1")).isEmpty();
        assertThat(newest(line("1", "yes/-1", "soon", "none"))).hasValueSatisfying(it -> {
            assertThat(it.working()).isFalse();
            assertThat(it.lastUse()).isEmpty();
            assertThat(it.project()).isEmpty();
        });
        for (String time : List.of("-5", "NaN", "Infinity", "1e300", "99999999999999999"))
            assertThat(newest(line("1", "0", time, "")).flatMap(Activity::lastUse))
                    .as(time)
                    .isEmpty();
    }

    @Test
    void truncates_project_names_and_replaces_control_characters() {
        assertThat(newest(line("1", "0", "1", "a\u001b[31m\u0007" + "x".repeat(400)))
                        .flatMap(Activity::project))
                .hasValueSatisfying(
                        it -> assertThat(it).hasSize(200).startsWith("a?[31m?x").doesNotContain("\u001b"));
    }
}
