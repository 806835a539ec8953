package org.carrel.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// The recorded interfaces of one released version, stored in a directory under `src/test/resources/compatibility`.
public record RecordedRelease(String name) {
    private static final Path ROOT = Path.of("src/test/resources/compatibility");

    /// Returns the releases whose recordings include the given file. Fails if there are none.
    public static List<RecordedRelease> with(String file) throws IOException {
        try (Stream<Path> directories = Files.list(ROOT)) {
            List<RecordedRelease> releases = directories
                    .filter(directory -> Files.exists(directory.resolve(file)))
                    .sorted()
                    .map(directory ->
                            new RecordedRelease(directory.getFileName().toString()))
                    .toList();
            assertThat(releases).as("releases with a recorded " + file).isNotEmpty();
            return releases;
        }
    }

    /// The release that the scenario `record-release` is recording.
    public static RecordedRelease toRecord() {
        return new RecordedRelease(Objects.requireNonNull(System.getProperty("carrel.release"), "supply release=NAME"));
    }

    /// Fails if `current` breaks what any release recorded in `file`.
    /// @param promise what users rely on, as a sentence
    public static void assertCompatible(String file, InterfaceFacts current, String promise) throws IOException {
        for (RecordedRelease release : with(file)) {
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
    public void record(String file, InterfaceFacts facts) throws IOException {
        assertThat(facts.lines()).as(file).isNotEmpty();
        assertThat(file(file)).doesNotExist();
        Files.createDirectories(ROOT.resolve(name));
        Files.write(file(file), facts.lines());
    }

    InterfaceFacts read(String file) throws IOException {
        return InterfaceFacts.parse(Files.readAllLines(file(file)));
    }

    @Override
    public String toString() {
        return name;
    }
}
