package org.carrel.config;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.TextFile;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.domain.Defaults;
import org.slf4j.LoggerFactory;

/// Finds the [Defaults] that apply if the setting `defaults` is absent. An installation is as old as its state
/// directory or its cluster key, whichever is older.
public final class InstallationDefaults {
    private static final int MAX_FILE_BYTES = 64;

    private InstallationDefaults() {}

    public static Defaults detect(Path state, Path clusterKey) {
        Defaults own = ofState(state).orElse(Defaults.LATEST);
        return ClusterKey.defaults(clusterKey).filter(own::isAtLeast).orElse(own);
    }

    /// Records the result of [#detect]. Call this method before the state directory is first used, and before root
    /// privileges are dropped, because only root can read the cluster key.
    public static void record(Settings settings) {
        Path state = settings.stateDirectory();
        Defaults detected = detect(state, settings.cluster().key());
        if (ofState(state).equals(Optional.of(detected))) return;
        try {
            Files.createDirectories(state);
            AtomicFile.replace(file(state), (detected.version() + "\n").getBytes(StandardCharsets.UTF_8), "rw-r--r--");
        } catch (IOException e) {
            // Carrel must start on a full disk, to keep the running sessions reachable.
            LoggerFactory.getLogger(InstallationDefaults.class)
                    .warn(
                            "could not record the defaults reason=\"{}\" next=\"set `defaults: {}`\"",
                            e,
                            detected.version());
        }
    }

    public static Path file(Path state) {
        return state.resolve("defaults");
    }

    /// Returns empty if no server has used the directory. COMPAT(0.10.0): Versions up to 0.10 did not record their
    /// defaults.
    private static Optional<Defaults> ofState(Path state) {
        try {
            return Optional.of(
                    Defaults.of(TextFile.read(file(state), MAX_FILE_BYTES).strip()));
        } catch (IOException notRecorded) {
            boolean isUsed = Stream.of("auth", "store").map(state::resolve).anyMatch(Files::exists);
            return isUsed ? Optional.of(Defaults.V0_10) : Optional.empty();
        }
    }
}
