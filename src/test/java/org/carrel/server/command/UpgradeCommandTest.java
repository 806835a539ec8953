package org.carrel.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.carrel.gateway.restart.HandoverMessage.Me;
import org.carrel.main.Features;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class UpgradeCommandTest {
    @Test
    void succeeds_if_the_old_process_has_exited_and_the_new_one_starts_normally() throws Exception {
        Me exited = new Me(Integer.MAX_VALUE, 0, "0.10.0", List.of("up"), "/", Map.of());
        Process started = new ProcessBuilder("sh", "-c", "echo 'Carrel is at http://localhost/'; exit 1").start();
        assertThat(UpgradeCommand.awaitSuccessor(started, exited))
                .as("does not wait for the exit")
                .isZero();
    }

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
