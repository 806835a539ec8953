package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.carrel.base.file.FileStamps;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class InstalledProgramsTest {
    @TempDir
    Path directory;

    @Test
    void asks_about_a_missing_package_again_only_after_a_library_has_changed_or_much_later() throws Exception {
        Path r = Files.writeString(directory.resolve("R"), """
    #!/bin/sh
    cd "${0%/*}"; echo >>runs
    echo "library $PWD/site"
    if [ -e site/shiny ]; then echo "[$PWD/site||]"; else echo "[||]"; fi
    """);
        assertThat(r.toFile().setExecutable(true)).isTrue();
        AtomicLong now = new AtomicLong();
        InstalledPrograms programs =
                new InstalledPrograms(List.of(directory.toString()), now::get, Duration.ofMinutes(1));
        Function<Duration, Optional<String>> problemAfter = time -> {
            now.addAndGet(time.toNanos());
            return programs.shinyProblem();
        };
        for (int i = 0; i < 5; i++)
            assertThat(problemAfter.apply(Duration.ofSeconds(30))).isPresent();
        assertThat(Files.readAllLines(directory.resolve("runs"))).hasSize(2);
        assertThat(problemAfter.apply(FileStamps.MAX_AGE)).isPresent();
        assertThat(Files.readAllLines(directory.resolve("runs"))).hasSize(3);
        Files.createDirectories(directory.resolve("site/shiny"));
        assertThat(problemAfter.apply(Duration.ofSeconds(30))).isEmpty();
    }

    @Test
    void a_program_on_the_path_of_carrel_is_found_but_cannot_run_by_its_name(@TempDir Path tools) throws Exception {
        Path program = Files.createSymbolicLink(tools.resolve("an-editor"), Path.of("/bin/true"));
        InstalledPrograms installed = InstalledPrograms.withOwnPath(":relative:" + tools);
        assertThat(installed.find("an-editor")).contains(program);
        assertThat(installed.has("an-editor")).isFalse();
    }

    @Test
    void a_shiny_that_is_present_but_cannot_be_loaded_fails_only_the_trial() throws Exception {
        String script = "case $* in *'library(shiny)') echo 'undefined symbol'; exit 1 ;; esac; echo '[/site||]'";
        InstalledPrograms programs = withR(script, Duration.ofMinutes(1), new AtomicLong());
        assertThat(programs.shinyProblem()).isEmpty();
        assertThat(programs.shinyLoadProblem().orElseThrow()).contains("undefined symbol", "update.packages");
    }

    @Test
    void the_sbin_directories_are_searched_because_sessions_have_them() {
        assertThat(InstalledPrograms.withOwnPath("").has("nologin")).isTrue();
    }

    @Test
    @Needs(Needs.Thing.R)
    @Timeout(60)
    void callers_share_one_deadline_for_an_r_that_hangs_in_its_profile() throws Exception {
        Files.writeString(directory.resolve(".Rprofile"), "Sys.sleep(120)\n");
        InstalledPrograms programs = withR("echo $$ >>runs; exec R \"$@\"", Duration.ofSeconds(2), new AtomicLong());
        FutureTask<Optional<String>> rserve = new FutureTask<>(programs::rserveProblem);
        Thread.startVirtualThread(rserve);
        assertThat(List.of(programs.shinyProblem(), rserve.get(), programs.markdownProblem()))
                .allSatisfy(problem -> assertThat(problem.orElseThrow()).startsWith("R did not respond within 2 s"));
        List<String> runs = Files.readAllLines(directory.resolve("runs"));
        assertThat(runs).hasSize(1);
        Await.until(
                "R has ended",
                () -> ProcessHandle.of(Long.parseLong(runs.getFirst())).isEmpty());
    }

    @Test
    @Timeout(60)
    void a_query_that_hangs_does_not_delay_a_known_package_and_its_interruption_is_not_cached() throws Exception {
        AtomicLong now = new AtomicLong();
        InstalledPrograms programs = withR("rm hang && sleep 120; echo '[/site||]'", Duration.ofMinutes(5), now);
        assertThat(programs.shinyProblem()).isEmpty();
        Path hang = Files.createFile(directory.resolve("hang"));
        now.addAndGet(Duration.ofMinutes(1).toNanos());
        Thread query = Thread.startVirtualThread(programs::rserveProblem);
        Await.until("R hangs", () -> Files.notExists(hang));
        assertThat(programs.shinyProblem()).isEmpty();
        query.interrupt();
        assertThat(programs.rserveProblem().orElseThrow()).contains("R did not find the package");
    }

    @Test
    void a_timeout_keeps_the_known_packages() throws Exception {
        AtomicLong now = new AtomicLong();
        InstalledPrograms programs = withR("[ -e hang ] && sleep 120; echo '[/site||]'", Duration.ofMillis(200), now);
        Await.until("R responds in time", () -> {
            now.addAndGet(Duration.ofMinutes(1).toNanos());
            return programs.shinyProblem().isEmpty();
        });
        Files.createFile(directory.resolve("hang"));
        now.addAndGet(Duration.ofMinutes(1).toNanos());
        assertThat(programs.rserveProblem().orElseThrow()).startsWith("R did not respond");
        assertThat(programs.rLibrary()).contains("/site");
    }

    private InstalledPrograms withR(String script, Duration timeout, AtomicLong now) throws Exception {
        Path r = Files.writeString(directory.resolve("R"), "#!/bin/sh\ncd \"${0%/*}\"\n" + script);
        assertThat(r.toFile().setExecutable(true)).isTrue();
        return new InstalledPrograms(List.of(directory.toString()), now::get, timeout);
    }
}
