package org.carrel.auth.pam;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.carrel.config.PamSettings;

/// Which modules check passwords: a file says it.
/// @param directory of the file; empty: the machine's own
public record PamService(String name, Optional<Path> directory) {
    private static final Path OF_THE_MACHINE = Path.of("/etc/pam.d");

    public static PamService of(PamSettings settings) {
        return new PamService(settings.service(), Optional.empty());
    }

    /// Without the file PAM would ask the service `other` instead, which may let in anybody.
    /// @return a sentence when it isn't there
    public Optional<String> absence() {
        Path file = place().resolve(name);
        return Files.exists(file)
                ? Optional.empty()
                : Optional.of("the PAM service file " + file
                        + " does not exist; see docs/guide/sign-in.md for what to put in it");
    }

    /// @return a sentence when it asks for more than a password
    Optional<String> codes() {
        return OneTimeCodes.module(place(), name)
                .map(module -> module
                        + " asks for a one-time code, but the sign-in page has no field for such a code. Use a PAM"
                        + " service without this module. For pam_google_authenticator.so, you can instead add the"
                        + " option forward_pass, which lets users type the code after their password");
    }

    private Path place() {
        return directory.orElse(OF_THE_MACHINE);
    }
}
