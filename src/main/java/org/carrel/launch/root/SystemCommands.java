package org.carrel.launch.root;

import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// Runs helper programs without Carrel's environment and working directory, because many run as a session's user.
final class SystemCommands {
    private SystemCommands() {}

    static ProcessBuilder builder(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command).directory(new File("/"));
        builder.environment().clear();
        builder.environment().put("PATH", Spawn.PATH);
        return builder;
    }

    /// Runs a command and discards its output. The command is killed after a timeout or an interrupt.
    /// @return the exit status, or -1 after a timeout
    static int run(List<String> command, Duration timeout) throws IOException, InterruptedException {
        Process process = builder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            return process.waitFor(timeout) ? process.exitValue() : -1;
        } finally {
            process.destroyForcibly();
        }
    }

    /// Works like `run`, but reports a timeout or an interrupt as an `IOException`.
    /// @param activity describes the command in messages, such as "cleaning up /tmp"
    static int complete(List<String> command, Duration timeout, String activity) throws IOException {
        try {
            int status = run(command, timeout);
            if (status < 0) throw new IOException(activity + " timed out after " + timeout);
            return status;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while " + activity, e);
        }
    }
}
