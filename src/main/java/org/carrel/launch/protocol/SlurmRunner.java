package org.carrel.launch.protocol;

import java.io.IOException;
import java.time.Duration;
import org.carrel.domain.user.UserId;
import org.carrel.launch.LaunchException;

/// Runs Slurm's commands on this machine. After an `IOException`, the command may or may not have had an effect.
public interface SlurmRunner {
    /// A command is killed after this time, even if Carrel and its starter have been killed in the meantime.
    Duration TIMEOUT = Duration.ofSeconds(45);

    /// Runs a query with the account of this process.
    Output run(SlurmCommand command) throws IOException, InterruptedException;

    /// Runs a command with the system account that `sessions.accounts` assigns to the user.
    /// @throws LaunchException if the user has no suitable account. The command did not run
    Output runAs(UserId user, SlurmCommand command) throws IOException, LaunchException, InterruptedException;

    /// A command's exit status, standard output and standard error.
    record Output(int status, String text, String errors) {
        public String textOrThrow() throws IOException {
            if (status != 0) throw new IOException(errorMessage());
            return text;
        }

        public String errorMessage() {
            return errors.isBlank()
                    ? "the command exited with status " + status
                    : errors.strip().replaceAll("\\p{Cntrl}+", " ");
        }
    }
}
