package org.carrel.tools.startupcache;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.carrel.main.Features;
import org.carrel.main.Main;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the training run that `./carrel build` performs to create the AOT cache.
@Tag("slow")
class WarmCommandTest {
    @Test
    void a_training_run_completes_and_leaves_nothing_behind() throws Exception {
        Path beside = Files.createTempDirectory(Path.of("/tmp"), "w");
        List<Long> children = children();
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        PrintStream originalErr = System.err;
        System.setErr(new PrintStream(errors, true, StandardCharsets.UTF_8));
        try {
            assertThat(new WarmCommand(Features.ALL, Main.commands(Optional.empty())).run(beside))
                    .isZero();
        } finally {
            System.setErr(originalErr);
        }
        assertThat(errors.toString(StandardCharsets.UTF_8))
                .doesNotContain("could not complete the trial run", "startup cache before the upgrade");
        Files.delete(beside); // This fails unless the directory is empty.
        assertThat(children()).isEqualTo(children);
    }

    private static List<Long> children() {
        return ProcessHandle.current()
                .descendants()
                .filter(ProcessHandle::isAlive)
                .map(ProcessHandle::pid)
                .sorted()
                .toList();
    }
}
