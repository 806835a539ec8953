package org.carrel.auth.pam;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// A PAM service, whose file lists the modules that check passwords.
/// @param directory the directory of the service file, or empty for `/etc/pam.d`
public record PamService(String name, Optional<Path> directory) {
    private static final Path DEFAULT_DIRECTORY = Path.of("/etc/pam.d");

    public PamService(String name) {
        this(name, Optional.empty());
    }

    /// Returns an error message if the service file does not exist. Without the file, PAM would fall back to the
    /// service `other`, which may admit anyone.
    public Optional<String> missingFileProblem() {
        Path file = effectiveDirectory().resolve(name);
        return Files.exists(file)
                ? Optional.empty()
                : Optional.of("the PAM service file " + file
                        + " does not exist; see docs/guide/sign-in.md for what to put in it");
    }

    public Path effectiveDirectory() {
        return directory.orElse(DEFAULT_DIRECTORY);
    }
}
