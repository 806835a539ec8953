package org.carrel.launch.root;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.carrel.launch.protocol.StarterMessages.Configuration;
import org.carrel.launch.protocol.StarterWire;

/// Keeps the privileged starter's settings in a file, in case the starter is killed and restarted.
///
/// The first starter receives the settings from Carrel while Carrel still runs as root. Carrel then drops root
/// privileges and is no longer trusted to supply settings. A restarted starter therefore reads the file.
final class StarterSettingsFile {
    /// The environment variable that names the file in which the first starter saves the settings.
    static final String SAVE_VARIABLE = "CARREL_STARTER_KEEP";
    /// The environment variable that names the file from which later starters load the settings.
    static final String LOAD_VARIABLE = "CARREL_STARTER_KEPT";

    private StarterSettingsFile() {}

    /// @param input the stream from the parent process
    /// @return the settings, or empty if none were ever sent
    static Optional<Configuration> read(Map<String, String> environment, InputStream input) throws IOException {
        if (environment.containsKey(LOAD_VARIABLE))
            try (InputStream kept = Files.newInputStream(Path.of(environment.get(LOAD_VARIABLE)))) {
                return StarterWire.set(kept);
            }
        Optional<Configuration> received = StarterWire.set(input);
        if (received.isPresent() && environment.containsKey(SAVE_VARIABLE))
            try (OutputStream keep = Files.newOutputStream(Path.of(environment.get(SAVE_VARIABLE)))) {
                StarterWire.set(keep, received.get());
            }
        return received;
    }
}
