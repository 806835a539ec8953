package org.carrel.feature.publishing.build;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Runs the render scripts in a directory that is laid out like that of a build step.
final class RenderStep {
    final Map<String, String> variables = new HashMap<>();
    private final Path directory;

    RenderStep(Path directory) throws IOException {
        this.directory = directory;
        Files.createDirectories(directory.resolve("result"));
        Files.createDirectories(directory.resolve("scripts"));
        for (var script : ToolDirectory.sessionScripts().entrySet())
            Files.writeString(directory.resolve("scripts").resolve(script.getKey()), script.getValue());
        variables.put("PATH", "/opt/quarto/carrel-tests/bin:/usr/bin:/bin");
        variables.put("LANG", "C.UTF-8");
        variables.put("HOME", directory.toString());
        variables.put("TMPDIR", directory.toString());
        variables.put("CARREL_HIDDEN_INPUT", "NONE");
    }

    void write(String name, String text) throws IOException {
        Path file = directory.resolve("work").resolve(name).normalize();
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    void touch(String... names) throws IOException {
        for (String name : names) write(name, "");
    }

    /// Returns the log.
    String render(String kind, String entry) throws IOException {
        variables.put("CARREL_ENTRY", entry);
        return run("sh \"$TMPDIR/scripts/render.sh\" " + kind);
    }

    String run(String command) throws IOException {
        ProcessBuilder shell = new ProcessBuilder("timeout", "300", "sh", "-c", command)
                .directory(directory.resolve("work").toFile())
                .redirectErrorStream(true);
        shell.environment().clear();
        shell.environment().putAll(variables);
        return new String(shell.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    /// Lists the result, except for the file that names the first page.
    List<String> kept() throws IOException {
        Path result = directory.resolve("result");
        try (Stream<Path> all = Files.walk(result)) {
            return all.filter(path -> !Files.isDirectory(path) && !path.endsWith(".entry"))
                    .map(path -> result.relativize(path).toString())
                    .sorted()
                    .toList();
        }
    }

    String read(String name) throws IOException {
        return Files.readString(directory.resolve("result").resolve(name));
    }
}
