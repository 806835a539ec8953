package org.carrel.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.carrel.support.ProgramJar;

/// Installs Carrel with its real script, so that a measurement has the JVM options and the startup cache that users
/// get. Other tests run nodes without the optimizing compiler.
final class InstalledRelease {
    /// The first start creates the startup cache.
    static final Duration FIRST_START_TIMEOUT = Duration.ofMinutes(6);

    private InstalledRelease() {}

    /// Returns the command that runs the script.
    static List<String> in(Path release) throws IOException {
        Path program = Files.createDirectories(release.resolve("program"));
        Path script = Files.copy(Path.of("carrel"), release.resolve("carrel"), StandardCopyOption.COPY_ATTRIBUTES);
        Files.createSymbolicLink(
                program.resolve("lib"), Path.of("target", "lib").toAbsolutePath());
        Files.copy(Path.of(ProgramJar.classPath().split(":", 2)[0]), program.resolve("carrel.jar"));
        return List.of("/usr/bin/env", "CARREL_JAVA_HOME=" + System.getProperty("java.home"), script.toString());
    }
}
