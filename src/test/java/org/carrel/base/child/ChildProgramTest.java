package org.carrel.base.child;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.carrel.base.child.ChildProgram.Result;
import org.carrel.support.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ChildProgramTest {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final Duration SHORT = Duration.ofMillis(100);
    private static final String MORE_THAN_A_PIPE = "é".repeat(500_000);
    /// Prints the pids of three generations on one line, and hangs.
    private static final String TREE = "sh -c 'sleep 120 & echo $PPID $$ $!; wait'; sleep 120";

    private final List<String> lines = new ArrayList<>();

    private static ChildProgram shell(String script) {
        return ChildProgram.of(List.of("/bin/sh", "-c", script));
    }

    @Test
    void returns_the_status_and_both_outputs() throws Exception {
        assertThat(shell("cat; echo out; echo err >&2; exit 3").run(LONG))
                .isEqualTo(new Result(3, "out\n", "err\n", false));
    }

    @Test
    void reads_while_it_writes() throws Exception {
        assertThat(shell("cat")
                        .input(MORE_THAN_A_PIPE)
                        .maxOutputBytes(1_000_000)
                        .run(LONG))
                .isEqualTo(new Result(0, MORE_THAN_A_PIPE, "", false));
    }

    @Test
    void discards_output_beyond_the_limits() throws Exception {
        Result result = shell("seq 99999 && seq 99999 >&2").maxOutputBytes(4).run(LONG);
        assertThat(result).isEqualTo(new Result(0, "1\n2\n", result.errors(), true));
        assertThat(result.errors()).hasSize(4096);
    }

    @Test
    void splits_and_shortens_lines() throws Exception {
        shell("cat").input("a\r\n\nb\r" + MORE_THAN_A_PIPE + "\nc").streamLines(LONG, lines::add);
        assertThat(lines).containsExactly("a", "", "b", "é".repeat(OutputLines.MAX_LINE_BYTES / 2), "c");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sleep 120; :", "exec yes", "exec sleep 120 >&- 2>&-"})
    void the_deadline_covers_input_and_output(String script) {
        assertThatThrownBy(() -> shell(script).input(MORE_THAN_A_PIPE).run(SHORT))
                .isInstanceOf(ChildTimeoutException.class)
                .hasMessageStartingWith("sh did not finish within");
    }

    @Test
    void a_background_process_that_keeps_the_pipes_open_is_neither_awaited_nor_killed() throws Exception {
        String pid = shell("exec 3<&0; sleep 120 <&3 & echo $!; sleep 0.1")
                .input(MORE_THAN_A_PIPE)
                .run(LONG)
                .output()
                .strip();
        assertThat(isRunning(pid)).isTrue();
        ProcessHandle.of(Long.parseLong(pid)).ifPresent(ProcessHandle::destroyForcibly);
    }

    @Test
    void a_timeout_kills_all_descendants() throws Exception {
        Await.until("the descendants start before the deadline", () -> {
            assertThatThrownBy(() -> shell(TREE).streamLines(SHORT, lines::add))
                    .isInstanceOf(ChildTimeoutException.class);
            return !lines.isEmpty();
        });
        awaitEndOfTree();
    }

    @Test
    void an_interrupt_kills_all_descendants() throws Exception {
        assertThatThrownBy(() -> shell(TREE).streamLines(LONG, line -> {
                    lines.add(line);
                    Thread.currentThread().interrupt();
                }))
                .isInstanceOf(InterruptedException.class);
        awaitEndOfTree();
    }

    @Test
    void an_interrupt_that_is_reported_as_an_io_error_stays_set() {
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> shell("exec sleep 120").named("waiting").runAsIo(LONG))
                .isInstanceOf(InterruptedIOException.class)
                .hasMessage("waiting was interrupted");
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void only_an_isolated_program_loses_the_environment() throws Exception {
        assertThat(shell("printf %s \"$PATH\"").run(LONG).output()).isEqualTo(System.getenv("PATH"));
        ChildProgram.isolated(List.of("env")).variable("A", "b").streamLines(LONG, lines::add);
        assertThat(lines).hasSize(2).contains("A=b").anyMatch(line -> line.startsWith("PATH="));
    }

    private void awaitEndOfTree() throws Exception {
        for (String pid : lines.getFirst().split(" ", -1)) Await.until(pid + " has ended", () -> !isRunning(pid));
    }

    /// `ProcessHandle.isAlive` would also count a zombie.
    private static boolean isRunning(String pid) {
        try {
            return !Files.readString(Path.of("/proc", pid, "stat")).contains(") Z ");
        } catch (IOException gone) {
            return false;
        }
    }
}
