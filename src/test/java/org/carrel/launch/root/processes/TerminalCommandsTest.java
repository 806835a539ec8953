package org.carrel.launch.root.processes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.inside.TerminalCommands;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.ProcStat;
import org.carrel.support.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Types into a real shell in a real terminal.
class TerminalCommandsTest {
    private final SessionId id = LauncherContract.newId();

    @TempDir
    Path root;

    /// Each case waits until the session has exactly the listed programs, besides those that provide the terminal.
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true                                  | bash       | false
            bash --norc                           | bash bash  | false
            sleep 600                             | bash sleep | true
            sleep 600 &                           | bash sleep | true
            while true; do sleep 600; done        | bash sleep | true
            nohup sleep 600 & p=$!; until grep -qx sleep /proc/$p/comm; do :; done; disown; exit | sleep      | true
            setsid dash -c "sleep 600 &"          | bash sleep | false
            """)
    void only_a_running_command_counts(String typed, String programs, boolean counts) throws Exception {
        String terminal =
                "mkfifo keys; exec 8<>keys; echo \"$1\" >&8; script -qc 'exec bash --norc' /dev/null <&8; read end <&8";
        try (ProcessLauncher launcher =
                ProcessLauncher.withoutLimits(Directories.below(root.resolve("state"), root.resolve("run")))) {
            Handle handle = launcher.launch(new LaunchSpec(
                    id,
                    new UserId("ada"),
                    List.of("/bin/sh", "-c", terminal, "sh", typed),
                    Map.of(),
                    "",
                    launcher.socket(id),
                    Map.of(),
                    ResourceLimits.NONE));
            try {
                Await.until(
                        programs,
                        () -> programsInTerminal(SessionLeader.of(handle)).equals(programs));
                assertThat(launcher.usage(handle).runsTerminalCommand()).isEqualTo(counts);
            } finally {
                launcher.clean(id, handle);
            }
        }
    }

    @Test
    void a_terminal_that_starts_in_the_same_clock_tick_as_the_app_is_not_taken_for_the_app() {
        ProcStat app = new ProcStat(10, 'S', 1, 10, 10, 0, 0, 500, "jupyter", 0, 1, 0, 0, false);
        ProcStat command = new ProcStat(11, 'S', 10, 11, 11, 0, 0, 500, "sleep", 0, 1, 0, 0, true);
        assertThat(TerminalCommands.anyRunning(List.of(app, command))).isTrue();
        assertThat(TerminalCommands.anyRunning(List.of(command, app))).isTrue();
    }

    /// The server is process 10, and `rsession` is process 11. Both are in group 10 and in Unix session 10.
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            a background job        | R        | S | 11 | 12 | 10 | true
            a job that has exited   | R        | Z | 11 | 12 | 10 | false
            a worker of makeCluster | R        | S | 1  | 10 | 10 | false
            a worker of mclapply    | rsession | S | 11 | 10 | 10 | false
            a worker of callr       | R        | S | 11 | 12 | 12 | false
            a language server       | node     | S | 11 | 12 | 10 | false
            R in another program    | R        | S | 10 | 12 | 10 | false
            """)
    void a_background_job_of_rstudio_counts_but_an_idle_helper_does_not(
            String what, String name, char state, long parent, long group, long session, boolean counts) {
        ProcStat server = new ProcStat(10, 'S', 1, 10, 10, 0, 0, 500, "rserver", 0, 1, 0, 0, false);
        ProcStat r = new ProcStat(11, 'S', 10, 10, 10, 0, 0, 600, "rsession", 0, 1, 0, 0, false);
        ProcStat child = new ProcStat(12, state, parent, group, session, 0, 0, 700, name, 0, 1, 0, 0, false);
        assertThat(TerminalCommands.anyRunning(List.of(server, r, child)))
                .as(what)
                .isEqualTo(counts);
        assertThat(TerminalCommands.anyRunning(List.of(child, r)))
                .as(what + ", with an attached server")
                .isEqualTo(counts);
    }

    private static String programsInTerminal(SessionLeader leader) throws IOException {
        return SessionProcesses.of(leader, leader.boot()).stream()
                .filter(it -> it.session() != leader.pid())
                .map(ProcStat::name)
                .sorted()
                .collect(Collectors.joining(" "));
    }
}
