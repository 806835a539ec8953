package org.carrel.simulate.state;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Simulates a cluster's shared state, homes and backups in one thread. A seed determines the whole history. See
/// docs/adr/0013.
public final class StateSimulator implements AutoCloseable {
    private final Path keyDirectory;

    /// @param violation starts with the name of the invariant
    record Result(long seed, List<String> history, Optional<String> violation) {
        @Override
        public String toString() {
            return "seed " + seed + ": " + violation.orElse("no violation") + "\n  " + String.join("\n  ", history);
        }
    }

    StateSimulator() throws IOException {
        keyDirectory = Files.createTempDirectory("carrel-simulator");
    }

    /// For `PlantedBug`.
    public static Optional<String> brokenBy(long seed) throws IOException {
        try (StateSimulator simulator = new StateSimulator()) {
            return simulator.run(seed).violation();
        }
    }

    Result run(long seed) {
        List<String> history = new ArrayList<>();
        try {
            new History(seed, keyDirectory, history::add).run();
            return new Result(seed, history, Optional.empty());
        } catch (Violation violation) {
            return new Result(seed, history, Optional.of(violation.getMessage()));
        } catch (IOException | InterruptedException | RuntimeException failed) {
            throw new AssertionError(new Result(seed, history, Optional.of(failed.toString())).toString(), failed);
        }
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(keyDirectory.resolve("key"));
        Files.delete(keyDirectory);
    }
}
