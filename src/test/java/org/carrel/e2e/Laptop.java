package org.carrel.e2e;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.carrel.e2e.RunningCarrel.Said;

/// A publisher's computer: a home of its own, in which clients keep their accounts and find nothing of this machine's
/// user.
final class Laptop {
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    final Path home;
    /// of the commands that begin from now on
    final Map<String, String> environment = new HashMap<>();

    Laptop(Path home) throws IOException {
        this.home = Files.createDirectories(home);
        environment.putAll(Map.of("HOME", home.toString(), "PATH", "/usr/bin:/bin", "LANG", "C.UTF-8"));
    }

    /// Writes files into a directory of the home.
    /// @param files their texts by name
    Path write(String name, Map<String, String> files) throws IOException {
        Path directory = Files.createDirectories(home.resolve(name));
        for (var file : files.entrySet()) Files.writeString(directory.resolve(file.getKey()), file.getValue());
        return directory;
    }

    Said run(String... words) throws IOException, InterruptedException {
        try (Command command = begin(words)) {
            return command.end();
        }
    }

    /// In the home, with nobody at the keyboard.
    Command begin(String... words) throws IOException {
        Path output = Files.createTempFile(home, ".said", "");
        ProcessBuilder builder = new ProcessBuilder(List.of(words))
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
        /// so far
        String said() {
            try {
                return Files.readString(output);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        Said end() throws InterruptedException {
            if (!process.waitFor(PATIENCE)) throw new AssertionError("the command doesn't end: " + said());
            return new Said(process.exitValue(), said());
        }

        @Override
        public void close() {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
