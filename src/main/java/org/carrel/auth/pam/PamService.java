package org.carrel.auth.pam;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.carrel.config.PamSettings;

/// A PAM service, whose file lists the modules that check passwords.
/// @param directory the directory of the service file, or empty for `/etc/pam.d`
public record PamService(String name, Optional<Path> directory) {
    private static final Path DEFAULT_DIRECTORY = Path.of("/etc/pam.d");

    public static PamService of(PamSettings settings) {
        return new PamService(settings.service(), Optional.empty());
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

    /// Returns an error message if the service asks for a one-time code.
    Optional<String> oneTimeCodeProblem() {
        return PamOtpModules.findFirst(effectiveDirectory(), name)
                .map(module -> module
                        + " asks for a one-time code, but the sign-in page has no field for such a code. Use a PAM"
                        + " service without this module. For pam_google_authenticator.so, you can instead add the"
                        + " option forward_pass, which lets users type the code after their password");
    }

    private Path effectiveDirectory() {
        return directory.orElse(DEFAULT_DIRECTORY);
    }
}
