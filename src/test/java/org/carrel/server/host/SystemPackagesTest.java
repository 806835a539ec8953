package org.carrel.server.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.carrel.base.Threads;
import org.carrel.support.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemPackagesTest {
    /// The subshell stands for dpkg. It finishes only after its parent has received SIGTERM.
    private static final String INSTALLER = """
            cd "$1"
            trap ': >stopped; exit 1' TERM
            (: >started; while [ -e started ] && [ ! -e stopped ]; do sleep 0.02; done; : >finished) &
            wait
            """;

    @Test
    void a_program_that_fails_gives_its_last_lines() throws Exception {
        List<String> lines = new ArrayList<>();
        int status = SystemPackages.machine(line -> {})
                .run(List.of("sh", "-c", "seq 10; exit 3"), Duration.ofSeconds(20), lines::addAll);
        assertThat(status).isEqualTo(3);
        assertThat(lines).containsExactly("6", "7", "8", "9", "10");
    }

    @Test
    void stopping_an_installer_does_not_kill_its_children(@TempDir Path directory) throws Exception {
        List<String> command = List.of("sh", "-c", INSTALLER, "installer", directory.toString());
        FutureTask<Integer> run =
                new FutureTask<>(() -> SystemPackages.machine(_ -> {}).run(command, Duration.ofMinutes(5), _ -> {}));
        Threads.start("installer", run::run);
        Await.until("the child starts", () -> Files.exists(directory.resolve("started")));

        assertThat(run.cancel(true)).isTrue();

        Await.until("the child finishes", () -> Files.exists(directory.resolve("finished")));
    }
}
