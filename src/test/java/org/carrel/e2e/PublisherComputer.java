package org.carrel.e2e;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.carrel.e2e.RunningCarrel.CommandResult;

/// Simulates a publisher's computer. It has a separate home directory, where publishing clients store their accounts
/// and see none of the real user's configuration.
final class PublisherComputer {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    final Path home;
    /// The environment variables for subsequent commands.
    final Map<String, String> environment = new HashMap<>();

    PublisherComputer(Path home) throws IOException {
        this.home = Files.createDirectories(home);
        environment.putAll(Map.of("HOME", home.toString(), "PATH", "/usr/bin:/bin", "LANG", "C.UTF-8"));
    }

    /// Writes files into a subdirectory of the home directory.
    /// @param files the file contents by file name
    Path write(String name, Map<String, String> files) throws IOException {
        Path directory = Files.createDirectories(home.resolve(name));
        for (var file : files.entrySet()) Files.writeString(directory.resolve(file.getKey()), file.getValue());
        return directory;
    }

    CommandResult run(String... arguments) throws IOException, InterruptedException {
        try (Command command = start(arguments)) {
            return command.awaitExit();
        }
    }

    /// Starts a command in the home directory, with standard input closed.
    Command start(String... arguments) throws IOException {
        Path output = Files.createTempFile(home, ".said", "");
        ProcessBuilder builder = new ProcessBuilder(List.of(arguments))
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().clear();
        builder.environment().putAll(environment);
        Process process = builder.start();
        process.getOutputStream().close();
        return new Command(process, output);
    }

    record Command(Process process, Path output) implements AutoCloseable {
        /// Returns the output that the command has written so far.
        String outputText() {
            try {
                return Files.readString(output);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        CommandResult awaitExit() throws InterruptedException {
            if (!process.waitFor(TIMEOUT)) throw new AssertionError("the command doesn't end: " + outputText());
            return new CommandResult(process.exitValue(), outputText());
        }

        @Override
        public void close() {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
