package org.carrel.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Finds the project's Java source files, for tests that check the code itself.
public final class JavaSources {
    public static final Path MAIN = Path.of("src/main/java/org/carrel");
    public static final Path TEST = Path.of("src/test/java/org/carrel");

    private JavaSources() {}

    public static List<Path> below(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".java"))
                    .sorted()
                    .toList();
        }
    }

    /// Returns the source of a top-level class of the program. Such classes have unique simple names.
    public static String read(String simpleName) throws IOException {
        for (Path file : below(MAIN)) if (file.endsWith(simpleName + ".java")) return Files.readString(file);
        throw new AssertionError("there is no class " + simpleName);
    }
}
