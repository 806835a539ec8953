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

    /// Tests share this directory, so that the cache is created only once for each build.
    static final Path DIRECTORY = Path.of("target", "installed").toAbsolutePath();

    private InstalledRelease() {}

    /// Returns the command that runs this checkout's program.
    static List<String> current() throws IOException {
        return install(Path.of(""), Path.of(ProgramJar.classPath().split(":", 2)[0]), DIRECTORY);
    }

    /// Returns the command that runs the program of another checkout, without that checkout's build step.
    static List<String> of(Path checkout, Path directory) throws IOException {
        return install(checkout, checkout.resolve("target/carrel.jar"), directory);
    }

    private static List<String> install(Path checkout, Path jar, Path directory) throws IOException {
        Path program = Files.createDirectories(directory.resolve("program"));
        Path script = directory.resolve("carrel");
        Files.copy(
                checkout.resolve("carrel"),
                script,
                StandardCopyOption.COPY_ATTRIBUTES,
                StandardCopyOption.REPLACE_EXISTING);
        Path libraries = program.resolve("lib");
        if (!Files.isSymbolicLink(libraries))
            Files.createSymbolicLink(libraries, checkout.resolve("target/lib").toAbsolutePath());
        Path installed = program.resolve("carrel.jar");
        if (Files.notExists(installed) || Files.mismatch(jar, installed) >= 0)
            Files.copy(jar, installed, StandardCopyOption.REPLACE_EXISTING);
        return List.of("/usr/bin/env", "CARREL_JAVA_HOME=" + System.getProperty("java.home"), script.toString());
    }
}
