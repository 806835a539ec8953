package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.carrel.base.file.FileStamps;
import org.junit.jupiter.api.Test;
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
        InstalledPrograms programs = new InstalledPrograms(List.of(directory.toString()), now::get);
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
    void the_sbin_directories_are_searched_because_sessions_have_them() {
        assertThat(InstalledPrograms.withOwnPath("").has("nologin")).isTrue();
    }
}
