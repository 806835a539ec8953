package org.carrel.e2e;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Installs a test app by copying it into the apps directory of a running Carrel.
final class TestApp {
    private TestApp() {}

    /// Installs an app and waits until it is listed.
    /// @param name a directory in `src/test/resources`, whose last path segment becomes the app's ID
    static void install(RunningCarrel carrel, String name) throws Exception {
        install(carrel, name, Path.of(name).getFileName().toString(), settings -> settings);
    }

    /// Installs an app under the given ID.
    /// @param settings transforms the content of the app's `carrel.yaml`
    static void install(RunningCarrel carrel, String name, String id, UnaryOperator<String> settings) throws Exception {
        Path source = Path.of("src/test/resources", name);
        // Carrel ignores directories whose names start with a dot, so the app appears atomically when the directory is
        // renamed.
        Path directory = Files.createDirectory(carrel.apps().resolve("." + id));
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        try (Stream<Path> files = Files.list(source)) {
            for (Path file : (Iterable<Path>) files::iterator) {
                Path copy = Files.copy(file, directory.resolve(file.getFileName()));
                if (file.endsWith("carrel.yaml")) Files.writeString(copy, settings.apply(Files.readString(copy)));
                Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString("rw-r--r--"));
            }
        }
        Files.move(directory, carrel.apps().resolve(id));
        RunningCarrel.await("the dropped app", () -> {
            try {
                return carrel.get("ada", "/api/v1/apps")
                        .path("items")
                        .findValuesAsText("id")
                        .contains(id);
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
    }
}
