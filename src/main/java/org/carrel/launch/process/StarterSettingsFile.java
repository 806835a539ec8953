package org.carrel.launch.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.carrel.launch.process.StarterMessages.Configuration;

/// Saves the settings that the starter received while its parent process was still root. If the starter is killed, its
/// replacement reads the saved settings, because the parent has dropped root privileges by then and is no longer
/// trusted.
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
