package org.carrel.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.carrel.main.Features;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class UpgradeCommandTest {
    @Test
    void shows_the_error_that_hides_the_state_directory(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("carrel.yaml"), "state-directory: state");
        UpgradeCommand command =
                CommandLine.populateCommand(new UpgradeCommand(Features.ALL), "--config", file.toString());
        assertThat(command.notFoundAdvice()).contains("carrel up");

        Files.writeString(file, "{state-directory: state, lisen: 80}");
        assertThat(command.notFoundAdvice()).contains("unknown key \"lisen\"").doesNotContain("carrel up");
    }
}
