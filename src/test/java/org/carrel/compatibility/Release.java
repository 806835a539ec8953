package org.carrel.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// What was recorded of one released version: a directory in `src/test/resources/compatibility`.
public record Release(String name) {
    private static final Path ROOT = Path.of("src/test/resources/compatibility");

    /// The releases of which this file was recorded; at least one.
    public static List<Release> with(String file) throws IOException {
        try (Stream<Path> directories = Files.list(ROOT)) {
            List<Release> releases = directories
                    .filter(directory -> Files.exists(directory.resolve(file)))
                    .sorted()
                    .map(directory -> new Release(directory.getFileName().toString()))
                    .toList();
            assertThat(releases).as("releases with a recorded " + file).isNotEmpty();
            return releases;
        }
    }

    /// The release that the scenario `record-release` is recording.
    public static Release toRecord() {
        return new Release(Objects.requireNonNull(System.getProperty("carrel.release"), "supply release=NAME"));
    }

    /// Fails if `current` breaks what any release recorded in `file`.
    /// @param promise what users rely on, as a sentence
    public static void assertKept(String file, Facts current, String promise) throws IOException {
        for (Release release : with(file)) {
            List<String> breaks = current.breaksSince(release.read(file));
            if (!breaks.isEmpty()) fail("""
                        This change breaks the compatibility promise. %s
                        Compared with %s:
                          %s
                        Change the program, not the recording. See "Compatibility" in CONTRIBUTING.md.\
                        """.formatted(promise, release.file(file), String.join("\n  ", breaks)));
        }
    }

    public Path file(String file) {
        return ROOT.resolve(name).resolve(file);
    }

    /// Never overwrites a recording, so that recording again can't hide a break.
    public void record(String file, Facts facts) throws IOException {
        assertThat(facts.lines()).as(file).isNotEmpty();
        assertThat(file(file)).doesNotExist();
        Files.createDirectories(ROOT.resolve(name));
        Files.write(file(file), facts.lines());
    }

    Facts read(String file) throws IOException {
        return Facts.parse(Files.readAllLines(file(file)));
    }

    @Override
    public String toString() {
        return name;
    }
}
